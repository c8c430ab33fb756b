//go:build !brief

package clients

import (
	"bytes"
	"context"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/aws"
	awscredentials "github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

func init() { Consumers["aws-sdk-go"], Consumers["minio-go"] = Lake, Minio }

// Lake uses twmb/franz-go, and stores objects with the transfer manager of aws/aws-sdk-go-v2.
func Lake(ctx context.Context, commitFirst bool) error {
	lake := transfermanager.New(newS3(), func(o *transfermanager.Options) {
		o.MultipartUploadThreshold = 1 // always upload in parts
		o.PartSizeBytes = 1 << 10      // each upload allocates this much
	})
	return copies(ctx, commitFirst, func(
		ctx context.Context, partition int32, offset int64, value []byte,
	) error {
		_, err := lake.UploadObject(ctx, &transfermanager.UploadObjectInput{
			Bucket: aws.String("lake"), Key: aws.String(fmt.Sprintf("in/%d/%d", partition, offset)),
			Body: bytes.NewReader(value),
		})
		return err
	})
}

func newS3() *s3.Client {
	return s3.New(s3.Options{
		BaseEndpoint: aws.String("https://s3.example.com"), Region: "eu-central-1",
		Credentials: awscredentials.NewStaticCredentialsProvider("key", "secret", ""),
	})
}

// Minio uses twmb/franz-go, and stores objects with minio/minio-go.
func Minio(ctx context.Context, commitFirst bool) error {
	lake, err := newMinio()
	if err != nil {
		return err
	}
	return copies(ctx, commitFirst, func(
		ctx context.Context, partition int32, offset int64, value []byte,
	) error {
		_, err := lake.PutObject(ctx, "lake", fmt.Sprintf("in/%d/%d", partition, offset),
			bytes.NewReader(value), int64(len(value)), minio.PutObjectOptions{})
		return err
	})
}

func newMinio() (*minio.Client, error) {
	return minio.New("minio.example.com:9000", &minio.Options{
		Creds: credentials.NewStaticV4("key", "secret", ""),
	})
}
