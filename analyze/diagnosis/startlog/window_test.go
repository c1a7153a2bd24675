package startlog

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// diagnoseText reads a text as the commands do.
func diagnoseText(text string) *Diagnosis {
	log, _ := ReadLog(strings.NewReader(text)) // memory can be read
	if d := log.Diagnose(); d.Quote != nil || d.Past != nil {
		return d
	}
	return log.QuoteLastError()
}

// shownPage returns the ID of the page that a diagnosis presents as current, or "".
func shownPage(d *Diagnosis) string {
	switch {
	case d.Quote != nil:
		return d.Quote.Answer.ID
	case d.Remark != nil:
		return d.Remark.Answer.ID
	}
	return ""
}

// windowsAround returns ranges of lines. Their ends are dense near one line, and sparse far from it.
func windowsAround(line, count int) (windows [][2]int) {
	ends := []int{line}
	for _, distance := range []int{1, 2, 3, 5, 8, 13, 21, 34, 55, 89, 144} {
		ends = append(ends, max(0, line-distance), min(count, line+distance))
	}
	slices.Sort(ends)
	ends = slices.Compact(ends)

	for i, from := range ends {
		for _, to := range ends[i+1:] {
			windows = append(windows, [2]int{from, to})
		}
	}
	return windows
}

func TestWindowsOfALogAgreeOnItsCause(t *testing.T) {
	effects := map[string]string{"loopback-address": "ist-port-blocked"} // true too: the donor cannot connect

	for _, tt := range []struct {
		log, cause string
		line       string // a part of the causal line; "" if only another node's log has it
	}{
		{"disk-full-joiner", "disk-full", "No space left"},
		{"joiner-disk-full-donor", "disk-full", "No space left"},
		{"expired-certificate", "certificate-expired", "expired"},
		{"dns", "name-unresolved", "ailed to resolve"},
		{"loopback-joiner", "loopback-address", "IST receiver addr"},
		{"cluster-name-member", "cluster-name-differs", "peer group"},
		{"cluster-name-joiner", "cluster-name-differs", ""},
		{"port-4444-donor", "sst-port-blocked", "failed to connect to"},
		{"port-4444-joiner", "sst-port-blocked", ""},
		{"port-4567-joiner", "group-port-blocked", "timed out, no messages"},
		{"port-4568-donor", "ist-port-blocked", "IST sender, failed"},
		{"port-4568-hanging", "ist-port-blocked", ""},
		{"sst-password-donor", "sst-password-wrong", "Access denied"},
		{"sst-password-joiner", "sst-password-wrong", ""},
		{"backup-stray-directory", "sst-directory-unreadable", "Can't open dir"},
		{"backup-completed", "", ""},
		{"no-quorum", "", ""},
	} {
		t.Run(tt.log, func(t *testing.T) {
			lines := slices.Collect(strings.Lines(string(fixtures.Log(t, tt.log))))
			causal := len(lines) - 1
			for causal >= 0 && !strings.Contains(lines[causal], tt.line) {
				causal--
			}
			require.GreaterOrEqual(t, causal, 0)

			var wrong []string
			for _, w := range fixtures.Sample(windowsAround(causal, len(lines)), 10) {
				d := diagnoseText(strings.Join(lines[w[0]:w[1]], ""))

				hasCausalLine := tt.line != "" && w[0] <= causal && causal < w[1]
				namesCause := d.Quote != nil && d.Quote.Answer.Cause != "" && !d.Quote.Answer.Probable && shownPage(d) != effects[tt.cause]
				blamesDonor := d.Cause != nil && strings.HasPrefix(d.Cause.Clause, donorSide.cause) // no log has a general error of a donor
				if blamesDonor || (hasCausalLine || namesCause) && shownPage(d) != tt.cause {
					wrong = append(wrong, fmt.Sprintf("%d-%d: %s", w[0]+1, w[1], shownPage(d)))
				}
			}
			assert.Empty(t, wrong, "the causal line is %d", causal+1)
		})
	}
}

func TestSideOfATransferError(t *testing.T) {
	const (
		donor  = "2026-03-01  4:00:01 0 [Note] WSREP: Running: 'wsrep_sst_rsync --role 'donor''\n"
		joiner = "2026-03-01  4:00:01 0 [Note] WSREP: Running: 'wsrep_sst_rsync --role 'joiner''\n"
		script = "/usr/bin/wsrep_sst_rsync: line 9: /var/lib/mysql/a: Permission denied\n"
		denied = "open \"a.ibd\" failed: Permission denied (13)\n"
	)
	for text, want := range map[string]transferSide{
		donor + "rsync: [sender] " + denied:    donorSide,
		donor + "rsync: [receiver] " + denied:  joinerSide,
		donor + "rsync: [generator] " + denied: joinerSide,
		donor + "rsync: " + denied:             unknownSide,
		donor + script:                         donorSide,
		joiner + script:                        joinerSide,
		donor + joiner + script:                unknownSide,
		script:                                 unknownSide,
	} {
		cause := diagnoseText(text).Cause
		require.NotNil(t, cause, text)
		assert.Contains(t, cause.Fix, want.remedy, text)
		assert.Contains(t, cause.Answer.Next, want.remedy, text)
	}
}

func TestAWordMakesNoError(t *testing.T) {
	for line, isError := range map[string]bool{
		"### Error output: see below":                        false,
		"**Error logs:**":                                    false,
		"I blame dqlite: it fails every night":               false,
		"At 10:15:00 the second MariaDB node failed again":   false,
		"LIBDQLITE 1700000000 work:12 the moon has an error": false,
		"Error: the moon is full":                            true,
		`level=error msg="the moon is full"`:                 true,
		"[ERROR] WSREP: the moon is full":                    true,
	} {
		assert.Equal(t, isError, diagnoseText(line+"\n").Quote != nil, line)
	}
}

func TestRelayWithoutPeersShowsNoSilence(t *testing.T) {
	const relay = "[Note] WSREP: (1, 'tcp://0.0.0.0:4567') turning message relay requesting on, nonlive peers: "
	assert.Empty(t, shownPage(diagnoseText(relay)))
	assert.Equal(t, "peer-silent", shownPage(diagnoseText(relay+"ssl://192.0.2.1:4567")))
}

func TestSearchdSurvivesAFailedRequest(t *testing.T) {
	const at = "[Sun Aug 24 13:32:00.231 2025] [25] "
	answer := at + "WARNING: cluster 'shop', no nodes available(db1:9312), error: 'db1:9312': remote error: unknown cluster 'shop'\n"

	assert.Equal(t, "cluster-unknown", shownPage(diagnoseText(answer)))
	assert.Equal(t, UnknownState, diagnoseText(at+"FATAL: unknown cluster 'shop'\n"+answer).Run.State)
}
