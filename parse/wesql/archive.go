package wesql

import (
	"bytes"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/parse"
)

// MaxText is the most that is read of a small text file, bytes.
const MaxText = 16 << 20

const maxLines = 1 << 20

// A SliceName is what the name of an archived slice says.
type SliceName struct {
	Log  string `json:"log"`  // name of the archived log: "binlog.000001"
	Term uint64 `json:"term"` // of the leader that wrote it
	End  int64  `json:"end"`  // offset after its last byte in the log
}

// A term has 20 digits, or 10 in later source (wesql sql/binlog_archive.h BINLOG_ARCHIVE_TERM_EXT).
var sliceName = regexp.MustCompile(`^(.+\.\d{6,})\.(\d{10,20})\.(\d{10,})$`)

// ParseSliceName reads "binlog.000001.00000000000000000003.0000004701".
func ParseSliceName(name string) (s SliceName, ok bool) {
	m := sliceName.FindStringSubmatch(name)
	if m == nil {
		return s, false
	}
	term, err1 := strconv.ParseUint(m[2], 10, 64)
	end, err2 := strconv.ParseInt(m[3], 10, 64)
	return SliceName{m[1], term, end}, err1 == nil && err2 == nil
}

// ParseIndexName reads "binlog-index.00000000000000000003.index" and returns
// the term.
func ParseIndexName(name string) (term uint64, ok bool) {
	rest, ok1 := strings.CutPrefix(name, "binlog-index.")
	text, ok2 := strings.CutSuffix(rest, ".index")
	if !ok1 || !ok2 || len(text) < 10 || !parse.Digits(text) {
		return 0, false
	}
	term, err := strconv.ParseUint(text, 10, 64)
	return term, err == nil
}

var snapshotIndexName = regexp.MustCompile(`^snapshot(?:\.(\d+))?\.index$`)

// ParseSnapshotIndexName reads "snapshot.0000000003.index" and returns the term, or -1 for the older
// "snapshot.index". A rebuild uses the index with the highest one (wesql sql/consistent_recovery.cc
// fetch_last_persistent_snapshot_index_file).
func ParseSnapshotIndexName(name string) (term int64, ok bool) {
	m := snapshotIndexName.FindStringSubmatch(name)
	if m == nil || m[1] == "" {
		return -1, m != nil
	}
	term, err := strconv.ParseInt(m[1], 10, 64)
	return term, err == nil
}

// A Slice is one line of an index of the archive.
type Slice struct {
	parse.Span
	SliceName
	Name string `json:"name"`
	Last uint64 `json:"last"` // last index that is in the log up to here
}

// An ArchiveIndex is the list of the slices of one leader and those before.
type ArchiveIndex struct {
	File   string         `json:"file"`
	Slices []Slice        `json:"slices"`
	Damage []parse.Damage `json:"damage"`
}

// ParseArchiveIndex reads an index of the archive.
func ParseArchiveIndex(file string, data []byte) ArchiveIndex {
	x := ArchiveIndex{File: file}
	x.Damage = lines(file, data, func(span parse.Span, line string) string {
		parts := strings.Split(line, "|")
		if len(parts) != 3 {
			return "three fields"
		}
		name := path.Base(parts[0])
		s, ok := ParseSliceName(name)
		last, err1 := strconv.ParseUint(parts[1], 10, 64)
		_, err2 := strconv.ParseUint(parts[2], 10, 64) // last index before the log file
		if !ok || err1 != nil || err2 != nil {
			return "slice|last index|previous index"
		}
		x.Slices = append(x.Slices, Slice{span, s, name, last})
		return ""
	})
	return x
}

// A Snapshot is one line of snapshot.index.
type Snapshot struct {
	parse.Span
	Time     time.Time `json:"time"`
	InnoDB   string    `json:"inno_db"`  // key of the clone, below the bucket
	Engine   string    `json:"engine"`   // key of the smartengine part
	Log      string    `json:"log"`      // archived log
	Position int64     `json:"position"` // in it
	Index    uint64    `json:"index"`
}

// ParseSnapshotIndex reads snapshot.index, oldest first.
func ParseSnapshotIndex(file string, data []byte) (list []Snapshot, damage []parse.Damage) {
	damage = lines(file, data, func(span parse.Span, line string) string {
		parts := strings.Split(line, "|")
		if len(parts) != 7 {
			return "seven fields"
		}
		when, err := time.Parse(time.DateTime, parts[0])
		position, err1 := strconv.ParseInt(parts[4], 10, 64)
		index, err2 := strconv.ParseUint(parts[5], 10, 64)
		if err != nil || err1 != nil || err2 != nil {
			return "time|innodb|smartengine|log|position|index|id"
		}
		list = append(list, Snapshot{span, when, parts[1], parts[2], parts[3], position, index})
		return ""
	})
	return list, damage
}

