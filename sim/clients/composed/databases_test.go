package composed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	goredis "github.com/redis/go-redis/v9"
)

// cell is the row under one key of a table.
type cell struct {
	N    int64  `json:"n"`
	Note string `json:"note"`
}

// tables are the cells of a database, by table and key.
type tables map[string]map[string]cell

func (all tables) put(table, key string, c cell) {
	if all[table] == nil {
		all[table] = make(map[string]cell)
	}
	all[table][key] = c
}

// transaction lets a job be written once for all databases. After an error it does nothing, and does not commit.
// A job must not read what it has written in the same transaction.
type transaction interface {
	get(table, key string) (c cell, found bool)
	keys(table string) []string
	put(table, key string, c cell)
	remove(table, key string)
}

// database is where a job keeps its tables.
type database struct {
	// transact runs do as if no other transaction ran at the same time. It may call do again.
	transact func(ctx context.Context, do func(transaction)) error
	// view is a query for a rule. It returns the columns key, n and note of the table %s.
	view string
}

const (
	inPostgres = "PostgreSQL"
	inRedis    = "Redis"
)

var databases = map[string]database{
	inPostgres: {transactSQL, "select * from public.%s"},
	inRedis: {transactRedis, `select split_part(key, ':', 2) as key, coalesce(v->>'n', v#>>'{}')::bigint as n,
		coalesce(v->>'note', '') as note from redis where key like '%s:%%'`},
}

type sqlTransaction struct {
	ctx context.Context
	tx  pgx.Tx
	err error
}

func transactSQL(ctx context.Context, do func(transaction)) error {
	return withSQL(ctx, func(ctx context.Context, db *pgx.Conn) error {
		return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			s := &sqlTransaction{ctx: ctx, tx: tx}
			s.query("select pg_advisory_xact_lock(1)", nil)
			do(s)
			return s.err
		})
	})
}

// query runs a statement in one round trip, and passes each of its rows to scan.
func (s *sqlTransaction) query(sql string, scan func(pgx.Rows) error, args ...any) {
	if s.err != nil {
		return
	}
	rows, _ := s.tx.Query(s.ctx, sql, append([]any{pgx.QueryExecModeExec}, args...)...) // rows has the error too
	for scan != nil && rows.Next() {
		check(scan(rows))
	}
	rows.Close()
	s.err = rows.Err()
}

func (s *sqlTransaction) get(table, key string) (c cell, found bool) {
	s.query("select n, note, true from "+table+" where key = $1", func(r pgx.Rows) error { return r.Scan(&c.N, &c.Note, &found) }, key)
	return c, found
}

func (s *sqlTransaction) keys(table string) (all []string) {
	s.query("select array_agg(key order by key) from "+table, func(r pgx.Rows) error { return r.Scan(&all) })
	return all
}

func (s *sqlTransaction) put(table, key string, c cell) {
	s.query("insert into "+table+" values ($1, $2, $3) on conflict (key) do update set n = $2, note = $3", nil, key, c.N, c.Note)
}

func (s *sqlTransaction) remove(table, key string) {
	s.query("delete from "+table+" where key = $1", nil, key)
}

// redisTransaction watches the keys that it gets, and sends its writes between MULTI and EXEC.
type redisTransaction struct {
	ctx    context.Context
	tx     *goredis.Tx
	writes goredis.Pipeliner
	err    error
}

func transactRedis(ctx context.Context, do func(transaction)) error {
	db := goredis.NewClient(&goredis.Options{Addr: redisAddr, MaxRetries: -1}) // a new connection would watch nothing
	defer db.Close()
	for {
		err := db.Watch(ctx, func(tx *goredis.Tx) error {
			r := &redisTransaction{ctx: ctx, tx: tx, writes: tx.TxPipeline()}
			if do(r); r.err == nil {
				_, r.err = r.writes.Exec(ctx)
			}
			return r.err
		})
		if !errors.Is(err, goredis.TxFailedErr) {
			return err
		}
	}
}

func (r *redisTransaction) get(table, key string) (c cell, found bool) {
	if r.err == nil {
		r.err = r.tx.Watch(r.ctx, table+":"+key).Err()
	}
	if r.err != nil {
		return c, false
	}
	value, err := r.tx.Get(r.ctx, table+":"+key).Result()
	if err == nil {
		return cellOf(value), true
	}
	if !errors.Is(err, goredis.Nil) {
		r.err = err
	}
	return c, false
}

func (r *redisTransaction) keys(table string) (all []string) {
	if r.err == nil {
		all, r.err = r.tx.Keys(r.ctx, table+":*").Result()
	}
	for i := range all {
		all[i] = strings.TrimPrefix(all[i], table+":")
	}
	return all
}

// put writes a cell without a note as a plain number, as programs do for counters and markers.
func (r *redisTransaction) put(table, key string, c cell) {
	value := fmt.Sprint(c.N)
	if c.Note != "" {
		value = string(must(json.Marshal(c)))
	}
	r.writes.Set(r.ctx, table+":"+key, value, 0)
}

func (r *redisTransaction) remove(table, key string) { r.writes.Del(r.ctx, table+":"+key) }

// cellOf reads a value of Redis.
func cellOf(value string) (c cell) {
	if n, err := strconv.ParseInt(value, 10, 64); err == nil {
		return cell{N: n}
	}
	check(json.Unmarshal([]byte(value), &c))
	return c
}
