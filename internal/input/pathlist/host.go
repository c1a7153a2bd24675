package pathlist

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// addParts adds to the data directory of a server of this machine its option files,
// and what they and links put elsewhere. A copy of such a directory stays alone.
func (o Options) addParts(ctx context.Context, tree *source.Tree) error {
	root, data, ok := o.onMachine(tree.Path())
	if !ok {
		return nil
	}
	machine, err := source.Open(ctx, root, source.Options{})
	if err != nil {
		return err
	}
	defer machine.Close()
	for _, s := range systems.All() {
		s, scattered := s.(analyze.Scattered)
		if !scattered {
			continue
		}
		if parts := s.Parts(machine.FS(), data); len(parts) > 0 {
			return tree.Beside(root, parts)
		}
	}
	return nil
}

// daemonDirectory returns the directory of a daemon of this machine for the database in it, and any other path as it is.
// Only the files around the database identify the product, and with it the unit and the logs.
func (o Options) daemonDirectory(dir string) string {
	root, below, ok := o.onMachine(dir)
	if !ok || o.OnHost {
		return dir
	}
	for _, home := range []string{"var/lib/incus", "var/lib/lxd", "var/snap/lxd/common/lxd", "var/lib/juju"} {
		if below == home+"/database/global" || below == home+"/dqlite" {
			return filepath.Join(root, filepath.FromSlash(home))
		}
	}
	return dir
}

// onMachine returns the root of the machine, and a directory of it by its path
// below that, without links.
func (o Options) onMachine(dir string) (root, below string, ok bool) {
	if o.Root == "" {
		return "", "", false
	}
	root, err := filepath.EvalSymlinks(o.Root)
	if err != nil {
		return "", "", false
	}
	if dir, err = filepath.Abs(dir); err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return "", "", false
	}
	below, err = filepath.Rel(root, dir)
	return root, filepath.ToSlash(below), err == nil && below != "." && filepath.IsLocal(below)
}

// IsServerDirectory reports whether the input is the data directory of a server of this machine.
func (in *Input) IsServerDirectory() bool { return in.tree.HasHostParts() }

// IsIdle reports whether no server has opened the tables of a data directory in the input.
// The helper of a container does not see its processes, so a container that runs is never idle.
func (in *Input) IsIdle(dir string) bool {
	if container := in.options.Container; container != nil && container.Running && !container.Restarting {
		return false
	}

	_, isOpened := in.tree.HeldByServer(dir)
	return !isOpened
}

// Observe implements analyze.ObservingSource. The logs of the machine belong to a directory
// only if it is the server's own, and not a copy.
func (in *Input) Observe(dir, product string) (h analyze.Host) {
	if !in.mayBeOnMachine() {
		return h
	}
	h.Running, h.Opened = in.tree.HeldByServer(dir)
	h.Starting = h.Running && in.tree.IsRecoveringPosition(dir)
	if in.options.Container != nil {
		h = in.options.Container.Observe(h)
		if d := in.options.Container.Definition; d != nil && in.options.Root != "" {
			h.Start = d.Resolve(os.DirFS(in.options.Root))
		}
		h.Facts.Transfer = in.options.Container.SampleTransfer(os.DirFS(in.Path()))
		if storage, err := hostfacts.StatStorage(filepath.Join(in.Path(), filepath.FromSlash(dir))); err == nil {
			storage.ReadOnly = in.options.Container.IsReadOnly // the helper's own mount always is
			h.Facts.Storage = storage
		}
		h.Leftovers = in.leftovers(dir)
		return h
	}
	root, data, ok := in.options.belowRoot(filepath.Join(in.Path(), filepath.FromSlash(dir)))
	h = in.observeMachine(dir, product, h)
	if ok && (!in.options.isServerPlace(root, data) || recovery.IsBindMounted(os.DirFS(root), data)) { // else a container on it is a backup job
		h.Start = containerstart.OnHost(os.DirFS(root), "/"+data)
		if root == "/" && in.options.OnHost && !strings.Contains(data, analyze.Aside) {
			h = collect.ObserveContainer(context.Background(), "/"+data, h)
		}
	}
	return h
}

