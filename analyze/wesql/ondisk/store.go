package ondisk

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// A Store is one branch of an object store.
type Store struct {
	Dir           string                       `json:"dir"` // below the root of the node
	Region        string                       `json:"region"`
	Bucket        string                       `json:"bucket"` // as far as the path tells
	Repository    string                       `json:"repository"`
	Branch        string                       `json:"branch"`
	Lock          bool                         `json:"lock"`              // data.lock is there
	Current       *archiveIndex                `json:"current,omitempty"` // the one with the highest term
	Slices        []slice                      `json:"slices"`
	Missing       []wesql.Slice                `json:"missing"`  // listed and not there
	Unlisted      []slice                      `json:"unlisted"` // there and not listed
	Wrong         []slice                      `json:"wrong"`    // listed, of the wrong size
	Snapshots     []wesql.Snapshot             `json:"snapshots"`
	SnapshotParts map[string]bool              `json:"snapshot_parts"` // keys of parts that are there
	Clusters      map[string]wesql.ClusterInfo `json:"clusters"`
	Expiry        time.Time                    `json:"expiry"` // of the lease, zero if there is none
	First         uint64                       `json:"first"`
	Last          uint64                       `json:"last"`
	Term          uint64                       `json:"term"`   // of the archived log
	Listed        uint64                       `json:"listed"` // last index according to the index
	Runs          []Run                        `json:"runs"`
	Bad           []BadEntry                   `json:"bad"`
	Damage        []parse.Damage               `json:"damage"`
	Large         map[uint64]bool              `json:"large"`   // entries that hold a large event
	InData        bool                         `json:"in_data"` // inside of a data directory
	UnlistedLast  uint64                       `json:"unlisted_last"`
	SnapshotFault string                       `json:"snapshot_fault,omitempty"` // of this copy; the bucket may be intact
	UnknownPart   string                       `json:"unknown_part,omitempty"`   // a part of the snapshot without any known file
	LacksExtents  bool                         `json:"lacks_extents,omitempty"`  // the snapshot may need the folder with the table data, which is not in this copy
}

type archiveIndex struct {
	wesql.ArchiveIndex
	Term uint64 `json:"term"`
}

// A slice is a piece of an archived log.
type slice struct {
	wesql.SliceName
	Path   string     `json:"path"`
	Size   int64      `json:"size"`
	From   int64      `json:"from"` // offset of its first byte in the log
	Listed bool       `json:"listed"`
	Joined bool       `json:"joined"` // its entries belong to the log that the store gives
	Line   parse.Span `json:"line"`
	Want   int64      `json:"want"` // size that the index implies
	read   LogEvidence
}

// findStore reads the object store, if it is the node itself or below its root.
func (m *Model) findStore(errs *[]error) {
	root := m.Data
	if m.Layout != LayoutStore {
		root = m.storeBelow()
	}
	if root == "" || m.Layout == LayoutPlain {
		return
	}
	m.Store = m.readStore(root, errs)
	m.Store.InData = m.Layout == LayoutServer
}

