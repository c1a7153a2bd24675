package plans

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const aboutOldDirectory = keptAsBackup + ". Starting it would truncate and delete files"

// replacement stops the node, and puts what repair wrote where the server looks for it.
func (d *directory) replacement() []recovery.Action {
	return slices.Concat([]recovery.Action{d.stop()}, do.Replace(d.copies()...), d.emptySchemas())
}

// copies returns the directories that repair writes for the node, the data directory first.
func (d *directory) copies() []do.Directory {
	m, h := d.model, d.model.Host()
	dirs := lists.Map(m.Homes(), func(home string) do.Directory {
		return do.Directory{
			Host: h, Path: m.Home(h, home), From: path.Join(m.Name, home),
			AboutCopy: "OUT is the output of lastwrite repair", AboutOriginal: aboutOldDirectory,
		}
	})
	dirs[0].Keys = d.left
	return dirs
}

func (d *directory) emptySchemas() []recovery.Action {
	h := d.model.Host()
	return lists.Map(emptyDirs(d.model), func(dir string) recovery.Action {
		return do.Empty{Path: path.Join(h.Data, dir), Why: "this schema has no files, so the copy does not include its directory"}.On(h)
	})
}

// clone gives a host the directories of the base, which is stopped. old are those that the host still has.
func (w *restart) clone(h *recovery.Host, old []string, isNewHost bool) []recovery.Action {
	var replaced []do.Directory
	var aside, added, keys []recovery.Action
	for _, dir := range w.clones(h, isNewHost) {
		isOther := func(home string) bool { return path.Clean(home) != path.Clean(dir.Path) }
		if others := lists.Where(old, isOther); len(others) < len(old) {
			dir.AboutCopy, dir.AboutOriginal = dir.Clone.Why, aboutOldDirectory
			replaced, old = append(replaced, dir), others
			continue
		}

		added = append(added, dir.Clone.On(dir.Host))
		for _, name := range dir.Keys {
			keys = append(keys, do.PutBack{Path: path.Join(dir.Path, name), Why: "the node keeps its own options"}.On(h))
		}
	}

	for _, home := range old { // the base has no such directory
		aside = append(aside, do.SetAside{Path: home, Why: aboutOldDirectory}.On(h))
	}
	return slices.Concat(aside, do.Replace(replaced...), added, keys)
}

// clones returns the directories of the base for another host, without what makes it the base: its server_uuid, and an
// option file in the directory. A new host has no options of its own, and takes these.
func (w *restart) clones(h *recovery.Host, isNewHost bool) []do.Directory {
	base, m := w.base.Host(), w.base
	base.Address, _, _ = strings.Cut(w.group.AddressNow(m.Own()), ":")
	places := places(w.group, base)

	data := do.Directory{Host: h, Path: h.Data}
	data.Clone = do.Clone{Source: base, SourcePath: places[0], Without: []string{"auto.cnf"}, Why: "the copy excludes the source's identity"}
	switch options := path.Base(m.ConfFile); {
	case m.ConfFile == "" || path.Dir(m.ConfFile) != m.Data:
	case isNewHost:
		data.Clone.Why += ". Afterwards change server_id and the addresses in " + options
	default:
		data.Clone.Without = append(data.Clone.Without, options)
		data.Keys = []string{options}
	}

	dirs := []do.Directory{data}
	for _, log := range places[1:] { // it lies beside the data on all hosts alike
		beside := *h
		beside.Data = log
		dirs = append(dirs, do.Directory{Host: &beside, Path: log, Clone: do.Clone{Source: base, SourcePath: log, Why: "this copies the log"}})
	}
	return dirs
}
