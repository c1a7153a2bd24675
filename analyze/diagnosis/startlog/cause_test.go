package startlog

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

var searchdPrefix = regexp.MustCompile(`^\[\w{3} \w{3} [^]]*\] \[\d+\] `)

// observedLines returns real lines of a family: those that name a cause, and those that only pass an error on.
// They lose their times, so that any of them can be of one run.
func observedLines(t *testing.T, family string) (causes, consequences []string) {
	table, err := os.ReadFile("../catalogue/testdata/observed.tsv")
	require.NoError(t, err)

	for row := range strings.Lines(string(table)) {
		fields := strings.Split(strings.TrimRight(row, "\r\n"), "\t")
		if fields[0] != family {
			continue
		}

		line := searchdPrefix.ReplaceAllString(fields[3], "")
		for range 2 { // the journal's time, and the server's
			line = strings.TrimSpace(line[datePrefix(line, logline.FirstStamp([]byte(line))):])
		}

		switch pages := catalogue.FindIn(family, line); {
		case len(pages) == 0 || logline.DatedStamp([]byte(line)).IsSet():
		case pages[0].ID == "sst-interrupted": // within a run, demoteCleanup makes it a consequence
		case pages[0].Consequence:
			consequences = append(consequences, line+"\n")
		case !pages[0].IsSymptom() && !pages[0].Probable && !pages[0].Persists:
			causes = append(causes, line+"\n")
		}
	}
	return causes, consequences
}

// TestCauseOutranksItsConsequences: if an event of a failed run names a cause, the diagnosis is never a consequence.
func TestCauseOutranksItsConsequences(t *testing.T) {
	const (
		starting = "Jan 02 09:02:40 db1 systemd[1]: Starting db.service - database server...\n"
		failed   = "Jan 02 09:02:40 db1 systemd[1]: db.service: Failed with result 'exit-code'.\n"
		wrapper  = "WSREP: Failed to start mysqld for wsrep recovery: '[Warning] Could not increase number of max_open_files to more than 20000\n"
	)
	namesCause := func(e Event) bool { return e.Answer != nil && e.Level != Note && !e.Answer.IsSymptom() }

	for family, unit := range map[string]string{"galera": "mariadb", "cowsql": "incus", "manticore": "manticore"} {
		causes, consequences := observedLines(t, family)
		require.NotEmpty(t, consequences, family)
		inUnit := func(text string) string { return strings.ReplaceAll(starting+text+failed, " db.", " "+unit+".") }

		tested := 0
		for i, cause := range fixtures.Sample(causes, 40) {
			consequence := consequences[i%len(consequences)]
			texts := []string{cause + consequence, inUnit(cause + consequence)}
			if family == "galera" {
				texts = append(texts, inUnit(wrapper+cause+"[ERROR] Aborting'\n"), wrapper+cause+consequence)
			}

			for _, text := range texts {
				log, err := ReadLog(strings.NewReader(text))
				require.NoError(t, err)
				if d := log.Diagnose(); d.Quote != nil && slices.ContainsFunc(log.Events, namesCause) {
					tested++
					assert.False(t, d.Quote.Answer.Consequence, "%s for:\n%s", d.Quote.Answer.ID, text)
				}
			}
		}
		assert.Positive(t, tested, family)
	}
}
