//go:build trials

package pods

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/stretchr/testify/require"
)

const (
	outdated       = 4 // the status with which a script asks for a new analysis
	maxCollections = 4
)

// An answer is the part of a cluster's report that an administrator acts on.
type answer struct {
	Answer struct {
		Kind      string
		Now, Then []struct{ Run string }
	}
	Plans []struct{ ID, Script string }

	collection string
}

func (c *cluster) analyze() answer {
	c.t.Helper()
	c.collections++
	name := fmt.Sprint("incident", c.collections)
	screen, _ := c.enter("lastwrite collect --kubernetes " + c.Namespace + "/db --out " + name)
	c.enter("lastwrite analyze " + name + " -o " + name + ".json")

	var report struct{ Clusters []answer }
	text, err := os.ReadFile(c.Host.Path(c.dir() + "/" + name + ".json"))
	require.NoError(c.t, err)
	require.NoError(c.t, json.Unmarshal(text, &report), screen)
	require.Len(c.t, report.Clusters, 1, screen)
	require.NotEmpty(c.t, report.Clusters[0].Plans, screen)

	report.Clusters[0].collection = name
	return report.Clusters[0]
}

// writeScript returns the command line that runs the script of an answer.
func (c *cluster) writeScript(a answer) string {
	c.t.Helper()
	c.must("lastwrite plan " + a.collection + " -o " + a.collection + ".sh")
	return "sh " + a.collection + ".sh --yes"
}

// follow collects once, and runs the script of the answer, or else types its steps. It returns the plan.
func (c *cluster) follow() string {
	c.t.Helper()
	a := c.analyze()
	if a.Plans[0].Script != "" && !*typesSteps {
		screen, status := c.enter(c.writeScript(a))
		if status == outdated && c.collections < maxCollections { // the pods can restore their view after the collection
			return "an outdated script, then " + c.follow()
		}

		require.Zero(c.t, status, screen)
		require.Contains(c.t, screen, "Reading the rows on db-")
		return a.Plans[0].ID + " by script"
	}

	steps := "true"
	for _, command := range append(a.Answer.Now, a.Answer.Then...) {
		steps += " && { true\n" + command.Run + "\n}"
	}
	c.must(steps)

	if a.Plans[0].ID == "new-uuid" { // it stops the cluster, and asks for another analysis
		return "new-uuid, then " + c.follow()
	}
	return a.Plans[0].ID + " by typed steps"
}
