package startlog

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A State is the state of a server at the end of its log.
type State uint8

// The states. A server that was killed, or whose host lost power, logs nothing: its log
// ends in the state that it was in.
const (
	UnknownState State = iota // no line shows it, as in a rotated log
	Starting                  // not up yet: recovering, waiting for other nodes or receiving a state transfer
	Running
	NonPrimary   // up, without quorum
	Disconnected // up, but it has left the cluster and does not return without a restart
	Stopping
	Stopped // cleanly; a backup completed
	Failed  // the start, or a backup, failed
	Crashed // it was up, and then aborted
)

// A Run is what a log shows since the server's last start.
type Run struct {
	Family   string // "" if no line names its program
	IsBackup bool   // the log is that of mariadb-backup or xtrabackup
	State    State
	WasUp    bool      // the start succeeded; a Galera node reached Synced
	Start    time.Time // as printed; zero if the start is not among the lines read
	End      time.Time // of the last line that has a time

	// Cause is why the start failed or hangs, or why the server aborted, if the operator can
	// remove it. It is nil for healthy runs, ordinary crashes and damaged data.
	Cause *Cause
	// Error is the line that best explains why the server is not running, with or without a
	// Cause. It is nil if the run is healthy or no page explains its end.
	Error *Quote
	// PeerCause is why another node could not join this one, unless a later join succeeded.
	PeerCause *Cause
}

// A Quote is a line of a log with its page.
type Quote struct {
	Text   string // without secrets
	File   string
	Offset int64
	Time   time.Time // as printed, here or in a line before
	Answer *catalogue.Page
}

// linePrefix is the time, host, program and level before a message.
var linePrefix = regexp.MustCompile(`^\[\d\d\] [\d-]+ [\d:]+ |` +
	`^mariadb [\d:.]+ ERROR ==> |` + // of Bitnami's entrypoint
	`^.{0,140}?(?:\[(?:Note|Warning|ERROR|System)\](?: \[MY-\d+\] \[\w+\])? (?:WSREP: )?|(?:^|[^,] )msg=|\d\]:? )`)

// sourceLocation is the file, function and line with which Galera begins some errors.
var sourceLocation = regexp.MustCompile(`^\S+\.cpp:\w+\(\):\d+: `)

func withoutPrefix(line string) string {
	line = strings.Join(strings.Fields(strings.ReplaceAll(line, "\a", "")), " ")
	for range 2 { // of the journal, and of the server
		line = linePrefix.ReplaceAllString(line, "")
	}
	return line
}

// Message returns the quote without its time and level, shortened in the middle to two lines of a screen.
func (q *Quote) Message() string {
	const longest = 130
	text := sourceLocation.ReplaceAllString(withoutPrefix(logline.WithoutColours(q.Text)), "") // older bundles have colours
	text, _, _ = strings.Cut(text, ", socket stats:")                                          // of Galera: its numbers would displace the failure
	text, _, _ = strings.Cut(text, " To force cluster bootstrap")                              // its advice splits a running cluster
	text, _, _ = strings.Cut(text, " If you want to force")                                    // so does that of Bitnami's image
	text = strings.Replace(text, `" err="`, ": ", 1)                                           // of Incus and LXD
	text = strings.Replace(text, `" error="`, ": ", 1)                                         // of k8s-dqlite
	text = strings.TrimSuffix(strings.ReplaceAll(strings.Trim(text, `"`), `\"`, `"`), `\n`)
	words := strings.Fields(strings.ReplaceAll(text, `"`, "'"))
	length := len(text)
	for _, word := range words { // a long path must not displace the message
		length -= max(0, len(word)-longest/2)
	}
	for length > longest && len(words) > 4 {
		middle := len(words) / 2
		length -= min(len(words[middle]), longest/2) + 1
		if words = slices.Delete(words, middle, middle+1); length <= longest || len(words) == 4 {
			words = slices.Insert(words, (len(words)+1)/2, "...")
			break
		}
	}
	return strings.Join(words, " ")
}

// IsError reports whether the line is more than a warning.
func (q *Quote) IsError() bool { return Line{Text: q.Text}.level() == Error }

// A Cause is a root cause of a failure.
type Cause struct {
	Quote
	Clause string // follows "failed to start because"
	Fix    string // one imperative sentence
	// Probable is set if the line has other explanations: a peer that does not answer
	// may be behind a firewall, or off.
	Probable bool
}

// Summary returns the state and its cause as a sentence.
func (r *Run) Summary() string {
	state := map[State]string{
		UnknownState: "The log shows neither a start nor a stop",
		Starting:     "The last start has not completed",
		Running:      "The server was up at the end of the log",
		NonPrimary:   "The server was up without quorum at the end of the log",
		Disconnected: "The server has left the cluster",
		Stopping:     "The server was shutting down at the end of the log",
		Stopped:      "The server was shut down cleanly",
		Failed:       "The last start failed",
		Crashed:      "The server aborted",
	}[r.State]
	switch {
	case r.IsBackup && r.State == Failed:
		state = "The backup failed"
	case r.IsBackup:
		return "This is the log of a backup without a known error."
	case !r.WasUp && (r.State == Stopping || r.State == Stopped):
		state = "The last start never completed"
	}
	switch {
	case r.Cause == nil:
		return state + "."
	case r.Cause.Probable:
		return state + ", probably because " + r.Cause.Clause + "."
	}
	return state + " because " + r.Cause.Clause + "."
}

// BlamesPeers reports whether the line would also be logged if the other nodes were off.
func (c *Cause) BlamesPeers() bool { return c.Probable && c.Answer.Stages&catalogue.Connecting != 0 }
