package verify

import (
	"fmt"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report"
)

// Summary returns the verdict on all inputs in one line, for a monitor that shows no more.
func (r *Result) Summary() *report.BackupSummary {
	named := func(verdict string) []Node {
		return lists.Where(r.Nodes, func(n Node) bool { return n.Verdict == verdict })
	}
	subject := func(nodes []Node) string {
		return nodes[0].Name + prose.If(len(nodes) > 1, " and %d more", len(nodes)-1)
	}
	var faults []string
	if bad := named(report.BackupBad); len(bad) > 0 {
		faults = append(faults, subject(bad)+" cannot be restored")
	}
	if r.hasGap() {
		faults = append(faults, "the binary logs have a gap")
	}
	if len(r.Files) > 0 {
		faults = append(faults, "files differ from the manifest")
	}
	if len(r.Unmet) > 0 {
		first, _, _ := strings.Cut(r.Unmet[0], ";")
		faults = append(faults, first)
	}
	switch unchecked := named(report.BackupUnchecked); {
	case len(faults) > 0:
		return &report.BackupSummary{Verdict: report.BackupBad, Text: "FAILED: " + strings.Join(faults, "; ") + "."}
	case len(unchecked) > 0:
		return &report.BackupSummary{Verdict: report.BackupUnchecked, Text: "UNKNOWN: " + subject(unchecked) + " could not be checked."}
	case !r.Restorable || len(r.Nodes) == 0:
		return &report.BackupSummary{Verdict: report.BackupUnchecked, Text: "UNKNOWN: not everything could be read."}
	}
	text := "OK: " + prose.Count(len(r.Nodes), "backup") + " can be restored"
	if r.Backups != nil {
		warned := lists.Where(r.Backups.Series, func(s report.Series) bool { return s.Warning != "" })
		text += prose.If(len(warned) > 0, ", with %s", prose.Count(len(warned), "warning"))
	}
	return &report.BackupSummary{Verdict: report.BackupGood, Text: text + "."}
}

// MetricsPrefix starts the output of WriteMetrics.
const MetricsPrefix = "# HELP lastwrite_"

var labelEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// WriteMetrics writes the result in the text format of Prometheus.
func (r *Result) WriteMetrics(w io.Writer) error {
	var out strings.Builder
	declare := func(name, help string) {
		fmt.Fprintf(&out, MetricsPrefix+"%s %s\n# TYPE lastwrite_%[1]s gauge\n", name, help)
	}
	isGood := map[string]int64{report.BackupGood: 1}
	declare("verify_ok", "1 if everything that was checked can be restored and is recent enough.")
	fmt.Fprintf(&out, "lastwrite_verify_ok %d\n", isGood[r.Summary().Verdict])
	bySeries := func(name, help string, value func(report.Series) int64) {
		if r.Backups == nil {
			return
		}
		declare(name, help)
		for _, s := range r.Backups.Series {
			fmt.Fprintf(&out, "lastwrite_%s{series=\"%s\"} %d\n", name, labelEscaper.Replace(strings.ToValidUTF8(s.Name, "?")), value(s))
		}
	}
	bySeries("backup_ok", "1 if the checked backups of the series are good and recent enough.", func(s report.Series) int64 { return isGood[s.Verdict] })
	bySeries("backup_timestamp_seconds", "Time of the newest restorable point, 0 if there is none.", func(s report.Series) int64 {
		if s.Newest == nil {
			return 0
		}
		return max(s.Newest.Time.Unix(), 0)
	})
	bySeries("backup_size_bytes", "Stored size of the backups that restore that point.", func(s report.Series) int64 { return s.Size })
	_, err := io.WriteString(w, out.String())
	return err
}
