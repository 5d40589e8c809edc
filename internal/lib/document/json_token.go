package document

// StringEnd returns the position after the JSON string whose opening quote is at start. If the string is malformed, it
// returns start and false.
func StringEnd[T string | []byte](data T, start int) (int, bool) {
	for i := start + 1; i < len(data); i++ {
		switch c := data[i]; {
		case c == '"':
			return i + 1, true
		case c < ' ':
			return start, false
		case c == '\\':
			i++
			if i == len(data) {
				return start, false
			}
			switch data[i] {
			case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
			case 'u':
				if _, ok := hex4(data[i+1:]); !ok {
					return start, false
				}
				i += 4
			default:
				return start, false
			}
		}
	}
	return start, false
}

// NumberEnd returns the position after the JSON number at pos, and reports whether there is one.
func NumberEnd[T string | []byte](data T, pos int) (_ int, ok bool) {
	if byteAt(data, pos) == '-' {
		pos++
	}
	if byteAt(data, pos) == '0' {
		pos++
	} else if pos, ok = digitsEnd(data, pos); !ok {
		return pos, false
	}
	if byteAt(data, pos) == '.' {
		if pos, ok = digitsEnd(data, pos+1); !ok {
			return pos, false
		}
	}
	if c := byteAt(data, pos); c == 'e' || c == 'E' {
		pos++
		if c := byteAt(data, pos); c == '+' || c == '-' {
			pos++
		}
		return digitsEnd(data, pos)
	}
	return pos, true
}

// digitsEnd returns the position after the digits at start, and reports whether there are any.
func digitsEnd[T string | []byte](data T, start int) (int, bool) {
	pos := start
	for pos < len(data) && '0' <= data[pos] && data[pos] <= '9' {
		pos++
	}
	return pos, pos > start
}

// byteAt returns 0 at the end of data: no JSON token starts with it.
func byteAt[T string | []byte](data T, pos int) byte {
	if pos < len(data) {
		return data[pos]
	}
	return 0
}

// hex4 reads the four digits of a \u escape.
func hex4[T string | []byte](data T) (rune, bool) {
	if len(data) < 4 {
		return 0, false
	}
	var r rune
	for i := range 4 {
		c := data[i]
		switch {
		case '0' <= c && c <= '9':
			c -= '0'
		case 'a' <= c|0x20 && c|0x20 <= 'f':
			c = c | 0x20 - 'a' + 10
		default:
			return 0, false
		}
		r = r<<4 | rune(c)
	}
	return r, true
}
