package command

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/docs/messages"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/plain"
)

// maxTicket is the size up to which a text is searched for an error that no node accounts for.
const maxTicket = 4 << 20

// inLog returns the diagnosis of a text whose error the report does not show, as in a ticket about
// several nodes; "" if it has no known error.
func inLog(ctx context.Context, in *inventory.Input, clusters []analyze.Cluster) string {
	isFromLog := func(f analyze.Finding) bool { return recovery.IsLogFinding(f) || f.Lead != "" }
	isShown := slices.ContainsFunc(clusters, func(c analyze.Cluster) bool { return slices.ContainsFunc(c.Findings, isFromLog) })
	if isShown || in.Stored != nil || in.Kind() != source.File {
		return ""
	}
	entries, err := fs.ReadDir(in.FS(), ".")
	if err != nil || len(entries) != 1 {
		return ""
	}
	if info, err := entries[0].Info(); err != nil || info.Size() >= maxTicket {
		return ""
	}
	f, err := in.FS().Open(entries[0].Name())
	if err != nil {
		return ""
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(plain.NewReader(cancellable{ctx, f}), maxTicket))
	if err != nil || len(text) == maxTicket {
		return ""
	}
	log, _ := messages.ReadLog(bytes.NewReader(text)) // memory can be read
	d := log.Diagnose()
	if d.Quote == nil && len(clusters) == 0 {
		return lastErrorOf(log.QuoteLastError())
	}
	if d.Quote == nil || d.Run.WasUp && d.Run.Error == nil {
		return ""
	}

	// The report has the status of each server. The page's advice would claim more than the row shows.
	if len(clusters) > 0 && strings.Contains(d.Quote.Text, "wsrep_cluster_status") {
		return ""
	}

	return fmt.Sprintf("line %d: %s. %s", d.Line, d.Quote.Answer.Title, strings.ReplaceAll(d.Quote.Answer.Next, "`", ""))
}

// lastErrorOf quotes the last error of a text that names no known server; "" if it has no error either.
func lastErrorOf(d *messages.Diagnosis) string {
	if d.Quote == nil {
		return ""
	}
	return fmt.Sprintf("line %d has the last error, which lastwrite does not know: \"%s\"", d.Line, d.Quote.Message())
}
