package ondisk

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// redoState is what the redo log says about the tablespaces.
type redoState struct {
	Known      bool        `json:"known"`
	Clean      bool        `json:"clean"`
	Checkpoint uint64      `json:"checkpoint"`
	End        uint64      `json:"end"`
	Flushed    uint64      `json:"flushed"`           // LSN in page 0 of the system tablespace
	System     string      `json:"system"`            // that tablespace
	Creator    string      `json:"creator,omitempty"` // such as "MySQL 8.4.2"
	Meta       *wesql.Meta `json:"meta,omitempty"`
	Refusal    string      `json:"refusal,omitempty"` // what a start says to its files, "" if it takes them
	Gone       bool        `json:"gone,omitempty"`    // no file is left after a crash; the server makes a new log

	// After a crash: the raft rows as a start leaves them, nil if the log cannot be
	// followed, and the newest transactions that InnoDB shares with the consensus log.
	Rows         *wesql.Rows          `json:"rows,omitempty"`
	Transactions []innodb.Transaction `json:"transactions,omitempty"`
	Missing      uint64               `json:"missing,omitempty"` // the first entry that its leader wrote and InnoDB does not know, 0 if there is none
	Unwhole      *lack                `json:"unwhole,omitempty"` // a tablespace that is not whole, nil if all are
}

// readRedo compares the redo log with the system tablespace.
func (m *Model) readRedo(ctx context.Context) error {
	var files []innodb.File
	var err error
	for _, name := range m.Below(m.In("#innodb_redo")) {
		if !strings.HasPrefix(path.Base(name), "#ib_redo") || strings.HasSuffix(name, "_tmp") {
			continue
		}
		in, e := m.Open(name)
		if e != nil {
			err = errors.Join(err, e)
			continue
		}
		defer in.Close()
		files = append(files, innodb.File{Name: name, At: in, Size: m.Sizes[name]})
	}
	r := &m.Redo
	if len(files) == 0 {
		var system redoState
		m.flushed(&system)
		r.Gone = err == nil && m.hasDir("#innodb_redo") && !m.HasGlob("ib_logfile") && innodb.Running(m.FS, system.System)
		return err
	}
	var replay *wesql.Replay
	if m.Rows != nil && m.Rows.Meta != nil {
		replay = wesql.NewReplay(m.Rows, files[0].Name)
	}
	var shared innodb.Transactions
	changed := map[uint32]bool{}
	l, refusal, damage, e := innodb.ReadLog(ctx, files, func(records []byte) {
		innodb.Changes(records, func(c innodb.Change) {
			changed[c.Space] = !c.Deleted
			m.Pages.note(c)
		})
		if x := wesql.FindMeta(files[0].Name, records); x != nil {
			r.Meta = x
		}
		if shared.Add(records); replay != nil {
			replay.Add(records)
		}
	})
	if replay != nil && l.Mtrs > 0 && len(damage) == 0 && refusal == "" {
		r.Rows, r.Transactions = replay.Rows(), shared.Newest
	}
	m.Damage = append(m.Damage, damage...)
	r.Checkpoint, r.End, r.Known = l.Checkpoint, l.End, l.End != 0
	r.Refusal, r.Creator = refusal, l.Creator
	m.flushed(r)
	r.Clean = l.Clean && r.Flushed == r.Checkpoint
	if m.Layout == LayoutServer || len(m.Pages.files) > 0 {
		r.Unwhole = m.unwhole(changed)
	}
	return errors.Join(err, e)
}

// flushed reads the LSN of the system tablespace: of several candidates the
// one that fits the checkpoint.
func (m *Model) flushed(r *redoState) {
	for _, name := range []string{"ibdata1", "ibdata"} {
		if lsn, ok := m.FlushLSN(name); ok && (r.System == "" || lsn == r.Checkpoint) {
			r.System, r.Flushed = m.In(name), lsn
		}
	}
}

