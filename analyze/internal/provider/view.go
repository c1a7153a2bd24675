package provider

import (
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// IsSameView reports whether two nodes have saved the same Primary Component.
func IsSameView(a, b *galera.ViewFile) bool { return a != nil && b != nil && a.Same(&b.View) }

// AbsentMembers returns the members of a view that wrote none of the files. Only its own gvwstate.dat
// identifies a node as a member, and brings it back as that member (galera gcomm/src/pc.cpp PC).
func AbsentMembers(view *galera.ViewFile, files []*galera.ViewFile) []galera.ViewMember {
	if view == nil {
		return nil
	}
	return lists.Where(view.Members, func(m galera.ViewMember) bool {
		return !slices.ContainsFunc(files, func(f *galera.ViewFile) bool { return f != nil && f.MyUUID.SameProcess(m.UUID) })
	})
}
