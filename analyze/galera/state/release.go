package state

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
)

// An era is a run of releases whose InnoDB applies each other's redo logs
// after a crash. A later era takes over the log of an earlier one only if the
// server was shut down (MariaDB/server storage/innobase/log/log0recv.cc
// recv_sys_t::find_checkpoint, recv_log_recover_10_4, recv_log_recover_10_5;
// mysql/mysql-server log0recv.cc recv_verify_log_is_clean_pre_8_0_30).
type era struct {
	Maker string       // as the header of the log names it
	First ondisk.Patch // release
	Last  string       // release, "" for the newest era
}

// Eras are in the order of their releases.
var Eras = []era{
	{"MariaDB", ondisk.Patch{10, 2, 2}, "10.4"},
	{"MariaDB", ondisk.Patch{10, 5, 0}, "10.7"},
	{"MariaDB", ondisk.Patch{10, 8, 0}, ""},
	{"MySQL", ondisk.Patch{5, 7, 9}, "5.7"},
	{"MySQL", ondisk.Patch{8, 0, 0}, "8.0.29"},
	{"MySQL", ondisk.Patch{8, 0, 30}, ""},
}

// eraOf returns the index of the era of a release, -1 if it is not known.
func eraOf(maker string, p ondisk.Patch) int {
	at := -1
	for i, e := range Eras {
		if e.Maker == maker && slices.Compare(p[:], e.First[:]) >= 0 {
			at = i
		}
	}
	return at
}

// writtenIn and startedIn are the eras of the redo log and of the server that was
// started last; ok is false unless both are known.
func (m *Model) Eras() (writtenIn, startedIn int, ok bool) {
	maker, was := m.Engine.Writer()
	writtenIn, startedIn = eraOf(maker, was), eraOf(maker, ondisk.PatchOf(m.LastVersion()))
	return writtenIn, startedIn, writtenIn >= 0 && startedIn >= 0
}

// Outdated says with which words a server of the release that was started last
// refuses the redo log of a crashed older or newer one, "" if it does not.
func (m *Model) Outdated() string {
	was, now, ok := m.Eras()
	if !ok || was == now || m.Engine.Clean && !m.Engine.Pending {
		return ""
	}
	mysql := Eras[was].Maker == "MySQL"
	switch {
	case was > now && mysql:
		return fmt.Sprintf("Unsupported redo log format. The redo log was created with %s.", m.Engine.Version)
	case was > now:
		return fmt.Sprintf("InnoDB: Unsupported redo log format. The redo log was created with %s.", m.Engine.Version)
	case mysql:
		return fmt.Sprintf("Upgrade is not supported after a crash or shutdown with innodb_fast_shutdown = 2. This redo log was created with %s, and it appears logically non empty.", m.Engine.Version)
	}
	return fmt.Sprintf("InnoDB: Upgrade after a crash is not supported. The redo log was created with %s. You must start up and shut down MariaDB %s or earlier", m.Engine.Version, Eras[was].Last) + ending(Eras[now])
}

// ending is how the message ends: 10.5 to 10.7 name the data directory too.
func ending(now era) string {
	if now.Last != "" {
		return " on the data directory."
	}
	return "."
}
