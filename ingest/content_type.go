package ingest

import (
	"mime"
	"strings"
)

// itemType returns the Content-Type for one item of a batch, given the Content-Type of the whole body. decoded is true
// if the body was compressed or in UTF-16.
func itemType(contentType string, decoded bool) string {
	if !decoded && !strings.Contains(contentType, "-batch") {
		return contentType
	}

	kind, params, err := mime.ParseMediaType(contentType)
	if err != nil {
		return contentType
	}

	changed := true
	switch kind {
	case "application/cloudevents-batch+json": // CloudEvents, JSON Event Format, sections 3 and 4
		kind = "application/cloudevents+json"
	case "application/gzip", "application/x-gzip", "application/zlib":
		kind = "application/json"
	default:
		changed = false
	}

	if decoded && isUTF16(params["charset"]) {
		params["charset"] = "utf-8"
		changed = true
	}

	if !changed {
		return contentType
	}
	return mime.FormatMediaType(kind, params)
}

// isUTF16 reports whether charset is one of the names that IANA, Java and .NET use for UTF-16, with or without a byte
// order.
func isUTF16(charset string) bool {
	charset = strings.ToLower(charset)
	namesUTF16 := strings.Contains(charset, "16") && strings.Contains(charset, "utf")
	return namesUTF16 || strings.Contains(charset, "unicode") || strings.Contains(charset, "ucs-2")
}
