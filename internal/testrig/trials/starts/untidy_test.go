//go:build trials

package starts

import (
	"flag"
	"slices"

	"github.com/stretchr/testify/require"
)

var clutterMode = flag.String("clutter", "random", "how untidy the hosts are: none, random or all")

// Clutter is what real hosts have, and what must not change the answer. tidyUp removes it.
const (
	staleMount      = `echo "/dev/old $data ext4 nofail 0 0" >>/etc/fstab`
	harmlessOptions = `tuning long_query_time=3 connect_timeout=9 back_log=90`
	oldError        = `tuning plugin_load_add=ha_retired` // every start logs errors, and survives them

	tidyUp = `ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime; touch /etc/fstab; sed -i '\,^/dev/old ,d' /etc/fstab; rm -f $tuning
		tuning() { [ $unit != mariadb ] || printf '%s\n' '[mariadbd]' "$@" >>$tuning; }`
)

func timeZone(name string) string { return "ln -sf /usr/share/zoneinfo/" + name + " /etc/localtime" }

func (tr *trial) drawClutter(all ...string) []string {
	require.Contains(tr, []string{"none", "random", "all"}, *clutterMode)
	var drawn []string
	for _, script := range all {
		if isDrawn := tr.random.IntN(2) == 0; *clutterMode == "all" || *clutterMode == "random" && isDrawn {
			drawn = append(drawn, script)
		}
	}
	return drawn
}

// makeUntidy gives the serving hosts a random part of the clutter.
func (tr *trial) makeUntidy() {
	ofPeers := tr.drawClutter(timeZone("America/St_Johns"), staleMount)
	ofVictim := tr.drawClutter(timeZone("Asia/Kolkata"), staleMount, harmlessOptions, oldError)
	tr.Logf("clutter: %q, on the peers %q", ofVictim, ofPeers)
	tr.onPeers(slices.Insert(ofPeers, 0, tidyUp)...)
	tr.onVictim(slices.Concat([]string{tidyUp}, ofVictim)...)
	if slices.Contains(ofVictim, oldError) && tr.unit == "mariadb" { // the last good start must have it too
		tr.onVictim("systemctl restart $unit")
	}
}
