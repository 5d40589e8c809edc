package alerttest

import (
	"cmp"
	"fmt"
	"html"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"
)

func retryAfter(w http.ResponseWriter, wait time.Duration) {
	w.Header().Set("Retry-After", fmt.Sprint(math.Ceil(wait.Seconds())))
	w.WriteHeader(http.StatusTooManyRequests)
}

// https://docs.slack.dev/reference/block-kit and https://docs.slack.dev/apis/web-api/rate-limits
var slack = service{
	path: "/services/T0000/B0000/" + Secret, maxBody: 40_000, read: readSlack, limit: retryAfter,
	accept: func(w http.ResponseWriter) { fmt.Fprint(w, "ok") },
}

type slackText struct {
	Type, Text      string
	Emoji, Verbatim *bool
}

var (
	slackLink  = regexp.MustCompile(`<(\w+:[^|>]+)(?:\|[^>]*)?>`)
	slackEmoji = regexp.MustCompile(`:[a-z_]+:`)
	codeSpan   = regexp.MustCompile("`([^`\n]+)`")
)

func readSlack(r *reader, request *http.Request, body []byte) {
	var message struct {
		Text        string
		Mrkdwn      *bool
		UnfurlLinks bool `json:"unfurl_links"`
		UnfurlMedia bool `json:"unfurl_media"`
		Blocks      []struct {
			Type     string
			Text     slackText
			Elements []slackText
		}
	}
	r.decode(body, &message)
	r.require(strings.HasSuffix(request.URL.Path, "/"+Secret), "no_service")
	r.require(len(message.Blocks) <= 50, "more than 50 blocks")
	r.length("text", message.Text, 1, 4000)
	r.require(message.Mrkdwn != nil && !*message.Mrkdwn, "a notification would format the text")
	// Mattermost shows only this field, and always as Markdown.
	var fallback reader
	for _, code := range codeSpan.FindAllStringSubmatch(message.Text, -1) {
		fallback.plain(code[1])
	}
	fallback.formatted(codeSpan.ReplaceAllString(message.Text, ""), slackLink)
	r.Mattermost = &fallback.Shown
	for _, block := range message.Blocks {
		switch block.Type {
		case "header":
			r.require(block.Text.Type == "plain_text", "a header must be plain_text")
			r.slackText(block.Text, 150)
		case "section":
			r.slackText(block.Text, 3000)
		case "context":
			r.require(len(block.Elements) >= 1 && len(block.Elements) <= 10, "a context has 1 to 10 elements")
			for _, element := range block.Elements {
				r.slackText(element, 3000)
			}
		default:
			r.require(false, "a block of the type %q", block.Type)
		}
	}
}

func (r *reader) slackText(t slackText, most int) {
	r.length("a text object", t.Text, 1, most)
	if t.Emoji == nil || *t.Emoji {
		r.Markup = append(r.Markup, slackEmoji.FindAllString(t.Text, -1)...)
	}
	if t.Type == "mrkdwn" {
		r.require(t.Emoji == nil, "emoji is only for plain_text")
		r.formatted(html.UnescapeString(t.Text), slackLink)
		return
	}
	r.require(t.Type == "plain_text" && t.Verbatim == nil, "a text object of the type %q, or with verbatim", t.Type)
	r.plain(html.UnescapeString(t.Text))
}

// https://learn.microsoft.com/connectors/teams/ and https://learn.microsoft.com/adaptive-cards/
var teams = service{
	path: "/powerautomate/automations/direct/workflows/1/triggers/manual/paths/invoke" +
		"?api-version=1&sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0&sig=" + Secret,
	maxBody: 28_000, read: readTeams, limit: retryAfter,
	accept: func(w http.ResponseWriter) { w.WriteHeader(http.StatusAccepted) },
}

var (
	markdownLink = regexp.MustCompile(`\[[^]]*\]\(([^)]+)\)`)
	cardFunction = regexp.MustCompile(`\{\{(DATE|TIME)\(`)
)

func readTeams(r *reader, request *http.Request, body []byte) {
	type element struct {
		Type, Text, Weight, Size, Color string
		IsSubtle                        bool
	}
	var message struct {
		Type        string
		Attachments []struct {
			ContentType string
			ContentURL  *string
			Content     struct {
				Schema        string `json:"$schema"`
				Type, Version string
				Body          []struct {
					element
					Inlines []element
				}
				Actions []struct{ Type, Title, URL string }
			}
		}
	}
	r.decode(body, &message)
	r.require(strings.HasSuffix(request.RequestURI, "sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0&sig="+Secret), "a wrong sig")
	r.require(request.Header.Get("Authorization") == "", "a signed URL allows no Authorization header")
	r.require(message.Type == "message" && len(message.Attachments) > 0, "not a message with attachments")
	for _, attachment := range message.Attachments {
		card := attachment.Content
		r.require(attachment.ContentType == "application/vnd.microsoft.card.adaptive" && attachment.ContentURL == nil &&
			card.Type == "AdaptiveCard", "not an Adaptive Card")
		r.require(card.Version >= "1.2" && card.Version <= "1.5", "the version %q", card.Version)
		for _, block := range card.Body {
			r.require(block.Type == "TextBlock" || block.Type == "RichTextBlock", "an element %q", block.Type)
			r.formatted(block.Text, markdownLink)
			for _, run := range block.Inlines {
				r.require(run.Type == "TextRun" && run.Text != "", "an inline must be a TextRun with a text")
				r.require(slices.Contains([]string{"", "default", "good", "warning", "attention"}, run.Color),
					"the color %q", run.Color)
				r.plain(run.Text)
				r.Color = cmp.Or(r.Color, run.Color)
			}
		}
		for _, action := range card.Actions {
			r.require(action.Type == "Action.OpenUrl" && action.URL != "", "an action must open a URL")
			r.Links = append(r.Links, action.URL)
		}
	}
	r.Markup = append(r.Markup, cardFunction.FindAllString(r.Text, -1)...)
}

