package bench

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

func TestFigures(t *testing.T) {
	t.Parallel()
	values := []float64{0.7, 0.95, 0.97}
	figures, err := rounds(len(values), io.Discard, func() ([]figure, error) {
		ratio := values[0]
		values = values[1:]
		return []figure{
			measured("rate", 1000*ratio, "messages/s"), measured("ratio", ratio, "").atLeast(0.9),
			measured("p99", 10*ratio, "ms").atMost(5),
		}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := printFigures(&out, true, "a machine", figures); err != nil {
		t.Fatal(err)
	}
	const want = `{"runs":[{"name":"rate","value":950,"unit":"messages/s","bar":null,"ok":true},` +
		`{"name":"ratio","value":0.95,"unit":"","bar":0.9,"ok":true},` +
		`{"name":"p99","value":9.5,"unit":"ms","bar":5,"ok":false}]}` + "\n"
	if out.String() != want {
		t.Errorf("as JSON:\n%swant\n%s", out.String(), want)
	}
	out.Reset()
	if err := printFigures(&out, false, "a machine", figures); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"a machine\nname", "ratio 0.950 at least 0.900 yes", "p99 9.50 ms at most 5 NO"} {
		words := strings.FieldsFunc(out.String(), func(r rune) bool { return r == ' ' })
		if !strings.Contains(strings.Join(words, " "), want) {
			t.Errorf("the table is\n%swithout %q", out.String(), want)
		}
	}

	broken := errors.New("broken")
	if _, err := rounds(2, io.Discard, func() ([]figure, error) { return nil, broken }); !errors.Is(err, broken) {
		t.Errorf("a round that fails gives %v", err)
	}
}

// TestAllBenches parses the command lines that `inboxd bench all` runs.
func TestAllBenches(t *testing.T) {
	t.Parallel()
	p := &Program{Parse: func(commands any, args []string) (any, error) {
		parser, err := kong.New(commands)
		if err != nil {
			return nil, err
		}
		parsed, err := parser.Parse(args)
		if err != nil {
			return nil, err
		}
		return parsed.Selected().Target.Addr().Interface(), nil
	}}
	for _, one := range allBenches {
		for _, args := range []string{one.args, one.args + " " + one.short} {
			if _, err := p.parse(strings.Fields(args)); err != nil {
				t.Errorf("inboxd bench %s: %v", args, err)
			}
		}
	}
}
