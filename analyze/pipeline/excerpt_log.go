package pipeline

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// isUnplacedLog reports whether the excerpt is a log that tells neither whose it is nor a position.
func isUnplacedLog(e *analyze.Excerpt) bool {
	return e.IsOnlyLog() && (e.Host == "" || e.IsNamedByFile) && !e.HasGaleraLog()
}

func serverName(log []byte) string {
	if m := analyze.NodeName.FindSubmatch(log); m != nil {
		return string(m[1])
	}
	return ""
}

func nameInLog(e *analyze.Excerpt) string { return serverName(e.Log) }

// takeLogs puts the logs of a directory together, the oldest first. Where they
// are all that there is, each may be of another node: those are returned.
func takeLogs(e *analyze.Excerpt) (others []*analyze.Excerpt) {
	slices.SortStableFunc(e.Logs, func(a, b analyze.LogFile) int {
		return bytes.Compare(analyze.LogTime.Find(a.Text), analyze.LogTime.Find(b.Text))
	})
	if slices.ContainsFunc(e.Logs, func(l analyze.LogFile) bool { return !logline.IsHelperLog(l.Stem) }) { // a temporary server is no node
		e.Logs = slices.DeleteFunc(e.Logs, func(l analyze.LogFile) bool {
			return logline.IsHelperLog(l.Stem) && !strings.HasSuffix(l.Stem, ".backup")
		})
	}
	nameOfStem := map[string]string{} // a rotated log may start after the line with the name
	for _, l := range e.Logs {
		nameOfStem[l.Stem] = cmp.Or(serverName(l.Text), nameOfStem[l.Stem])
	}
	byName := map[string]*analyze.Excerpt{}
	for _, l := range e.Logs {
		name := cmp.Or(serverName(l.Text), nameOfStem[l.Stem], l.Stem)
		o := byName[name]
		if o == nil {
			o = &analyze.Excerpt{Path: e.Path, Input: e.Input, Host: name, Pasted: true, Dir: e.Dir, IsNamedByFile: true}
			byName[name] = o
			others = append(others, o)
		}
		o.Log = append(o.Log, l.Text...)
	}
	if len(others) >= 2 && e.State == nil && e.View == nil && !e.Has("ibdata1") {
		slices.SortFunc(others, func(a, b *analyze.Excerpt) int { return cmp.Compare(a.Host, b.Host) })
		return others
	}
	var backups []*analyze.Excerpt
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
func wholeText(list []*analyze.Excerpt) []*analyze.Excerpt {
	if len(list) == 0 || list[0].ShortText == nil || len(list[0].Listing.Files) != 1 {
		return nil
	}
	return []*analyze.Excerpt{{Path: list[0].Path, Input: list[0].Input, Pasted: true, Log: list[0].ShortText, Dir: list[0].Dir, IsWholeText: true}}
}
