package backups

import (
	"cmp"
	"context"
	"io"
	"io/fs"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// A progress tells whether a server has received writes between two backups. It is no position for a replay.
type progress struct {
	kind        progressKind
	text        string
	isOfReplica bool
}

// Only values of one kind can be compared.
type progressKind int

const (
	noProgress progressKind = iota
	byGTID
	bySourceFile
	byOwnFile
)

// isUnreadable reports whether the server is a replica whose position is not known.
func (p *progress) isUnreadable() bool { return p != nil && p.isOfReplica && p.kind == noProgress }

// progress prefers what came from the source, because a stopped replica may still log statements of its own.
func (o origin) progress(source mariabackup.LogPosition, isOfReplica bool) *progress {
	state := o.state.WithLater(o.applied)
	if isOfReplica {
		state = o.applied
	}

	switch {
	case len(state) > 0:
		return &progress{byGTID, "GTID " + state.String(), isOfReplica}
	case source.File != "":
		return &progress{bySourceFile, logs.DescribePosition(source), true}
	case o.set != "":
		return &progress{byGTID, "GTID " + o.set, isOfReplica}
	case o.position.File != "":
		return &progress{byOwnFile, logs.DescribePosition(o.position), isOfReplica}
	}
	return &progress{}
}

// ReadProgress notes how far the replica in a good copy of a data directory has come, while its archive is open.
func (b *Backup) ReadProgress(ctx context.Context) {
	if b.Kind == Copy && b.IsGood() && b.progress == nil {
		b.progress = progressOfDirectory(ctx, b.Entry)
	}
}

// loadProgress returns the progress of any backup, and reads one that was only listed.
func (f *Folder) loadProgress(ctx context.Context, b *Backup) *progress {
	if b.progress != nil {
		return b.progress
	}

	opened := &Backup{Entry: b.Entry, progress: &progress{}}
	if b.Entry.Kind == pathlist.Archive {
		opened.Entry = cmp.Or(f.onlyBackupIn(ctx, b), b.Entry)
	}
	switch opened.Entry.Kind {
	case pathlist.Dump:
		if opened.ReadDump(ctx); !opened.Summary.IsComplete {
			opened.progress = &progress{}
		}
	case pathlist.ToolBackup:
		opened.readRecord(ctx)
	case pathlist.DataDirectory:
		opened.progress = progressOfDirectory(ctx, opened.Entry)
	}
	b.progress = opened.progress
	return b.progress
}

var (
	relayInfoName  = regexp.MustCompile(`^relay-log(-.+)?\.info$`)
	relayIndexName = regexp.MustCompile(`relay.*\.index$`)
	// relayInfo has the number of its lines, the position in the relay log, and that in the source's log (measured with MariaDB 10.11).
	relayInfo = regexp.MustCompile(`^(?:\d+\r?\n)?.*\n\d+\r?\n([\w.-]+\.\d+)\r?\n(\d{1,19})\r?\n`)
)

func progressOfDirectory(ctx context.Context, e *pathlist.Entry) *progress {
	dir, err := e.In.Files(ctx)
	if err == nil {
		dir, err = fs.Sub(dir, e.DataDir())
	}
	if err != nil || e.In.Access() == pathlist.ReadOnce {
		return &progress{}
	}
	return progressOfReplica(ctx, dir)
}

// progressOfReplica reads the applied position of each connection. master.info and mysql.slave_master_info hold a password, and are not read.
func progressOfReplica(ctx context.Context, dir fs.FS) *progress {
	var positions []string
	hasRelayLog := false
	files := analyze.List(dir, ".")
	for _, file := range files {
		hasRelayLog = hasRelayLog || relayIndexName.MatchString(file.Name())
		if relayInfoName.MatchString(file.Name()) {
			positions = append(positions, readRelayInfo(dir, file.Name())...)
		}
	}
	if files.File("mysql.ibd") {
		rows, ok := tables.SystemRows(ctx, dir, "slave_relay_log_info")
		if !ok && len(positions) == 0 {
			return &progress{isOfReplica: hasRelayLog}
		}
		for _, row := range rows {
			if name := strings.Trim(row["Master_log_name"], "'"); logs.SeriesOf(name) != "" {
				positions = append(positions, name+":"+row["Master_log_pos"])
			}
		}
	}

	if len(positions) == 0 {
		return &progress{}
	}
	return &progress{bySourceFile, prose.Join(positions), true}
}

// readRelayInfo returns at most one position.
func readRelayInfo(dir fs.FS, name string) []string {
	const maxSize = 4096
	file, err := dir.Open(name)
	if err != nil {
		return nil
	}
	defer file.Close()

	text, _ := io.ReadAll(io.LimitReader(file, maxSize)) // a part of it does not match
	if m := relayInfo.FindStringSubmatch(string(text)); m != nil {
		return []string{m[1] + ":" + m[2]}
	}
	return nil
}
