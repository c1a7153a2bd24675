package collect

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lastwrite/lastwrite/kit/crash"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/private"
	"github.com/lastwrite/lastwrite/kit/progress"
)

// Options apply to all targets of a run.
type Options struct {
	Data     bool     // copy the files that a repair or an extract needs
	AllData  bool     // copy all data files
	Paths    []string // that the targets were made with, for the manifest
	Programs []string // builds of this program; each target gets the first one for its architecture
	Named    []string // those of them that --program has named, for the manifest
	Prompts  bool     // there is a terminal on which a client can ask for a password

	CheckPages time.Duration // how long each target may check the tables of a stopped Galera node

	Done    func(Record)         // called when a target is finished
	Waiting func(names []string) // called regularly with the targets that are not
	Meter   *progress.Meter      // paused while a client may ask for a password

	// Outdated is called once the bundles are written, and returns the nodes that were read before the cluster changed.
	// Their targets are read again, between Rereading and a call of Reread for each.
	Outdated  func() []string
	Rereading func(targets []string)
	Reread    func(Record)

	// WantsData is called once the bundles are written, if the connections to all their hosts are still open.
	// If it returns true, the collection also gets the files, as with Data.
	WantsData func() bool
	Fetched   func(Record) // called when the files of a target have arrived, or have not

	login    *sync.Mutex // held during a login that may ask for a password
	programs *programSet
}

// A Target is a host, pod or container to collect from.
type Target struct {
	record  Record
	request request

	isPatient bool // ssh gets the long timeout
	upload    *upload
	open      *session // whose agent waits for a second request

	// inspect returns the state of the target's container, nil on a host.
	inspect func(ctx context.Context) *Container

	// connect returns the command line that runs the bootstrap script on the target, and a
	// function that removes what it created for that.
	connect func(ctx context.Context, prompts bool) (argv []string, release func() error, err error)
}

const (
	maxParallel   = 32
	waitingPeriod = 10 * time.Second
)

// Run collects from the targets into dir, which is new or an earlier collection. A target
// that fails is recorded and does not stop the others. If no node was collected, or ctx
// ends before all have answered, nothing is written.
func Run(ctx context.Context, dir string, targets []Target, o Options) (*Manifest, error) {
	manifest, targets, err := prepare(dir, targets)
	if err != nil {
		return nil, err
	}
	parent := filepath.Dir(filepath.Clean(dir))
	if len(manifest.Targets) > 0 {
		parent = dir
	}
	staging, err := os.MkdirTemp(parent, ".lastwrite-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(staging)
	o.programs = &programSet{names: o.Programs}
	defer o.programs.close()
	defer endOpenSessions(ctx, targets)

	records := collectAll(ctx, staging, targets, o)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	manifest.Targets = lists.Where(manifest.Targets, func(old Record) bool {
		return !slices.ContainsFunc(records, func(r Record) bool { return r.Name == old.Name })
	})
	manifest.Targets = append(manifest.Targets, records...)
	manifest.Programs = lists.Distinct(slices.Concat(o.Named, manifest.Programs), func(p string) string { return p })
	manifest.Paths = lists.Distinct(slices.Concat(manifest.Paths, o.Paths), func(p string) string { return p })
	if len(manifest.Nodes()) == 0 {
		return manifest, nil
	}
	if err := checkNames(manifest.Nodes()); err != nil {
		return nil, err
	}
	if err := publish(dir, staging, manifest, records); err != nil {
		return nil, err
	}
	if err = rereadOutdated(ctx, dir, staging, manifest, targets, o); err == nil {
		err = offerData(ctx, dir, staging, manifest, targets, o)
	}
	private.HandOverTree(dir)
	return manifest, err
}

// prepare returns the manifest that the targets are added to, and the targets that it does
// not have yet. Evidence is never replaced.
func prepare(dir string, targets []Target) (*Manifest, []Target, error) {
	manifest, err := Open(dir)
	if err != nil {
		return nil, nil, err
	}
	if manifest == nil {
		if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) {
			return nil, nil, fmt.Errorf("%s exists and is not a collection; choose a new directory", dir)
		}
		manifest = &Manifest{Schema: schema}
	}
	var added []Target
	for i, t := range targets {
		name := t.record.Name
		t.isPatient = len(manifest.Targets) > 0 // a second attempt must also reach a host on a bad network
		if slices.ContainsFunc(targets[:i], func(o Target) bool { return o.record.Name == name }) {
			return nil, nil, fmt.Errorf("two targets have the name %s; write NAME=[USER@]HOST to name them", name)
		}
		if !slices.ContainsFunc(manifest.Targets, func(r Record) bool { return r.Name == name && r.Error == "" }) {
			added = append(added, t)
			continue
		}
		// One flag names all pods of a stateful set, also when only some are retried.
		if !slices.ContainsFunc(manifest.Failed(), func(r Record) bool { return r.Transport == Kubernetes && r.Address == t.record.Address }) {
			return nil, nil, fmt.Errorf("%s has %s already; to collect it again, choose a new directory", dir, name)
		}
	}
	return manifest, added, nil
}

