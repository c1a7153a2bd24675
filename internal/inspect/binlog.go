package inspect

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// eventHeader is the layout of every event of a binary log since MySQL 5.0.
func eventHeader() []Field {
	return []Field{{4, "time", Little}, {1, "type", Little}, {4, "server ID", Little}, {4, "length", Little}, {4, "next event at", Little}, {2, "flags", Hex}}
}

func decodeBinlog(r *reading) {
	l, err := binlog.Read(r.reader(), r.At, r.Name, r.Size, binlog.Settings{Visit: func(e *binlog.Event, good bool) {
		r.row(e.Offset, e.Length, eventHeader(), "%s", eventLine(e, good))
	}})
	if r.failed(err) {
		return
	}
	r.damaged(l.Damage)
	r.is("binary log", prose.Count(l.Events, "event"))
	if l.Format != nil {
		r.Sum = append(r.Sum, l.Format.ServerVersion)
		r.fact("written by %s, checksums: %s", l.Format.ServerVersion, l.Format.Checksum)
	}
	r.factIf(l.Encrypted, "encrypted: its content cannot be read without the key")
	if l.InUse() {
		r.Sum = append(r.Sum, "not closed")
		r.fact("not closed: the server was running or crashed, and recovers with it")
	}
	for _, t := range slices.Sorted(maps.Keys(l.Types)) {
		r.fact("%s: %d", t, l.Types[t])
	}
	r.factIf(l.XIDCount > 0, "%s, the last has number %d (the seqno, on a Galera node)", prose.Count(l.XIDCount, "committed transaction"), l.LastXID)
	r.factIf(l.Open >= 0 && l.Open < l.End, "the transaction that starts at byte %d is incomplete; complete transactions end at byte %d", l.Open, l.SafeEnd)
	for _, island := range l.Islands {
		r.fact("after the damage, from byte %d: %s", island.Offset, prose.Count(island.Events, "event"))
	}
}

// eventLine is an event without what it carries.
func eventLine(e *binlog.Event, good bool) string {
	out := fmt.Sprintf("byte %d: %s, server %d, %d bytes", e.Offset, e.Type, e.ServerID, e.Length)
	if xid, ok := binlog.ParseXID(e); ok {
		out += fmt.Sprintf(", number %d", xid)
	}
	if g, _, ok := binlog.ParseGTID(e); ok {
		out += ", GTID " + g.String()
	}
	if g, ok := binlog.ParseSourceGTID(e); ok {
		out += ", GTID " + g.String()
	}
	if q, ok := binlog.ParseQuery(e); ok {
		out += fmt.Sprintf(", %s in %s", q.Class, cmp.Or(q.Database, "no database"))
	}
	if m, ok := binlog.ParseTableMap(e); ok {
		out += ", table " + m.Database + "." + m.Table
	}
	if name, ok := binlog.ParseRotate(e); ok {
		out += ", to " + name
	}
	if name, ok := binlog.ParseBinlogCheckpoint(e); ok {
		out += ", " + name
	}
	out += prose.If(!good, ", after damage")
	return out
}

func decodeBinlogIndex(r *reading, text []byte) {
	x := binlog.ParseIndex(r.Name, text)
	r.Damage = x.Damage
	r.is("list of binary logs", prose.Count(len(x.Entries), "log"))
	last(r, x.Entries, binlog.Entry.Base)
}

// decodeCoordinatorLog reads tc.log, with which a server decides about prepared
// transactions when it has no binary log (MariaDB/server sql/log.cc TC_LOG_MMAP):
// a magic, whose first byte becomes "A" at the end, the number of engines, and
// from byte 8 on XIDs, 0 for none.
func decodeCoordinatorLog(r *reading) {
	text := r.head(maxText)
	state := "not in use"
	switch {
	case bytes.HasPrefix(text, []byte("A\x23\x05\x74")):
		state = "closed"
	case bytes.HasPrefix(text, []byte("\xfe\x23\x05\x74")):
		state = "the server was running or crashed"
	case !parse.IsZero(text[:min(len(text), 8)]):
		r.damaged(&parse.Damage{Span: parse.Span{File: r.Name, Length: 4, Field: "magic"}, Kind: parse.BadMagic, Want: "fe230574", Got: fmt.Sprintf("%x", text[:min(len(text), 4)])})
	}
	r.is("log of the transaction coordinator", state)
	if len(text) < 8 || len(r.Damage) > 0 {
		return
	}
	r.fact("%s, %s with two phases", state, prose.Count(int(text[4]), "engine"))
	for xid := range slices.Chunk(text[8:], 8) {
		if len(xid) == 8 && !parse.IsZero(xid) {
			r.line("transaction %d", binary.LittleEndian.Uint64(xid))
		}
	}
}

// decodeOptions shows an option file without its secrets.
func decodeOptions(r *reading, text []byte) {
	c := optionfile.Parse(r.Name, text)
	r.Damage = c.Damage
	r.is("option file", prose.Count(len(c.Settings), "option"))
	for _, s := range c.Settings {
		r.line("[%s] %s", s.Group, settingLine(s))
	}
	for _, include := range c.Skipped {
		r.fact("includes %s, which is not read here", include.Path)
	}
}

func settingLine(s optionfile.Setting) string {
	switch {
	case s.Redacted:
		return s.Name + " = [not shown]"
	case !s.HasValue:
		return s.Name
	case len(s.Options) == 0:
		return s.Name + " = " + s.Value
	}
	var parts []string
	for _, o := range s.Options {
		value := prose.Either(o.Redacted, "[not shown]", o.Value)
		parts = append(parts, o.Key+"="+value)
	}
	return s.Name + " = " + strings.Join(parts, "; ")
}
