package rabbit

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"math"
	"math/big"
	"strconv"
	"time"
	"unicode/utf8"
)

// text returns a field as HTTP handlers and other systems see it: strings and bytes unchanged, a timestamp in RFC 3339
// format, nil for null, and everything else as JSON.
func (f field) text() []byte {
	switch f.kind {
	case 'V':
		return nil
	case 'S', 'x':
		return f.value
	case 'F', 'A':
		return f.appendJSON(nil, 0)
	}
	return f.appendScalar(nil)
}

// appendScalar appends a boolean, timestamp or number. Numbers are exact and have no exponent.
func (f field) appendScalar(dst []byte) []byte {
	var bits uint64
	for _, b := range f.value {
		bits = bits<<8 | uint64(b)
	}
	switch f.kind {
	case 't':
		return strconv.AppendBool(dst, bits != 0)
	case 'T':
		return time.Unix(int64(bits), 0).UTC().AppendFormat(dst, time.RFC3339)
	case 'B', 'u', 'i':
		return strconv.AppendUint(dst, bits, 10)
	case 'f', 'd':
		return strconv.AppendFloat(dst, f.float(), 'f', -1, 8*len(f.value))
	case 'D':
		scale := int(f.value[0])
		divisor := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil)
		return append(dst, new(big.Rat).SetFrac(big.NewInt(int64(int32(bits))), divisor).FloatString(scale)...)
	}
	unused := 64 - 8*len(f.value)
	return strconv.AppendInt(dst, int64(bits<<unused)>>unused, 10)
}

func (f field) float() float64 {
	if f.kind == 'f' {
		return float64(math.Float32frombits(binary.BigEndian.Uint32(f.value)))
	}
	return math.Float64frombits(binary.BigEndian.Uint64(f.value))
}

// maxDepth limits the recursion of appendJSON. A deeper table or list is written as its bytes.
const maxDepth = 1000

func (f field) appendJSON(dst []byte, depth int) []byte {
	switch {
	case f.kind == 'V':
		return append(dst, "null"...)
	case f.kind == 'S', f.kind == 'x':
		return appendJSONString(dst, f.value)
	case (f.kind == 'F' || f.kind == 'A') && depth >= maxDepth:
		return appendJSONBytes(dst, f.value)
	case f.kind == 'F':
		dst = append(dst, '{')
		for name, value := range tableFields(f.value) {
			dst = append(value.appendJSON(append(appendJSONString(dst, []byte(name)), ':'), depth+1), ',')
		}
		return append(bytes.TrimSuffix(dst, []byte(",")), '}')
	case f.kind == 'A':
		dst = append(dst, '[')
		for item := range listFields(f.value) {
			dst = append(item.appendJSON(dst, depth+1), ',')
		}
		return append(bytes.TrimSuffix(dst, []byte(",")), ']')
	case f.kind == 'T', (f.kind == 'f' || f.kind == 'd') && (math.IsNaN(f.float()) || math.IsInf(f.float(), 0)):
		return appendJSONString(dst, f.appendScalar(nil))
	}
	return f.appendScalar(dst)
}

func appendJSONString(dst, text []byte) []byte {
	if !utf8.Valid(text) {
		return appendJSONBytes(dst, text)
	}
	out := bytes.NewBuffer(dst)
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(string(text)) // a string always encodes
	return bytes.TrimSuffix(out.Bytes(), []byte("\n"))
}

// appendJSONBytes appends bytes as a JSON string, in the base64 form of inbox.HTTPHeaderValue.
func appendJSONBytes(dst, data []byte) []byte {
	return append(base64.StdEncoding.AppendEncode(append(dst, `":`...), data), `:"`...)
}
