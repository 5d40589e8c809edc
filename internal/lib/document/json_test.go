package document_test

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/document"
)

// tree reads all of a value, as encoding/json does with UseNumber.
func tree(t *testing.T, v document.JSON) any {
	t.Helper()
	object := map[string]any{}
	list := []any{}
	for quoted, child := range v.Children() {
		list = append(list, tree(t, v.At(child.Position())))
		if v.IsObject() {
			name, _ := document.Unquote(quoted)
			object[name] = list[len(list)-1]
		}
	}
	if n, _ := v.Count(); n != len(list) {
		t.Errorf("Count of %s = %d, want %d", v.Text(), n, len(list))
	}
	switch {
	case v.IsObject():
		return object
	case v.IsList():
		return list
	case v.IsNumber():
		return json.Number(v.Text())
	case v.IsString():
		text, _ := document.Unquote(v.Text())
		return text
	}
	return map[string]any{"true": true, "false": false, "null": nil}[v.Text()]
}

// TestReadJSON compares random documents, half of them damaged, with encoding/json.
func TestReadJSON(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	var value func(depth int) string
	value = func(depth int) string {
		space := pick("", "", " ", "\r\n\t")
		kind := random.IntN(3)
		if depth == 0 || kind == 0 {
			return space + pick("0", "-1.5e+3", "true", "false", "null", `""`, `"]}\"\\"`, `"\u0041\n"`,
				`"`+strings.Repeat("[", 150)+`"`) + space
		}
		children := make([]string, random.IntN(5))
		for i := range children {
			children[i] = value(depth - 1)
			if kind == 1 {
				children[i] = space + pick(`"a"`, `"b"`, `"\u0061"`, `"{"`, `""`) + space + ":" + children[i]
			}
		}
		brackets := []string{1: "{}", 2: "[]"}[kind]
		return space + brackets[:1] + space + strings.Join(children, ",") + brackets[1:] + space
	}
	for i := range 5000 {
		text := value(4)
		if at := random.IntN(len(text)); i%2 == 0 {
			text = text[:at] + pick("", ",", ":", "]", "}", `"`, `\`, "0", "\x00") + text[at+random.IntN(2):]
		}
		v, ok := document.ReadJSON(text)
		if ok != json.Valid([]byte(text)) {
			t.Fatalf("ReadJSON(%q) = %t", text, ok)
		}
		var want any
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		if ok && (decoder.Decode(&want) != nil || !reflect.DeepEqual(tree(t, v), want)) {
			t.Fatalf("ReadJSON(%q) = %v, want %v", text, tree(t, v), want)
		}
	}
}

func TestReadJSONDepth(t *testing.T) {
	t.Parallel()
	for depth, want := range map[int]bool{document.MaxJSONDepth: true, document.MaxJSONDepth + 1: false} {
		if _, ok := document.ReadJSON("\ufeff" + strings.Repeat("[", depth) + strings.Repeat("]", depth)); ok != want {
			t.Errorf("ReadJSON of %d levels = %t, want %t", depth, ok, want)
		}
	}
}

// TestJSONSkipsLargeValues: a path through nested values doesn't scan the document again at each level.
func TestJSONSkipsLargeValues(t *testing.T) {
	t.Parallel()
	v, _ := document.ReadJSON(`{"a": [[[` + strings.Repeat("{},", 10_000) + `0]]], "b": 1}`)
	if n, scanned := v.Count(); n != 2 || scanned > 20 {
		t.Errorf("Count = %d, %d, want 2 members for at most 20 bytes", n, scanned)
	}
}
