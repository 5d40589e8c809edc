package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

type listsCommand struct {
	database
	Rows     int `default:"10000000" help:"Number of messages to generate in the database."`
	Handlers int `help:"Number of idle handlers to register in addition to the five that have deliveries."`
	Rounds   int `default:"5" help:"Number of times that each page of a list is requested."`
	Plans    int `help:"Log the SQL query plans for this many of the slowest requests."`

	Installation bool          `help:"Instead, measure the CPU time of each command and page in an installation with a failing source and handler for each 1,500 messages, and in a tenth of it. Try --rows 300000."`
	Idle         time.Duration `default:"1m" help:"With --installation, how long the idle instance is measured."`
	Against      string        `placeholder:"FILE" type:"existingfile" help:"With --installation, another build of inboxd to compare with."`
}

// listsRun is the result of one request over all rounds.
type listsRun struct {
	name            string
	median, slowest float64 // milliseconds
	items           int     // -1 if the response is not a list
	next            bool    // the list has another page
	page            int     // of a list, from 1

	path string // request path with its cursor; empty if it is not an API request
}

// Validate rejects flag values that can't be measured.
func (cmd *listsCommand) Validate() error {
	if cmd.Rows < 1000 || cmd.Rounds < 1 {
		return errors.New("give at least 1000 rows and 1 round")
	}
	if cmd.Installation && (cmd.Rows > 3_000_000 || cmd.Idle < time.Second) {
		return errors.New("with --installation, give at most 3000000 rows and an --idle of at least 1 second")
	}
	if cmd.Against != "" && !cmd.Installation {
		return errors.New("--against needs --installation")
	}
	return nil
}

// Run measures how long operators wait for their lists.
func (cmd *listsCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *listsCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) ([]figure, error) {
	if cmd.Installation {
		return cmd.measureInstallations(ctx, databaseURL, log)
	}
	if err := fillMessages(ctx, databaseURL, cmd.Rows, log); err != nil {
		return nil, err
	}
	if err := addIdleHandlers(ctx, conn, cmd.Handlers); err != nil {
		return nil, err
	}
	if err := addQuietHandler(ctx, conn, cmd.Rows); err != nil {
		return nil, err
	}
	started := time.Now()
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return nil, err
	}
	token, err := db.CreateToken(ctx, actor, &inbox.OperatorToken{
		Name: fmt.Sprintf("bench %d", started.UnixNano()), Role: inbox.RoleAdmin, Scope: inbox.Everything(),
	})
	scopedToken := ""
	if err == nil {
		scopedToken, err = db.CreateToken(ctx, actor, &inbox.OperatorToken{
			Name: fmt.Sprintf("bench some %d", started.UnixNano()), Role: inbox.RoleAdmin,
			Scope: inbox.Scope{Sources: []string{"bench-[12]"}, Handlers: []string{"bench-[34]"}},
		})
	}
	db.Close()
	if err != nil {
		return nil, err
	}

	began := time.Now()
	gateway, address, err := startGateway(ctx, databaseURL, "admin")
	if err != nil {
		return nil, err
	}
	runs, err := cmd.measureAll(ctx, address, token, scopedToken, began)
	_, stopErr := gateway.stop()
	if err := errors.Join(err, stopErr); err != nil {
		return nil, err
	}
	atWork, err := measureAtWork(ctx, databaseURL)
	if err != nil {
		return nil, err
	}
	runs = append(runs, atWork...)
	if err := logLists(log, runs); err != nil {
		return nil, err
	}
	if cmd.Plans > 0 {
		if err := cmd.explain(ctx, log, databaseURL, token, runs); err != nil {
			return nil, err
		}
	}
	return listsFigures(runs), nil
}

// overviewPaths are what the console's overview loads.
var overviewPaths = []string{"/stats?top=8", "/findings", "/stats/history"}

