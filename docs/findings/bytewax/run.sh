#!/bin/sh
# Recovery as in Bytewax's guide: make the partitions once, then snapshot each second.
cd "$(dirname "$0")" || exit
db=$HOPCHECK_DIR/recovery
[ -e "$db/ready" ] || { rm -rf "$db"; mkdir -p "$db"; python -m bytewax.recovery "$db" 1 && touch "$db/ready"; }
exec python -B -m bytewax.run flow -r "$db" -s 1 -b 0
