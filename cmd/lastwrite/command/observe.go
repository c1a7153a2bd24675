package command

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/internal/input/hostlog"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// Observe implements analyze.ObservingSource. The logs of the machine belong to a directory
// only if it is the server's own, and not a copy.
func (in *input) Observe(dir, product string, logs []string) (h analyze.Host) {
	if in.tree.Kind() != source.Directory && in.withoutData.Family == "" {
		return h
	}
	h.Running, h.Opened = in.tree.HeldByServer(dir)
	h.Starting = h.Running && in.tree.IsRecoveringPosition(dir)
	if in.container != nil {
		h = in.container.Observe(h)
		h.Facts.Transfer = in.container.SampleTransfer(os.DirFS(in.Path()))
		if storage, err := hostfacts.StatStorage(filepath.Join(in.Path(), filepath.FromSlash(dir))); err == nil {
			storage.ReadOnly = in.container.IsReadOnly // the helper's own mount always is
			h.Facts.Storage = storage
		}
		return h
	}
	root, data, ok := in.env.belowRoot(filepath.Join(in.Path(), filepath.FromSlash(dir)))
	if !ok || !in.tree.HasHostParts() && !collect.IsServerPlace(os.DirFS(root), data) {
		return h
	}
	h.Stopped, h.Logs = !h.Running, map[string][]byte{}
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

// belowRoot is like onMachine, but keeps the links in the path, so the directory need not exist.
func (env Env) belowRoot(dir string) (root, below string, ok bool) {
	absolute, err := filepath.Abs(dir)
	if err == nil {
		below, err = filepath.Rel(env.Root, absolute)
	}
	if err != nil || below == "." || !filepath.IsLocal(below) {
		return env.onMachine(dir)
	}
	return env.Root, filepath.ToSlash(below), true
}

// openWithoutData returns an input without files for a server's directory that holds no database, and nil for any other path.
func openWithoutData(env Env, arg argument, o *inputOptions) *input {
	if !o.makesBundle || o.container != nil || env.Root == "" {
		return nil
	}
	place, ok := collect.WithoutData(env.Root, arg.path)
	if !ok {
		return nil
	}
	return &input{env: env, name: arg.name, tree: source.List(arg.path, nil, nil, fs.ErrNotExist), withoutData: place}
}

// MissingData names the server of an input from openWithoutData.
func (in *input) MissingData() (family, product string) {
	return in.withoutData.Family, in.withoutData.Product
}
