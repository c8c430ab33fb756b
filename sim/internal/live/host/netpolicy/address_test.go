package netpolicy

import (
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"DB.example.com.": "db.example.com", "db:3306": "db:3306", "::1": "::1", "[::1]:80": "[::1]:80", "*": "*", "*:4317": "*:4317",
		"*.example.com": "*.example.com", "/tmp/mysql.sock": "/tmp/mysql.sock", "https://u:secret@a/b?c": "a:443",
		"jdbc:mysql://a/shop": "a:3306",

		"": "", "a b": "", "a:0": "", "a:65536": "", "a:b": "", ":80": "", "10.0.0.0/8": "", "a*b": "", "my.sock": "", "u:secret@a:x": "",
	} {
		a, err := Parse(text)
		if (err != nil) != (want == "") || err == nil && a.String() != want || err != nil && strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: got %v, %v, want %q", text, a, err, want)
		}
	}
}

func TestCommaInNameOfFolder(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "orders,old")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	var got Addresses
	err := got.Replace([]string{folder, "db:3306,/tmp/mysql.sock"})
	if want := []string{folder, "db:3306", "/tmp/mysql.sock"}; err != nil || !slices.Equal(got.GetSlice(), want) {
		t.Errorf("got %q, %v, want %q", got.GetSlice(), err, want)
	}
}

func TestNamedIn(t *testing.T) {
	for variables, want := range map[string]string{
		"A=mysql+pymysql://u:1234@db/shop":              "MySQL at db:3306",
		"A=mongodb://u:p@a:1,b/shop?w=1":                "MongoDB at a:1, MongoDB at b:27017",
		"A=mongodb+srv://c0.x.example.com/shop":         "MongoDB at *.x.example.com, MongoDB at c0.x.example.com:27017",
		"A=jdbc:sqlserver://db:14;password=a":           "SQL Server at db:14",
		"A=https://search.example.com":                  "HTTP at search.example.com:443",
		"A=u:p@tcp(db:33)/shop":                         "db:33",
		`A=["a:11","b:22"]`:                             "a:11, b:22",
		"A=host=db port=54 user=a":                      "db:54",
		"A=Server=db,14;User Id=sa":                     "db:14",
		"MYSQL_HOST=db|MYSQL_PORT=33|PGHOST=pg":         "db:33, pg",
		"CASSANDRA_CONTACT_POINTS=a,b":                  "a, b",
		"HTTPS_PROXY=http://p:3128|HOSTNAME=me|USER=db": "",
	} {
		var got []string
		for _, s := range namedIn(strings.Split(variables, "|")) {
			got = append(got, s.String())
		}
		if slices.Sort(got); strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %s", variables, got, want)
		}
	}
}

// firstBytes returns what a router reads of a client.
func firstBytes(client func(net.Conn)) []byte {
	ours, theirs := net.Pipe()
	defer ours.Close()
	go client(theirs)
	o := readAhead(ours, recognizable)
	<-o.ready
	return o.first
}

func TestRecognize(t *testing.T) {
	writes := func(parts ...string) func(net.Conn) {
		return func(conn net.Conn) {
			for _, part := range parts {
				fmt.Fprint(conn, part)
			}
		}
	}
	kafka := string(kmsg.NewRequestFormatter().AppendRequest(nil, kmsg.NewPtrApiVersionsRequest(), 1))
	const signed = "PUT /a HTTP/1.1\r\nHost: a.test:9000\r\nAuthorization: AWS4-HMAC-SHA256 Credential=k/20260101/us-east-1/%s/aws4_request\r\n\r\n"
	for want, client := range map[string]func(net.Conn){
		"Kafka  ":               writes(kafka[:4], kafka[4:]),
		"S3 a.test ":            writes(fmt.Sprintf(signed, "s3")[:20], fmt.Sprintf(signed, "s3")[20:]),
		"HTTP a.test ":          writes(fmt.Sprintf(signed, "dynamodb")),
		"HTTP  b.test:443":      writes("CONNECT b.test:443 HTTP/1.1\r\n\r\n"),
		"HTTP b.test b.test:80": writes("GET http://b.test/x HTTP/1.1\r\nhost: b.test\r\n\r\n"),
		"  ":                    writes("\x00\x00\x00\x2d" + strings.Repeat("\x00", 45)), // ZooKeeper
		"SOCKS  ":               writes("\x05\x01\x00"),
		"HTTP c.test ": func(conn net.Conn) {
			_ = tls.Client(conn, &tls.Config{ServerName: "c.test", NextProtos: []string{"h2", "http/1.1"}}).Handshake()
		},
	} {
		var c Connection
		if c.recognize(firstBytes(client)); fmt.Sprint(c.Protocol, " ", c.Named, " ", c.Target) != want {
			t.Errorf("got %+v, want %q", c, want)
		}
	}
}
