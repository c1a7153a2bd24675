package command_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/parse/text/paste"
)

// knownLines returns the catalogue's lines that explain knows as an argument. They match every pattern of every page.
func knownLines(t *testing.T) (known []string) {
	unmark := strings.NewReplacer("‹", "", "›", "")
	for _, name := range []string{"observed.tsv", "rendered.tsv"} {
		table, err := os.ReadFile(filepath.Join("../../../analyze/diagnosis/catalogue/testdata", name))
		require.NoError(t, err)
		for row := range strings.Lines(string(table)) {
			line := unmark.Replace(strings.Split(strings.TrimRight(row, "\r\n"), "\t")[3])
			if pages := catalogue.Find(line); len(pages) > 0 && !pages[0].Unknown {
				known = append(known, line)
			}
		}
	}
	return known
}

// showsPage reports whether the output of a command has the title, the cause or the meaning of one of the pages.
func showsPage(t *testing.T, pages []*catalogue.Page, args ...string) (output string, ok bool) {
	fold := func(text string) string {
		return strings.ToLower(strings.Join(strings.Fields(strings.ReplaceAll(text, "`", "")), ""))
	}
	_, stdout, stderr := cli.Run(t, args...)
	output = string(stdout) + stderr

	return output, slices.ContainsFunc(pages, func(page *catalogue.Page) bool {
		meaning, _, _ := strings.Cut(page.Meaning, "\n\n")
		return slices.ContainsFunc([]string{page.Title, page.Cause, meaning}, func(part string) bool {
			return part != "" && strings.Contains(fold(output), fold(part))
		})
	})
}

func TestKnownLinesGetTheirPageInAFile(t *testing.T) {
	const (
		state   = "# GALERA saved state\nversion: 2.1\nuuid:    4c1d7e52-6db5-11ef-9815-0b05174f1a20\nseqno:   -1\nsafe_to_bootstrap: 0\n"
		listing = "$ ls -l\ntotal 16\n-rw------- 1 root root 8376 Mar  4 10:17 0000000000000001-0000000000000009\n" +
			"-rw------- 1 root root   32 Mar  4 10:17 metadata1\n-rw------- 1 root root   32 Mar  4 10:17 metadata2\n"
	)
	forms := []struct {
		name, before, after string
		family              string // of the other evidence. Beside that, a line that reports no failure is not worth a mention
	}{
		{"alone", "", "", ""},
		{"in a ticket", "Hello,\n\nsince this morning we see this:\n\n```\n", "\n```\n\nThank you.\n", ""},
		{"above a listing", "", "\n\n" + listing, "cowsql"},
		{"above state files", "", "\n\nroot@db1:~# cat grastate.dat\n" + state + "root@db2:~# cat grastate.dat\n" + state, "galera"},
	}

	file := filepath.Join(t.TempDir(), "ticket.txt")
	for _, line := range fixtures.Sample(knownLines(t), 20) {
		pages := catalogue.Find(line)
		for _, form := range forms {
			if form.family != "" && (form.family != pages[0].Family || !startlog.ReportsFailure([]byte(line))) {
				continue
			}
			require.NoError(t, os.WriteFile(file, []byte(form.before+line+form.after), 0o600))

			output, ok := showsPage(t, pages, "explain", file)
			assert.True(t, ok || showsState(line), "explain, %s: %s\n%s", form.name, line, output)
			output, ok = showsPage(t, pages, "analyze", "-v", file)
			assert.True(t, ok || showsState(line), "analyze, %s: %s\n%s", form.name, line, output)
		}
	}
}

// showsState reports whether analyze explains a line by the state that it shows: a row of a status, a
// milestone of the server, or the reason for which systemd ended it.
func showsState(line string) bool {
	d := diagnose(line)
	isRow := slices.ContainsFunc(paste.Parse([]byte(line)), func(n *paste.Node) bool { return n.Status != nil })
	return isRow || d.Quote == nil && d.StateLine != nil || isEndedBySystemd(d)
}

func isEndedBySystemd(d *startlog.Diagnosis) bool {
	return d.Quote != nil && d.Run.State == startlog.Failed && strings.Contains(d.Quote.Text, ".service: ")
}