// observeMachine adds the unit, the journal and the other facts of this machine.
func (in *Input) observeMachine(dir, product string, h analyze.Host) analyze.Host {
	root, data, ok := in.options.belowRoot(filepath.Join(in.Path(), filepath.FromSlash(dir)))
	if _, _, isOwn := in.serverPlace(dir); !isOwn {
		if ok && in.options.OnHost && !strings.HasSuffix(data, analyze.Aside) {
			h.Path = "/" + data
		}
		return h
	}
	isStandIn := slices.Contains(in.options.StandIns, in.Path())
	h.Stopped, h.Logs = !h.Running, map[string][]byte{}
	h.Leftovers = in.leftovers(dir)
	if home := strings.TrimSuffix(data, analyze.Aside); isStandIn {
		h.Leftovers.Home = "/" + home
		h.Leftovers.IsHomeOccupied = len(analyze.List(os.DirFS(root), home)) > 0
	}
	if root == "/" {
		server := hostfacts.Server{Product: product, Dir: "/" + data}
		if h.Running {
			server.PIDs = in.tree.Holders(dir)
		} else if !in.tree.HasHostParts() {
			server.MovedTo = collect.MovedTo(os.DirFS(root), data, product)
		}
		h.Facts, h.Logs[analyze.JournalLog] = hostfacts.Local().Read(context.Background(), server)
		if unit := h.Facts.Manager; unit != nil && unit.State == nodestate.Active && in.withoutData.Family != "" {
			h.Stopped = false // it runs on another directory
		}
	}
	return h
}

func (in *Input) mayBeOnMachine() bool {
	return in.isolated == nil && (in.Kind() == source.Directory || in.withoutData.Family != "")
}

// serverPlace returns the root of this machine and the path of a data directory below it, "" if it is not there.
// isOwn says that the directory is not a copy, but the one of a server, or the original that is read in its place.
func (in *Input) serverPlace(dir string) (root, data string, isOwn bool) {
	root, data, ok := in.options.belowRoot(filepath.Join(in.Path(), filepath.FromSlash(dir)))
	switch {
	case !ok || !in.mayBeOnMachine():
		return "", "", false
	case slices.Contains(in.options.StandIns, in.Path()):
		return root, data, true
	case strings.HasSuffix(data, analyze.Aside): // its server may run on another directory
		return root, data, false
	}
	return root, data, in.tree.HasHostParts() || in.options.isServerPlace(root, data)
}

// leftovers names the directories that recoveries have left next to a data directory. The analysis reads them through Parent.
func (in *Input) leftovers(dir string) *analyze.Leftovers {
	parent, own := filepath.Split(in.resolved(dir))
	names := pipeline.LeftoversIn(os.DirFS(filepath.Clean(parent)), ".", analyze.OriginalPath(own))

	var leftovers analyze.Leftovers
	for _, name := range lists.Where(names, func(name string) bool { return name != own }) {
		leftovers.Others = append(leftovers.Others, analyze.Leftover{Name: name, Position: analyze.Position{Bound: analyze.None}})
	}
	return &leftovers
}

// Parent returns the directory of this machine that has a data directory and its leftovers, nil if it cannot be opened.
func (in *Input) Parent(ctx context.Context, dir string) fs.FS {
	tree, err := source.Open(ctx, filepath.Dir(in.resolved(dir)), source.Options{})
	if err != nil {
		return nil
	}
	in.parents = append(in.parents, tree)
	return tree.FS()
}

// LostAndFound returns the content of lost+found in a directory of the input.
func (in *Input) LostAndFound(dir string) fs.FS { return in.tree.LostAndFound(dir) }

// resolved returns the absolute path of a directory of the input, behind any link.
func (in *Input) resolved(dir string) string {
	name := filepath.Join(in.Path(), filepath.FromSlash(dir))
	if absolute, err := filepath.Abs(name); err == nil {
		name = absolute
	}
	if target, err := filepath.EvalSymlinks(name); err == nil {
		name = target
	}
	return name
}

func (o Options) isServerPlace(root, data string) bool {
	if root == o.Root && o.serverPlaces != nil {
		return o.serverPlaces()(data)
	}
	return collect.IsServerPlace(os.DirFS(root), data)
}

// belowRoot is like onMachine, but keeps the links in the path, so the directory need not exist.
func (o Options) belowRoot(dir string) (root, below string, ok bool) {
	absolute, err := filepath.Abs(dir)
	if err == nil {
		below, err = filepath.Rel(o.Root, absolute)
	}
	if err != nil || below == "." || !filepath.IsLocal(below) {
		return o.onMachine(dir)
	}
	return o.Root, filepath.ToSlash(below), true
}

// MissingData names the server of a directory that holds no database.
func (in *Input) MissingData() (family, product string) {
	return in.withoutData.Family, in.withoutData.Product
}

// HasLostDatabase reports whether the input is the directory of a product's server on this machine, and holds no database.
func (in *Input) HasLostDatabase(product string) bool {
	if in.Kind() != source.Directory || in.options.Root == "" {
		return false
	}
	place, isEmpty := collect.WithoutData(in.options.Root, in.Path())
	return isEmpty && place.Product == product
}

// missingData returns the server of this machine whose directory holds no database.
func (o Options) missingData(dir string) (collect.Place, bool) {
	if !o.AdmitsMissingData || o.Container != nil || o.Root == "" {
		return collect.Place{}, false
	}
	return collect.WithoutData(o.Root, dir)
}
