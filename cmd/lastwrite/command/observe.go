package command

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/internal/input/hostlog"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// Observe implements analyze.ObservingSource. The logs of the machine belong to a directory
// only if it is the server's own, and not a copy.
func (in *input) Observe(dir, product string, logs []string) (h analyze.Host) {
	if in.tree.Kind() != source.Directory {
		return h
	}
	h.Running, h.Opened = in.tree.HeldByServer(dir)
	h.Starting = h.Running && in.tree.IsRecoveringPosition(dir)
	if in.container != nil {
		h = in.container.Observe(h)
		if storage, err := hostfacts.StatStorage(filepath.Join(in.Path(), filepath.FromSlash(dir))); err == nil {
			storage.ReadOnly = in.container.IsReadOnly // the helper's own mount always is
			h.Facts.Storage = storage
		}
		return h
	}
	root, data, ok := in.env.onMachine(filepath.Join(in.Path(), filepath.FromSlash(dir)))
	usual := recovery.NewHost("", product, "", "", "")
	isUsualPath := strings.HasPrefix("/"+data+"/", path.Clean(usual.Data)+"/")
	if !ok || !isUsualPath && !in.tree.HasHostParts() {
		return h
	}
	h.Stopped, h.Logs = !h.Running, map[string][]byte{}
	if root == "/" {
		server := hostfacts.Server{Product: product, Dir: "/" + data}
		if h.Running {
			server.PIDs = in.tree.Holders(dir)
		}
		h.Facts, h.Logs[analyze.JournalLog] = hostfacts.Local().Read(context.Background(), server)
	}
	for _, name := range logs {
		var err error
		if h.Logs[name], err = hostlog.Tail(root, name); err != nil && !errors.Is(err, fs.ErrNotExist) && h.Facts != nil {
			h.Facts.Unknown = append(h.Facts.Unknown, name+": "+err.Error())
		}
	}
	return h
}
