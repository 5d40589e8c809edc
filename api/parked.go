package api

import "context"

// ListParkedCauses handles GET /parked.
func (s *server) ListParkedCauses(
	ctx context.Context, request ListParkedCausesRequestObject,
) (ListParkedCausesResponseObject, error) {
	filter, err := s.selection(ctx, request.Params)
	if err != nil {
		return nil, err
	}
	causes, err := s.cfg.Store.ParkedCauses(ctx, filter.Within, filter.HandlerID)
	if err != nil {
		return nil, err
	}
	list := ListParkedCauses200JSONResponse{Items: make([]ParkedCause, len(causes))}
	for i, c := range causes {
		list.Items[i] = ParkedCause{
			Handler: c.Handler, LastErrorClass: string(c.Class), LastResponseStatus: c.ResponseStatus,
			Deliveries: showCount(c.Count), Oldest: c.Oldest.UTC(), Newest: c.Newest.UTC(),
			Example: c.Example.String(), LastError: c.LastError,
			ResponseBody: some(s.showAnswer(c.Example.Handler, c.ResponseBody)),
			MessageTypes: append([]string{}, c.MessageTypes...),
		}
	}
	return list, nil
}
