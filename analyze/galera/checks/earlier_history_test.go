package checks

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/galera"
)

func TestOnlyViewsShowAnEarlierHistoryInTheCache(t *testing.T) {
	present, earlier := galera.UUID{1}, galera.UUID{2}
	for name, c := range map[string]struct {
		views   []galera.Change
		isFound bool
	}{
		"an earlier view":             {[]galera.Change{{Group: present, Seqno: 3}, {Group: earlier, Seqno: 350}}, true},
		"no view":                     {nil, false},
		"one before the range":        {[]galera.Change{{Group: earlier, Seqno: 3}}, false},
		"a present view in the range": {[]galera.Change{{Group: earlier, Seqno: 350}, {Group: present, Seqno: 360}}, false},
		"the zero UUID":               {[]galera.Change{{Seqno: 350}}, false},
	} {
		_, isFound := state.EarlierHistoryStart(&ondisk.Cache{UUID: present, First: 300, Last: 400, Changes: c.views})
		assert.Equal(t, c.isFound, isFound, name)
	}
}

func TestAnUnendedFlagIsHarmlessOnlyAtItsDefault(t *testing.T) {
	const head = "version: 2.1\nuuid: 3598ed4b-0691-11f2-b08e-7e16cb75915a\n"
	for tail, isHarmless := range map[string]bool{
		"seqno: 7\nsafe_to_bootstrap: 1": true,
		"seqno: 7\nsafe_to_bootstrap: 0": false,
		"safe_to_bootstrap: 1":           false,
		"safe_to_bootstrap: 1\nseqno: 7": false,
	} {
		text := []byte(head + tail)
		assert.Equal(t, isHarmless, lacksOnlyFinalNewline(galera.ParseState("grastate.dat", text, int64(len(text)))), tail)
	}
}
