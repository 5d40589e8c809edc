package counted

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"slices"
)

// page is the text form of a Set before compression. Columns of small numbers compress well, so the 100,000 items of
// the largest dry run fit into a request.
type page struct {
	Action   string
	Steps    []int64 // each id minus the one before it
	Handlers []int64
	Runs     []int
	Rest     *Rest `json:",omitempty"`
}

// String returns the set as the API's selection.
func (s *Set) String() string {
	p := page{Action: s.Action, Rest: s.Rest}
	var previous int64
	for _, item := range slices.SortedFunc(slices.Values(s.Items), Item.compare) {
		p.Steps = append(p.Steps, item.ID-previous)
		p.Handlers = append(p.Handlers, item.Handler)
		p.Runs = append(p.Runs, item.Run)
		previous = item.ID
	}

	var packed bytes.Buffer
	compressor := zlib.NewWriter(&packed)
	_ = json.NewEncoder(compressor).Encode(p) // a buffer takes every write
	_ = compressor.Close()
	return base64.RawURLEncoding.EncodeToString(packed.Bytes())
}
