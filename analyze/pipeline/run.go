package pipeline

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// A Forecaster is a Source that learns what its Sweep will take before any source is swept, to show the progress over all of them.
type Forecaster interface {
	Forecast(ctx context.Context, take func(name string) analyze.Take)
}

// A Result is what Run found.
type Result struct {
	Clusters []analyze.Cluster
	Problems []analyze.Problem // an input without nodes, files that could not be read
	Empty    []string          // inputs in which no node directory was recognised
	Aside    []string          // directories that an earlier recovery left, and that are no nodes
	// UnreadLogs could not be read to their end. The analysis knows that it has nothing of that time.
	UnreadLogs []analyze.Problem
	Read       []analyze.ReadNode
	Excerpts   []*analyze.Excerpt // the nodes without data files
}

// found is a candidate on its way to become a node.
type found struct {
	system    analyze.System
	source    int
	candidate analyze.Candidate
	name      string
	path      []string // what may name it
	reading   analyze.Reading
	stored    *analyze.StoredNode
	excerpt   *analyze.Excerpt    // there are no data files
	logs      *loghistory.History // nil for a stored node
	logInputs []loghistory.File   // its logs among the other inputs
	leftovers []*found            // of earlier recoveries on its host
}

// A run is the state of one call of Run.
type run struct {
	sources  []analyze.Source
	systems  []analyze.System
	options  analyze.Options
	all      []*found
	excerpts map[string][]*analyze.Excerpt // by family
	nodes    map[string][]*analyze.Node    // by family
	failures map[int][]UnreadFile          // by source: directories whose reading failed
	dataLess []*analyze.Node
	result   Result
}

// Run finds the node directories in all sources, reads them and judges each
// family. What cannot be read becomes a Problem; the error is for a cancelled
// context and for options that no family accepts.
func Run(ctx context.Context, sources []analyze.Source, systems []analyze.System, o analyze.Options) (result *Result, err error) {
	if slices.ContainsFunc(sources, isStored) {
		// Evidence that no parser has made can contradict itself in more ways
		// than the families look for.
		defer func() {
			if p := recover(); p != nil {
				result, err = nil, fmt.Errorf("%w: %v\nIf the bundle was not edited, this is a bug in lastwrite. Please report it", ErrEvidence, p)
			}
		}()
	}
	r := &run{sources: sources, systems: systems, options: o, excerpts: map[string][]*analyze.Excerpt{}, nodes: map[string][]*analyze.Node{}}
	r.failures = map[int][]UnreadFile{}
	if err := r.find(ctx); err != nil {
		return nil, err
	}
	if err := checkServer(o, r.all); err != nil {
		return nil, err
	}
	r.groupLeftovers()
	r.all = lists.Where(r.all, func(f *found) bool { return !r.isSuperseded(f) })
	r.attachLogInputs()
	r.nameDirectories(slices.Concat(o.Names, o.Lost, o.Running, []string{o.Choose}, slices.Collect(maps.Keys(o.Members))))
	if err := r.open(); err != nil {
		return nil, err
	}
	if err := r.read(ctx); err != nil {
		return nil, err
	}
	r.concealExcerpts()
	if err := r.judge(ctx); err != nil {
		return nil, err
	}
	return &r.result, nil
}

func (r *run) problem(where string, err error) {
	r.result.Problems = append(r.result.Problems, analyze.Problem{Path: where, Err: err})
}

// failed records that a directory of a source could not be read to the end.
func (r *run) failed(source int, dir string, err error) {
	r.problem(path.Join(r.sources[source].Path(), dir), err)
	r.failures[source] = append(r.failures[source], UnreadFile{Path: dir, Cause: err.Error(), Denied: errors.Is(err, fs.ErrPermission)})
}

// find asks all families for their directories in each source. A source in which
// none has any may be a text that somebody pasted.
func (r *run) find(ctx context.Context) error {
	systems := lists.Where(r.systems, func(s analyze.System) bool { return r.options.System == "" || r.options.System == s.Name() })
	for i, src := range r.sources {
		if dumpOf(src) != nil {
			continue
		}
		if stored, ok := src.(analyze.StoredSource); ok {
			kept, problems := recallable(stored, i, r.systems, r.options)
			r.all, r.result.Problems = append(r.all, kept...), append(r.result.Problems, problems...)
			r.all = append(r.all, storedExcerpts(src, i, r.systems, r.options)...)
			continue
		}
		var dirs []string
		chosen, err := directoriesOf(src, systems)
		if err != nil {
			r.problem(src.Path(), err)
		}
		for _, d := range chosen {
			if sys := lists.First(systems, func(s analyze.System) bool { return s.Name() == d.System }); sys != nil {
				r.all = append(r.all, &found{system: sys, source: i, candidate: d.Candidate, name: d.Name})
				dirs = append(dirs, path.Join(d.Dir, d.Data))
			}
		}
		if err := src.Found(dirs); err != nil {
			return err
		}
		if len(dirs) > 0 {
			continue
		}
		excerpts, err := r.recognised(ctx, i)
		if err != nil {
			r.problem(src.Path(), err)
		}
		if len(excerpts) == 0 && len(r.failures[i]) == 0 { // else the failure is the cause
			r.result.Empty = append(r.result.Empty, src.Path())
		}
		r.all = append(r.all, excerpts...)
	}
	return nil
}