// lines calls take for every line; what take returns is what it wanted.
func lines(file string, data []byte, take func(span parse.Span, line string) string) (damage []parse.Damage) {
	n := 0
	for off := 0; off < len(data) && n < maxLines; n++ {
		line, _, ended := bytes.Cut(data[off:], []byte("\n"))
		span := parse.Span{File: file, Offset: int64(off), Length: int64(len(line)), Field: fmt.Sprintf("line[%d]", n)}
		off += len(line) + 1
		text := strings.TrimRight(string(line), "\r")
		if text == "" {
			continue
		}
		want := "text"
		if clean(text) {
			want = take(span, text)
		}
		switch {
		case len(damage) == maxDamage:
		case want != "":
			damage = append(damage, parse.Damage{Span: span, Kind: parse.BadText, Want: want, Got: "another line"})
		case !ended:
			damage = append(damage, parse.Damage{Span: span, Kind: parse.Truncated, Want: "a line feed", Got: "the end of the file"})
		}
	}
	return damage
}

// clean reports whether a line is short printable text.
func clean(text string) bool {
	return len(text) <= 1<<14 && utf8.ValidString(text) && !strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c == 0x7f })
}

// ClusterInfo is the copy of the membership in the object store.
type ClusterInfo struct {
	File    string         `json:"file"`
	Index   uint64         `json:"index"` // of the last membership entry that is in it
	Members Members        `json:"members"`
	Damage  []parse.Damage `json:"damage"`
}

// ParseClusterInfo reads a cluster_info object: the number of its lines, index,
// members, and learners if there are four (consensus_meta.cc). The server
// refuses to start if the number is wrong.
func ParseClusterInfo(file string, data []byte) ClusterInfo {
	c := ClusterInfo{File: file}
	bad := func(field, want, got string) {
		c.Damage = append(c.Damage, parse.Damage{Span: parse.Span{File: file, Length: int64(len(data)), Field: field}, Kind: parse.BadText, Want: want, Got: got})
	}
	text := strings.Split(string(data), "\n")
	if len(text) > 1 && text[len(text)-1] == "" {
		text = text[:len(text)-1]
	}
	if len(text) < 3 || len(data) > 1<<16 || !clean(strings.Join(text, "")) {
		bad("", "3 or 4 lines", fmt.Sprintf("%d", len(text)))
		return c
	}
	n, err := strconv.Atoi(text[0])
	if err != nil || n != len(text) && n != len(text)+1 {
		bad("lines", strconv.Itoa(len(text)), strconv.Quote(text[0]))
	}
	index, err := strconv.ParseUint(text[1], 10, 64)
	if err != nil {
		bad("index", "a number", strconv.Quote(text[1]))
	}
	c.Index = index
	m, ok := ParseMembers(text[2])
	if !ok {
		bad("members", "ip:port;…@k", strconv.Quote(text[2]))
	}
	c.Members = m
	return c
}

// AutoConf is auto.cnf.
type AutoConf struct {
	UUID   string         `json:"uuid"` // "" if there is none
	At     parse.Span     `json:"at"`
	Damage []parse.Damage `json:"damage"`
}

// ParseAutoConf reads auto.cnf: server-uuid in the group auto.
func ParseAutoConf(file string, data []byte) AutoConf {
	var a AutoConf
	off := 0
	for line := range strings.Lines(string(data[:min(len(data), 1<<16)])) {
		key, value, ok := strings.Cut(strings.TrimSpace(line), "=")
		if ok && strings.TrimSpace(strings.ReplaceAll(key, "_", "-")) == "server-uuid" {
			value = strings.TrimSpace(value)
			a.At = parse.Span{File: file, Offset: int64(off), Length: int64(len(line)), Field: "server-uuid"}
			if _, ok := parse.ReadUUID(value); ok {
				a.UUID = strings.ToLower(value)
			} else {
				a.Damage = append(a.Damage, parse.Damage{Span: a.At, Kind: parse.BadText, Want: "a UUID", Got: "another text"})
			}
		}
		off += len(line)
	}
	if a.At.Field == "" {
		a.At = parse.Span{File: file, Field: "server-uuid"}
		a.Damage = append(a.Damage, parse.Damage{Span: a.At, Kind: parse.BadText, Want: "server-uuid", Got: "nothing"})
	}
	return a
}
