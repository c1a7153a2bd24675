package analyze

import (
	"context"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/internal/format/loghistory"
)

// A loggedReading says where its server logs. It is asked before Finish.
type loggedReading interface{ LogPlaces() loghistory.Places }

// A logReader is a loggedReading whose evidence includes what the logs say about earlier runs.
type logReader interface{ ReadLogs(*loghistory.History) }

// A hostLogSource has logs that are no text files of the input.
type hostLogSource interface {
	// HostLogs returns the journal and the container's log of the server of a data directory. copiedRoot is as in
	// loghistory.Node, and so is machine.
	HostLogs(ctx context.Context, dir, copiedRoot, product string) (machine fs.FS, logs []loghistory.Log)
}

// belowHostRoot matches the path of a server's directory in the copy of a host.
var belowHostRoot = regexp.MustCompile(`^(?:(.*?)/)??var/(?:lib|snap)/`)

// formerCopy matches what people call a data directory that they moved out of the way, or copied.
var formerCopy = regexp.MustCompile(`(?i)[._-](?:old|orig|bak|back|save|broken|corrupt|crash|bad|copy|prev|aside|20\d\d)[^/]*(?:/|$)`)

// copiedRoot returns the root of the host that a node was copied with, "" if there is none. The logs of a host do not
// describe a directory that its server no longer uses.
func copiedRoot(c Candidate) string {
	dir := path.Join(c.Dir, c.Data)
	match := belowHostRoot.FindStringSubmatch(dir)
	switch {
	case c.Stale:
		return ""
	case match != nil && !formerCopy.MatchString(dir[len(match[0]):]):
		return path.Clean(match[1])
	case match == nil && c.Data != ".":
		return c.Dir
	}
	return ""
}

// findLogs returns the log history of a node. It is the only way in which its logs are found, for a copy as on its host.
func (r *run) findLogs(ctx context.Context, f *found, places loghistory.Places) *loghistory.History {
	src := r.sources[f.source]
	node := loghistory.Node{FS: src.FS(), Dir: f.candidate.Dir, CopiedRoot: copiedRoot(f.candidate)}
	node.Others = slices.Concat(f.logInputs, logsBeside(node))

	var others []loghistory.Log
	if host, ok := src.(hostLogSource); ok {
		node.Machine, others = host.HostLogs(ctx, path.Join(f.candidate.Dir, f.candidate.Data), node.CopiedRoot, f.candidate.Product)
	}
	for _, log := range others {
		for i, part := range log.Parts {
			if fs.ValidPath(part.Name) && path.Dir(part.Name) != "." { // a file of the input
				log.Parts[i].Name = loghistory.Relative(f.candidate.Dir, part.Name)
			}
		}
	}

	history := loghistory.Find(node, places)
	history.Logs = slices.Concat(history.Logs, others)
	history.Watch = func(in io.Reader) io.Reader { return reader{ctx, in, func(int64) {}} }
	return history
}

// readLogs finds the logs of a node, and lets its family read them. That precedes Finish: on a running server, a log
// that is read after the tables would state positions that they do not have.
func (r *run) readLogs(ctx context.Context, f *found) {
	if f.stored != nil {
		return
	}

	var places loghistory.Places
	if reading, ok := f.reading.(loggedReading); ok {
		places = reading.LogPlaces()
	}
	f.logs = r.findLogs(ctx, f, places)

	if reading, ok := f.reading.(logReader); ok {
		reading.ReadLogs(f.logs)
	}
}

// reportUnreadLogs lists the logs of a node that could not be read to their end.
func (r *run) reportUnreadLogs(f *found) {
	if f.logs == nil {
		return
	}
	for _, failure := range f.logs.Failures {
		name := failure.Name
		if !path.IsAbs(name) && name != JournalLog {
			name = path.Join(r.sources[f.source].Path(), f.candidate.Dir, name)
		}
		r.result.UnreadLogs = append(r.result.UnreadLogs, Problem{name, failure.Err})
	}
}

// logMatcher returns what recognizes the current logs from which a node's family takes evidence, nil if it takes none.
func (f *found) logMatcher() func(name string) bool {
	reading, isLogged := f.reading.(loggedReading)
	if _, readsLogs := f.reading.(logReader); !isLogged || !readsLogs {
		return nil
	}
	return reading.LogPlaces().IsLog
}

// passOverLog makes the pass over an input read a log, so that plans and bundles have its digest, as they have that of
// all evidence. A large file gets none.
func passOverLog(in io.Reader, _ io.ReaderAt, size int64) error {
	const maxHashed = 64 << 20
	if size > maxHashed {
		return nil
	}
	_, err := io.Copy(io.Discard, in)
	return err
}
