package verify

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/report"
)

// MetricsPrefix starts the output of WriteMetrics.
const MetricsPrefix = "# HELP lastwrite_"

// A Check is one run of verify, as a monitor sees it.
type Check struct {
	Paths  string // of the command line
	Name   string // labels every metric, so that the files of several checks have no sample in common; may be ""
	Status int    // of the process
	Time   time.Time
}

var labelEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// labels writes pairs of names and values, without those whose value is empty.
func labels(pairs ...[2]string) string {
	var texts []string
	for _, pair := range pairs {
		if pair[1] != "" {
			texts = append(texts, pair[0]+`="`+labelEscaper.Replace(strings.ToValidUTF8(pair[1], "?"))+`"`)
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return "{" + strings.Join(texts, ",") + "}"
}

// WriteMetrics writes the result in the text format of Prometheus. That of a run without a result is the zero Result.
func (r *Result) WriteMetrics(w io.Writer, check Check) error {
	var out strings.Builder
	declare := func(name, help string) {
		fmt.Fprintf(&out, MetricsPrefix+"%s %s\n# TYPE lastwrite_%[1]s gauge\n", name, help)
	}
	named := [2]string{"check", check.Name}
	isGood := map[string]int64{report.BackupGood: 1, report.BackupPassed: 1}
	declare("verify_ok", "1 if everything that was checked has no fault and is recent enough.")
	fmt.Fprintf(&out, "lastwrite_verify_ok%s %d\n", labels(named), isGood[r.Summary().Verdict])
	ofCheck := func(name, help string, value int64) {
		declare(name, help)
		fmt.Fprintf(&out, "lastwrite_%s%s %d\n", name, labels([2]string{"check", cmp.Or(check.Name, check.Paths)}), value)
	}
	ofCheck("verify_status", "Exit status of the check: 0 passed, 1 failed, 3 invalid input, 4 not checked.", int64(check.Status))
	ofCheck("verify_warnings", "Series that are overdue or stand still, or have an unfinished run or an earlier gap in their logs.", int64(r.Warnings()))
	ofCheck("verify_timestamp_seconds", "Time of the check.", check.Time.Unix())
	bySeries := func(name, help string, value func(report.Series) int64) {
		if r.Backups == nil {
			return
		}
		declare(name, help)
		for _, s := range r.Backups.Series {
			fmt.Fprintf(&out, "lastwrite_%s%s %d\n", name, labels(named, [2]string{"series", s.Name}), value(s))
		}
	}
	bySeries("backup_ok", "1 if the checked backups of the series have no fault and are recent enough.", func(s report.Series) int64 { return isGood[s.Verdict] })
	bySeries("backup_timestamp_seconds", "Time of the newest restorable point or encrypted backup, 0 if there is none.", func(s report.Series) int64 {
		newest, _ := r.newestTime(s)
		return max(notInFuture(newest).Unix(), 0)
	})
	bySeries("backup_run_timestamp_seconds", "Time of the newest usable or encrypted backup without its logs, 0 if there is none.", func(s report.Series) int64 {
		made, _ := r.backupTime(s)
		return max(notInFuture(made).Unix(), 0)
	})
	bySeries("backup_size_bytes", "Stored size of the backups that restore that point.", func(s report.Series) int64 { return s.Size })
	_, err := io.WriteString(w, out.String())
	return err
}
