package inventory

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/internal/input/hostlog"
	"github.com/lastwrite/lastwrite/internal/input/source"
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

// Observe implements analyze.ObservingSource. The logs of the machine belong to a directory
// only if it is the server's own, and not a copy.
func (in *Input) Observe(dir, product string, logs []string) (h analyze.Host) {
	if in.isolated != nil || in.Kind() != source.Directory && in.withoutData.Family == "" {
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
	if ok && (!collect.IsServerPlace(os.DirFS(root), data) || recovery.IsBindMounted(os.DirFS(root), data)) { // else a container on it is a backup job
		h.Start = containerstart.OnHost(os.DirFS(root), "/"+data)
	}
	isStandIn := slices.Contains(in.options.StandIns, in.Path())
	if isCopy := strings.HasSuffix(data, analyze.Aside) && !isStandIn; isCopy { // its server may run on another directory
		return h
	}
	if !ok || !isStandIn && !in.tree.HasHostParts() && !collect.IsServerPlace(os.DirFS(root), data) {
		if ok && in.options.OnHost {
			h.Path = "/" + data
		}
		return h
	}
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
	for _, name := range logs {
		var err error
		if h.Logs[name], err = hostlog.Tail(root, name); err != nil && !errors.Is(err, fs.ErrNotExist) && h.Facts != nil {
			h.Facts.Unknown = append(h.Facts.Unknown, name+": "+err.Error())
		}
	}
	return h
}

// leftovers names the directories that recoveries have left around a data directory. They are not read.
func (in *Input) leftovers(dir string) *analyze.Leftovers {
	names := collect.LeftoverNames(filepath.Join(in.Path(), filepath.FromSlash(dir)))
	return &analyze.Leftovers{Others: lists.Map(names, func(name string) analyze.Leftover {
		return analyze.Leftover{Name: name, Position: analyze.Position{Bound: analyze.None}}
	})}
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
