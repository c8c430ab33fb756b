package database

// Failover crashes the server. With loseSlot, it has no slot afterwards.
//
// Deprecated: Use [DB.Crash].
func (db *DB) Failover(loseSlot bool) {
	db.crash()
	if loseSlot {
		db.DropSlot()
	}
}
