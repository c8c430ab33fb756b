package mongodb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/hopcheck/hopcheck/cmd/live/internal/mongodb/proxy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/sim/support/keeper"
)

const socket = "mongodb.sock"

// server is a replica set with one member, because transactions and change streams need one. It has only a socket in a
// private folder.
type server struct {
	*mongo.Client
	folder *keeper.Folder
}

// start starts a server. Call stop also after an error.
func (s *server) start(ctx context.Context) error {
	advice := "Run `conda install -c conda-forge mongodb`"
	if runtime.GOOS == "darwin" {
		advice = "Run `brew install mongodb/brew/mongodb-community`"
	}
	path, err := servers.Installed("HOPCHECK_MONGODB_HOME", []string{"mongod"}, advice)
	if err != nil {
		return err
	}
	s.folder, err = keeper.New(keeper.Server{Name: "mongodb", Owner: keeper.Self(), Signal: "KILL", Command: func(dir string) []string {
		return append([]string{path, "--dbpath", dir, "--bind_ip", filepath.Join(dir, socket)}, settings...)
	}})
	if err == nil {
		err = s.folder.Run()
	}
	if err == nil {
		err = s.elect(ctx)
	}
	if err != nil {
		return fmt.Errorf("starting %s: %w", path, err)
	}
	return nil
}

// settings keep the server small. Without history, a dropped database frees its files at the next checkpoint.
var settings = strings.Fields(`--nounixsocket --replSet rs0 --quiet --oplogSize 256 --wiredTigerCacheSizeGB 0.5 --syncdelay 10
	--slowms 100000 --setParameter diagnosticDataCollectionEnabled=false --setParameter minSnapshotHistoryWindowInSeconds=10
	--setParameter maxTransactionLockRequestTimeoutMillis=5000`)

// elect makes the server a primary.
func (s *server) elect(ctx context.Context) error {
	const oldest, itsWireVersion = "6.0", 17
	address := filepath.Join(s.folder.Path, socket)
	err := s.folder.Await(func() bool {
		conn, err := net.Dial("unix", address)
		return err == nil && conn.Close() == nil
	})
	if err != nil {
		return err
	}
	if s.Client, err = mongo.Connect(options.Client().SetHosts([]string{socket}).SetDialer(dialer(address)).SetDirect(true)); err != nil {
		return err
	}
	set := bson.M{"_id": "rs0", "members": bson.A{bson.M{"_id": 0, "host": address}}, "writeConcernMajorityJournalDefault": false}
	if err := s.admin(ctx, "replSetInitiate", set).Err(); err != nil {
		return err
	}
	var hello struct {
		IsMaster       bool
		MaxWireVersion int `bson:"maxWireVersion"`
	}
	err = s.folder.Await(func() bool {
		return s.admin(ctx, "isMaster", 1).Decode(&hello) == nil && hello.IsMaster || ctx.Err() != nil
	})
	if err = cmp.Or(err, ctx.Err()); err == nil && hello.MaxWireVersion < itsWireVersion {
		err = errors.New("version " + oldest + " or later is needed")
	}
	return err
}

// dialer connects to a socket. The driver would put its path into lower case.
type dialer string

// DialContext implements [options.ContextDialer].
func (path dialer) DialContext(ctx context.Context, _, _ string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "unix", string(path))
}

func (s *server) admin(ctx context.Context, command ...any) *mongo.SingleResult {
	return s.Database("admin").RunCommand(ctx, proxy.Document(command...))
}

func (s *server) stop() {
	if s.Client != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = s.Disconnect(ctx)
	}
	if s.folder != nil {
		s.folder.Remove()
	}
}

// marks is the database of the test.
const marks = "_hopcheck"

// now writes a mark, and returns its time. All writes that have returned are earlier.
func (s *server) now(ctx context.Context) (bson.Timestamp, error) {
	var result struct {
		OperationTime bson.Timestamp `bson:"operationTime"`
	}
	err := s.Database(marks).RunCommand(ctx, proxy.Document("insert", "marks", "documents", bson.A{bson.M{}})).Decode(&result)
	return result.OperationTime, err
}

// endSessions rolls back the transactions of a process when it has ended: see [proxy.Run].Sessions. The server would do
// that after 60 s, for which each kill would make the next start wait.
func (s *server) endSessions(process net.Conn) {
	ids, _ := io.ReadAll(process)
	for id := range slices.Chunk(ids, 16) {
		s.admin(context.Background(), "killSessions", bson.A{bson.M{"id": bson.Binary{Subtype: bson.TypeBinaryUUID, Data: id}}})
	}
}
