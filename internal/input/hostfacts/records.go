package hostfacts

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

const maxRecordSize = 1 << 20

// readRecords reads what runs of recover.sh have left for this server. undo renames the directory of a run.
func (r *reader) readRecords() {
	files, _ := fs.Glob(r.Root, "var/lib/lastwrite/*/*/record") // the pattern is valid
	for _, file := range files {
		if strings.Contains(file, ".undone-") {
			continue
		}
		if record, err := r.readRecord(file); !r.failed("/"+file, err) && r.isOwn(&record) {
			r.facts.Records = append(r.facts.Records, record)
		}
	}
}

// ContainerRecords returns what runs of recover.sh have left for the server of a container, and the records that could not be read.
// dirs are the places of its data on this machine.
func (m Machine) ContainerRecords(dirs []string) (records []nodestate.Record, unknown []string) {
	for _, dir := range lists.Where(dirs, path.IsAbs) {
		r := &reader{Machine: m, Server: Server{Dir: dir}}
		r.readRecords()

		// A record without a directory is that of an arbitrator.
		records = append(records, lists.Where(r.facts.Records, func(record nodestate.Record) bool { return record.Data != "" })...)
		unknown = r.facts.Unknown // the same for each directory
	}
	return records, unknown
}

// isOwn reports whether a record is about this server. A host can have several, as that of a MicroCloud does.
func (r *reader) isOwn(record *nodestate.Record) bool {
	contains := func(dir, other string) bool { return strings.HasPrefix(path.Clean(other)+"/", path.Clean(dir)+"/") }
	home := analyze.OriginalPath(r.Dir) // a directory that was set aside may be read in its place
	return record.Data == "" || contains(record.Data, home) || contains(home, record.Data)
}

func (r *reader) readRecord(file string) (nodestate.Record, error) {
	if info, err := fs.Stat(r.Root, file); err == nil && (!info.Mode().IsRegular() || info.Size() > maxRecordSize) {
		return nodestate.Record{}, errors.New("it is not a regular file of at most 1 MiB")
	}
	f, err := r.Root.Open(file)
	if err != nil {
		return nodestate.Record{}, err
	}
	defer f.Close()
	text, err := io.ReadAll(plain.Decoded(io.LimitReader(f, maxRecordSize)))
	if err != nil {
		return nodestate.Record{}, err
	}

	// An operator accepts a difference by deleting this file, as cleanup says.
	record, err := nodestate.ParseRecord(string(text))
	if _, absent := fs.Stat(r.Root, path.Join(path.Dir(file), "rows-differ")); errors.Is(absent, fs.ErrNotExist) {
		record.Differences = nil
	}
	return record, err
}