// open lets each family say what it wants to read of its directories, and brings
// back what a bundle has of them. After it, all holds what is still to be read:
// excerpts are complete.
func (r *run) open() error {
	var readable []*found
	for _, f := range r.all {
		f.readAsListing(r.sources[f.source])
		if f.excerpt != nil {
			f.excerpt.Name = f.name
			f.excerpt.System = f.system.Name()
			r.result.Excerpts = append(r.result.Excerpts, f.excerpt)
			r.excerpts[f.system.Name()] = append(r.excerpts[f.system.Name()], f.excerpt)
			continue
		}
		var err error
		if f.hasNoData() {
			f.reading = dataLessReading{f}
		} else if f.reading, err = r.openReading(f); err != nil {
			return err
		}
		if err := f.recall(); err != nil {
			r.problem(r.sources[f.source].Path(), err)
			r.failures[f.source] = append(r.failures[f.source], UnreadFile{Path: f.candidate.Dir, Cause: "its evidence in the bundle is damaged"})
			continue
		}
		readable = append(readable, f)
	}
	r.all = readable
	return nil
}

// read passes over each source once, for all directories in it, and makes nodes of
// them.
func (r *run) read(ctx context.Context) error {
	leftovers, err := r.openLeftovers()
	if err != nil {
		return err
	}
	for i, src := range r.sources {
		if f, ok := src.(Forecaster); ok && !isStored(src) {
			f.Forecast(ctx, takeFor(slices.Concat(leftovers, r.all), i))
		}
	}
	for i, src := range r.sources {
		if isStored(src) {
			continue
		}
		err := src.Sweep(ctx, takeFor(slices.Concat(leftovers, r.all), i))
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			r.failed(i, ".", err)
		}
	}
	for _, f := range r.all {
		r.readLogs(ctx, f)
		n, err := f.reading.Finish(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			r.failed(f.source, f.candidate.Dir, err)
		}
		if n != nil {
			f, n = r.chooseDirectory(ctx, f, n)
			r.reportUnreadLogs(f)
			r.doWithoutLogs(f)
			where := path.Join(r.sources[f.source].Path(), f.candidate.Dir)
			n.Input, n.Path, n.Dir, n.Host = f.source, where, f.candidate.Dir, r.options.Host
			n.Bundled = f.stored != nil
			n.IsRecalled = n.Bundled
			n.Running = n.Observed.IsUp()
			if backups, ok := r.sources[f.source].(analyze.BackupSource); ok {
				n.BackupSet = backups.BackupSetOf(path.Join(f.candidate.Dir, f.candidate.Data))
			}
			if f.hasNoData() {
				r.dataLess = append(r.dataLess, n)
			} else {
				r.nodes[f.system.Name()] = append(r.nodes[f.system.Name()], n)
			}
			r.result.Read = append(r.result.Read, analyze.ReadNode{System: f.system.Name(), Candidate: f.candidate, Reading: f.reading, Node: n})
		}
	}
	return nil
}

