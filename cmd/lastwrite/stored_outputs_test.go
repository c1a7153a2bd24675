package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// storedOutputs has files that 0.15.0 wrote from fixtures. The commands run in the root of the repository.
const storedOutputs = "cmd/lastwrite/testdata/stored/421235df/"

func readStoredOutput(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(repository, storedOutputs, name))
	require.NoError(t, err)
	return string(content)
}

func TestStoredTicketCodesSelectAPlan(t *testing.T) {
	fixtures.FullTier(t)
	rows := lines(readStoredOutput(t, "ticket-codes.txt"))[1:]
	require.NotEmpty(t, rows)
	for _, row := range rows {
		code, arguments, _ := strings.Cut(row, " ")
		_, status := runLine(t, repository, "lastwrite analyze --fail-on never fixtures/"+arguments+" --plan "+code)
		assert.Equal(t, invocation.ExitOK, status, row)
	}
}

func TestStoredReportIsCompared(t *testing.T) {
	nodes := fixtures.Open(t, "cowsql", "kill9-under-load").Dir
	report, err := filepath.Abs(filepath.Join(repository, storedOutputs, "report.json"))
	require.NoError(t, err)

	printed := output(t, nodes, "lastwrite analyze n1 n2 -v --previous '"+report+"'")
	assert.Contains(t, strings.Join(printed, "\n"), "LWX003", "the stored report has n3 too")
}

func TestStoredRestorePlanOpens(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	_, status := runLine(t, repository, "lastwrite repair "+storedOutputs+"restore-plan.json fixtures/sample/backup-folder.tar.zst --out '"+out+"'")
	require.Equal(t, invocation.ExitOK, status)

	plan, err := os.ReadFile(filepath.Join(out, "plan.json"))
	require.NoError(t, err)
	assert.Contains(t, string(plan), `"point": "2026-12-28 04:51:29 UTC, seqno 35"`)
}

func TestStoredMetricsKeepTheirNamesAndLabels(t *testing.T) {
	sample := regexp.MustCompile(`(?m)^lastwrite_\S+`)
	stored := sample.FindAllString(readStoredOutput(t, "metrics.prom"), -1)
	require.NotEmpty(t, stored)

	printed := output(t, repository, "lastwrite verify fixtures/sample/backup-folder.tar.zst -o prometheus")
	assert.Subset(t, sample.FindAllString(strings.Join(printed, "\n"), -1), stored)
}
