// Package conclude completes the answer of an analysis. Whatever changes a cluster after
// pipeline.Run is one of its passes; commands and renderers only read the result.
package conclude

import (
	"context"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
)

// A Request has what the operator said about an analysis.
type Request struct {
	CommandLine recovery.Request
	Directories func() []string // its paths, with those from which bundles were made instead of the bundles
	Lost        []string        // the members that were declared lost

	HasNewAddresses bool // the operator has said where members are now

	Cluster string // the ID of the only cluster to keep, "" for all
	Plan    string // the ID of the only plan to keep, "" for all
	Base    string // keeps only the plan that continues from this node, unless Plan is set

	LoneArchive string // the only input, if it may be a backup as well as the last state of a server

	RecognizesRepaired bool // directories that repair wrote are to be installed, not recovered again

	Previous       *previous.Report // an earlier report, or nil
	PreviousInputs []previous.Input // the present inputs, as that report would list them
	Outage         *Analysis        // the analysis behind Previous, nil if only its report is at hand
}

// A conclusion is one run of the passes.
type conclusion struct {
	*Analysis
	Request
}

// Run completes the clusters of an analysis, and moves those that were not selected to its Others.
// It fails with a *NoPlanError if the request selects a plan that does not exist.
func Run(ctx context.Context, a *Analysis, r Request) error {
	k := &conclusion{Analysis: a, Request: r}

	k.markBundledNodes()
	k.compareWithPrevious()
	k.eachCluster(k.recognizeRepaired)
	k.eachCluster(markTwins)
	k.selectCluster()
	if err := k.selectPlan(); err != nil {
		return err
	}
	k.eachCluster(k.forbidLostHosts)
	k.eachCluster(k.offerNewPorts)
	k.eachCluster(k.answer)
	k.describeIncidents()
	k.confirmRecoveries(ctx)
	k.eachCluster(answer.Explain)
	k.eachCluster(k.audit)
	return nil
}

func (k *conclusion) eachCluster(pass func(*analyze.Cluster)) {
	for i := range k.Result.Clusters {
		pass(&k.Result.Clusters[i])
	}
}

func (k *conclusion) compareWithPrevious() {
	if k.Previous != nil {
		k.Previous.Compare(k.Result.Clusters, k.PreviousInputs, k.Lost)
	}
}

func (k *conclusion) recognizeRepaired(c *analyze.Cluster) {
	if !k.RecognizesRepaired {
		return
	}
	repaired.Recognize(c, func(n *analyze.Node) string {
		if in := k.Inputs[n.Input]; in.Stored == nil {
			return in.Path()
		}
		return ""
	})
}

func (k *conclusion) answer(c *analyze.Cluster) {
	request := k.CommandLine
	request.Repairs = func(p *analyze.Plan, write, send analyze.Command) []analyze.Command {
		return k.repairCommands(c, p, write, send)
	}
	request.TableFetch, request.TableDir = k.TableFetch()
	c.Answer = answer.AnswerRequest(c, request, len(k.Result.Clusters)+len(k.Others) > 1)
	k.askAboutLoneArchive(c)
	k.withdrawOffers(c)
	k.fetchBeforeSaving(c)
	k.offerScriptWithoutMissing(c)
}
