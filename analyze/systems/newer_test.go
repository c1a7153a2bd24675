package systems_test

import (
	"encoding/binary"
	"hash/crc32"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse"
)

// A raised version is a number in the files of a case that the next change of a
// format will raise.
type raised struct {
	family, of, what string
	file             string              // pattern of the file's name
	raise            func([]byte) []byte // returns nil for a file that does not have the number
}

// little raises a number whose lowest byte comes first.
func little(at, size int) func([]byte) []byte {
	return func(b []byte) []byte {
		if len(b) < at+size || b[at] > 64 || !parse.IsZero(b[at+1:at+size]) { // compressed, for example
			return nil
		}
		b[at]++
		return b
	}
}

// text replaces a version that is written out.
func text(from, to string) func([]byte) []byte {
	return func(b []byte) []byte {
		if !strings.Contains(string(b), from) {
			return nil
		}
		return []byte(strings.Replace(string(b), from, to, 1))
	}
}

// redo raises the format of an InnoDB redo log, whose header has a checksum.
func redo(b []byte) []byte {
	if len(b) < 512 {
		return nil
	}
	b[3]++
	binary.BigEndian.PutUint32(b[508:], crc32.Checksum(b[:508], crc32.MakeTable(crc32.Castagnoli)))
	return b
}

// binaryLog raises the version in the format description that begins a binary log.
func binaryLog(b []byte) []byte {
	const magic, header, version = 4, 19, 4
	if len(b) < magic+header+2 || b[magic+header] != version {
		return nil
	}
	event := b[magic:][:binary.LittleEndian.Uint32(b[magic+9:])]
	event[header]++
	end, flags := len(event)-4, event[17]
	event[17] &^= 1 // the checksum is that of a closed log
	binary.LittleEndian.PutUint32(event[end:], crc32.ChecksumIEEE(event[:end]))
	event[17] = flags
	return b
}

// extents raises the version in both headers of a data file of smartengine.
func extents(b []byte) []byte {
	const first, second = 0, 16 << 10
	if len(b) < second+16 {
		return nil
	}
	for _, at := range []int{first, second} {
		for b[at]&0x80 != 0 { // the size before it
			at++
		}
		b[at+1]++
	}
	return b
}

var nextReleases = []raised{
	{"cowsql", "kill9-under-load", "segments", `^(open-\d+|\d{16}-\d{16})$`, little(0, 8)},
	{"cowsql", "kill9-under-load", "metadata", `^metadata[12]$`, little(0, 8)},
	{"cowsql", "varied-sql-workload", "descriptions of snapshots", `^snapshot-.*\.meta$`, little(0, 8)},
	{"cowsql", "varied-sql-workload", "snapshots", `^snapshot-[\d-]+$`, little(0, 8)},
	{"galera", "all-killed-under-load", "the redo log", `^ib_logfile0$`, redo},
	{"galera", "all-killed-under-load", "the write-set cache", `^galera\.cache$`, text("Version: 2", "Version: 17")},
	{"galera", "all-killed-under-load", "the saved state", `^grastate\.dat$`, text("version: 2.1", "version: 3.0")},
	{"manticore", "all-killed-one-behind", "the list of logs", `^binlog\.meta$`, little(4, 4)},
	{"manticore", "all-killed-one-behind", "the transaction log", `^binlog\.\d+$`, little(4, 4)},
	{"manticore", "all-killed-one-behind", "tables", `^t1\.meta$`, text(`"meta_version":23`, `"meta_version":25`)},
	{"manticore", "all-killed-one-behind", "shared memory", `^mcrpl_`, little(4, 4)},
	{"wesql", "split-brain-forced-single", "the redo log", `^#ib_redo\d+$`, redo},
	{"wesql", "split-brain-forced-single", "the consensus log", `^master-bin\.\d+$`, binaryLog},
	{"wesql", "split-brain-forced-single", "tables", `^\d+\.sst$`, extents},
}

// TestNewerReleases: the release that wrote a file reads it. Whoever does not
// know its format may not call it damaged, give up what it holds, let a node
// begin that is behind, or write into it.
func TestNewerReleases(t *testing.T) {
	for _, r := range fixtures.Sample(nextReleases, 4) {
		t.Run(r.family+", "+r.what, func(t *testing.T) {
			nodes, _ := analyzetest.Case(t, r.family, r.of)
			in, pattern := nodes.Load(t), regexp.MustCompile(r.file)
			newest, refused := []string{""}, map[string]bool{}
			for _, c := range analyzetest.Memory(in).Run(t, systems.All(), analyze.Options{}) {
				newest = append(newest, c.Verdict.MostRecent...)
				for _, n := range c.Nodes {
					refused[n.Name+n.Start.Error] = n.Start.Outcome == analyze.Refuses
				}
			}
			var written []string
			for _, files := range in {
				for name, f := range files {
					if !pattern.MatchString(path.Base(name)) {
						continue
					}
					if b := r.raise(append([]byte{}, f.Data...)); b != nil {
						files[name] = &fstest.MapFile{Data: b, Mode: f.Mode}
						written = append(written, path.Base(name))
					}
				}
			}
			require.NotEmpty(t, written, "no file has the number")
			for _, c := range analyzetest.Memory(in).Run(t, systems.All(), analyze.Options{}) {
				a := recovery.Answer(&c, nil, "", false)
				assert.Contains(t, newest, c.Verdict.Recommended)
				assert.NotEqual(t, analyze.Restore, a.Kind, a.Headline)
				assert.Zero(t, a.Loses.Entries, a.Headline)
				for _, n := range c.Nodes {
					if n.Start.Outcome == analyze.Refuses || n.Start.Outcome == analyze.Crashes {
						assert.True(t, refused[n.Name+n.Start.Error], "%s: %s", n.Name, n.Start.Error)
					}
				}
				for _, x := range append(a.Now, a.Then...) {
					for _, name := range written {
						assert.False(t, x.Changes && strings.Contains(x.Run, name), x.Run)
					}
				}
			}
		})
	}
}
