package clock

import "golang.org/x/sys/unix"

const hasAlarm = false

func pollNow() { _, _ = unix.Poll(nil, 0) }
