//go:build unix

package script

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAHostThatHadItsTurnWaitsForThoseBehindIt(t *testing.T) {
	const stopInTurn = `step_on() { step_line=$1; }
at=1 order=turns hosts='1 2 3' mode=go stage='' earlier='' queued=''
`
	for setting, want := range map[string]string{
		"me=2 after=0":                 "ahead 1, behind 3",
		"me=2 after=1 waited_before=1": "ahead, behind 3",
		"me=2 after=1 waited_before=2": "ahead, behind",
		"me=2 after=3 waited_before=1": "ahead, behind",
		"me=3 after=1 waited_before=1": "ahead, behind",
	} {
		_, out := runEngine(t, onSystemd("galera"), stopInTurn+setting+`; place_step; echo "ahead$earlier, behind$queued"`)
		assert.Equal(t, want, out, setting)
	}
}