// judge makes the clusters. One that only excerpts show is a part of the cluster of
// the directories where there is one of these, and it fits.
func (r *run) judge(ctx context.Context) error {
	for _, sys := range r.systems {
		var partial, clusters []analyze.Cluster
		if list := r.excerpts[sys.Name()]; len(list) > 0 {
			partial = sys.JudgeExcerpts(list, r.options.Of(sys))
		}
		if list := r.withoutOutdatedDirectories(ctx, r.nodes[sys.Name()]); len(list) > 0 {
			adoptSeparateLogs(list, r.excerpts[sys.Name()])
			var err error
			if clusters, err = sys.Judge(ctx, list, r.options.Of(sys)); err != nil {
				return err
			}
		}
		if len(clusters) == 1 {
			partial = slices.DeleteFunc(partial, func(c analyze.Cluster) bool {
				return join(&clusters[0], withoutUnplacedLogs(c, r.excerpts[sys.Name()], &clusters[0]), r.options.Lost)
			})
			r.observeLogOnlyNodes(&clusters[0])
		}
		r.result.Clusters = slices.Concat(r.result.Clusters, partial, clusters, r.judgeDumps(sys))
	}
	r.addDataLessNodes()
	unread := r.unreadPlaces()
	for i := range r.result.Clusters {
		c := &r.result.Clusters[i]
		c.Units = r.systems[slices.IndexFunc(r.systems, func(s analyze.System) bool { return s.Name() == c.System })].Units()
		withoutFormerDirectories(c)
		withoutExchangedNames(c)
		r.withoutNestedCopies(c)
		weighNewerFormats(c)
		noteUntestedReleases(c)
		withoutUnread(c, unread)
		if len(r.options.Earlier) == 0 { // the status of a confirmation is about the recovery
			reportRestartFaults(c)
		}
		diagnoseStarts(c)
		reportCorruption(c)
		reportDifferentRows(c)
		demoteLaggards(c)
		weighBackups(c, r.options.Omitted)
		weighLeftovers(c)
		r.doubtDuplicates(ctx, c)
		balances := gate(c)
		if r.options.Choose == "" {
			orderChoices(c)
			demoteOptionsThatKeepLess(c, balances)
			orderSides(c)
		}
		c.ID = fmt.Sprintf("%s-%d", c.System, i+1)
		analyze.SortMoments(c.Timeline)
	}
	return nil
}

// ErrEvidence says that the evidence in a bundle contradicts itself.
var ErrEvidence = errors.New("the evidence in a bundle contradicts itself")

func isStored(s analyze.Source) bool {
	_, ok := s.(analyze.StoredSource)
	return ok
}

// recallable returns the nodes of a stored source that the systems know.
func recallable(src analyze.StoredSource, number int, systems []analyze.System, o analyze.Options) (out []*found, problems []analyze.Problem) {
	for _, n := range src.Stored() {
		i := slices.IndexFunc(systems, func(s analyze.System) bool { return s.Name() == n.System })
		switch {
		case o.System != "" && o.System != n.System:
		case i < 0:
			problems = append(problems, analyze.Problem{Path: src.Path(), Err: fmt.Errorf("%s is a node of the family %q, which this version "+
				"does not support", n.Name, n.System)})
		default:
			out = append(out, &found{system: systems[i], source: number, candidate: n.Candidate, stored: &n})
		}
	}
	return out, problems
}

// recall brings back what was read of a stored node.
func (f *found) recall() error {
	if f.stored == nil {
		return nil
	}
	if err := f.reading.Recall(f.stored.Evidence); err != nil {
		return fmt.Errorf("%s: the evidence is damaged: %w", f.stored.Name, err)
	}
	return nil
}

// takeFor routes the files of one source to the candidates in whose directory
// they lie.
func takeFor(all []*found, source int) func(string) analyze.Take {
	byDir := map[string][]int{}
	isLog := map[int]func(string) bool{}
	for i, f := range all {
		if f.source == source {
			isLog[i] = f.logMatcher()
			byDir[f.candidate.Dir] = append(byDir[f.candidate.Dir], i)
		}
	}
	return func(name string) analyze.Take {
		mine := byDir["."]
		for dir := path.Dir(name); dir != "." && dir != "/"; dir = path.Dir(dir) {
			mine = append(mine[:len(mine):len(mine)], byDir[dir]...)
		}
		slices.Sort(mine)
		for _, i := range mine {
			rel := name
			if dir := all[i].candidate.Dir; dir != "." {
				rel = strings.TrimPrefix(name, dir+"/")
			}
			if take := all[i].reading.Take(rel); take != nil {
				return take
			}
			if isLog[i] != nil && isLog[i](path.Base(rel)) {
				return passOverLog
			}
		}
		return nil
	}
}

// checkServer refuses a Server that means nothing to any of the families that
// were found.
func checkServer(o analyze.Options, all []*found) error {
	if o.Server == "" || len(all) == 0 {
		return nil
	}
	var known []string
	for _, f := range all {
		if analyze.Takes(f.system, o.Server) {
			return nil
		}
		line := fmt.Sprintf("%s accepts %s", f.system.Name(), strings.Join(f.system.Servers(), ", "))
		if len(f.system.Servers()) == 0 {
			line = fmt.Sprintf("no forecast for %s depends on the server version; omit the flag", f.system.Name())
		}
		if !slices.Contains(known, line) {
			known = append(known, line)
		}
	}
	return fmt.Errorf("--server %s: %s\nit takes a version; to read hosts, use lastwrite collect --ssh", o.Server, strings.Join(known, "; "))
}
