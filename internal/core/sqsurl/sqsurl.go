// Package sqsurl reads the URL of a queue in Amazon SQS: sqs://REGION/ACCOUNT/NAME. The driver and the checks of the
// API share it, so that they agree on where requests go and whose credentials they have.
package sqsurl

import (
	"errors"
	"net/url"
	"regexp"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Scheme is the scheme of such a URL.
const Scheme = "sqs"

// Address is a valid URL.
type Address struct {
	Region, Account, Name string
	Endpoint              *url.URL // the server, without a path
	OtherServer           bool     // the URL names the endpoint, instead of leaving it to the region
	Role                  bool     // requests are signed with the machine's role
}

var (
	// awsRegion is strict, because the region becomes a part of a host name. With s3-us-west-2 it would name a bucket.
	awsRegion  = regexp.MustCompile(`^([a-z]{2}|eusc)(-[a-z]+)+-\d{1,2}$`)
	awsAccount = regexp.MustCompile(`^\d{12}$`)
	word       = regexp.MustCompile(`^[\w-]+$`)
	queueName  = regexp.MustCompile(`^[\w-]{1,80}(\.fifo)?$`)

	errForm = errors.New("must have the form sqs://REGION/ACCOUNT/NAME, such as " +
		"sqs://eu-central-1/123456789012/orders.fifo")
	errEndpoint = errors.New("must have an endpoint such as https://host or http://host:9324, without a user or a path")
)

// Of returns the address in the URL of a source or handler. It returns false for any other or an invalid URL.
func Of(text string) (Address, bool) {
	u, err := inbox.ParseQueueURL(text)
	if err != nil || u.Scheme != Scheme {
		return Address{}, false
	}
	a, err := Parse(u)
	return a, err == nil
}

// Parse returns the address, or an error that continues a sentence about the URL. It ignores unknown parameters.
func Parse(u *inbox.QueueURL) (Address, error) {
	a := Address{Region: u.Hosts[0], OtherServer: u.Query.Has("endpoint"), Role: u.Query.Has("auth")}
	a.Account, a.Name, _ = strings.Cut(u.Path, "/")
	region, account := awsRegion, awsAccount
	if a.OtherServer {
		region, account = word, word
	}
	named := region.MatchString(a.Region) && account.MatchString(a.Account) && queueName.MatchString(a.Name)
	switch {
	case !named || len(u.Hosts) > 1 || u.User != "":
		return a, errForm
	case a.Role && u.Query.Get("auth") != "role":
		return a, errors.New("must have auth=role, or no auth")
	case !a.OtherServer:
		a.Endpoint = &url.URL{Scheme: "https", Host: "sqs." + a.Region + "." + domainOf(a.Region)}
		return a, nil
	}
	var err error
	a.Endpoint, err = ParseEndpoint(u.Query.Get("endpoint"))
	return a, err
}

// ParseEndpoint reads the URL of a server.
func ParseEndpoint(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || !inbox.IsWebURL(text) || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" {
		return nil, errEndpoint
	}
	return &url.URL{Scheme: u.Scheme, Host: strings.ToLower(u.Host)}, nil
}

func domainOf(region string) string {
	switch prefix, _, _ := strings.Cut(region, "-"); prefix {
	case "cn":
		return "amazonaws.com.cn"
	case "eusc":
		return "amazonaws.eu"
	}
	return "amazonaws.com"
}

// FIFO reports whether the queue keeps the order of each group. SQS requires the suffix for such a queue.
func (a Address) FIFO() bool { return strings.HasSuffix(a.Name, ".fifo") }

// QueueURL returns the name by which calls refer to the queue.
func (a Address) QueueURL() string { return a.Endpoint.String() + "/" + a.Account + "/" + a.Name }

// SameQueue reports whether two addresses name one queue. A VPC endpoint leads to the same queues as AWS's own host.
func (a Address) SameQueue(b Address) bool {
	atAWS := func(a Address) bool { return strings.HasSuffix(a.Endpoint.Hostname(), "."+domainOf(a.Region)) }
	sameServer := a.Endpoint.Host == b.Endpoint.Host || (atAWS(a) && atAWS(b))
	return sameServer && a.Region == b.Region && a.Account == b.Account && a.Name == b.Name
}

var pastedForms = []*regexp.Regexp{
	regexp.MustCompile(`^arn:aws[a-z-]*:sqs:([a-z0-9-]+):(\d{12}):([\w.-]+)$`),
	regexp.MustCompile(`^https://sqs\.([a-z0-9-]+)\.amazonaws\.(?:com|com\.cn|eu)/(\d{12})/([\w.-]+)/?$`),
	regexp.MustCompile(`^https://([a-z0-9-]+)\.queue\.amazonaws\.com/(\d{12})/([\w.-]+)/?$`),
}

// Pasted returns inboxd's URL for an ARN or a queue URL as AWS shows it. It returns "" for any other text.
func Pasted(text string) string {
	for _, form := range pastedForms {
		if parts := form.FindStringSubmatch(text); parts != nil {
			return Scheme + "://" + strings.Join(parts[1:], "/")
		}
	}
	return ""
}
