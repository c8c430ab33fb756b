package cli

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// merelyRead makes the test binary read so many records of both topics, and do nothing with them.
const merelyRead = "merely-read"

func init() {
	if len(os.Args) != 3 || os.Args[1] != merelyRead {
		return
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("HOPCHECK_BROKERS"), ",")...),
		kgo.ConsumeTopics("in", "out"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err != nil {
		panic(err)
	}
	for left, _ := strconv.Atoi(os.Args[2]); left > 0; {
		left -= client.PollFetches(context.Background()).NumRecords()
	}
	fmt.Println("done")
	os.Exit(0)
}

// auditCost is what a process has used: seconds, and MB at its peak.
type auditCost struct{ cpu, wall, memory float64 }

// measure runs a command that must print something. The kernel's own figure for the peak would include this process.
func (o orders) measure(says, command string, args ...string) (c auditCost) {
	var out bytes.Buffer
	cmd, began := exec.Command(command, args...), time.Now()
	cmd.Stdout, cmd.Stderr = &out, &out
	o.must(cmd.Start())
	for running := true; running; time.Sleep(10 * time.Millisecond) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
		var peak string
		_, peak, running = strings.Cut(string(status), "VmHWM:")
		_, _ = fmt.Sscan(peak, &c.memory)
	}
	if err := cmd.Wait(); !strings.Contains(out.String(), says) {
		o.Fatalf("%v: %v, want %s in: %s", args, err, says, &out)
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return auditCost{cpu.Seconds(), time.Since(began).Seconds(), c.memory * 1024 / 1e6}
}

// manyOrders has n records in 8 partitions, of which 3 are lost and 2 repeated.
func manyOrders(b *testing.B, n int) orders {
	o := newOrders(b, nil)
	_, err := kadm.NewClient(o.client).CreateTopics(b.Context(), 8, 1, nil, "in", "out")
	o.must(err)
	for i := range n {
		topics := []string{"in", "out"}
		if i%(n/3) == n/7 {
			topics = topics[:1]
		} else if i%(n/2) == n/5 {
			topics = append(topics, "out")
		}
		value := fmt.Appendf(nil, `{"order":{"id":"n-%d"},"amount":%d,"currency":"EUR"}`, i, i%997)
		for _, topic := range topics {
			o.client.Produce(b.Context(), &kgo.Record{Topic: topic, Partition: int32(i % 8), Value: value}, nil)
		}
	}
	o.must(o.client.Flush(b.Context()))
	o.commit()
	return o
}

func BenchmarkAuditTopics(b *testing.B) {
	const n, found = 10_000_000, `"lost":3,"repeated":2,`
	args := strings.Fields("audit --from in --to out --id json:order.id --group g --json")
	o := manyOrders(b, n/10)
	tenth := o.measure(found, os.Args[0], args...)
	defer b.ReportMetric(o.measure("share", os.Args[0], append(args, "--export", b.TempDir())...).memory, "MB-export-tenth")
	o = manyOrders(b, n)
	var full auditCost
	for b.Loop() {
		full = o.measure(found, os.Args[0], args...)
	}
	others := map[string]auditCost{"tenth": tenth, "reading": o.measure("done", os.Args[0], merelyRead, fmt.Sprint(2*n-1))}
	for name, other := range others {
		b.ReportMetric(full.cpu/other.cpu, "cpu/"+name)
		b.ReportMetric(full.wall/other.wall, "wall/"+name)
		b.ReportMetric(other.memory, "MB-"+name)
	}
	b.ReportMetric(o.measure("share", os.Args[0], append(args, "--export", b.TempDir())...).memory, "MB-export")
	b.ReportMetric(full.cpu, "cpu-s")
	if b.ReportMetric(full.memory, "MB"); full.memory > 700 {
		b.Errorf("want 700 MB at most: %+v, beside %+v", full, others)
	}
}

// BenchmarkAuditFiles has 16 gzip files that unpack to 800 MB.
func BenchmarkAuditFiles(b *testing.B) {
	const n, parts = 800_000, 16
	o, note := manyOrders(b, n), strings.Repeat("x", 1000)
	var files []string
	for part := range parts {
		var body strings.Builder
		w, _ := gzip.NewWriterLevel(&body, gzip.BestSpeed)
		for i := part; i < n; i += parts {
			fmt.Fprintf(w, `{"order":{"id":"n-%d"},"note":"%s"}`+"\n", i, note)
		}
		o.must(w.Close())
		files = append(files, fmt.Sprint(part, ".json.gz"), body.String())
	}
	args := []string{"audit", "--from=in", "--id=json:order.id", "--to", o.folder(files...)}
	for b.Loop() {
		b.ReportMetric(o.measure("every record", os.Args[0], args...).memory, "MB")
	}
}
