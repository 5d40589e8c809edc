package blob

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"net/netip"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

// bucket is a Store in S3-compatible storage.
type bucket struct {
	client *minio.Client
	name   string
	prefix string // empty, or ends with a slash
}

func newS3(u *url.URL) (Store, error) {
	query := u.Query()
	region := query.Get("region")
	endpoint := &url.URL{Scheme: "https", Host: "s3.amazonaws.com"}
	if text := query.Get("endpoint"); text != "" {
		var err error
		if endpoint, err = url.Parse(text); err != nil || endpoint.Host == "" ||
			(endpoint.Scheme != "https" && endpoint.Scheme != "http") {
			return nil, errors.New("endpoint must be a URL such as https://storage.example:9000")
		}
	}
	lookup, err := bucketLookup(query, endpoint)
	if err != nil {
		return nil, err
	}
	query.Del("addressing")
	query.Del("region")
	query.Del("endpoint")
	if u.Host == "" || u.User != nil || len(query) > 0 {
		return nil, errors.New("a bucket URL must have the form s3://bucket/prefix?endpoint=https://…&region=…; set " +
			"credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	}
	client, err := minio.New(endpoint.Host, &minio.Options{
		Creds: credentials.NewChainCredentials([]credentials.Provider{
			&credentials.EnvAWS{}, &credentials.FileAWSCredentials{}, &credentials.IAM{},
		}),
		Secure: endpoint.Scheme == "https", Region: region, BucketLookup: lookup,
	})
	if err != nil {
		return nil, err
	}
	b := &bucket{client: client, name: u.Host, prefix: strings.Trim(u.Path, "/")}
	if b.prefix != "" {
		b.prefix += "/"
	}
	return b, nil
}

// bucketLookup returns where requests name the bucket. By default that is the host name for the few services that the
// client knows, such as Amazon's, and otherwise the path. Tigris and Railway document only the host name.
func bucketLookup(query url.Values, endpoint *url.URL) (minio.BucketLookupType, error) {
	if !query.Has("addressing") {
		return minio.BucketLookupAuto, nil
	}
	if query.Get("addressing") != "host" {
		return 0, errors.New("addressing must be host, which puts the bucket's name into the host name; omit it " +
			"for a service that expects the name in the path")
	}
	if _, err := netip.ParseAddr(endpoint.Hostname()); err == nil {
		return 0, errors.New("addressing=host needs an endpoint with a host name, not an IP address")
	}
	return minio.BucketLookupDNS, nil
}

func (b *bucket) String() string { return "s3://" + b.name + "/" + strings.TrimSuffix(b.prefix, "/") }

// Put uploads the file in a single request. A killed process would leave a multipart upload incomplete, and its parts
// would be invisible but still billed.
func (b *bucket) Put(ctx context.Context, name string, content []byte) error {
	size := int64(len(content))
	_, err := b.client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(content), size, minio.PutObjectOptions{
		ContentType: "application/octet-stream", DisableMultipart: true,
		SendContentMd5: true, // so that the storage rejects data that was corrupted in transit
	})
	return err
}

// RemoveAbandoned aborts incomplete multipart uploads, which earlier releases could leave behind.
func (b *bucket) RemoveAbandoned(ctx context.Context, folder, extension string, before time.Time) error {
	var errs []error
	for upload := range b.client.ListIncompleteUploads(ctx, b.name, b.prefix+folder, true) {
		if upload.Err != nil {
			return errors.Join(append(errs, upload.Err)...)
		}
		if upload.Initiated.Before(before) && strings.HasSuffix(upload.Key, extension) {
			core := minio.Core{Client: b.client}
			errs = append(errs, core.AbortMultipartUpload(ctx, b.name, upload.Key, upload.UploadID))
		}
	}
	return errors.Join(errs...)
}

func (b *bucket) Get(ctx context.Context, name string, limit int64) ([]byte, error) {
	object, _, _, err := minio.Core{Client: b.client}.GetObject(ctx, b.name, b.prefix+name, minio.GetObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, fmt.Errorf("%w: %w", fs.ErrNotExist, err)
	}
	if err != nil {
		return nil, err
	}
	defer object.Close()
	return readAll(object, limit)
}

func (b *bucket) Delete(ctx context.Context, name string) error {
	err := b.client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey { // AWS answers 204, but not all services do
		return nil
	}
	return err
}

func (b *bucket) List(ctx context.Context, folder string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		options := minio.ListObjectsOptions{Prefix: b.prefix + folder, Recursive: true}
		for object := range b.client.ListObjectsIter(ctx, b.name, options) {
			name := strings.TrimPrefix(object.Key, b.prefix)
			if object.Err == nil && (strings.HasSuffix(name, "/") || strings.HasPrefix(path.Base(name), ".")) {
				continue // a final slash marks a folder
			}
			if !yield(name, object.Err) || object.Err != nil {
				return
			}
		}
		if err := ctx.Err(); err != nil { // the client then ends the list as if it were complete
			yield("", err)
		}
	}
}
