package checks

import (
	"fmt"
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/parse"
)

var bareBootstrapFailure = regexp.MustCompile(`raft_bootstrap\(\):\W*$`)

// checkFailedStart reports a start that failed by the daemon's log, although its files load.
// Causes that the message catalogue knows are reported for all families alike, unless the
// database has a row for them.
func checkFailedStart(g *state.Group, w *state.Member) (found check.Problems) {
	rows := slices.Concat(checkMemberRows(g, w), checkSchemaVersions(g, w))
	for _, m := range g.Members {
		last := m.Node.Observed.Last
		if last == nil || last.Error == "" || m.Node.Observed.IsUp() {
			continue
		}
		isExplained := len(rows) > 0 || !m.Load.Starts() || m.Problems.Has(NeedsRewrite) || HasBrokenSettings(m)
		if isExplained || !m.IsStarted() || !m.IsInPlace() {
			continue
		}

		// A start without metadata writes it before it fails in this way (cowsql/raft src/uv.c uvBootstrap). The next one does not bootstrap.
		if bareBootstrapFailure.MatchString(last.Error) && !m.Load.Bootstraps {
			p := failedStartProblem(m, "LWC093", "Its last start found no metadata. It has written that file, so the next one does not fail in this way.")
			p.Lead = fmt.Sprintf("The last start of %s failed because it had no metadata %s, which it has now.", m.Name(), quotedError(m))
			found = append(found, p)
			continue
		}

		// A malformed database fails with any message about its rows, and has its own finding and plan.
		if m.IsMalformed() && !patchFailure.MatchString(last.Error) {
			continue
		}

		hasRows := hasFinalRows(g, w) && !w.Kept
		if hasRows {
			if p, ok := unavailablePoolProblem(m, w); ok {
				found = append(found, p)
				continue
			}
		}
		isRowFailure := m.IsIncusOrLXD() && rowFailure.MatchString(last.Error)
		if last.Cause != nil && !isRowFailure || len(g.Serving) > 0 { // the same rows work on the other members
			continue
		}
		p := failedStartProblem(m, "LWC093", "Its files load, but its last start failed. Unless the cause was removed since, the next start fails too.")
		p.Lead = fmt.Sprintf("The last start of %s failed %s.", m.Name(), quotedError(m))
		p = p.Titled("Fix the cause").FixedBy(manualFix(m, "Remove the cause that the quoted message names."))
		if patch := patchFailure.FindStringSubmatch(last.Error); patch != nil {
			found = append(found, withPatchCorrection(m, p, patch[1]))
			continue
		}
		if isRowFailure {
			p = withRowInspection(m, p, w)
		}
		if hasRows {
			p = withRejectedRows(m, p, w)
		}
		found = append(found, p)
	}
	return found
}

// failedStartProblem returns a problem whose evidence is the line that ended the last start.
func failedStartProblem(m *state.Member, id, format string, args ...any) check.Problem {
	last := m.Node.Observed.Last
	return check.New(id, m.Name(), m.Place(parse.Span{File: last.File}, last.Error), format, args...)
}

// quotedError returns that line and its log in parentheses.
func quotedError(m *state.Member) string {
	last := m.Node.Observed.Last
	return fmt.Sprintf("(%s: \"%s\")", path.Base(last.File), (&startlog.Quote{Text: last.Error}).Message())
}

func manualFix(m *state.Member, task string) recovery.Action {
	return do.Run{Text: analyze.Task(task), Why: "fix the cause of the failure"}.With(step.Edits).On(m.Host())
}