// storeBelow returns the directory of the branch that the option file names, else
// that of the branch with the shortest path, "" if there is no store.
func (m *Model) storeBelow() string {
	const maxDepth = 8 // repository and branch below a directory beside the data
	var branches []string
	for d := range m.Dirs {
		inSnapshot := path.Base(path.Dir(d)) == "snapshot"
		if Depth(d) <= maxDepth && !inSnapshot && isStore(m.FS, d, analyze.List(m.FS, d)) {
			branches = append(branches, d)
		}
	}
	if len(branches) == 0 {
		return ""
	}
	slices.SortFunc(branches, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	named := "/" + m.Conf.WeSQL.Repository.V + "/" + m.Conf.WeSQL.Branch.V
	if i := slices.IndexFunc(branches, func(d string) bool { return strings.HasSuffix(d, named) }); i >= 0 {
		return branches[i]
	}
	return branches[0]
}

// readStore reads the small objects of a branch and puts the slices in order.
func (m *Model) readStore(root string, errs *[]error) *Store {
	s := &Store{Dir: root, Clusters: map[string]wesql.ClusterInfo{}, SnapshotParts: map[string]bool{}, Large: map[uint64]bool{}}
	place := path.Join(m.Where, root)
	for _, to := range []*string{&s.Branch, &s.Repository, &s.Bucket, &s.Region} { // as its path has them, from the end
		if place != "." {
			*to, place = path.Base(place), path.Dir(place)
		}
	}
	read := func(name string) []byte {
		b, err := m.Read(name, wesql.MaxText)
		if err != nil {
			*errs = append(*errs, err)
		}
		return b
	}
	snapshotIndex := currentSnapshotIndex(m.FS, root)
	for _, name := range m.Below(root) {
		rel := strings.TrimPrefix(name, root+"/")
		dir, base := path.Dir(rel), path.Base(rel)
		switch {
		case rel == "data.lock":
			s.Lock = true
		case dir == "binlog":
			if term, ok := wesql.ParseIndexName(base); ok {
				x := archiveIndex{wesql.ParseArchiveIndex(name, read(name)), term}
				if s.Current == nil || s.Current.Term <= term {
					s.Current = &x
				}
				s.Damage = append(s.Damage, x.Damage...)
			} else if n, ok := wesql.ParseSliceName(base); ok {
				s.Slices = append(s.Slices, slice{SliceName: n, Path: name, Size: m.Sizes[name], From: n.End - m.Sizes[name], read: m.Logs[name]})
			}
		case dir == "snapshot" && base == snapshotIndex:
			list, damage := wesql.ParseSnapshotIndex(name, read(name))
			s.Snapshots, s.Damage = list, append(s.Damage, damage...)
		case strings.HasPrefix(rel, "snapshot/"):
			part := strings.Split(rel, "/")[1]
			s.SnapshotParts[part] = true
		case strings.HasPrefix(dir, "cluster_mgmt/") && base == "cluster_info":
			c := wesql.ParseClusterInfo(name, read(name))
			s.Clusters[path.Base(dir)] = c
			s.Damage = append(s.Damage, c.Damage...)
		case base == "lease_lock" && strings.HasSuffix(dir, "locks"):
			s.lease(read(name))
		}
	}
	if s.Current == nil && isArchiveWithoutRaft(m.FS, root) {
		span := parse.Span{File: path.Join(root, "binlog", indexWithoutRaft)}
		s.Snapshots, s.Damage = nil, []parse.Damage{{Span: span, Kind: parse.NewVersion, Want: "an archive with Raft terms", Got: "one without"}}
	}
	s.join()
	if snap := s.Snapshot(); snap != nil { // the keys tell too
		if repo, rest, ok := strings.Cut(snap.InnoDB, "/"); ok {
			if branch, _, ok := strings.Cut(rest, "/"); ok {
				s.Repository, s.Branch = repo, branch
			}
		}
	}
	return s
}

// WeSQL has dropped Raft, and with it the term in the names of the archive (wesql
// docs/mysql-9.7.2-archive-recovery-build-dependencies.md, section 2.3).
const indexWithoutRaft = "binlog-index.index"

var sliceWithoutRaft = regexp.MustCompile(`^[^.]+\.\d{6,}\.\d+$`)

// isArchiveWithoutRaft needs a slice too, because releases with Raft give their local copy of the index that name.
func isArchiveWithoutRaft(fsys fs.FS, branch string) bool {
	objects := analyze.List(fsys, path.Join(branch, "binlog"))
	return objects.File(indexWithoutRaft) && slices.ContainsFunc(objects, func(e fs.DirEntry) bool { return sliceWithoutRaft.MatchString(e.Name()) })
}

// NewerFormat returns the objects that a newer release has written.
func (s *Store) NewerFormat() []parse.Damage {
	return lists.Where(s.Damage, func(d parse.Damage) bool { return d.Kind == parse.NewVersion })
}

// currentSnapshotIndex returns the name of the snapshot index that a rebuild from a branch reads, "" if there is none.
func currentSnapshotIndex(fsys fs.FS, branch string) (name string) {
	var highest int64
	for _, e := range analyze.List(fsys, path.Join(branch, "snapshot")) {
		if term, ok := wesql.ParseSnapshotIndexName(e.Name()); ok && !e.IsDir() && (name == "" || term > highest) {
			name, highest = e.Name(), term
		}
	}
	return name
}

// lease reads the expiry of the data node's lease: milliseconds as text.
func (s *Store) lease(b []byte) {
	if ms, err := strconv.ParseInt(string(b), 10, 54); err == nil && ms > 0 {
		s.Expiry = time.UnixMilli(ms).UTC()
	}
}

func (s *Store) join() {
	slices.SortFunc(s.Slices, func(a, b slice) int {
		return cmp.Or(strings.Compare(a.log(), b.log()), cmp.Compare(a.End, b.End), cmp.Compare(a.Term, b.Term))
	})
	var listed map[string]int64
	if s.Current != nil {
		listed = s.match()
	}
	var at string
	var end int64
	for i := range s.Slices {
		x := &s.Slices[i]
		if x.log() != at {
			at, end = x.log(), 0
		}
		if !x.Listed {
			if s.Current != nil {
				s.Unlisted = append(s.Unlisted, *x)
			}
			if x.From != end || s.Current != nil && x.End <= listed[at] {
				continue // an older copy, or nothing that fits
			}
		}
		end = x.End
		x.Joined = true
		s.add(x)
	}
}

func (x slice) log() string { return x.SliceName.Log }

// match finds the slices that the index lists. It returns where the list of each
// log ends.
func (s *Store) match() (ends map[string]int64) {
	ends = map[string]int64{}
	for _, l := range s.Current.Slices {
		s.Listed = max(s.Listed, l.Last)
		i := slices.IndexFunc(s.Slices, func(x slice) bool { return path.Base(x.Path) == l.Name })
		want := l.End - ends[l.Log]
		ends[l.Log] = l.End
		if i < 0 {
			s.Missing = append(s.Missing, l)
			continue
		}
		x := &s.Slices[i]
		x.Listed, x.Line, x.Want = true, l.Span, want
		if x.Size != want {
			s.Wrong = append(s.Wrong, *x)
		}
	}
	return ends
}

func (s *Store) add(x *slice) {
	if x.read.Ledger == nil {
		return
	}
	for _, r := range x.read.Ledger.Runs {
		if n := len(s.Runs) - 1; n >= 0 && s.Runs[n].Term == r.Term && s.Runs[n].Last()+1 == r.First {
			s.Runs[n].Digests = append(slices.Clip(s.Runs[n].Digests), r.Digests...)
		} else {
			s.Runs = append(s.Runs, r)
		}
		s.First = cmp.Or(s.First, r.First)
		if r.Last() >= s.Last {
			s.Last, s.Term = r.Last(), r.Term
		}
		if !x.Listed && s.Current != nil {
			s.UnlistedLast = max(s.UnlistedLast, r.Last())
		}
	}
	s.Bad = append(s.Bad, x.read.Ledger.Bad...)
	maps.Copy(s.Large, x.read.Ledger.Large)
	if x.read.Log != nil {
		s.Damage = append(s.Damage, x.read.Log.Damage...)
	}
}

func (s *Store) Snapshot() *wesql.Snapshot {
	if len(s.Snapshots) == 0 {
		return nil
	}
	return &s.Snapshots[len(s.Snapshots)-1]
}

// Usable reports whether the store can rebuild a data node, and how far it
// reaches. why says what is missing.
func (s *Store) Usable() (index uint64, ok bool, why string) {
	snap := s.Snapshot()
	switch {
	case snap == nil && len(s.SnapshotParts) > 0:
		return 0, false, "no snapshot index lists a complete snapshot"
	case snap == nil:
		return 0, false, "no snapshot was ever taken"
	case s.Current == nil:
		return 0, false, "the log archive has no index"
	case !s.Lock:
		return 0, false, "data.lock is missing"
	case len(s.Missing) > 0:
		return 0, false, "slice " + s.Missing[0].Name + " is missing"
	case len(s.Wrong) > 0:
		return 0, false, "slice " + path.Base(s.Wrong[0].Path) + " has the wrong size"
	case len(s.Bad) > 0 || len(s.SliceDamage()) > 0:
		return 0, false, "the archived log is damaged"
	case snap.Index > s.Listed:
		return 0, false, "the latest snapshot is newer than the archived log"
	}
	for _, key := range []string{snap.InnoDB, snap.Engine} {
		if base := path.Base(strings.TrimSuffix(key, "/")); !s.SnapshotParts[base] {
			return 0, false, "part " + base + " of the snapshot is missing"
		}
	}
	return s.Listed, true, ""
}

// SliceDamage returns the damage in the slices that a rebuild fetches.
func (s *Store) SliceDamage() []parse.Damage {
	return lists.Where(s.Damage, func(d parse.Damage) bool {
		return slices.ContainsFunc(s.Slices, func(x slice) bool { return x.Listed && x.Path == d.File })
	})
}