// https://discord.com/developers/docs/resources/webhook and https://discord.com/developers/docs/topics/rate-limits
var discord = service{
	path: "/api/webhooks/223704706495545344/" + Secret, maxBody: 40_000, read: readDiscord,
	accept: func(w http.ResponseWriter) { fmt.Fprint(w, `{"id": "1"}`) },
	limit: func(w http.ResponseWriter, wait time.Duration) {
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprintf(w, `{"message": "You are being rate limited.", "retry_after": %g, "global": false}`, wait.Seconds())
	},
}

var (
	discordAgent = regexp.MustCompile(`^DiscordBot \(\S+, \S+\)`)
	codeBlock    = regexp.MustCompile("(?s)```\n(.*?)```")
)

func readDiscord(r *reader, request *http.Request, body []byte) {
	var message struct {
		AllowedMentions *struct{ Parse []string } `json:"allowed_mentions"`
		Embeds          []struct {
			Title, Description string
			Color              int
			Footer             struct{ Text string }
		}
	}
	r.decode(body, &message)
	r.require(request.URL.Path == "/api/v10/webhooks/223704706495545344/"+Secret, "not the webhook in version 10")
	r.require(request.URL.Query().Get("wait") == "true", "without wait, a lost message is reported as a success")
	r.require(discordAgent.MatchString(request.UserAgent()), "the User-Agent %q", request.UserAgent())
	r.require(len(message.Embeds) >= 1 && len(message.Embeds) <= 10, "a message has 1 to 10 embeds")
	if allowed := message.AllowedMentions; allowed == nil || allowed.Parse == nil || len(allowed.Parse) > 0 {
		r.Mentions = append(r.Mentions, "allowed_mentions")
	}
	var all strings.Builder
	for _, embed := range message.Embeds {
		r.length("title", embed.Title, 0, 256)
		r.length("description", embed.Description, 0, 4096)
		r.length("footer.text", embed.Footer.Text, 1, 2048)
		all.WriteString(embed.Title + embed.Description + embed.Footer.Text)
		r.formatted(embed.Title, markdownLink)
		r.Color = fmt.Sprintf("#%06x", embed.Color)
		for _, code := range codeBlock.FindAllStringSubmatch(embed.Description, -1) {
			r.plain(code[1])
		}
		r.formatted(codeBlock.ReplaceAllString(embed.Description, ""), markdownLink)
		r.plain(embed.Footer.Text)
	}
	r.length("all embeds", all.String(), 1, 6000)
}

// https://developer.pagerduty.com/docs/events-api-v2-overview
var pagerDuty = service{
	path: "/v2/enqueue?routing_key=" + Secret, maxBody: 512_000, read: readPagerDuty,
	accept: func(w http.ResponseWriter) {
		w.WriteHeader(http.StatusAccepted)
		fmt.Fprint(w, `{"status": "success", "message": "Event processed"}`)
	},
	limit: func(w http.ResponseWriter, _ time.Duration) { w.WriteHeader(http.StatusTooManyRequests) },
}

func readPagerDuty(r *reader, request *http.Request, body []byte) {
	var event struct {
		RoutingKey string `json:"routing_key"`
		Action     string `json:"event_action"`
		Key        string `json:"dedup_key"`
		Client     string
		ClientURL  string `json:"client_url"`
		Links      []struct{ Href, Text string }
		Payload    struct {
			Summary, Source, Severity, Component, Class string
			Timestamp                                   time.Time
			Details                                     map[string]string `json:"custom_details"`
		}
	}
	r.decode(body, &event)
	r.require(request.RequestURI == "/v2/enqueue", "not the URL of the Events API")
	r.require(event.RoutingKey == Secret, "Invalid routing key")
	r.length("dedup_key", event.Key, 1, 255)
	payload := event.Payload
	r.Action = event.Action
	r.Key = event.Key
	r.Severity = payload.Severity
	if event.Action == "resolve" {
		return
	}
	r.require(event.Action == "trigger", "the event_action %q", event.Action)
	r.require(slices.Contains([]string{"critical", "error", "warning", "info"}, r.Severity), "the severity %q", r.Severity)
	r.length("summary", payload.Summary, 1, 1024)
	r.length("source", payload.Source, 1, 255)
	r.plain(payload.Summary + "\n" + payload.Component)
	for _, text := range payload.Details {
		r.plain(text)
	}
	for _, link := range event.Links {
		r.require(link.Href != "", "a link without href")
		r.Links = append(r.Links, link.Href)
	}
	if event.ClientURL != "" && !slices.Contains(r.Links, event.ClientURL) {
		r.Links = append(r.Links, event.ClientURL)
	}
}