func diagnose(text string) *startlog.Diagnosis {
	log, _ := startlog.ReadLog(strings.NewReader(text)) // memory can be read
	return log.Diagnose()
}

// TestEveryKnownLineIsDiagnosed covers the whole catalogue in every tier, without the cost of the commands.
func TestEveryKnownLineIsDiagnosed(t *testing.T) {
	fixtures.FullTier(t)
	for _, line := range knownLines(t) {
		var page *catalogue.Page
		switch d := diagnose(line); {
		case isEndedBySystemd(d):
			continue
		case d.Quote != nil:
			page = d.Quote.Answer
		case d.Remark != nil:
			page = d.Remark.Answer
		}

		isSame := func(known *catalogue.Page) bool { return page != nil && known.ID == page.ID }
		assert.True(t, slices.ContainsFunc(catalogue.Find(line), isSame), "%s: %+v", line, page)
	}
}

func TestKnownLinesAmongOthers(t *testing.T) {
	const (
		notServed = "WARNING: table 'a': prealloc: failed to open a.meta - NOT SERVING\n"
		damaged   = "fatal msg=\"start node: raft_start(): io: load closed segment 0000000000000001-0000000000000009: entries batch 2 starting at byte 8\"\n"
		notUp     = "Error: microk8s is not running. Use microk8s inspect for a deeper inspection.\n"
		listing   = "total 8\n-rw------- 1 root root 8376 Mar  4 10:17 0000000000000001-0000000000000009\n-rw------- 1 root root 32 Mar  4 10:17 metadata1\n"
	)
	for _, tt := range []struct{ name, text, line string }{
		{"a start does not cure it", "precaching table 'a'\n" + notServed + "accepting connections\n", notServed},
		{"it outranks a consequence", notUp + "\nThe log has:\n\n" + damaged + "\n" + listing, damaged},
	} {
		file := filepath.Join(t.TempDir(), "ticket.txt")
		require.NoError(t, os.WriteFile(file, []byte(tt.text), 0o600))
		for _, command := range []string{"explain", "analyze"} {
			output, ok := showsPage(t, catalogue.Find(tt.line), command, file)
			assert.True(t, ok, "%s, %s:\n%s", tt.name, command, output)
			assert.NotContains(t, output, "--worker", tt.name)
		}
	}
}

func TestLineEndsOfAStateFile(t *testing.T) {
	const state = "# GALERA saved state\nversion: 2.1\nuuid:    4c1d7e52-6db5-11ef-9815-0b05174f1a20\nseqno:   72\nsafe_to_bootstrap: 1\n"
	screen := func(text string) string {
		screen, _ := analyzeFiles(t, map[string]string{"grastate.dat": text})
		return screen
	}

	want := screen(state)
	assert.Equal(t, want, screen(strings.TrimSuffix(state, "\n")))
	assert.Contains(t, screen(strings.ReplaceAll(state, "\n", "\r")), "carriage returns")
	assert.Equal(t, want, screen(strings.ReplaceAll(strings.TrimSuffix(state, "\n"), "\n", "\r\n")))
	assert.Contains(t, screen(state[:strings.Index(state, "72")+1]), "ambiguous", "a seqno may have lost a digit")
}

// TestRefusedTextLeavesNoWinner: the text may be that of the most advanced node. Mails in the copy of a host are not.
func TestRefusedTextLeavesNoWinner(t *testing.T) {
	const (
		state = "# GALERA saved state\nversion: 2.1\nuuid:    4c1d7e52-6db5-11ef-9815-0b05174f1a20\nseqno:   72\nsafe_to_bootstrap: 1\n"
		mail  = "MIME-Version: 1.0\nContent-Transfer-Encoding: base64\n\nc2Vxbm86IDIzOAo=\n"
	)
	for name, isRefused := range map[string]bool{"db2.txt": true, "case/db2/sent.eml": true, "db2/grastate.dat": true, "var/mail/root": false} {
		screen, _ := analyzeFiles(t, map[string]string{"db1/grastate.dat": state, name: mail})
		screen = strings.Join(strings.Fields(screen), " ")
		assert.Equal(t, isRefused, strings.Contains(screen, "it is a saved mail"), screen)
		assert.Equal(t, isRefused, strings.Contains(screen, "there is no plan yet"), screen)
	}
}
