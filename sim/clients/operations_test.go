//go:build !brief

package clients

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager"
	"github.com/minio/minio-go/v7"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// large is an object of two parts.
var large = bytes.Repeat([]byte("0123456789abcdef"), 400_000)

// TestOperations runs what else programs do with objects, once for each client of S3.
func TestOperations(t *testing.T) {
	for name, use := range map[string]func(context.Context) error{
		"aws-sdk-go": useTransferManager, "minio-go": useMinio,
	} {
		t.Run(name, func(t *testing.T) {
			got := errors.New("the program did not run")
			w := sim.World{Name: name, Processes: []sim.Process{{
				Name: "user", Run: func(ctx context.Context, _ sim.Env) error {
					got = use(ctx)
					return nil
				},
			}}}
			if _, err := sim.Run(t, w, schedule.Schedule{World: name, Seed: 1}); err != nil {
				t.Fatal(err)
			}
			if got != nil {
				t.Error(got)
			}
		})
	}
}

// useTransferManager uploads an object in parts and reads it.
func useTransferManager(ctx context.Context) error {
	lake := transfermanager.New(newS3(), func(o *transfermanager.Options) {
		o.MultipartUploadThreshold, o.PartSizeBytes = 5<<20, 5<<20
	})
	if _, err := lake.UploadObject(ctx, &transfermanager.UploadObjectInput{
		Bucket: aws.String("lake"), Key: aws.String("large"), Body: bytes.NewReader(large),
	}); err != nil {
		return err
	}
	object, err := lake.GetObject(ctx, &transfermanager.GetObjectInput{
		Bucket: aws.String("lake"), Key: aws.String("large"),
	})
	if err != nil {
		return err
	}
	if body, err := io.ReadAll(object.Body); err != nil || !bytes.Equal(body, large) {
		return fmt.Errorf("read %d bytes of %d: %w", len(body), len(large), err)
	}
	return nil
}

// useMinio uploads an object of unknown size, copies, lists and deletes.
func useMinio(ctx context.Context) error {
	lake, err := newMinio()
	if err != nil {
		return err
	}
	if found, err := lake.BucketExists(ctx, "lake"); err != nil || !found {
		return fmt.Errorf("bucket found: %v, %w", found, err)
	}
	if _, err := lake.PutObject(ctx, "lake", "a/large", bytes.NewReader(large), -1,
		minio.PutObjectOptions{PartSize: 5 << 20}); err != nil {
		return err
	}
	for _, key := range []string{"a/b/1", "a/b/2", "a/c"} {
		if _, err := lake.CopyObject(ctx, minio.CopyDestOptions{Bucket: "lake", Object: key},
			minio.CopySrcOptions{Bucket: "lake", Object: "a/large"}); err != nil {
			return err
		}
	}
	gone := make(chan minio.ObjectInfo, 2)
	gone <- minio.ObjectInfo{Key: "a/b/1"}
	gone <- minio.ObjectInfo{Key: "a/c"}
	close(gone)
	for e := range lake.RemoveObjects(ctx, "lake", gone, minio.RemoveObjectsOptions{}) {
		return e.Err
	}
	for _, want := range [][]string{
		{"a/b/ 0", "a/large 6400000"},        // with "/" as delimiter
		{"a/b/2 6400000", "a/large 6400000"}, // every object
	} {
		var found []string
		for o := range lake.ListObjects(ctx, "lake", minio.ListObjectsOptions{
			Prefix: "a/", MaxKeys: 1, Recursive: want[0] != "a/b/ 0",
		}) {
			found = append(found, fmt.Sprint(o.Key, " ", o.Size))
		}
		if !slices.Equal(found, want) {
			return fmt.Errorf("listed %q, not %q", found, want)
		}
	}
	return nil
}
