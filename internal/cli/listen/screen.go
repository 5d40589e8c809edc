package listen

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/inboxd/inboxd/internal/cli"
)

// screenOutput is the output of listen in a terminal. It passes everything to a screenModel.
type screenOutput struct{ program *tea.Program }

func newScreenOutput(out io.Writer, summary summary, queue *eventQueue) screenOutput {
	model := &screenModel{summary: summary, queue: queue}
	return screenOutput{tea.NewProgram(model, tea.WithOutput(out), tea.WithoutSignalHandler())}
}

func (s screenOutput) run(ctx context.Context) error {
	defer context.AfterFunc(ctx, s.program.Quit)()
	defer s.program.Kill() // if Run fails early, this unblocks the callers of Send
	if _, err := s.program.Run(); err != nil {
		return fmt.Errorf("use the terminal: %w; --plain prints lines instead", err)
	}
	return nil
}

// The messages of a screenModel, besides keys and *attempt.
type (
	connectedMsg    string // the API's URL
	disconnectedMsg struct{ reason error }
	noticeMsg       string
)

func (s screenOutput) connected(api string)      { s.program.Send(connectedMsg(api)) }
func (s screenOutput) disconnected(reason error) { s.program.Send(disconnectedMsg{reason}) }
func (s screenOutput) notice(text string)        { s.program.Send(noticeMsg(text)) }
func (s screenOutput) attempted(a *attempt)      { s.program.Send(a) }

// Limits of the list of events. The oldest events are dropped first.
const (
	maxScreenRows  = 1000
	maxScreenBytes = 64 << 20
)

// screenModel is the state of the screen, which shows either the list of events or the details of one event.
type screenModel struct {
	summary       summary
	queue         *eventQueue
	width, height int

	down   error  // why the connection is down; nil while it is up
	notice string // shown until the next key

	rows     []*attempt // the latest attempt of each delivery, oldest first
	selected int
	details  []string // the lines of the selected row; nil while the list is shown
	scroll   int      // the first visible line of details
}

func (m *screenModel) Init() tea.Cmd { return nil }

func (m *screenModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.width = msg.Width
		m.height = msg.Height
		m.refreshDetails()
	case connectedMsg:
		m.summary.API = string(msg)
		m.down = nil
	case disconnectedMsg:
		m.down = msg.reason
	case noticeMsg:
		m.notice = string(msg)
	case *attempt:
		m.record(msg)
	case tea.KeyPressMsg:
		m.notice = ""
		return m, m.press(msg.String())
	}
	return m, nil
}

// record adds an attempt to the list. The selection follows new events while it is on the last row.
func (m *screenModel) record(a *attempt) {
	i := slices.IndexFunc(m.rows, func(row *attempt) bool { return row.event == a.event && row.replay == a.replay })
	if i >= 0 {
		m.rows[i] = a
		if i == m.selected {
			m.refreshDetails()
		}
		return
	}
	resent := len(m.rows) > 0 && m.rows[m.selected].event == a.event
	if resent || (m.details == nil && m.selected == len(m.rows)-1) {
		m.selected = len(m.rows)
	}
	m.rows = append(m.rows, a)
	if resent {
		m.refreshDetails()
	}
	size := 0
	for _, row := range m.rows {
		size += len(row.event.Body) + len(row.responseBody)
	}
	for len(m.rows) > maxScreenRows || (len(m.rows) > 1 && size > maxScreenBytes) {
		oldest := 0
		if m.selected == 0 { // keys must keep acting on the event that the user sees
			oldest = 1
		}
		size -= len(m.rows[oldest].event.Body) + len(m.rows[oldest].responseBody)
		m.rows = slices.Delete(m.rows, oldest, oldest+1)
		m.selected = max(m.selected-1, 0)
	}
}

func (m *screenModel) press(key string) tea.Cmd {
	page := max(m.bodyHeight()-1, 1)
	steps := map[string]int{
		"up": -1, "k": -1, "down": 1, "j": 1, "pgup": -page, "pgdown": page, "space": page,
		"home": -1 << 30, "g": -1 << 30, "end": 1 << 30, "G": 1 << 30,
	}
	switch {
	case key == "ctrl+c", key == "q" && m.details == nil:
		return tea.Quit
	case key == "ctrl+z":
		return tea.Suspend
	case len(m.rows) == 0:
	case steps[key] != 0 && m.details != nil:
		m.scroll = max(min(m.scroll+steps[key], len(m.details)-m.bodyHeight()), 0)
	case steps[key] != 0:
		m.selected = max(min(m.selected+steps[key], len(m.rows)-1), 0)
	case m.details != nil && slices.Contains([]string{"esc", "q", "d", "enter"}, key):
		m.details = nil
	case key == "d", key == "enter":
		m.details = m.rows[m.selected].details(m.width)
		m.scroll = 0
	case key == "r":
		m.queue.resend(m.rows[m.selected].event)
	case key == "f":
		m.resendFailed()
	case key == "o":
		link := strings.TrimSuffix(m.summary.API, "/") + "/console/messages/" + url.PathEscape(m.rows[m.selected].event.ID)
		m.notice = "Opening " + link
		return func() tea.Msg { return openBrowser(link) }
	}
	return nil
}