// listsFigures returns the slowest result of each kind.
func listsFigures(runs []listsRun) []figure {
	var ready, scrape, page, request, search, overview, delivered float64
	for _, run := range runs {
		if slices.Contains(overviewPaths, run.name) {
			overview += run.median
		}
		if strings.Contains(run.name, deliveredFrom) && run.page == 1 {
			delivered = max(delivered, run.median)
		}
		switch run.name {
		case nameReady, nameReadyAtWork:
			ready = max(ready, run.slowest)
		case nameScrape, nameScrapeAtWork:
			scrape = max(scrape, run.median)
		default:
			if strings.HasPrefix(run.name, nameSearchText) || strings.HasPrefix(run.name, nameSearchExpression) {
				search = max(search, run.median)
				continue
			}
			page = max(page, run.median)
			request = max(request, run.slowest)
		}
	}
	return append([]figure{
		measured("lists: slowest page, median", page, "ms").atMost(200),
		measured("lists: slowest page of all", request, "ms").atMost(1000),
		measured("lists: slowest first page by time of delivery, median", delivered, "ms").atMost(200),
		measured("lists: slowest page of a search that finds nothing, median", search, "ms").atMost(2500),
		lookupFigure(runs),
		measured("lists: the overview's requests, one after the other", overview, "ms").atMost(300),
		measured("lists: start until /readyz", ready, "ms").atMost(5000),
		measured("lists: /metrics, median", scrape, "ms").atMost(100),
	}, quietFigures(runs)...)
}

// startGateway starts a gateway and returns the address of its public listener. Without the role ingest, it returns
// that of the operators' listener.
func startGateway(ctx context.Context, databaseURL, roles string) (gateway *child, address string, err error) {
	if gateway, err = startChild(ctx, "bench", "gateway", "--database-url="+databaseURL, "--roles="+roles); err != nil {
		return nil, "", err
	}
	address, err = gateway.line()
	return gateway, address, err
}

// startPatience is how long a new gateway may answer 503. Another build may do so for ever, if it can't use the source.
var startPatience = time.Minute

// awaitReady waits until the gateway reports that it is ready.
func awaitReady(ctx context.Context, address string) error {
	for began := time.Now(); ; {
		_, _, err := getTimed(ctx, "http://"+address+"/readyz", "")
		if err == nil {
			return nil
		}
		if time.Since(began) >= startPatience {
			return fmt.Errorf("the instance isn't ready after %s: %w", startPatience, err)
		}
		if err := wait(ctx, 5*time.Millisecond); err != nil {
			return err
		}
	}
}

