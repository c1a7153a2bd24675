package analyze

import (
	"context"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/health"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// A Candidate is a directory that a System claims to be able to read.
type Candidate struct {
	Dir     string `json:"dir"`  // within the input, slash separated, "." for its root
	Data    string `json:"data"` // the directory below Dir that holds the database itself, "." if the same
	Product string `json:"product" redact:"keep"`
	Layout  string `json:"layout" redact:"keep"` // the host layout, in the family's own words
	Stale   bool   `json:"stale"`                // a copy that the layout itself marks as old (global.bak)
	Note    string `json:"note"`                 // why it is a copy, or what else the layout tells

	// Beside is a database of the same program that no family reads: "etcd".
	Beside string `json:"beside,omitempty" redact:"keep"`
	// Unused is set if the copy of a host shows that its server has another directory. A bundle has it in the Observation.
	Unused *UnusedDirectory `json:"-"`
	// Instance is the unit, such as mariadb@a, that the copy of a host has for the directory. It outlasts Separate.
	Instance string `json:"-"`
	// Siblings are the directories below Dir with other states of the same database, one in each line. A bundle has them in the evidence.
	Siblings string `json:"-"`
	// Path is Dir with the path of the input before it. Only System.Open gets it.
	Path string `json:"-"`
}

// Options steer a run.
type Options struct {
	System  string   // only this family
	Server  string   // which of System.Servers a start is forecast for, "" = from evidence
	Lost    []string // members that are gone for good: names or addresses
	Running []string // nodes whose servers are up, although their copies do not show it
	Deep    bool     // check what the position does not depend on: every page of every tablespace
	Choose  string   // node that the operator wants to continue from
	Host    string   // how the servers are run that commands are for, as recovery.HostOptions writes it; "" = from evidence

	// Product is the application that the operator named, such as "microk8s". It decides where the files fit several.
	Product string

	// RanksOnly says that the caller uses only positions and verdicts, so that nothing is read for the sake of the report.
	RanksOnly bool

	// SkipsUsage says that the caller neither shows nor stores Cluster.Usage, which costs two passes over a large datastore.
	SkipsUsage bool

	// Members says which member a node's directory is of, where no file tells;
	// Addresses says where members are now whose hosts moved, as HOST:PORT or
	// HOST. Members are called as in Lost. Families whose members have no fixed
	// list of each other do not look at them.
	Members, Addresses map[string]string

	// Uncollected names the hosts that the operator listed as members, and that could not be read.
	// They count as missing where the files do not name the members.
	Uncollected []string

	// Names are further names by which the caller refers to nodes. Where a path allows several names, these are kept.
	Names []string

	// Onto are the hosts that a backup is restored onto, if no member is provided; the first receives it. For containers each is [NODE=]VOLUME.
	Onto []string

	// Earlier has the positions that an earlier report gives the nodes of clusters that were down, by their names.
	Earlier map[string]Position

	// Omitted are the backups that were provided beside the nodes, the newest first.
	Omitted []OmittedBackup

	// SkipsTable selects the tables of applications, by the path of one of their files, that need not be opened. Findings
	// and plans are then incomplete: it is for callers that only read the rows of other tables. nil skips none.
	SkipsTable func(file string) bool

	// SkipsWriteSets reads a gcache only if the position of the rows depends on it. It is for the same callers as SkipsTable.
	SkipsWriteSets bool

	// PageBudget lets a run that is not Deep check the tables of stopped Galera nodes.
	PageBudget PageBudget

	// TempFile lets the analysis work on databases that are larger than the memory.
	TempFile parse.TempFiles

	// Database is to replace the database of a cowsql or dqlite cluster; nil for none.
	Database *DatabaseFile

	// Target replaces the members of a cowsql or dqlite cluster; nil keeps them.
	Target []TargetMember

	// ReadReplay lets the analysis read Galera transactions; with nil it knows the indexes of caches only.
	ReadReplay ReplayReader

	// Rows lets the analysis read the tables of Galera nodes; without it, it knows their other files only.
	Rows RowReader
}

// A DatabaseFile is an SQLite file that the operator provides, or a directory of such files.
type DatabaseFile struct {
	Name string // as the report calls it
	Main *io.SectionReader
	WAL  []byte // nil if there is none

	Files map[string]*DatabaseFile // of a directory, by the names of their databases; otherwise nil
}

// A Take consumes one file during the single sequential pass over an input.
// It is called on one goroutine with the file's bytes from first to last; what
// it leaves unread is read, and hashed, by the pass itself. at reads the same
// file at random; bytes read through it are read twice.
type Take func(r io.Reader, at io.ReaderAt, size int64) error

// A Reading is a node that a System is about to read: Take wants bytes from the
// pass, Finish looks at what the takes collected. It can be kept in an evidence
// bundle and be brought back where the files are not: what it took from them is
// one value, and all that follows from it is computed again.
type Reading interface {
	// Take returns the consumer for the file of that name, relative to the
	// candidate's Dir, or nil if the content does not matter. Calls for
	// different files run concurrently.
	Take(name string) Take
	// Finish returns the node. It is called once, after the pass.
	Finish(ctx context.Context) (*Node, error)
	// Evidence returns what was read, for encoding/json. It is asked for when
	// Finish and Judge are done. Strings are mapped by the caller; text is for
	// those that are inside of encoded bytes.
	Evidence(text func(string) string) any
	// Missing says what Evidence left out to stay small, one phrase for each
	// thing; nothing if it is whole.
	Missing() []string
	// Recall takes the JSON of Evidence in place of all calls of Take, before
	// Finish. The directory of the Reading is a listing then: files have names,
	// sizes and modes, and no content. data may come from anybody.
	Recall(data []byte) error
}

// A System is one database family.
type System interface {
	// Name is the name for --system and the report.
	Name() string
	// Servers returns the values of Options.Server that change a forecast:
	// names of implementations, or releases such as "28.3.1". Where there are
	// releases any other one is taken too. nil: no forecast depends on it.
	Servers() []string
	// Units says how the family counts, for what all reports say alike.
	Units() Units
	// Find returns the node directories below the root of fsys, at most 128
	// levels deep, in the order of their paths.
	Find(fsys fs.FS) ([]Candidate, error)
	// Open begins to read one candidate. dir is rooted at Candidate.Dir.
	Open(name string, dir fs.FS, c Candidate, o Options) (Reading, error)
	// Judge groups nodes into clusters, ranks them, and says what is wrong
	// and what can be done.
	Judge(ctx context.Context, nodes []*Node, o Options) ([]Cluster, error)
	// Recognises tells whether an excerpt is of a node of this family.
	Recognises(e *Excerpt) bool
	// JudgeExcerpts says what excerpts prove, and what is needed for more. It
	// gets only what the family recognises.
	JudgeExcerpts(list []*Excerpt, o Options) []Cluster
	// Compare compares two nodes that Judge has judged, and describes at most
	// limit things in each list, all if limit is 0. The error says why there is
	// nothing to compare, or what could not be read.
	Compare(ctx context.Context, a, b *Node, limit int) (*Difference, error)
}

// A Scattered system can have parts of a node outside of its data directory.
type Scattered interface {
	// Parts returns the files and directories of a machine that belong to the server
	// whose data directory data is, its option files included. host is the root of the
	// machine. It is nil for the data directory of another server, or a copy.
	Parts(host fs.FS, data string) []string
}

var release = regexp.MustCompile(`^\d+\.\d+\.\d+$`)

// Takes reports whether forecasts of a family can be made for a server.
func Takes(s System, server string) bool {
	return slices.ContainsFunc(s.Servers(), func(x string) bool {
		return strings.EqualFold(x, server) || release.MatchString(x) && release.MatchString(server)
	})
}

// Of returns the options for one family: Server is for those that take it.
func (o Options) Of(s System) Options {
	if !Takes(s, o.Server) {
		o.Server = ""
	}
	return o
}

// A NameReader is a family for which the names of files are evidence.
type NameReader interface {
	// HasOnlyNames reports whether a directory has the names of its data files, and none of their content.
	HasOnlyNames(Listing) bool
}

// HasOnlyNames reports whether the excerpt is a data directory whose files are empty, and not a text.
func (e *Excerpt) HasOnlyNames() bool {
	hasSize := func(f listing.File) bool { return f.Size >= 0 }
	isDirectory := !e.Pasted && e.Listing != nil && e.Log == nil
	return isDirectory && len(e.Listing.Files) > 0 && !slices.ContainsFunc(e.Listing.Files, hasSize)
}

// An EmptyFinder is a System that knows an empty data directory by the option files of its host.
type EmptyFinder interface {
	FindEmpty(fsys fs.FS) (Candidate, bool)
}

// An ArbitratorFinder is a System with a kind of member that needs no files.
type ArbitratorFinder interface{ Arbitrator() Candidate }

// A LoggedReading says where its server logs. It is asked before Finish.
type LoggedReading interface{ LogPlaces() loghistory.Places }

// A LogReader is a LoggedReading whose evidence includes what the logs say about earlier runs.
type LogReader interface{ ReadLogs(*loghistory.History) }

// A Configurable system reads the place of its data from the configuration files of a machine.
type Configurable interface {
	// ConfiguredDirectory returns the absolute path of the data directory, which need not exist; "" if no server of the family is configured.
	ConfiguredDirectory(machine fs.FS) (dir, product string)
}

// HealthEvidence returns the nodes of one cluster as the rule for "healthy" and "confirmed" sees them.
func HealthEvidence(nodes ...*Node) []health.Member {
	return lists.Map(nodes, func(n *Node) health.Member {
		e := n.Observed.Evidence()
		e.Node = n.Name
		return health.Member{
			Evidence: e, Family: n.System, IsFarBehind: n.Observed.IsFarBehind,
			ServesApart: n.ServesApart(nodes), HasLoggedCorruption: n.HasLoggedCorruption(),
		}
	})
}