// FlushLSN is what page 0 of a system tablespace says of the last clean shutdown.
func (m *Model) FlushLSN(name string) (lsn uint64, ok bool) {
	b, err := m.Read(m.In(name), headSize)
	if err != nil || len(b) < headSize {
		return 0, false
	}
	return binary.BigEndian.Uint64(b[26:]), true
}

// What MySQL says when files of InnoDB are missing or empty
// (mysql/mysql-server 8.0.39 sql/dd/upgrade_57/upgrade.cc
// do_pre_checks_and_initialize_dd, storage/innobase fsp/fsp0sysspace.cc
// check_size, os/os0file.cc os_file_handle_error_cond_exit, log/log0log.cc
// log_sys_init).
const (
	saysNoDataDirectory = "Failed to find valid data directory."
	saysEmptySystem     = "The Auto-extending innodb_system data file './ibdata1' is of a different size 0 pages (rounded down to MB) than specified in the .cnf file: initial 768 pages, max 0 (relevant if non-zero) pages!"
)

// A lack is a file that is missing or not whole, so that the server does not start,
// or starts without some rows.
type lack struct {
	File  string `json:"file"`  // below the root of the node
	State string `json:"state"` // missing, empty, incomplete, cut short
	Says  string `json:"says"`  // the server's words; "" if it starts all the same
}

// Within is the path of a file below the data directory.
func (m *Model) Within(name string) string { return strings.TrimPrefix(name, m.Data+"/") }

func (m *Model) Tablespaces() bool {
	return m.hasDir("#innodb_redo") || m.HasGlob("ibdata") || m.HasGlob("undo_0") || m.HasFile("mysql.ibd")
}

// HasRedoDirectory also holds where an option puts the redo log outside the data directory.
func (m *Model) HasRedoDirectory() bool {
	return m.hasDir("#innodb_redo") || m.HasGlob("ib_logfile") || m.Conf.LogGroupHomeDir.Set
}

// Lacks returns the first such file, nil if there is none.
func (m *Model) Lacks() *lack {
	if m.Layout != LayoutServer || m.Partial() {
		return nil
	}
	if !m.HasFile("mysql.ibd") {
		return &lack{m.In("mysql.ibd"), "missing", saysNoDataDirectory}
	}
	system := "ibdata1"
	if list := m.Conf.DataFilePath.V; len(list) > 0 {
		system = path.Base(list[0].Name)
	} else if !m.HasFile(system) && m.HasFile("ibdata") {
		system = "ibdata"
	}
	named := func(says string) string { return strings.Replace(says, "ibdata1", system, 1) }
	size, there := m.Sizes[m.In(system)]
	switch {
	case !there && len(m.Conf.DataFilePath.V) == 0:
		return &lack{m.In(system), "missing", named(innodb.NoSystem)}
	case there && size == 0:
		return &lack{m.In(system), "empty", named(saysEmptySystem)}
	case !m.HasRedoDirectory():
		return &lack{m.In("#innodb_redo"), "missing", innodb.NoRedo}
	case m.Redo.Refusal != "":
		return &lack{m.In("#innodb_redo"), "incomplete", m.Redo.Refusal}
	case m.Sizes[m.In("mysql.ibd")] == 0:
		return &lack{m.In("mysql.ibd"), "empty", saysNoDictionary}
	case m.Redo.Unwhole != nil:
		return m.Redo.Unwhole
	case !m.hasDir("mysql") && !m.Serverless():
		return &lack{m.In("mysql"), "missing", saysNoSchema}
	}
	return nil
}

// release returns the one that made the redo log. The log of a clone names none.
func (m *Model) release() analyze.Release {
	release := analyze.Release{Server: analyze.ServerMySQL, File: m.In("#innodb_redo")}
	_, _ = fmt.Sscanf(m.Redo.Creator, "MySQL %d.%d", &release.Series[0], &release.Series[1]) // what is missing stays 0
	return release
}
