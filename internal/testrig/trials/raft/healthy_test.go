//go:build trials

package raft

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	daemonDir   = "/var/lib/incus"
	databaseDir = daemonDir + "/database"

	duringJoin = "during a join"
)

// A copySet is the copies of several members from one point in time.
type copySet struct {
	parent string
	dirs   []string // named after their hosts
}

func (s copySet) of(h *testhost.Host) string { return filepath.Join(s.parent, h.Name) }

func (s copySet) remove() { os.RemoveAll(s.parent) }

// copyMembers copies what an operator would. The hosts must be on.
func (tr *trial) copyMembers(hosts []*testhost.Host) copySet {
	parent, err := os.MkdirTemp(tr.scratch, "copy")
	require.NoError(tr, err)
	set := copySet{parent: parent}
	files := []string{"database"}
	if tr.withCertificates {
		files = append(files, "cluster.crt", "cluster.key", "server.crt", "server.key")
	}
	for _, h := range hosts {
		target := set.of(h) + daemonDir
		require.NoError(tr, os.MkdirAll(target, 0o755))
		for _, file := range files {
			if _, err := os.Lstat(h.Path(daemonDir + "/" + file)); err == nil {
				require.NoError(tr, testhost.Copy(tr.Context(), h.Path(daemonDir+"/"+file), filepath.Join(target, file)))
			}
		}
		set.dirs = append(set.dirs, set.of(h))
	}
	return set
}

func (tr *trial) snapshot(hosts []*testhost.Host) (set copySet) {
	require.NoError(tr, testhost.Suspend(tr.Context(), hosts, func() error {
		set = tr.copyMembers(hosts)
		return nil
	}))
	return set
}

// lastwrite runs the program in the scratch directory. Status 1 means findings, and 4 with a report means missing members.
func (tr *trial) lastwrite(args ...string) (stdout string, hasFindings bool, err error) {
	cmd := exec.CommandContext(tr.Context(), tr.program, args...)
	cmd.Dir = tr.scratch
	out, err := cmd.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		if exit.ExitCode() == 1 || exit.ExitCode() == 4 && len(out) > 0 {
			return string(out), true, nil
		}
		err = errors.Join(err, errors.New(string(exit.Stderr)))
	}
	return string(out), false, err
}

func (tr *trial) analyze(dirs []string, flags ...string) []analyze.Cluster {
	out, _, err := tr.lastwrite(slices.Concat([]string{"analyze", "-o", "json"}, flags, dirs)...)
	var document struct{ Clusters []analyze.Cluster }
	if err = errors.Join(err, json.Unmarshal([]byte(out), &document)); err != nil || len(document.Clusters) == 0 {
		tr.violatef(dirs, "analyze %s gives no answer: %v", strings.Join(flags, " "), err)
		tr.FailNow()
	}
	return document.Clusters
}

// verify returns the objections of `lastwrite verify --deep`, "" if it has none.
func (tr *trial) verify(dir string) string {
	out, hasFindings, err := tr.lastwrite("verify", "--deep", dir)
	switch {
	case err != nil:
		return err.Error()
	case hasFindings:
		return out
	}
	return ""
}

func errorFindings(clusters []analyze.Cluster) []analyze.Finding {
	all := analyze.Gather(clusters, func(c analyze.Cluster) []analyze.Finding { return c.Findings })
	return lists.Where(all, func(f analyze.Finding) bool { return f.Severity == analyze.Error })
}

// checkHealthy holds the first property: directories that only a daemon has touched get no
// error, together or alone, need nothing but a start, and pass verify.
func (tr *trial) checkHealthy(when string, set copySet) {
	tr.totals["healthy directories"] += len(set.dirs)
	tr.totals["healthy directories, "+when] += len(set.dirs)
	together, one := tr.analyze(set.dirs), pick(tr.random, set.dirs...)
	wrong := errorFindings(together)
	if len(set.dirs) > 1 {
		wrong = append(wrong, errorFindings(tr.analyze([]string{one}))...)
	}
	// A host that joins a single member can come first, and is told to join again.
	answer := lists.First(together, func(c analyze.Cluster) bool { return len(c.Plans) == 0 || c.Plans[0].ID != "join-again" }).Answer
	switch {
	case len(wrong) > 0:
		tr.violatef(set.dirs, "%s: false error %s on %q: %s", when, wrong[0].ID, wrong[0].Node, wrong[0].Detail)
	case len(together) > 1 && when != duringJoin: // the new host has a database of its own at first
		tr.violatef(set.dirs, "%s: the members are taken for %d clusters", when, len(together))
	case answer.Kind != analyze.Fine && answer.Kind != analyze.Begin:
		tr.violatef(set.dirs, "%s: the answer is no plain start: %s", when, answer.Headline)
	case len(usedSegments(one+databaseDir)) > 0: // a spare is no backup
		if objection := tr.verify(one); objection != "" {
			tr.violatef(set.dirs, "%s: verify rejects %s: %s", when, filepath.Base(one), objection)
		}
	}
}
