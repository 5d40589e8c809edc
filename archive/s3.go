package archive

import (
	"bytes"
	"context"
	"errors"
	"net/url"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

// bucket is an archive in S3-compatible storage.
type bucket struct {
	client *minio.Client
	name   string
	prefix string // empty, or ends with a slash
}

func newS3(u *url.URL) (*bucket, error) {
	query := u.Query()
	region := query.Get("region")
	endpoint := &url.URL{Scheme: "https", Host: "s3.amazonaws.com"}
	if text := query.Get("endpoint"); text != "" {
		var err error
		if endpoint, err = url.Parse(text); err != nil || endpoint.Host == "" ||
			endpoint.Scheme != "https" && endpoint.Scheme != "http" {
			return nil, errors.New("endpoint must be a URL such as https://storage.example:9000")
		}
	}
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
		Secure: endpoint.Scheme == "https", Region: region,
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

// put uploads the file in a single request. A killed process would leave a multipart upload incomplete, and its parts
// would be invisible but still billed.
func (b *bucket) put(ctx context.Context, name string, content []byte) error {
	size := int64(len(content))
	_, err := b.client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(content), size, minio.PutObjectOptions{
		ContentType: "application/octet-stream", DisableMultipart: true,
		SendContentMd5: true, // so that the storage rejects data that was corrupted in transit
	})
	return err
}

// removeAbandoned aborts incomplete multipart uploads, which earlier releases could leave behind.
func (b *bucket) removeAbandoned(ctx context.Context, before time.Time) error {
	var errs []error
	for upload := range b.client.ListIncompleteUploads(ctx, b.name, b.prefix+days, true) {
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

func (b *bucket) get(ctx context.Context, name string, limit int64) ([]byte, error) {
	object, err := b.client.GetObject(ctx, b.name, b.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, err
	}
	defer object.Close()
	return readAll(object, limit)
}

func (b *bucket) list(ctx context.Context, folder string) (names []string, err error) {
	options := minio.ListObjectsOptions{Prefix: b.prefix + folder, Recursive: true}
	for object := range b.client.ListObjects(ctx, b.name, options) {
		if object.Err != nil {
			return nil, object.Err
		}
		names = append(names, strings.TrimPrefix(object.Key, b.prefix))
	}
	return names, nil
}
