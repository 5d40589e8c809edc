package providers

import "github.com/inboxd/inboxd/internal/lib/document"

// ReadJSON parses a document into map[string]any, []any, string, bool, nil, Number and Unclear values. It reports
// whether the document is valid.
func ReadJSON(doc []byte) (any, bool) {
	v, ok := document.ReadJSON(string(doc))
	if !ok {
		return nil, false
	}
	return treeOf(v), true
}

func treeOf(v document.JSON) any {
	switch {
	case v.IsObject():
		return objectOf(v)
	case v.IsList():
		list := []any{}
		for _, element := range v.Children() {
			list = append(list, treeOf(element))
		}
		return list
	case v.IsNumber():
		return Number(v.Text())
	case v.IsString():
		if text, ok := document.Unquote(v.Text()); ok {
			return text
		}
		return NoText
	case v.Text() == "null":
		return nil
	}
	return v.Text() == "true"
}

func objectOf(v document.JSON) map[string]any {
	object := map[string]any{}
	for quoted, member := range v.Children() {
		name, ok := document.Unquote(quoted)
		if !ok {
			continue // an invalid name can't be looked up
		}
		if _, again := object[name]; again {
			object[name] = Twice
		} else {
			object[name] = treeOf(member)
		}
	}
	return object
}
