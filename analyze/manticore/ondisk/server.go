package ondisk

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A Version is that of searchd: major, minor, patch.
type Version [3]int

func (v Version) String() string { return fmt.Sprintf("%d.%d.%d", v[0], v[1], v[2]) }

func (v Version) AtLeast(w Version) bool { return slices.Compare(v[:], w[:]) >= 0 }

// A server is the version that a start is forecast for. The files prove a
// lowest version; a log of the server may name it.
type server struct {
	Version Version // the version, or the lowest that writes such files
	Exact   bool
	Why     prose.Text
}

// Versions at which something changed that a start depends on.
var (
	ChecksPeers   = Version{27, 0, 0} // bootstrap flags ask the peers first (searchdreplication.cpp CheckRemotesVersions)
	correctsCount = Version{27, 1, 1} // a start corrects total_documents, which a crash can leave too high (sphinxrt.cpp Prealloc; read in 27.1.5)
	KeepsEntries  = Version{28, 3, 1} // a cluster whose start failed stays in manticore.json (PreserveFailedCluster)
	TakesClosed   = Version{28, 4, 4} // a start takes the answer of a closed peer for a list of nodes (measured)
	StaysClosed   = Version{30, 0, 0} // it no longer does (searchdreplication.cpp ReplicationCluster_t::Connect)
	refusesEmpty  = Version{31, 0, 0} // an empty manticore.json ends the start (searchdconfig.cpp ConfigRead)
	HasFilesSeqno = Version{32, 0, 0} // files_seqno replaces cluster_epoch, and bulk imports are replicated
	StartsAlone   = Version{32, 0, 2} // bootstrap flags ask no peer (searchdreplication.cpp PrepareClusterStartupMode)
	KeepsUser     = Version{32, 0, 3} // a bootstrap keeps the replication user (likewise)
	ReplacesRAM   = Version{32, 2, 3} // an SST removes the files that the donor lacks (cluster_index_add_local.cpp RotateLocalOnlyFiles)
)

func (s server) String() string {
	if s.Exact {
		return "searchd " + s.Version.String()
	}
	if s.Version == (Version{}) {
		return "searchd"
	}
	return "searchd " + s.Version.String() + " or newer"
}

// A format is a version of the transaction log, and the release since which
// searchd writes it and reads no other.
type format struct {
	log   uint32
	since Version
}

var formats = []format{{17, Version{29, 16, 0}}, {16, Version{27, 1, 1}}, {15, Version{7, 0, 0}}, {14, Version{6, 2, 0}}, {12, Version{5, 0, 0}}}

// BinlogVersion is the format of the server's transaction log.
func (s server) BinlogVersion() uint32 {
	return lists.First(formats, func(f format) bool { return s.Version.AtLeast(f.since) }).log
}

// ListVersion is the version for a binlog.meta of the server. searchd exits on one that is newer than itself, and takes an older one
// that lists no transactions (src/binlog.cpp LoadMeta, PreflightReplayVersion). So an unknown server gets that of 27.1.1.
func (s server) ListVersion() uint32 { return cmp.Or(s.BinlogVersion(), 16) }

// release returns the one that the server's log names.
func (h *Host) release() analyze.Release {
	if h.Journal == nil {
		return analyze.Release{}
	}
	v, _ := parseVersion(h.Journal.Version)
	return analyze.Release{Server: analyze.ServerManticore, Series: [2]int{v[0], v[1]}, File: h.Journal.File}
}

// findServer concludes the version from what it left.
func (h *Host) findServer() server {
	s := server{Why: "its version is unknown"}
	atLeast := func(v Version, why string) {
		if !s.Exact && v != s.Version && v.AtLeast(s.Version) {
			s.Version, s.Why = v, why
		}
	}
	if h.Journal != nil {
		// Builds without a release number call themselves 0.0.0.
		if v, ok := parseVersion(h.Journal.Version); ok && v[0] > 0 {
			return server{Version: v, Exact: true, Why: "according to " + h.Journal.File}
		}
	}
	for _, l := range h.Logs {
		if !l.Missing {
			atLeast(logSince(l.Version), fmt.Sprintf("%s has version %d", l.Path, l.Version))
		}
	}
	if h.Meta != nil && h.Meta.Damage == nil {
		atLeast(logSince(h.Meta.Version), fmt.Sprintf("binlog.meta has version %d", h.Meta.Version))
	}
	if h.Meta != nil && h.Meta.Version > manticore.LogVersion && isNewer(h.Meta.Damage) {
		atLeast(ReplacesRAM, "its binlogs are newer than those of 32.2")
	}
	if h.Memory != nil {
		atLeast(Version{9, 5, 0}, "it keeps positions in shared memory")
	}
	if h.Salvage != nil {
		for _, c := range h.Salvage.Clusters {
			if c.Epoch > 0 {
				atLeast(Version{24, 0, 0}, "manticore.json has cluster_epoch")
			}
			if c.FilesSeqno > 0 {
				atLeast(HasFilesSeqno, "manticore.json has files_seqno")
			}
			if c.SelfBootstrap {
				atLeast(Version{28, 3, 1}, "manticore.json has self_bootstrap_on_startup")
			}
			if c.User != "" {
				atLeast(Version{28, 4, 1}, "manticore.json has the cluster's user")
			}
		}
	}
	return s
}

func logSince(v uint32) Version {
	return lists.First(formats, func(f format) bool { return f.log == min(v, manticore.LogVersion) }).since
}

var versionPattern = regexp.MustCompile(`^(\d{1,4})\.(\d{1,4})\.(\d{1,4})\b`)

func parseVersion(text string) (v Version, ok bool) {
	m := versionPattern.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil {
		return v, false
	}
	for i := range v {
		v[i], _ = strconv.Atoi(m[i+1])
	}
	return v, true
}
