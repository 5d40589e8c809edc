package sqs

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// failure is an error in the operator's words. It never quotes the server's message, which can repeat an attribute, or
// the signed request with its session token.
type failure struct {
	kind error // an error of package queue or one of those below; nil if the call may have worked
	why  error
}

func (f *failure) Error() string        { return f.why.Error() }
func (f *failure) Unwrap() error        { return f.why }
func (f *failure) Is(target error) bool { return errors.Is(f.kind, target) }

var (
	errDenied = fmt.Errorf("%w: a right is missing", queue.ErrNotSent)
	errKMS    = fmt.Errorf("%w for the KMS key", errDenied)
	// errInvalid means that the server has rejected the call or the entry, and that the code doesn't say why.
	errInvalid = errors.New("the request is invalid")

	errClosed = errors.New("the connection to the queue was closed")
)

// explain converts an error of the SDK. right is the action that a policy must allow for the call.
func (c *client) explain(err error, right string) error {
	if own, ok := errors.AsType[*failure](err); ok {
		return own
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return fmt.Errorf("%s doesn't answer", c.Endpoint.Host) // callers take a context's error for an empty queue
	}
	response, ok := errors.AsType[*smithyhttp.ResponseError](err)
	if !ok || response.HTTPStatusCode() < http.StatusMultipleChoices {
		return fmt.Errorf("the answer of %s is incomplete or damaged, or isn't that of SQS", c.Endpoint.Host)
	}
	code := ""
	if answer, ok := errors.AsType[smithy.APIError](err); ok {
		code = answer.ErrorCode()
	}
	return c.explainCode(code, response.HTTPStatusCode(), right)
}

var (
	plainCode = regexp.MustCompile(`^[A-Za-z.]{1,80}$`)
	// SQS has two spellings of most codes, such as KMS.AccessDeniedException and KmsAccessDenied.
	codeSpelling = strings.NewReplacer("AWS.SimpleQueueService.", "", "KMS.", "Kms", "Exception", "")
)

func (c *client) explainCode(code string, status int, right string) error {
	code = strings.TrimPrefix(code, "com.amazonaws.sqs#") // ElasticMQ adds it
	if !plainCode.MatchString(code) || code == "UnknownError" {
		code = "status " + strconv.Itoa(status)
	}
	fail := func(kind error, text string) error { return &failure{kind, errors.New(text + " (" + code + ")")} }
	switch name := codeSpelling.Replace(code); {
	case name == "NonExistentQueue", name == "QueueDoesNotExist":
		return fail(queue.ErrUnroutable, fmt.Sprintf("the queue %s doesn't exist in the account %s in %s, or the "+
			"credentials have no access to it", c.Name, c.Account, c.Region))
	case name == "InvalidAddress":
		return fail(queue.ErrUnroutable, "the account number "+c.Account+" in the URL of the queue "+c.Name+" is wrong")
	case strings.Contains(name, "Throttl"), name == "OverLimit", status == http.StatusTooManyRequests:
		return fail(queue.ErrNotSent, "SQS is throttling the calls to the queue "+c.Name)
	case strings.HasPrefix(name, "Kms"):
		return fail(errKMS, "the KMS key of the queue "+c.Name+" can't be used. It must be enabled, and the "+
			"credentials need the right kms:Decrypt, and for sending also kms:GenerateDataKey")
	case name == "AccessDenied", name == "NotAuthorized":
		return fail(errDenied, "the credentials lack the right sqs:"+right+" on the queue "+c.Name)
	case status == http.StatusUnauthorized, status == http.StatusForbidden, slices.Contains(badCredentials, name):
		return fail(queue.ErrNotSent, "SQS refuses the credentials. Check them, and this machine's clock")
	case name == "InvalidMessageContents":
		return fail(queue.ErrRefused, "the message has a character that the queue doesn't take")
	case name == "BatchRequestTooLong", name == "MessageTooLong", status == http.StatusRequestEntityTooLarge:
		return fail(queue.ErrRefused, "the message is too large for the queue "+c.Name)
	case status == http.StatusBadRequest, name == "ReceiptHandleIsInvalid":
		return fail(errInvalid, "SQS rejects "+right+" for the queue "+c.Name)
	}
	return fail(nil, right+" has failed at "+c.Endpoint.Host)
}

// badCredentials are the codes that may come with the status 400.
var badCredentials = []string{
	"ExpiredToken", "IncompleteSignature", "InvalidClientTokenId", "InvalidSecurity", "InvalidSignature",
	"MissingAuthenticationToken", "RequestExpired", "SignatureDoesNotMatch", "UnrecognizedClient",
}

// explainEntry returns the error of an entry in a call that was answered with 200, or nil if it hasn't failed.
func (c *client) explainEntry(failed []types.BatchResultErrorEntry, id *string, right string) error {
	for _, entry := range failed {
		if aws.ToString(entry.Id) != *id {
			continue
		}
		if entry.SenderFault {
			return c.explainCode(aws.ToString(entry.Code), http.StatusBadRequest, right)
		}
		return c.explainCode(aws.ToString(entry.Code), http.StatusInternalServerError, right)
	}
	return nil
}

// entryID names the entry at an index of a call.
func entryID(i int) *string { return new(strconv.Itoa(i)) }
