package backups

import (
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// isArchiveOfServer reports whether a data directory in an archive is a source of the only server that was provided as a
// directory or a bundle. Names cannot tell that, so the two are analyzed: no member of a cluster becomes a source.
func (f *Folder) isArchiveOfServer(ctx context.Context, e *pathlist.Entry) bool {
	if e.System() != "cowsql" || e.In.Archive == nil || !e.IsAlone() {
		return false
	}
	var sources []analyze.Source
	if server, where := f.onlyServer(ctx, e.System()); server != nil && !isNamedLikePeer(e.In.Path(), where) {
		sources = append(sources, server.Source())
	} else if !f.hasOnlyEmptyServer(e.Directories[0].Product) {
		return false
	}
	archive, err := e.Isolate(ctx, "", nil)
	if err != nil { // the analysis of the member reports it
		return false
	}
	archive.WithoutDigests()
	archive.BackupSet = &analyze.BackupSet{}
	sources = append(sources, archive)
	result, err := pipeline.Run(ctx, sources, systems.All(), analyze.Options{System: e.System()})
	if err != nil || len(result.Clusters) != 1 {
		return false
	}
	c := result.Clusters[0]
	return len(c.Nodes) == len(sources) && len(c.Sources) > 0
}

// onlyServer returns the input and the path of the only unpacked member or bundle, nil if there are none or several.
func (f *Folder) onlyServer(ctx context.Context, system string) (*pathlist.Input, string) {
	unpacked := lists.Where(f.Members, func(m *pathlist.Entry) bool { return m.System() == system && m.In.Archive == nil })
	bundled := lists.Where(f.List.Inputs, func(in *pathlist.Input) bool { return in.Stored != nil })
	switch {
	case len(unpacked)+len(bundled) != 1:
		return nil, ""
	case len(bundled) == 1:
		name := bundled[0].Stored.From.Path
		return bundled[0], strings.TrimSuffix(name, filepath.Ext(name))
	}
	in, err := unpacked[0].Isolate(ctx, "", nil)
	if err != nil { // the analysis of the member reports it
		return nil, ""
	}
	in.WithoutDigests()
	return in, unpacked[0].Path
}

// hasOnlyEmptyServer reports whether there is no member, and a path is the directory of a server that has lost its database.
func (f *Folder) hasOnlyEmptyServer(product string) bool {
	return len(f.Members) == 0 && slices.ContainsFunc(f.List.Inputs, func(in *pathlist.Input) bool { return in.HasLostDatabase(product) })
}

// isNamedLikePeer reports whether two paths count hosts, as n2.tar and n1 do.
func isNamedLikePeer(archive, server string) bool {
	archive = path.Clean(filepath.ToSlash(archive))
	server = path.Clean(filepath.ToSlash(server))
	return pathlist.IsPeer(archive, server) || pathlist.IsPeer(path.Base(archive), path.Base(server))
}

// IsOfServer reports whether the content of a backup shows that it is a source of the only server.
func (f *Folder) IsOfServer(b *Backup) bool { return slices.Contains(f.serverArchives, b.Entry) }
