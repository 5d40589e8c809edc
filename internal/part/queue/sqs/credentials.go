package sqs

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// credentialsOf returns what signs the requests. The machine's role is never a fallback.
func credentialsOf(cfg queue.Config, address sqsurl.Address) (aws.CredentialsProvider, error) {
	const keys = `{"basic": {"username": "ACCESS_KEY_ID", "password": "SECRET_ACCESS_KEY"}}`
	invalid := func(field, detail string) (aws.CredentialsProvider, error) {
		return nil, &inbox.InvalidError{Field: field, Detail: detail}
	}
	isEndpoint := func(text string) bool {
		allowed, err := sqsurl.ParseEndpoint(text)
		return err == nil && *allowed == *address.Endpoint
	}
	switch c := cmp.Or(cfg.Credentials, &inbox.Credentials{}); {
	case len(c.Headers) > 0 || c.Bearer != "" || c.OAuth2 != nil:
		return invalid("credentials", "must be an access key for SQS, as in "+keys)
	case address.Role && c.Basic != nil:
		return invalid("credentials", "can't be an access key while the URL has auth=role; remove one of them")
	case address.Role && address.OtherServer && !slices.ContainsFunc(cfg.RoleEndpoints, isEndpoint):
		return invalid("url", "has an endpoint that would get the machine's role. Use an access key, or list the "+
			"endpoint in the server's setting --sqs-role-endpoints")
	case address.Role:
		return aws.NewCredentialsCache(&role{provider: roleProvider(address.Region)}), nil
	case c.Basic != nil && (c.Basic.Username == "" || c.Basic.Password == ""):
		return invalid("credentials.basic", "must have both parts of the access key, as in "+keys)
	case c.Basic != nil:
		return credentials.NewStaticCredentialsProvider(c.Basic.Username, c.Basic.Password.Reveal(), ""), nil
	case address.OtherServer:
		return aws.AnonymousCredentials{}, nil
	}
	return invalid("credentials", "are missing. Give an access key, as in "+keys+
		", or add ?auth=role to the URL to use the machine's role")
}

const (
	// renewBefore is less than the five minutes before their expiry at which EC2 offers new credentials.
	renewBefore = 4 * time.Minute
	// renewAgainAfter spaces the renewals after a failed one, because all calls wait for a renewal.
	renewAgainAfter = 30 * time.Second
)

// roleProvider finds the role of a pod, a container or an EC2 instance, by the variables that AWS sets there. It
// ignores AWS_ACCESS_KEY_ID, which is the spool's. The providers have their own connections, because the egress rules
// refuse their addresses. A source or handler chooses only the region.
func roleProvider(region string) aws.CredentialsProvider {
	if file := os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE"); file != "" {
		options := sts.Options{Region: cmp.Or(os.Getenv("AWS_REGION"), region)}
		if endpoint := os.Getenv("AWS_ENDPOINT_URL_STS"); endpoint != "" {
			options.BaseEndpoint = &endpoint
		}
		token := stscreds.IdentityTokenFile(file)
		return stscreds.NewWebIdentityRoleProvider(sts.New(options), os.Getenv("AWS_ROLE_ARN"), token)
	}
	container := os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI")
	if path := os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"); path != "" {
		container = "http://169.254.170.2" + path
	}
	if container == "" {
		return ec2rolecreds.New() // it respects AWS_EC2_METADATA_DISABLED
	}
	return endpointcreds.New(container, func(o *endpointcreds.Options) {
		o.AuthorizationTokenProvider = endpointcreds.TokenProviderFunc(containerToken)
	})
}

// containerToken reads the file each time, because Kubernetes replaces it.
func containerToken() (string, error) {
	file := os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")
	if file == "" {
		return os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN"), nil
	}
	token, err := os.ReadFile(file)
	return strings.TrimSpace(string(token)), err
}

// role limits the time of a provider, marks its errors, and keeps valid credentials through a failed renewal. The SDK's
// own fallback also keeps expired ones, and the operator would then see a refusal by SQS instead of its cause.
type role struct {
	provider aws.CredentialsProvider
	latest   aws.Credentials // needs no lock, because the cache runs one Retrieve at a time
}

// Retrieve sets Expires to the time of the next renewal.
func (r *role) Retrieve(ctx context.Context) (aws.Credentials, error) {
	ctx, cancel := context.WithTimeout(ctx, 4*time.Second) // so that a reader reports this error, and not its own timeout
	defer cancel()
	found, err := r.provider.Retrieve(ctx)
	switch validFor := time.Until(r.latest.Expires); {
	case err == nil:
		r.latest = found
		found.Expires = found.Expires.Add(-renewBefore)
	case validFor > 0:
		found = r.latest
		found.Expires = time.Now().Add(min(validFor, renewAgainAfter))
	default:
		why := errors.New("the credentials of the machine's role are unavailable: " + err.Error())
		return found, &failure{queue.ErrNotSent, why}
	}
	return found, nil
}
