package pipeline

import (
	"context"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/interrupt"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// A HostLogSource has logs that are no text files of the input.
type HostLogSource interface {
	// HostLogs returns the journal and the container's log of the server of a data directory. machine is as in
	// loghistory.Node.
	HostLogs(ctx context.Context, dir, product string, copied CopiedHost) (machine fs.FS, logs []loghistory.Log)
}

// A CopiedHost is the host that a node was copied with.
type CopiedHost struct {
	Root string // in the input, "" if there is none
	// LogsNode says that the host's log files and journal are those of the node. They are not for a container's
	// volume, for one of several servers, or for a directory that was moved out of the way.
	LogsNode bool
}

// belowHostRoot matches the path of a server's directory in the copy of a host.
var belowHostRoot = regexp.MustCompile(`^(?:(.*?)/)??var/(?:lib|snap)/`)

// formerCopy matches what people call a data directory that they moved out of the way, or copied.
var formerCopy = regexp.MustCompile(`(?i)[._-](?:old|orig|bak|back|save|broken|corrupt|crash|bad|copy|prev|aside|20\d\d)[^/]*(?:/|$)`)

func copiedHost(c analyze.Candidate) CopiedHost {
	// A family names the parts of a host only if no other node shares them.
	hasSurroundings := c.Data != "." && !c.Stale

	dir := path.Join(c.Dir, c.Data)
	match := belowHostRoot.FindStringSubmatch(dir)
	if match == nil {
		return CopiedHost{Root: prose.If(hasSurroundings, "%s", c.Dir), LogsNode: hasSurroundings}
	}

	isOfSnap := strings.HasSuffix(match[0], "/snap/") && !c.Stale
	isFormer := formerCopy.MatchString(dir[len(match[0]):])
	isInVolume := strings.Contains(c.Dir+"/", "/_data/")
	return CopiedHost{Root: path.Clean(match[1]), LogsNode: (hasSurroundings || isOfSnap) && !isFormer && !isInVolume}
}

// findLogs returns the log history of a node. It is the only way in which its logs are found, for a copy as on its host.
func (r *run) findLogs(ctx context.Context, f *found, places loghistory.Places) *loghistory.History {
	src := r.sources[f.source]
	node, copied := loghistory.Node{FS: src.FS(), Dir: f.candidate.Dir}, copiedHost(f.candidate)
	if copied.LogsNode {
		node.CopiedRoot = copied.Root
	}
	node.Others = slices.Concat(f.logInputs, logsBeside(node))

	var others []loghistory.Log
	if host, ok := src.(HostLogSource); ok {
		node.Machine, others = host.HostLogs(ctx, path.Join(f.candidate.Dir, f.candidate.Data), f.candidate.Product, copied)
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
	history.Watch = func(in io.Reader) io.Reader { return interrupt.Reader(ctx, in) }
	return history
}

// readLogs finds the logs of a node, and lets its family read them. That precedes Finish: on a running server, a log
// that is read after the tables would state positions that they do not have.
func (r *run) readLogs(ctx context.Context, f *found) {
	if f.stored != nil {
		return
	}

	var places loghistory.Places
	if reading, ok := f.reading.(analyze.LoggedReading); ok {
		places = reading.LogPlaces()
	}
	f.logs = r.findLogs(ctx, f, places)

	if reading, ok := f.reading.(analyze.LogReader); ok {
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
		if !path.IsAbs(name) && name != analyze.JournalLog {
			name = path.Join(r.sources[f.source].Path(), f.candidate.Dir, name)
		}
		r.result.UnreadLogs = append(r.result.UnreadLogs, analyze.Problem{Path: name, Err: failure.Err})
	}
}

// doWithoutLogs keeps an unreadable log from withdrawing the plans. It counts as a missing one: the judges ask what
// the history covers, and claim nothing about its gaps.
func (r *run) doWithoutLogs(f *found) {
	src, ok := r.sources[f.source].(TolerantSource)
	if !ok || f.logs == nil {
		return
	}

	for _, name := range f.logs.Names() {
		src.DoWithout(path.Join(f.candidate.Dir, name))
	}

	// The pass over the input reads more logs than the history has, such as a pipe that the server writes to.
	isLog, node := f.logMatcher(), analyze.Node{Dir: f.candidate.Dir}
	for _, file := range src.UnreadFiles() {
		if isLog != nil && contains(&node, file) && isLog(path.Base(file.Path)) {
			src.DoWithout(file.Path)
		}
	}
}

// logMatcher returns what recognizes the current logs from which a node's family takes evidence, nil if it takes none.
func (f *found) logMatcher() func(name string) bool {
	reading, isLogged := f.reading.(analyze.LoggedReading)
	if _, readsLogs := f.reading.(analyze.LogReader); !isLogged || !readsLogs {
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