func logLists(log io.Writer, runs []listsRun) error {
	table := tabwriter.NewWriter(log, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(table, "median ms\tmax ms\titems\thas more\t  \t\n")
	for _, run := range runs {
		items, next := "-", ""
		if run.items >= 0 {
			items = fmt.Sprint(run.items)
		}
		if run.next {
			next = "yes"
		}
		fmt.Fprintf(table, "%.1f\t%.1f\t%s\t%s\t  %s\n", run.median, run.slowest, items, next, run.name)
	}
	return table.Flush()
}

const (
	nameReady  = "start until /readyz"
	nameScrape = "/metrics"

	deliveredFrom = "delivered_from="

	nameSearchText       = "/messages?text=nothing"
	nameSearchExpression = "/messages?expression=message_id+%3D%3D+%22nothing%22"

	nameReadyAtWork  = "start until /readyz, delivering and leading"
	nameScrapeAtWork = "/metrics, delivering and leading"
)

// measureAtWork starts a gateway that also delivers and leads, and scrapes its metrics until the leader has counted
// the backlogs. Neither readiness nor scrapes may get slower with the number of rows. The handlers' URLs are
// unreachable.
func measureAtWork(ctx context.Context, databaseURL string) (runs []listsRun, err error) {
	began := time.Now()
	gateway, address, err := startGateway(ctx, databaseURL, "processor,admin")
	if err != nil {
		return nil, err
	}
	defer func() {
		_, stopErr := gateway.stop()
		err = errors.Join(err, stopErr)
	}()
	if err := awaitReady(ctx, address); err != nil {
		return nil, err
	}
	ready := milliseconds(time.Since(began))
	var times []float64
	for counted := false; !counted; {
		took, text, err := getTimed(ctx, "http://"+address+nameScrape, "")
		if err != nil {
			return nil, err
		}
		times = append(times, milliseconds(took))
		counted = bytes.Contains(text, []byte("\ninboxd_parked{"))
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
	return []listsRun{
		{name: nameReadyAtWork, median: ready, slowest: ready, items: -1},
		{name: nameScrapeAtWork, median: median(times), slowest: slices.Max(times), items: -1},
	}, nil
}

// measureAll waits until the gateway is ready, and then measures all lists. It repeats the lists that scopes affect
// with scopedToken.
func (cmd *listsCommand) measureAll(
	ctx context.Context, address, token, scopedToken string, began time.Time,
) ([]listsRun, error) {
	base := "http://" + address
	if err := awaitReady(ctx, address); err != nil {
		return nil, err
	}
	ready := milliseconds(time.Since(began))
	runs := []listsRun{{name: nameReady, median: ready, slowest: ready, items: -1}}

	now := time.Now().UTC()
	at := func(ago time.Duration) string { return url.QueryEscape(now.Add(-ago).Format(time.RFC3339)) }
	middle := cmd.Rows / 2
	var paths []string
	for _, filter := range []string{
		"", "status=DONE", "status=PENDING", "status=FAILED", "status=MANUAL_REQUIRED", "status=PROCESSING",
		"status=WAITING", "status=DISCARDED",
		"source=bench-2", "handler=bench-3", "handler=bench-3&status=MANUAL_REQUIRED", "message_type=refund.created",
		"message_type=nothing",
		fmt.Sprintf("message_id=nothing-%d", middle), fmt.Sprintf("biz_key=order+%d", middle/3),
		fmt.Sprintf("ordering_key=cart+%d", middle/3),
		"from=" + at(time.Hour), "to=" + at(6*24*time.Hour), "from=" + at(3*24*time.Hour) + "&to=" + at(2*24*time.Hour),
		deliveredFrom + at(time.Hour), deliveredFrom + at(6*24*time.Hour) + "&handler=bench-3",
		deliveredFrom + at(3*24*time.Hour) + "&delivered_to=" + at(2*24*time.Hour),
		deliveredFrom + at(3*24*time.Hour) + "&delivered_to=" + at(3*24*time.Hour-time.Second),
		deliveredFrom + at(20*time.Hour) + "&to=" + at(20*time.Hour), // reads the ledger, and finds almost nothing
	} {
		paths = append(paths, "/messages?"+filter, "/deliveries?"+filter)
	}
	paths = append(paths, "/messages?status=UNROUTED", "/messages?status=DUPLICATE",
		"/messages?status=FAILED,MANUAL_REQUIRED", "/messages?status=DONE,UNROUTED", "/messages?order=asc",
		nameSearchText, nameSearchExpression,
		"/deliveries?error_class=status", "/deliveries?error_class=tls", "/deliveries?response_status=500",
		"/deliveries?response_status=200",
		"/deliveries?handler=bench-2&error_class=timeout")
	for _, filter := range []string{
		"", "source=bench-2", "handler=bench-3", "response_status=500", fmt.Sprintf("message=%d", middle),
		"from=" + at(time.Hour), "to=" + at(6*24*time.Hour),
	} {
		paths = append(paths, "/attempts?"+filter, "/outcomes?"+filter)
	}
	paths = append(paths, "/attempts?error_class=timeout", "/attempts?error_class=tls",
		"/outcomes?result=UNROUTED", "/outcomes?result=DISCARDED",
		fmt.Sprintf("/lookup?key=order+%d", middle/3), fmt.Sprintf("/messages/%d", middle),
		fmt.Sprintf("/messages/%d/timeline", middle),
		"/parked", "/deliveries?last_error_class=status&last_response_status=500", "/deliveries?last_error_class=tls",
		"/stats", "/stats?minutes=60", "/quarantine/reasons", "/system", "/sources", "/handlers", "/handlers/bench-2")
	paths = append(paths, overviewPaths...)
	paths = append(paths, quietPaths...)
	paths = append(paths, "/deliveries?handler=quiet&source=bench-2", "/deliveries?handler=quiet&status=DISCARDED")
	paths = append(paths, lookupPaths(cmd.Rows)...)
	for _, path := range paths {
		more, err := cmd.measureList(ctx, base, path, token)
		if err != nil {
			return nil, err
		}
		runs = append(runs, more...)
	}
	for _, path := range []string{
		"/messages?", "/messages?status=MANUAL_REQUIRED", "/messages?status=PENDING", "/messages?status=UNROUTED",
		"/messages?status=DISCARDED", "/messages?message_type=nothing",
		"/deliveries?", "/deliveries?status=MANUAL_REQUIRED", "/deliveries?error_class=timeout", "/attempts?",
		"/outcomes?", "/audit?", "/parked?",
		fmt.Sprintf("/lookup?key=order+%d", middle/3), "/stats",
	} {
		more, err := cmd.measureList(ctx, base, path, scopedToken)
		if err != nil {
			return nil, err
		}
		for _, run := range more {
			run.name += " (scoped token)"
			run.path = "" // explain would use the unscoped token, and get another plan
			runs = append(runs, run)
		}
	}
	run, _, err := cmd.measureOne(ctx, nameScrape, base+nameScrape, "")
	return append(runs, run), err
}

// depths are the page numbers that are measured.
var depths = []int{1, 10}

// measureList measures a list at each of the depths that it reaches. A response that is not a list is measured once.
func (cmd *listsCommand) measureList(ctx context.Context, base, path, token string) (runs []listsRun, err error) {
	next := "/api/v1" + path
	for page := 1; page <= slices.Max(depths); page++ {
		var list struct {
			Items []json.RawMessage
			Next  string
		}
		if !slices.Contains(depths, page) {
			_, text, err := getTimed(ctx, base+next, token)
			if err != nil {
				return nil, err
			}
			if err := json.Unmarshal(text, &list); err != nil {
				return nil, err
			}
		} else {
			name := path
			if page > 1 {
				name = fmt.Sprintf("%s, page %d", path, page)
			}
			run, text, err := cmd.measureOne(ctx, name, base+next, token)
			if err != nil {
				return nil, err
			}
			if err := json.Unmarshal(text, &list); err != nil {
				return nil, err
			}
			run.path = next
			run.page = page
			run.items = len(list.Items)
			run.next = list.Next != ""
			if list.Items == nil {
				run.items = -1
			}
			runs = append(runs, run)
		}
		if list.Next == "" {
			break
		}
		next = "/api/v1" + path + "&cursor=" + url.QueryEscape(list.Next)
	}
	return runs, nil
}

func (cmd *listsCommand) measureOne(
	ctx context.Context, name, address, token string,
) (run listsRun, text []byte, err error) {
	var times []float64
	for range cmd.Rounds {
		var took time.Duration
		if took, text, err = getTimed(ctx, address, token); err != nil {
			return run, nil, err
		}
		times = append(times, milliseconds(took))
	}
	return listsRun{name: name, median: median(times), slowest: slices.Max(times), items: -1}, text, nil
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// getTimed fetches a URL, and returns the time it took and the body.
func getTimed(ctx context.Context, address, token string) (took time.Duration, text []byte, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return 0, nil, err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	started := time.Now()
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	text, err = io.ReadAll(response.Body)
	took = time.Since(started)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("GET %s: %s: %s", address, response.Status, text)
	}
	return took, text, err
}
