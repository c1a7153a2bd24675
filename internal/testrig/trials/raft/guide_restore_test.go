//go:build trials

package raft

import (
	"flag"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var walksGuides = flag.Bool("guides", false, "walk the vendors' procedures on real servers")

// A guideStep changes the directories as the guide says.
type guideStep struct {
	name string
	do   func()
}

// TestRestoreGuide walks cowsql/go-cowsql docs/restore-db.md, and asks lastwrite after every step that changes a file.
func TestRestoreGuide(t *testing.T) {
	if !*walksGuides {
		t.Skip("the guides are walked only with -guides")
	}
	program := newSeries(t).program
	for name, walk := range map[string]func(*demo){"A.3": walkA3, "B.1": walkB1, "B.2": walkB2, "C.1": walkC1} {
		t.Run(name, func(t *testing.T) { walk(newDemo(t, program)) })
	}
}

// crashCluster leaves the directories of three voters in "old", of which the last has missed some writes.
func (d *demo) crashCluster() (addresses []string) {
	addresses = d.freeAddresses(3)
	d.form("old", addresses)
	d.write(30)
	require.NoError(d, d.running[2].Process.Kill())
	d.write(10)
	d.kill()
	return addresses
}

// walk runs steps on the directory "data". After each, the answer has to bring all acknowledged keys to these addresses.
func (d *demo) walk(addresses []string, steps ...guideStep) {
	for _, step := range steps {
		step.do()
		c, flags := d.ask(step.name, "data"), ""
		if len(c.Verdict.Missing) > 0 { // the answer asks for data that the guide has just removed
			flags = "--lost " + strings.Join(c.Verdict.Missing, " --lost ")
			c = d.ask(step.name+", with the lost members", "data "+flags)
		}
		if strings.Contains(c.Answer.Headline, "--cluster-yaml") {
			flags += " --cluster-yaml data/cluster.yaml"
			c = d.ask(step.name+", with the target", "data "+flags)
		}
		keys, served := d.follow(c, "data", flags)
		assert.Len(d, keys, d.keys, step.name)
		assert.ElementsMatch(d, addresses, served, step.name)
	}
}

// assertControl starts the directories as the guide has left them.
func (d *demo) assertControl() {
	keys, err := d.serve("data", time.Minute)
	require.NoError(d, err, "the control")
	assert.Len(d, keys, d.keys, "the control")
}

func walkB1(d *demo) {
	addresses := d.crashCluster()
	d.walk(addresses, guideStep{"3, copy the data", func() { d.shell("cp -r old data") }})
	assert.Equal(d, "start", d.ask("4, check info.yaml", "data").Plans[0].ID)
	d.assertControl()
}

// walkA3 only looks for the newest node. Its copies are not meant to be started, so any answer on them must undo the entries.
func walkA3(d *demo) {
	addresses := d.crashCluster()
	steps := []guideStep{
		{"1, copy the data", func() { d.shell("cp -r old data") }},
		{"2, write cluster.yaml", func() { d.writeTarget("data/cluster.yaml", addresses) }},
	}
	segments := map[string]string{}
	for _, address := range addresses {
		steps = append(steps, guideStep{"3, reconfigure " + address, func() { segments[address] = d.reconfigure("data/"+address, "data/cluster.yaml") }})
	}
	d.walk(addresses, steps...)

	winner := d.ask("5, pick the highest index", "data").Verdict.Recommended
	assert.Equal(d, slices.Max(slices.Collect(maps.Values(segments))), segments[winner])
}

func walkB2(d *demo) {
	old := d.crashCluster()
	addresses := d.freeAddresses(3)
	segments := map[string]string{}
	newest := func() string {
		return slices.MaxFunc(addresses, func(a, b string) int { return strings.Compare(segments[a], segments[b]) })
	}
	onOthers := func(script string) {
		for _, address := range lists.Where(addresses, func(a string) bool { return a != newest() }) {
			d.shell("cd data/%s; newest=../%s; %s", address, newest(), script)
		}
	}

	steps := []guideStep{{"1 to 3, copy the data under the new addresses", func() {
		d.shell("mkdir data")
		d.writeTarget("data/cluster.yaml", addresses)
		for i, address := range addresses {
			d.shell("cp -r old/%s data/%s", old[i], address)
		}
	}}}
	for _, address := range addresses {
		steps = append(steps, guideStep{"3, reconfigure " + address, func() { segments[address] = d.reconfigure("data/"+address, "data/cluster.yaml") }})
	}
	steps = append(steps,
		guideStep{"4, remove the older data", func() { onOthers("rm -f 0* open-* snapshot-* metadata?") }},
		guideStep{"5, copy the newest data", func() { onOthers(`cp "$newest"/0* .`) }},
		guideStep{"6, copy cluster.yaml", func() { d.shell(`for dir in data/*/; do cp data/cluster.yaml "$dir"; done`) }},
	)
	for i, address := range addresses {
		steps = append(steps, guideStep{"7, write info.yaml of " + address, func() {
			d.shell(`printf 'Address: %s\nID: %d\nRole: 0\n' >data/%[1]s/info.yaml`, address, i+1)
		}})
	}
	d.walk(addresses, steps...)
	d.assertControl()
}

// walkC1 loses the segment after the snapshot. The guide then removes each later segment, until the server starts.
func walkC1(d *demo) {
	addresses := d.freeAddresses(1)
	for _, writes := range []int{1030, 10, 10, 10} { // a snapshot is due after 1,024 entries, and each start closes a segment
		d.form("data", addresses)
		d.write(writes)
		d.kill()
	}
	segments := strings.Fields(d.shell("cd data/*; ls -d 0*"))
	d.shell("cd data/*; rm -f open-*; ls 0* | head -n -1 | xargs rm")
	d.Logf("of %v, only the last segment is left", segments)

	var followed [][]int
	for _, step := range []guideStep{{"1, stop", func() {}}, {"2, remove the segment", func() { d.shell("rm data/*/0*") }}} {
		step.do()
		c := d.ask(step.name, "data")
		keys, _ := d.follow(c, "data", "")
		followed = append(followed, keys)
		if len(followed) == 1 {
			assert.Equal(d, analyze.LosesData, c.Answer.Loses.Kind)
			_, err := d.serve("data", 3*time.Second)
			require.Error(d, err, "the server has to fail as in the guide")
		}
		assert.NotEqual(d, analyze.Fine, c.Answer.Kind, "writes are lost")
		assert.NotEmpty(d, oracle.Doubt(c.Answer))
	}

	control, err := d.serve("data", time.Minute)
	require.NoError(d, err, "the control")
	for _, keys := range followed {
		assert.Subset(d, keys, control)
	}
}
