package analyze

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/internal/format/logline"
)

// Diagnosis returns what the excerpt's log shows about the server's last start.
func (e *Excerpt) Diagnosis() *startlog.Diagnosis {
	if e.diagnosis == nil {
		log, _ := startlog.ReadLog(bytes.NewReader(e.Log)) // memory can be read
		e.diagnosis = log.Diagnose()
		if e.isWholeText && e.diagnosis.Quote == nil && e.diagnosis.Past == nil {
			e.diagnosis = log.QuoteLastError()
		}
	}
	return e.diagnosis
}

// ContainerProgram returns "kubectl", "docker" or "podman" if the text shows that a server of a family runs under it, and otherwise "".
func (e *Excerpt) ContainerProgram(family string) string {
	text := e.shortText
	if text == nil {
		text = e.Log
	}
	return string(startlog.EnvironmentOf(family, text))
}

// HasLogOf reports whether the excerpt has a log of a family that shows a state or a known error.
func (e *Excerpt) HasLogOf(family string) bool {
	if e.Log == nil {
		return false
	}
	d := e.Diagnosis()
	hasKnownLine := d.Quote != nil || d.Remark != nil && e.isWholeText
	return d.Family == family && (hasKnownLine || d.Run.State != startlog.UnknownState)
}

// IsBackupLog reports whether the excerpt is only the log of a donor's backup, and no node.
func (e *Excerpt) IsBackupLog() bool { return e.isOnlyLog() && e.Diagnosis().Run.IsBackup }

func (e *Excerpt) isOnlyLog() bool {
	hasListing := e.Listing != nil && (e.Pasted || e.textFiles < len(e.Listing.Files))
	hasState := e.State != nil || e.View != nil || e.Status != nil
	return e.Log != nil && !hasState && !hasListing
}

// isUnplacedLog reports whether the excerpt is a log that tells neither whose it is nor a position.
func (e *Excerpt) isUnplacedLog() bool {
	return e.isOnlyLog() && (e.Host == "" || e.isNamedByFile) && !e.HasGaleraLog()
}

// HasGaleraLog reports whether the excerpt has lines of a MariaDB or Percona server's replication.
func (e *Excerpt) HasGaleraLog() bool { return galeraLine.Match(e.Log) }

// A logFile is a log without a name of its own in it.
type logFile struct {
	stem string // the name of the file without what logrotate adds
	text []byte
}

var (
	rotated = regexp.MustCompile(`(?i)(?:[-_.](?:log|txt|err|json|gz|old|previous|current|\d+))+$`)
	// logTime is a time that sorts as text, nodeName the name that a server prints
	// of itself.
	logTime  = regexp.MustCompile(`\d{4}-\d\d-\d\d[ T]+\d?\d:\d\d:\d\d`)
	nodeName = regexp.MustCompile(`Server (\S+) connected to cluster`)
	// galeraLine is a line of the Galera library or of the code around it.
	galeraLine = regexp.MustCompile(`WSREP: |\[WSREP\] |\[Galera\] `)
)

func serverName(log []byte) string {
	if m := nodeName.FindSubmatch(log); m != nil {
		return string(m[1])
	}
	return ""
}

func (e *Excerpt) serverName() string { return serverName(e.Log) }

// takeLogs puts the logs of a directory together, the oldest first. Where they
// are all that there is, each may be of another node: those are returned.
func (e *Excerpt) takeLogs() (others []*Excerpt) {
	slices.SortStableFunc(e.logs, func(a, b logFile) int { return bytes.Compare(logTime.Find(a.text), logTime.Find(b.text)) })
	if slices.ContainsFunc(e.logs, func(l logFile) bool { return !logline.IsHelperLog(l.stem) }) { // a temporary server is no node
		e.logs = slices.DeleteFunc(e.logs, func(l logFile) bool { return logline.IsHelperLog(l.stem) && !strings.HasSuffix(l.stem, ".backup") })
	}
	nameOfStem := map[string]string{} // a rotated log may start after the line with the name
	for _, l := range e.logs {
		nameOfStem[l.stem] = cmp.Or(serverName(l.text), nameOfStem[l.stem])
	}
	byName := map[string]*Excerpt{}
	for _, l := range e.logs {
		name := cmp.Or(serverName(l.text), nameOfStem[l.stem], l.stem)
		o := byName[name]
		if o == nil {
			o = &Excerpt{Path: e.Path, Input: e.Input, Host: name, Pasted: true, dir: e.dir, isNamedByFile: true}
			byName[name] = o
			others = append(others, o)
		}
		o.Log = append(o.Log, l.text...)
	}
	if len(others) >= 2 && e.State == nil && e.View == nil && !e.Has("ibdata1") {
		slices.SortFunc(others, func(a, b *Excerpt) int { return cmp.Compare(a.Host, b.Host) })
		return others
	}
	var backups []*Excerpt
	for _, o := range others {
		if len(others) > 1 && o.IsBackupLog() {
			backups = append(backups, o)
		} else {
			e.Log = append(e.Log, o.Log...)
		}
	}
	return backups
}

// maxTicket is the size up to which a text without any line of a log is searched for a known error.
const maxTicket = 64 << 10

// wholeText returns the only file of an input as a log: people quote errors in sentences.
func wholeText(list []*Excerpt) []*Excerpt {
	if len(list) == 0 || list[0].shortText == nil || len(list[0].Listing.Files) != 1 {
		return nil
	}
	return []*Excerpt{{Path: list[0].Path, Input: list[0].Input, Pasted: true, Log: list[0].shortText, dir: list[0].dir, isWholeText: true}}
}
