package manticore_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

// withUser gives a host another replication user, or none.
func withUser(host fstest.MapFS, user string, hasAuthFile bool) fstest.MapFS {
	member := `,"user":"` + user + `"`
	if user == "" {
		member = ""
	}
	host[data+"/manticore.json"] = file(strings.Replace(string(host[data+"/manticore.json"].Data), `,"user":"root"`, member, 1))
	if hasAuthFile {
		host[data+"/auth.json"] = file("{}")
	}
	return host
}

// assertSetsUser checks that a plan sets the user on n1 before n3 starts, or not at all for "".
func assertSetsUser(t *testing.T, p analyze.Plan, user string) {
	t.Helper()
	set := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "UPDATE user") })
	if user == "" {
		assert.Negative(t, set)
		return
	}

	require.Positive(t, set)
	assert.Equal(t, "n1", p.Commands[set].Node)
	assert.Contains(t, p.Commands[set].Run, "-P9306 --loose-skip-ssl ")
	assert.Contains(t, p.Commands[set].Run, "ALTER CLUSTER posts UPDATE user '"+user+"'")
	assert.Greater(t, set, slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Server() == analyze.Forms }))
	assert.Less(t, set, slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Server() == analyze.Starts }))
}

func TestABootstrapRestoresTheReplicationUser(t *testing.T) {
	for _, c := range []struct {
		user        string
		hasAuthFile bool
		want        string
	}{{"root", true, "root"}, {"admin", true, "admin"}, {"admin", false, "admin"}, {"root", false, ""}} {
		host := func(number, tid int) fstest.MapFS { return withUser(posts(number, tid, clean), c.user, c.hasAuthFile) }
		assertSetsUser(t, one(t, three(host(1, 30), host(2, 12), host(3, 12))).Plans[0], c.want)
	}
}

func TestALostReplicationUserIsTakenFromAPeer(t *testing.T) {
	hosts := func(userOfBase string) map[string]fstest.MapFS {
		return three(withUser(inView(1, 30, 1), userOfBase, true), withUser(posts(2, 9, clean), "", true), withUser(posts(3, 9, clean), "admin", true))
	}
	running := analyze.Options{Running: []string{"n1"}}
	assertSetsUser(t, run(t, hosts("admin"), running)[0].Plans[0], "")

	p := run(t, hosts(""), running)[0].Plans[0]
	assertSetsUser(t, p, "admin")
	assert.True(t, slices.ContainsFunc(p.Steps, func(s analyze.Step) bool {
		return s.Node == "n2" && slices.ContainsFunc(s.Parts, func(part analyze.Part) bool { return string(part.Data) == `"user":"admin",` })
	}))

	p = run(t, hosts(""), analyze.Options{Running: []string{"n1", "n3"}})[0].Plans[0]
	assert.Contains(t, strings.Join(p.Warnings, "\n"), "Stop searchd on n3 and collect again")
}
