package pathlist

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// Notes names what could not be read of an input. Without hasAnswer, they also say how to get access.
func (in *Input) Notes(hasAnswer bool) (notes []report.Note) {
	if in.Stored != nil {
		if in.Stored.Number == 0 {
			notes = in.Stored.From.notes()
		}
		return notes
	}
	if in.IsVerified {
		return nil
	}
	add := func(severity analyze.Severity, name, text string) {
		notes = append(notes, report.Note{Severity: severity, Path: name, Text: text})
	}
	if in.path == PipedName && in.kind == source.Archive {
		add(analyze.Warning, in.path, "pipe the archive in again for each command that uses '-'")
	}
	damage, isDamaged := errors.AsType[*source.IncompleteError](in.partial)
	if in.partial != nil {
		add(analyze.Error, in.path, defectOf(in.partial, in.path).Text)
	}
	for _, s := range in.tree.Strangers() {
		if isDamaged && s.Path == damage.Member { // the note on the archive names it
			continue
		}
		severity := analyze.Info
		if s.Unread {
			severity = analyze.Error
		}
		text := s.Reason + prose.If(source.IsDenied(s.Reason) && !hasAnswer, "; run with sudo")
		notes = append(notes, report.Note{Severity: severity, Path: path.Join(in.path, s.Path), Text: text, Kind: string(s.Kind)})
	}
	return notes
}

// Notes names the inputs that were not listed completely.
func (l *List) Notes() []report.Note {
	return lists.Map(lists.Where(l.Inputs, func(in *Input) bool { return in.isTruncated }), func(in *Input) report.Note {
		return report.Note{Severity: analyze.Error, Path: in.path, Text: fmt.Sprintf("not searched beyond %d unrelated files; pass its subfolders", maxOtherFiles)}
	})
}

// Severity rates an archive that contributed no node. It is an error if its name suggests
// a member, and a warning while the analysis misses members or found nothing.
func Severity(archive string, result *pipeline.Result) analyze.Severity {
	switch {
	case slices.ContainsFunc(result.Clusters, func(c analyze.Cluster) bool {
		return slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return IsPeer(archive, n.Path) })
	}):
		return analyze.Error
	case len(result.Clusters) == 0, slices.ContainsFunc(result.Clusters, func(c analyze.Cluster) bool { return len(c.Verdict.Missing) > 0 }):
		return analyze.Warning
	}
	return analyze.Info
}

// DescribeLink returns a clause about a symbolic link that was copied in place of a data directory, "" if there is none.
func (in *Input) DescribeLink() string {
	link := lists.First(in.Entries, func(e *Entry) bool { return e.LinksTo != "" && path.Ext(e.Member) == "" && !IsWithin(e.Member, "etc") })
	if link == nil {
		return ""
	}
	return fmt.Sprintf("; %s is a symbolic link to %s, which was not copied (tar -h follows links)", link.Member, link.LinksTo)
}
