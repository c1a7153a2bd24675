package rows

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

const boundHistory = "9d5ffc7f-0297-11f2-9c1e-c28e02be596d"

func TestBoundsAsPeopleTypeThem(t *testing.T) {
	for text, want := range map[string][2]string{
		"2026-12-27":                {"27 00:00:00", "27 23:59:59"},
		"2026-12-27 19:02":          {"27 19:02:00", "27 19:02:59"},
		"2026-12-27T19:02:03Z":      {"27 19:02:03", "27 19:02:03"},
		"2026-12-27 19:02:03 UTC":   {"27 19:02:03", "27 19:02:03"},
		"2026-12-27 19:02:03 +0100": {"27 18:02:03", "27 18:02:03"},
		"2026-12-27 19:02:03+01:00": {"27 18:02:03", "27 18:02:03"},
		"2026-12-27T19:02-05":       {"28 00:02:00", "28 00:02:59"},
	} {
		for i, flag := range []string{"--from", "--to"} {
			bound, err := parseBound(flag, text)
			require.NoError(t, err)
			assert.Equal(t, "2026-12-"+want[i], bound.Time.UTC().Format(time.DateTime), "%s %s", flag, text)
		}
	}
	for _, text := range []string{"47", boundHistory + ":47"} {
		bound, err := parseBound("--from", text)
		require.NoError(t, err)
		assert.EqualValues(t, 47, bound.Seqno)
	}
	for _, text := range []string{"19:02", "0", boundHistory + ":-1", "2026-12-27 19:02 CET", "27.12.2026"} {
		_, err := parseBound("--from", text)
		assert.Error(t, err, text)
	}
}

func TestBoundsAreComparedWithTheNode(t *testing.T) {
	n := &node.Sources{Name: "db1", Upper: 20200101}
	n.History, _ = parsePosition(boundHistory + ":1")
	for text, hint := range map[string]string{"20261227": "2026-12-27", "1798398120": "2026-12-27", "20200101": "", "99999999": "", boundHistory + ":20261227": ""} {
		var warnings strings.Builder
		require.NoError(t, checkBounds((&invocation.ExtractOptions{From: text}), invocation.Env{Stderr: &warnings}, n))
		assert.Equal(t, hint == "", warnings.Len() == 0, text)
		assert.Contains(t, warnings.String(), hint)
	}
	assert.Error(t, checkBounds((&invocation.ExtractOptions{To: "1" + boundHistory[1:] + ":47"}), invocation.Env{}, n))
}

func TestATimeOfDayIsNearTheNewestTransaction(t *testing.T) {
	newest := time.Date(2026, 3, 2, 0, 30, 0, 0, time.UTC)
	for _, c := range []struct{ from, to, want string }{
		{"00:10", "00:45", "02 00:10:00, 02 00:45:59"},
		{"23:50", "00:05:30", "01 23:50:00, 02 00:05:30"},
		{"14:05", "14:05", "01 14:05:00, 01 14:05:59"},
		{"02:10+02:00", "02:20+02:00", "02 00:10:00, 02 00:20:59"},
		{"2026-02-20 14:05", "14:10", "20 14:05:00, 20 14:10:59"},
		{"bin.000001:4", "00:20", "01 00:00:00, 02 00:20:59"},
	} {
		from, to, err := (&invocation.ExtractOptions{From: c.from, To: c.to}).SearchBounds(newest)
		assert.NoError(t, err)
		assert.Equal(t, c.want, from.Time.UTC().Format("02 15:04:05, ")+to.Time.UTC().Format("02 15:04:05"), c)
	}

	_, _, err := (&invocation.ExtractOptions{From: "14:05", To: "2026-03-02"}).SearchBounds(time.Time{})
	assert.NoError(t, err, "before the logs are read")
}
