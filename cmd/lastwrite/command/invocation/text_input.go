package invocation

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/interrupt"
	"github.com/lastwrite/lastwrite/parse/text/paste"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// maxTicket is the size up to which a text is searched for an error that no node accounts for.
const maxTicket = 4 << 20

// InLog returns the diagnosis of a text whose error the report does not show, as in a ticket about
// several nodes; "" if it has no known error.
func InLog(ctx context.Context, in *pathlist.Input, clusters []analyze.Cluster) string {
	if in.Stored != nil || in.Kind() != source.File {
		return ""
	}

	// The rows of a dump can quote any message, as MariaDB's help tables do.
	isDump := func(e *pathlist.Entry) bool { return e.Kind == pathlist.Dump || e.OtherProduct != "" }
	if slices.ContainsFunc(in.Entries, isDump) {
		return ""
	}

	// The logs of several nodes are no single log. Only a line that belongs to none of them can add anything.
	isFromLog := func(f analyze.Finding) bool { return recovery.IsLogFinding(f) || f.Lead != "" }
	showsLogs := slices.ContainsFunc(clusters, func(c analyze.Cluster) bool { return slices.ContainsFunc(c.Findings, isFromLog) })
	limit := int64(maxTicket)
	if showsLogs {
		limit = paste.MaxPasted
	}
	entries, err := fs.ReadDir(in.FS(), ".")
	if err != nil || len(entries) != 1 {
		return ""
	}
	if info, err := entries[0].Info(); err != nil || info.Size() >= limit {
		return ""
	}
	f, err := in.FS().Open(entries[0].Name())
	if err != nil {
		return ""
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(plain.NewReader(interrupt.Reader(ctx, f)), maxTicket))
	if err != nil || len(text) == maxTicket || plain.Refusal(text) != nil {
		return ""
	}
	log, _ := startlog.ReadLog(bytes.NewReader(text)) // memory can be read
	d := log.Diagnose()
	if d.Quote == nil && len(clusters) == 0 {
		return lastErrorOf(log.QuoteLastError())
	}
	if d.Quote == nil || d.Run.WasUp && d.Run.Error == nil && !d.Quote.Answer.Persists {
		return ""
	}

	// The report has the status or the seqno of each server. The page's advice would claim more than the row shows.
	parts := paste.Parse([]byte(d.Quote.Text))
	if len(clusters) > 0 && slices.ContainsFunc(parts, func(n *paste.Node) bool { return n.Status != nil || n.State != nil }) {
		return ""
	}

	isOfLog := slices.ContainsFunc(parts, func(n *paste.Node) bool { return n.Log != nil })
	if showsLogs && (isOfLog || isShown(d.Quote, clusters)) {
		return ""
	}
	return lastErrorOf(d)
}

func pageNote(line int64, page *catalogue.Page) string {
	return fmt.Sprintf("line %d: %s. %s", line, page.Title, strings.ReplaceAll(page.Next, "`", ""))
}

func isShown(q *startlog.Quote, clusters []analyze.Cluster) bool {
	hasLine := func(shown analyze.QuotedLine) bool { return shown.Text == q.Message() }
	return slices.ContainsFunc(clusters, func(c analyze.Cluster) bool { return slices.ContainsFunc(c.Quotes, hasLine) })
}

// lastErrorOf quotes the last error of a text that names no known server, or else a line that a page explains; "" if it has neither.
func lastErrorOf(d *startlog.Diagnosis) string {
	switch {
	case d.Remark != nil:
		return pageNote(d.Remark.Line, d.Remark.Answer)
	case d.Quote == nil:
		return ""
	case !d.Quote.Answer.Unknown:
		return pageNote(d.Line, d.Quote.Answer)
	}
	return fmt.Sprintf("line %d has the last error, which lastwrite does not know: \"%s\"", d.Line, d.Quote.Message())
}
