package galera

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
)

// JudgeDump implements analyze.DumpRestorer, for dumps of MariaDB, MySQL and their Galera clusters.
func (System) JudgeDump(set *analyze.BackupSet, o analyze.Options) analyze.Cluster {
	dump := set.Dump
	product := productOfDump(dump)
	r := restore.Restore{
		Set: set, Host: recovery.NewHost(dump.Name, product, "", o.Host, ""), Release: ondisk.ReleaseOf(dump.Server), Bytes: dump.Size, Seqno: set.Seqno,
		Point: fmt.Sprint(dump.Completed.Unix(), dump.Size),
	}
	place := plans.RestorePlace{Product: product, Options: o.Host, IsGalera: dump.IsGalera, Onto: o.Onto}
	place.Assign(&r)
	d := plan.Draft{Base: dump.Name, Nodes: []plan.Node{{Name: dump.Name, Fate: analyze.FateKept}}}
	plans.CompleteRestoreDraft(&d, r, place, "the dump named "+dump.Name)
	node := &analyze.Node{
		Name: dump.Name, Path: dump.Path, System: "galera", Product: product, Member: "unknown", Host: o.Host, BackupSet: set, Standalone: !dump.IsGalera,
		Position: analyze.Position{Bound: analyze.None}, Names: r.Names(),
		Start: analyze.Start{Outcome: analyze.Unknown, Server: dump.Server, Why: "an SQL dump is not a data directory"},
	}
	return analyze.Cluster{
		System: "galera", Product: product, Nodes: []*analyze.Node{node}, Plans: plan.Build(d),
		Verdict: analyze.Verdict{Decided: true, MostRecent: []string{dump.Name}, Recommended: dump.Name, Reason: dump.Name + " is the selected backup"},
	}
}

// SourceOfDump returns what the restore of a dump needs to know.
func SourceOfDump(set *analyze.BackupSet) analyze.RestoreSource {
	return analyze.RestoreSource{Set: set, Product: productOfDump(set.Dump), Release: ondisk.ReleaseOf(set.Dump.Server), Bytes: set.Dump.Size}
}

// productOfDump goes by the version of the server. MySQL has no releases 10 to 13, and an option can remove the name of MariaDB.
func productOfDump(dump *analyze.KeptDump) string {
	release := ondisk.ReleaseOf(dump.Server)
	switch {
	case release == [2]int{} || release[0] >= 10 && release[0] <= 13 || strings.Contains(strings.ToLower(dump.Server), "mariadb"):
		return ondisk.MariaDB
	case !dump.IsGalera:
		return plans.PlainMySQL
	}
	return ondisk.ProductOf(ondisk.Percona, dump.Server)
}
