package galera

import (
	"archive/tar"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// An owner is whom a file belongs to, by number.
type owner struct{ uid, gid int }

func ownerOf(info fs.FileInfo) owner {
	h, err := tar.FileInfoHeader(info, "")
	if err != nil {
		return owner{}
	}
	return owner{h.Uid, h.Gid}
}

// denied says with which words a server ends that may not write to a file, ""
// for files that it can do without (measured with MariaDB 10.11).
func denied(name string) string {
	switch kind := galera.ParseName(name).Kind; {
	case kind == galera.KindState:
		return "WSREP: Could not open state file for writing"
	case kind == galera.KindCache:
		return "WSREP: Failed to open file"
	case kind == galera.KindSystemTablespace:
		return fmt.Sprintf("InnoDB: The data file './%s' must be writable", name)
	case kind == galera.KindRedoLog || kind == galera.KindUndoTablespace:
		return "InnoDB: Operating system error number 13 in a file operation."
	case kind == galera.KindCoordinatorLog:
		return "Can't init tc log"
	case name == "aria_log_control":
		return "Got error 'Can't open file' when trying to use aria control file"
	case strings.HasPrefix(name, "aria_log."):
		return fmt.Sprintf("File '%s' not found (Errcode: 13 \"Permission denied\")", name)
	}
	return ""
}

// findOwners looks for files of another user than the server: somebody edited or made
// them as root, and the server may not write to them.
func (m *model) findOwners() {
	count := map[owner]int{}
	infos := map[string]fs.FileInfo{}
	for _, name := range m.in(m.Data) {
		info, err := fs.Stat(m.FS, m.Layout.data(name))
		if denied(name) == "" || err != nil {
			continue
		}
		infos[name] = info
		count[ownerOf(info)]++
	}
	server := serverOf(count)
	like := m.fileOf(server, infos)
	var foreign []obstacle
	for _, name := range m.in(m.Data) {
		info, file := infos[name], m.Layout.data(name)
		if info == nil {
			continue
		}
		o, mode := ownerOf(info), info.Mode()
		if o.uid == server.uid || o.gid == server.gid && mode&0o020 != 0 || mode&0o002 != 0 {
			continue
		}
		foreign = append(foreign, obstacle{
			Error: denied(name), At: parse.Span{File: file}, Like: like,
			Quote: fmt.Sprintf("mode %04o, owned by user %d; %s is owned by user %d", mode.Perm(), o.uid, path.Base(like), server.uid),
		})
	}
	if len(foreign) > count[server] { // then the tables are, too
		foreign = []obstacle{{
			Error: foreign[0].Error, At: foreign[0].At, Like: like, Tree: true,
			Quote: fmt.Sprintf("%s; so are %d more", foreign[0].Quote, len(foreign)-1),
		}}
	}
	m.Obstacles = append(m.Obstacles, foreign...)
}

// serverOf tells whom the server runs as: the owner of most files. Root counts only if
// nobody else has any: no server that runs as root makes files of others, but whoever
// puts a backup back as root leaves few of the server's own.
func serverOf(count map[owner]int) owner {
	var server owner
	most := 0
	for o, n := range count {
		first := n == most && (o.uid < server.uid || o.uid == server.uid && o.gid < server.gid)
		if o.uid != 0 && (n > most || first) {
			server, most = o, n
		}
	}
	return server
}

// fileOf returns a file of an owner, the system tablespace if it is one.
func (m *model) fileOf(o owner, infos map[string]fs.FileInfo) string {
	like := ""
	for name, info := range infos {
		file := m.Layout.data(name)
		first := path.Base(like) != "ibdata1" && file < like
		if ownerOf(info) == o && (like == "" || name == "ibdata1" || first) {
			like = file
		}
	}
	return like
}
