package clients

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
)

// Consumer copies the topic "in" to a server until ctx ends, in the group "copier". With commitFirst it makes a
// mistake: it commits records before it stores them.
type Consumer func(ctx context.Context, commitFirst bool) error

// Consumers has all consumers of this package, by client library. The build tag "brief" leaves out those that
// take long to compile.
var Consumers = map[string]Consumer{
	"franz-go": Franz, "sarama": Sarama, "kafka-go": Segmentio,
}

// broker is an address as in production.
const broker = "kafka.example.com:9094"

// store sends a record to the web server.
func store(ctx context.Context, partition int32, offset int64, value []byte) error {
	url := fmt.Sprintf("http://store.example.com/in/%d/%d", partition, offset)
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, url, bytes.NewReader(value))
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}
