package wire

import "context"

// Transaction returns the state of a transactional id.
//
// Deprecated: Use DescribeTransactions of package kadm of franz-go.
func (c Cluster) Transaction(ctx context.Context, txn string) (Transaction, error) {
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	to, err := c.coordinator(ctx, ofTransaction, txn)
	if err != nil {
		return Transaction{}, err
	}
	return to.transaction(txn)
}