// resendFailed resends each event whose latest delivery has failed and isn't being retried.
func (m *screenModel) resendFailed() {
	count := 0
	for _, row := range m.rows {
		if row.replay == int(row.event.replays.Load()) && !row.retry && !row.succeeded() {
			m.queue.resend(row.event)
			count++
		}
	}
	m.notice = fmt.Sprintf("Failed events to resend: %d", count)
}

// openBrowser returns a noticeMsg if it can't open the link.
func openBrowser(link string) tea.Msg {
	opener := "xdg-open"
	if runtime.GOOS == "darwin" {
		opener = "open"
	}
	if exec.Command(cmp.Or(os.Getenv("BROWSER"), opener), link).Run() != nil {
		return noticeMsg("No browser found. Open " + link)
	}
	return nil
}

func (m *screenModel) refreshDetails() {
	if m.details != nil {
		m.details = m.rows[m.selected].details(m.width)
		m.scroll = max(min(m.scroll, len(m.details)-m.bodyHeight()), 0)
	}
}

// header returns the lines above the list. They are wrapped, so that the whole secret is visible.
func (m *screenModel) header() []string {
	if m.details != nil {
		return nil
	}
	return strings.Split(ansi.Hardwrap(strings.Join(m.summary.lines(), "\n"), max(m.width, 1), true)+"\n", "\n")
}

const footerHeight = 3

func (m *screenModel) bodyHeight() int { return max(m.height-len(m.header())-footerHeight, 1) }

var (
	goodStyle = ansi.Style{}.ForegroundColor(ansi.Green)
	waitStyle = ansi.Style{}.ForegroundColor(ansi.Yellow)
	badStyle  = ansi.Style{}.ForegroundColor(ansi.Red)
)

func (m *screenModel) View() tea.View {
	height := m.bodyHeight()
	body := make([]string, height)
	keys := "↑↓ select  d details  r resend  f resend failed  o open in console  q quit"
	if m.details != nil {
		copy(body, m.details[m.scroll:])
		keys = "↑↓ scroll  r resend  o open in console  esc back"
	} else {
		copy(body, m.list(height))
	}
	state := goodStyle.Styled("Connected to " + cli.Printable(m.summary.API))
	if m.down != nil {
		state = badStyle.Styled(cli.Printable(disconnectedText(m.down)))
	}
	notice := cli.Printable(m.notice)
	if notice == "" && slices.ContainsFunc(m.rows, func(a *attempt) bool { return a.retry }) {
		notice = waitStyle.Styled("Events wait for the local service, and are sent when it is back.")
	}
	lines := slices.Concat(m.header(), body, []string{notice, state, keys})
	lines = lines[max(len(lines)-max(m.height, 1), 0):] // in a tiny window, the state matters most
	for i, line := range lines {
		lines[i] = ansi.Truncate(line, m.width, "…")
	}
	view := tea.NewView(strings.Join(lines, "\n"))
	view.AltScreen = true
	return view
}

// list returns up to height rows, including the selected row.
func (m *screenModel) list(height int) (lines []string) {
	if len(m.rows) == 0 {
		return []string{"  Waiting for events. To send a test event, run: inboxd send SOURCE"}
	}
	first := min(max(len(m.rows)-height, 0), m.selected)
	rows := m.rows[first:min(first+height, len(m.rows))]
	var sourceWidth, typeWidth int
	for _, a := range rows {
		sourceWidth = max(sourceWidth, min(len(a.event.Source), 20))
		typeWidth = max(typeWidth, min(len(a.event.MessageType), 32))
	}
	for i, a := range rows {
		marker, style := "  ", badStyle
		if a.retry {
			style = waitStyle
		} else if a.succeeded() {
			style = ansi.Style{}
		}
		if first+i == m.selected {
			marker = "> "
			style = slices.Clone(style).Bold()
		}
		lines = append(lines, style.Styled(marker+a.line(sourceWidth, typeWidth)))
	}
	return lines
}

// maxShownBody is how many bytes of a request's body the details show.
const maxShownBody = 256 << 10

// details returns the request and the response as lines that fit into the width.
func (a *attempt) details(width int) (lines []string) {
	add := func(line string) {
		line = cli.Printable(strings.ReplaceAll(strings.TrimSuffix(line, "\r"), "\t", "    "))
		lines = append(lines, strings.Split(ansi.Hardwrap(line, max(width, 1), true), "\n")...)
	}
	section := func(title string, header http.Header, body []byte) {
		add(title)
		for _, name := range slices.Sorted(maps.Keys(header)) {
			for _, value := range header[name] {
				add(name + ": " + value)
			}
		}
		add("")
		var indented bytes.Buffer
		if len(body) <= maxShownBody && json.Indent(&indented, body, "", "  ") == nil {
			body = indented.Bytes()
		}
		for line := range strings.Lines(string(body[:min(len(body), maxShownBody)])) {
			add(strings.TrimSuffix(line, "\n"))
		}
		if len(body) > maxShownBody {
			add("… The rest of the body is in the console.")
		}
	}
	// The response comes first, because it is short and usually explains a failure.
	section("Response: "+a.outcome(), a.responseHeader, a.responseBody)
	add(strings.Repeat("─", width))
	section("Request: POST "+a.url.Redacted(), a.header, a.body)
	return lines
}
