package proxy

import (
	"fmt"
	"strings"

	"github.com/go-mysql-org/go-mysql/mysql"

	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/tables"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// failure is an error of the server. In its text, TABLE and VERB stand for those of the statement.
type failure struct {
	code        uint16
	state, text string
}

func (f failure) response() *response {
	p := fmt.Appendf(order.AppendUint16([]byte{mysql.ERR_HEADER}, f.code), "#%s%s", f.state, f.text)
	return &response{packets: [][]byte{p}, failure: fmt.Sprint(f.code, " ", f.text)}
}

func unknownDatabase(why error) *response {
	return failure{mysql.ER_BAD_DB_ERROR, "42000", why.Error()}.response()
}

var (
	deadlock     = failure{mysql.ER_LOCK_DEADLOCK, "40001", "Deadlock found when trying to get lock; try restarting transaction"}
	lockWait     = failure{mysql.ER_LOCK_WAIT_TIMEOUT, "HY000", "Lock wait timeout exceeded; try restarting transaction"}
	interrupted  = failure{mysql.ER_QUERY_INTERRUPTED, "70100", "Query execution was interrupted"}
	duringCommit = failure{mysql.ER_ERROR_DURING_COMMIT, "HY000", "Got error 28 during COMMIT"}
	ofMariaDB    = failure{4025, "23000", "CONSTRAINT `CONSTRAINT_1` failed for `TABLE`"}
)

// refusals are the errors of the server for the words of a schedule. Other words end the connection.
var refusals = map[string]failure{
	"conflict": lockWait, "precondition": lockWait, "deadlock": deadlock, "throttled": interrupted,

	"denied":   {mysql.ER_TABLEACCESS_DENIED_ERROR, "42000", "VERB command denied to user 'hopcheck'@'localhost' for table 'TABLE'"},
	"internal": {mysql.ER_RECORD_FILE_FULL, "HY000", "The table 'TABLE' is full"},
	"invalid":  {3819, "HY000", "Check constraint 'TABLE_chk_1' is violated."},
	schedule.ReadOnly: {mysql.ER_OPTION_PREVENTS_STATEMENT, "HY000",
		"The MySQL server is running with the --read-only option so it cannot execute this statement"},
}

// refuse returns the response to a command that a fault refuses, or the fault itself if the connection has to end instead.
// As in InnoDB, a deadlock and a failed COMMIT roll the transaction back. After other errors it goes on.
func (c *conn) refuse(cmd command, fault *tap.Refused) (*response, error) {
	word := fault.Refusal()
	f, known := refusals[word]
	switch commits := cmd.Weight == tables.Commits; {
	case !known || cmd.Weight < tables.Reads:
		return nil, fault
	case commits && (f == lockWait || f == deadlock): // as in a cluster, which checks for conflicts at the end
		f = deadlock
	case commits:
		f = duringCommit
	case word == "invalid" && cmd.Weight == tables.Reads:
		f = interrupted
	case word == "invalid" && c.mariaDB:
		f = ofMariaDB
	}
	if f == deadlock || cmd.Weight == tables.Commits {
		if _, err := c.ask(with(mysql.COM_QUERY, "rollback")); err != nil {
			return nil, err
		}
	}
	f.text = strings.NewReplacer("TABLE", cmd.Table, "VERB", strings.ToUpper(cmd.Op)).Replace(f.text)
	return f.response(), nil
}
