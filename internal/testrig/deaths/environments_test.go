//go:build trials

package deaths

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

// environmentDeaths are the deaths of clusters that an engine or a cluster manager runs.
func environmentDeaths() map[string][]death {
	containers := func(engine string) []death {
		return []death{{name: "killed one by one under load", die: func(h hosts) {
			// Otherwise the engine starts them again when the test switches the host on.
			h.run("on", "host1", fmt.Sprintf("%[1]s ps -q | xargs -n 1 %[1]s update --restart=no", engine))
			h.under(12*time.Second, func() {
				h.run("crash", "db3")
				time.Sleep(3 * time.Second)
				h.run("crash", "db1", "db2")
			})
		}}}
	}
	return map[string][]death{
		"dead-containers trixie docker": containers("docker"),
		"dead-containers trixie podman": containers("podman"),
		"dead-pacemaker trixie":         {{name: "killed under load", die: func(h hosts) { h.under(8*time.Second, func() { h.run("kill") }) }}},
	}
}

// volumes is where a host that has all nodes keeps their volumes, "" if each node has a host.
func (h hosts) volumes() string {
	switch {
	case h.pods():
		return "/opt/local-path-provisioner"
	case h.program[len(h.program)-1] == "docker":
		return "/var/lib/docker/volumes/shop_*"
	case h.program[len(h.program)-1] == "podman":
		return "/var/lib/containers/storage/volumes/shop_*"
	}
	return ""
}

// unlessRecovered is a test of find for the files that the crash recovery of MariaDB leaves alone, and that are no record of it.
const unlessRecovered = `! -name 'ib*' ! -name '*.ibd' ! -name 'undo[0-9]*' ! -name 'aria_log*' ! -name '*.MA[DI]' ! -name 'ddl_recovery*' ` +
	`! -name tc.log ! -name '*.rewritten'`

// byOneRun brings pods or containers back with the script alone. Before that it is stopped at
// the first start of a server and undone: every volume has to be as it was, apart from the crash recovery. The run after it checks the data.
func (h hosts) byOneRun(copies []string) comeback {
	h.Helper()
	title := h.writeScript(copies)
	text, err := os.ReadFile(filepath.Join(h.dir, "script/recover.sh"))
	require.NoError(h, err)
	before, _, starts := strings.Cut(string(text), "\nrun forms ")
	assert.True(h, starts, "the script bootstraps")
	questions := strings.Count(before, "\nrun ") - strings.Count(before, "\nrun asks ") // a check needs no approval
	if !h.pods() {                                                                      // it asks once for each step
		_, steps, _ := strings.Cut(before, "\nsteps() {") // the table before them has the heading "step"
		questions = strings.Count(steps, "\nstep ") - 1
	}
	const script = "sh OUT/recover.sh --keep log"
	volumes := "find " + h.volumes() + " -type f " + unlessRecovered + " -exec sha256sum {} + | sort"
	var commands []analyze.Command
	for _, run := range []string{
		volumes + " >before",
		fmt.Sprintf(`printf '%sq\n' | %s || test $? = 5`, strings.Repeat(`\n`, questions), script),
		"! " + volumes + " | cmp -s before",
		script + " undo",
		volumes + " | diff before -",
		script + " --yes --checksums",
		script + " cleanup --yes",
		"! find " + h.volumes() + " -name '*.before-recovery*' | grep .",
	} {
		commands = append(commands, analyze.Command{Node: "host1", Run: run})
	}
	h.writeNotes("script", commands)
	return h.follow("script", title, "recover.sh")
}
