package forward

import (
	"net/http"
	"strconv"
)

// headerQueryOmitted replaces headerQuery in an HTTP request if the query is too long. Its value is the query's length.
const headerQueryOmitted = "Inbox-Query-Omitted"

// maxQueryHeader leaves room for the other headers at a server that accepts 8 KiB in all. Such a server would refuse
// every attempt with a longer query, even if the handler never reads it.
const maxQueryHeader = 4 << 10

// omitLongQuery removes a query that an HTTP server may refuse. Other kinds of handler get a query of any length.
func omitLongQuery(header http.Header) {
	if query := header[headerQuery]; len(query) > 0 && len(query[0]) > maxQueryHeader {
		delete(header, headerQuery)
		header[headerQueryOmitted] = []string{strconv.Itoa(len(query[0]))}
	}
}
