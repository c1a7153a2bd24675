package nodestate

import (
	"cmp"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/fixtures"
)

// linesOfCauses returns a line for each cause of the catalogue, by "FAMILY ID". An observed line comes before a rendered one.
func linesOfCauses(t *testing.T) map[string]string {
	lines := map[string]string{}
	for _, name := range []string{"observed.tsv", "rendered.tsv"} {
		table, err := os.ReadFile("../catalogue/testdata/" + name)
		require.NoError(t, err)
		for row := range strings.Lines(string(table)) {
			fields := strings.Split(strings.NewReplacer("‹", "", "›", "").Replace(strings.TrimSpace(row)), "\t")
			if key := fields[0] + " " + fields[1]; lines[key] == "" {
				lines[key] = fields[3]
			}
		}
	}
	causes := map[string]string{}
	for _, page := range catalogue.All() {
		if key := page.Family + " " + page.ID; page.Cause != "" && lines[key] != "" {
			causes[key] = lines[key]
		}
	}
	return causes
}

// clutter gives a host what must not change the answer.
func clutter(e, peer *Evidence) {
	e.HasData = true
	e.Facts.Storage = cmp.Or(e.Facts.Storage, &Storage{})
	e.Facts.Storage.MissingMount = "/var/lib"
	e.Facts.Changes = []Change{{Time: epoch.Add(time.Second), Name: "/etc/mysql/conf.d/tuning.cnf"}}
	e.Settings = &Settings{Options: map[string]string{"port": "3306", "back_log": "90", "connect_timeout": "9", "long_query_time": "3"}}
	peer.Settings = &Settings{Options: map[string]string{"port": "3306"}}
}

type shownAnswer struct {
	state                State
	id, node, log, donor string
	isProbable           bool
}

func shownAnswerOf(s *Status) shownAnswer {
	cause := cmp.Or(s.Cause, &Cause{})
	return shownAnswer{s.State, cause.ID, cause.Node, strings.Join(shownOf(s, "log"), ""), strings.Join(shownOf(s, "donor"), ""), cause.Probable}
}

func TestEveryLoggedCauseSurvivesClutter(t *testing.T) {
	fixtures.FullTier(t)
	const (
		zone     = -(9*time.Hour + 30*time.Minute)
		oldError = "mariadbd[7]: [ERROR] mariadbd: Can't open shared library '/lib/ha_retired.so' (errno: 2, cannot open shared object file)"
		request  = "mariadbd[7]: [Note] WSREP: Member 0.0 (db3) requested state transfer from '*any*'."
		filler   = "mariadbd[7]: [Note] Nothing has happened"
	)
	answer := func(own, ofDonor string, isUntidy bool) shownAnswer {
		old := filler
		offset := time.Duration(0)
		if isUntidy {
			old = oldError
			offset = zone
		}
		start := strings.Join([]string{begin, old, connecting, primary, joiner}, "\n")
		e := Evidence{Log: journal(start, synced, shutDown, start, own, aborting, unitFailed), Facts: &Facts{Time: epoch.Add(time.Minute)}}
		donor := servingPeer()
		donor.Facts.Time = e.Facts.Time.Add(offset)
		donor.Facts.UTCOffset = int(offset.Seconds())
		donor.Log = journalAt(epoch.Add(offset+14*time.Second), old, synced, request, ofDonor)
		if isUntidy {
			clutter(&e, donor)
		}
		return shownAnswerOf(assessNextTo(donor, e))
	}
	named := 0
	causes := linesOfCauses(t)
	for key, line := range causes {
		line = "server[7]: " + line
		tidy := answer(line, filler, false)
		assert.Equal(t, tidy, answer(line, filler, true), key)
		assert.Equal(t, answer(noState, line, false), answer(noState, line, true), "on the donor: %s", key)
		if strings.HasSuffix(key, " "+tidy.id) {
			named++
		}
	}
	t.Logf("%d causes, of which these logs name %d", len(causes), named)
	assert.Greater(t, named, 50, "the comparison must be of real answers")
}
