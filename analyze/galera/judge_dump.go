package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

var _ analyze.DumpRestorer = System{}

// JudgeDump implements analyze.DumpRestorer, for dumps of MariaDB.
func (System) JudgeDump(set *analyze.BackupSet, o analyze.Options) analyze.Cluster {
	dump := set.Dump
	r := recovery.Restore{
		Set: set, Host: recovery.NewHost(dump.Name, ondisk.MariaDB, "", o.Host, ""), Release: ondisk.ReleaseOf(dump.Server), Bytes: dump.Size, Seqno: set.Seqno,
		Point: fmt.Sprint(dump.Completed.Unix(), dump.Size),
	}
	placeRestore(&r, dump.IsGalera, nil)
	d := plan.Draft{Base: dump.Name, Nodes: []plan.Node{{Name: dump.Name, Fate: analyze.FateKept}}}
	completeRestoreDraft(&d, r, "the dump named "+dump.Name)
	node := &analyze.Node{
		Name: dump.Name, Path: dump.Path, System: "galera", Product: ondisk.MariaDB, Member: "unknown", Host: o.Host, BackupSet: set, Standalone: !dump.IsGalera,
		Position: analyze.Position{Bound: analyze.None},
		Start:    analyze.Start{Outcome: analyze.Unknown, Server: dump.Server, Why: "an SQL dump is not a data directory"},
	}
	return analyze.Cluster{
		System: "galera", Product: ondisk.MariaDB, Nodes: []*analyze.Node{node}, Plans: plan.Build(d),
		Verdict: analyze.Verdict{Decided: true, MostRecent: []string{dump.Name}, Recommended: dump.Name, Reason: dump.Name + " is the selected backup"},
	}
}