// collectAll runs all targets in parallel. Those that need a password follow one at a
// time, so that the prompts do not mix.
func collectAll(ctx context.Context, staging string, targets []Target, o Options) []Record {
	records := make([]Record, len(targets))
	needsPrompt := make([]bool, len(targets))
	var mu sync.Mutex
	o.login = new(sync.Mutex)
	pending := lists.Map(targets, func(t Target) string { return t.record.Name })
	uploads := map[string]*upload{}
	for i, name := range pending {
		targets[i].upload = &upload{phase: o.Meter.Phase("sending the program to " + name)}
		uploads[name] = targets[i].upload
	}
	run := func(i int, prompts bool) {
		r := targets[i].record
		nodes, err := targets[i].collect(ctx, filepath.Join(staging, r.Name), o, prompts)
		r.Nodes = append([]Node{}, nodes...)
		if err != nil {
			r.Error, r.Nodes = err.Error(), []Node{}
		}
		mu.Lock()
		defer mu.Unlock()
		records[i], needsPrompt[i] = r, o.Prompts && !prompts && errors.Is(err, errLogin)
		pending = slices.DeleteFunc(pending, func(name string) bool { return name == r.Name })
		if !needsPrompt[i] && (ctx.Err() == nil || errors.Is(err, errLeftBehind)) {
			o.Done(r)
		}
	}
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		var g errgroup.Group
		g.SetLimit(maxParallel)
		for i := range targets {
			g.Go(func() error {
				defer crash.Exit()
				run(i, false)
				return nil
			})
		}
		_ = g.Wait() // errors are in the records
	}()
	tick := time.NewTicker(waitingPeriod)
	defer tick.Stop()
	for waiting := true; waiting; {
		select {
		case <-finished:
			waiting = false
		case <-tick.C:
			mu.Lock()
			o.Waiting(lists.Map(pending, func(name string) string { return uploads[name].describe(name) }))
			mu.Unlock()
		}
	}
	for i := range targets {
		if needsPrompt[i] && ctx.Err() == nil {
			run(i, true)
		}
	}
	return records
}

// replaceRecords publishes later answers of targets in the place of their first. Those that failed are ignored.
func replaceRecords(dir, staging string, m *Manifest, records []Record) error {
	answered := lists.Where(records, func(r Record) bool { return r.Error == "" })
	for _, r := range answered {
		m.Targets[slices.IndexFunc(m.Targets, func(old Record) bool { return old.Name == r.Name })] = r
	}
	if err := checkNames(m.Nodes()); err != nil {
		return err
	}
	return publish(dir, staging, m, answered)
}

// publish moves the files of the new records into the collection, and the manifest last.
func publish(dir, staging string, m *Manifest, records []Record) error {
	for _, r := range records {
		for _, n := range r.Nodes {
			files := []string{n.BundleFile()}
			if n.Data {
				files = append(files, n.DataFile())
			}
			for _, name := range files {
				to := filepath.Join(dir, name)
				if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
					return err
				}
				if err := os.Rename(filepath.Join(staging, r.Name, name), to); err != nil {
					return err
				}
			}
		}
	}
	temporary := filepath.Join(staging, "."+ManifestName) // no target has such a name
	err := createFile(temporary, func(f *os.File) error {
		e := json.NewEncoder(f)
		e.SetIndent("", "  ")
		return e.Encode(m)
	})
	if err != nil {
		return err
	}
	return os.Rename(temporary, filepath.Join(dir, ManifestName))
}

// createFile writes and syncs a new file that only its owner can read.
func createFile(name string, write func(*os.File) error) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err = write(f); err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
