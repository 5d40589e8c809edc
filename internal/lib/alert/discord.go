package alert

import (
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"strings"
)

// discord posts an embed with "Execute Webhook". https://discord.com/developers/docs/resources/webhook
var discord = Service{
	Name: "Discord", hosts: []string{"discord.com", "discordapp.com"},
	userAgent: "DiscordBot (https://github.com/inboxd/inboxd, %s)", // Discord may block other forms
	prepare:   prepareDiscord, send: sendDiscord, inspect: inspectDiscord,
}

const (
	maxDiscordDescription = 4096
	maxDiscordText        = 3000
)

var (
	discordPath = regexp.MustCompile(`^/api(?:/v\d+)?(/webhooks/\d+/[\w-]+)/?$`)

	discordTitleEscaper = strings.NewReplacer(`\`, `\\`, "_", `\_`, "*", `\*`, "~", `\~`, "|", `\|`, "`", "'")

	discordColors = map[string]int{
		critical: 0xd92d20, failure: 0xd92d20, warning: 0xf79009, info: 0x667085, resolved: 0x12b76a,
	}
)

func prepareDiscord(w *Webhook) error {
	if match := discordPath.FindStringSubmatch(w.URL.Path); match != nil {
		// Discord shows URLs without a version. They select an old one, in which retry_after isn't in seconds.
		w.URL.Path = "/api/v10" + match[1]
		w.URL.RawPath = ""
	} else if w.owns(w.URL.Hostname()) {
		return errors.New("must be a webhook URL of the form https://discord.com/api/webhooks/ID/TOKEN")
	}
	query := w.URL.Query()
	query.Set("wait", "true") // otherwise Discord reports no error for a message that it doesn't save
	w.URL.RawQuery = query.Encode()
	return nil
}

func sendDiscord(_ *Webhook, d *Delivery) error {
	n := &d.Notice
	link := d.link(n)
	if link != "" {
		// An invalid url field would fail the whole message, and hosts such as localhost may count as invalid.
		link = "\n[" + linkText + "](" + link + ")"
	}
	const begin, end = "```\n", "\n```"
	room := min(maxDiscordText, maxDiscordDescription-len(begin+end+link))
	if room < maxDiscordText/2 { // the console's URL is absurdly long
		link, room = "", maxDiscordText
	}
	return d.post(object{
		"allowed_mentions": object{"parse": []string{}},
		"embeds": []object{{
			"title":       discordTitleEscaper.Replace(n.title()),
			"description": begin + fit(n.Text, room, codeEscaper) + end + link,
			"color":       discordColors[n.kind().severity],
			"footer":      object{"text": d.footer()},
		}},
	})
}

// inspectDiscord reads the rate limit, which Discord may change at any time.
// https://discord.com/developers/docs/topics/rate-limits
func inspectDiscord(a *Answer, header http.Header, body []byte) {
	if header.Get("X-RateLimit-Remaining") == "0" {
		a.Wait = seconds(header.Get("X-RateLimit-Reset-After"))
	}
	var limit struct {
		RetryAfter json.Number `json:"retry_after"`
	}
	if a.Limited() && json.Unmarshal(body, &limit) == nil {
		a.Wait = max(a.Wait, seconds(limit.RetryAfter.String()))
	}
}
