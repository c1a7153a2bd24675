package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

// byPodScript brings pods back with the script alone. Before that it is stopped at
// the first start of a server and undone: every volume has to be as it was.
func (h hosts) byPodScript(copies []string) comeback {
	h.Helper()
	title := h.writeScript(copies)
	text, err := os.ReadFile(filepath.Join(h.dir, "script/recover.sh"))
	require.NoError(h, err)
	before, _, starts := strings.Cut(string(text), "\nrun forms ")
	if !starts {
		before, _, _ = strings.Cut(string(text), "\nrun starts ")
	}
	answers := strings.Repeat(`\n`, strings.Count(before, "\nrun "))
	const script = "sh OUT/recover.sh --keep log"
	const volumes = "find /opt/local-path-provisioner -type f -exec sha256sum {} + | sort" // on the test host, where its provisioner keeps them
	var commands []analyze.Command
	for _, run := range []string{
		volumes + " >before",
		fmt.Sprintf(`printf '%sq\n' | %s || test $? = 5`, answers, script),
		"! " + volumes + " | cmp -s before",
		script + " undo",
		volumes + " | diff before -",
		script + " --yes",
		"cat log/*/*/log",
	} {
		commands = append(commands, analyze.Command{Node: "pods", Run: run})
	}
	h.writeNotes("script", commands)
	return h.follow("script", title, "recover.sh")
}
