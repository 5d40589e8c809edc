package contract

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
)

// UndocumentedLimits returns the limits that the server enforces through validator tags but that the document doesn't
// state.
func (c *Contract) UndocumentedLimits() []string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(c.doc.Components.Schemas)) {
		list = append(list, undocumentedIn(name, c.doc.Components.Schemas[name].Value)...)
	}
	for path, item := range c.doc.Paths.Map() {
		for method, o := range item.Operations() {
			for _, p := range o.Parameters {
				at := fmt.Sprintf("%s %s: %s", method, path, p.Value.Name)
				list = append(list, undocumented(at, p.Value.Schema.Value, p.Value.Extensions)...)
			}
		}
	}
	return list
}

func undocumentedIn(at string, object *openapi3.Schema) []string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(object.Properties)) {
		property := object.Properties[name].Value
		list = append(list, undocumented(at+"."+name, property, property.Extensions)...)
		list = append(list, undocumentedIn(at+"."+name, property)...)
	}
	return list
}

func undocumented(at string, schema *openapi3.Schema, extensions map[string]any) []string {
	tags, _ := extensions["x-oapi-codegen-extra-tags"].(map[string]any)
	rules, _ := tags["validate"].(string)
	schema = unwrapSchema(schema)
	var list []string
	ofKeys := false // the document can't express limits on an object's keys
	for rule := range strings.SplitSeq(rules, ",") {
		name, value, _ := strings.Cut(rule, "=")
		documented := ""
		switch name {
		case "keys", "endkeys":
			ofKeys = name == "keys"
			continue
		case "dive": // the following rules apply to the items
			items := schema.Items
			if items == nil {
				items = schema.AdditionalProperties.Schema
			}
			if items == nil {
				return append(list, at+": has no items to check")
			}
			at += "[]"
			schema = unwrapSchema(items.Value)
			continue
		case "min":
			documented = least(schema)
		case "max":
			documented = most(schema)
		case "oneof":
			var values []string
			for _, v := range schema.Enum {
				values = append(values, fmt.Sprint(v))
			}
			documented = strings.Join(values, " ")
		default:
			continue
		}
		if documented != value && !ofKeys {
			list = append(list, fmt.Sprintf("%s: %s is checked, and the document says %q", at, rule, documented))
		}
	}
	return list
}

func least(schema *openapi3.Schema) string {
	switch {
	case schema.Type.Is("string"):
		return strconv.FormatUint(schema.MinLength, 10)
	case schema.Type.Is("array"):
		return strconv.FormatUint(schema.MinItems, 10)
	case schema.Type.Is("object"):
		return strconv.FormatUint(schema.MinProps, 10)
	case schema.Min != nil:
		return strconv.FormatFloat(*schema.Min, 'f', -1, 64)
	}
	return ""
}

func most(schema *openapi3.Schema) string {
	switch {
	case schema.Type.Is("string") && schema.MaxLength != nil:
		return strconv.FormatUint(*schema.MaxLength, 10)
	case schema.Type.Is("array") && schema.MaxItems != nil:
		return strconv.FormatUint(*schema.MaxItems, 10)
	case schema.Type.Is("object") && schema.MaxProps != nil:
		return strconv.FormatUint(*schema.MaxProps, 10)
	case schema.Max != nil:
		return strconv.FormatFloat(*schema.Max, 'f', -1, 64)
	}
	return ""
}
