package ondisk

import (
	"archive/tar"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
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

// DeniedMessage says with which words a server ends that may not write to a file, ""
// for files that it can do without (measured with MariaDB 10.11).
func DeniedMessage(name string) string {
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
	case ariaLogFile.MatchString(name):
		return fmt.Sprintf("File '%s' not found (Errcode: 13 \"Permission denied\")", name)
	}
	return ""
}

// findDeniedFiles looks for files that the server may not use, because of their owner or their mode.
func (m *Reader) findDeniedFiles() {
	count, infos, isProtected := map[owner]int{}, map[string]fs.FileInfo{}, true
	for _, name := range m.FilesIn(m.Data) {
		if info, err := fs.Stat(m.FS, m.Layout.DataFile(name)); DeniedMessage(name) != "" && err == nil {
			infos[name] = info
			count[ownerOf(info)]++
			isProtected = isProtected && info.Mode()&0o200 == 0 // a copy is often write-protected as a whole
		}
	}
	server := serverOf(count)
	like := m.fileOf(server, infos)
	top, err := fs.Stat(m.FS, m.Data) // the directories of an archive, or those made for a copy, do not tell their owners
	keepsDirectoryOwners := err == nil && server.uid != 0 && ownerOf(top).uid == server.uid
	var foreign, readOnly []Obstacle
	for _, need := range m.neededAccess() {
		file := m.Layout.DataFile(need.name)
		info, err := fs.Stat(m.FS, file)
		if err != nil || info.Sys() == nil || server.permissions(info)&need.bits == need.bits { // without Sys, the mode is made up
			continue
		}
		o := Obstacle{Error: need.refusal, At: parse.Span{File: file}, Quote: fmt.Sprintf("mode %04o", info.Mode().Perm())}
		switch uid := ownerOf(info).uid; {
		case info.IsDir() && !keepsDirectoryOwners:
		case uid == server.uid:
			o.ReadOnly, o.AllFiles = true, isProtected
			readOnly = append(readOnly, o)
		case uid != server.uid && server.uid != 0:
			o.Like, o.Tree = like, true
			o.Quote += fmt.Sprintf(", owned by user %d; %s is owned by user %d", uid, path.Base(like), server.uid)
			foreign = append(foreign, o)
		}
	}
	m.Obstacles = slices.Concat(m.Obstacles, summarize(foreign), summarize(readOnly))
	if err == nil && server.uid == 0 {
		m.findRestoreByRoot(ownerOf(top), infos)
	}
}

// findRestoreByRoot is for files that are all root's. A restore into the server's empty directory leaves only that with the right owner.
func (m *Reader) findRestoreByRoot(ofDirectory owner, infos map[string]fs.FileInfo) {
	const name, readWrite = "ibdata1", 6
	info := infos[name]
	if ofDirectory.uid == 0 || info == nil || info.Sys() == nil || ofDirectory.permissions(info)&readWrite == readWrite {
		return
	}
	if user, _ := m.Layout.resolveStart(m.FS).Settings.Last("user"); user.Value == "root" || user.Value == "0" {
		return
	}

	m.Obstacles = append(m.Obstacles, Obstacle{
		Error: DeniedMessage(name), At: parse.Span{File: m.Layout.DataFile(name)}, Like: m.Data, Tree: true, AllFiles: true,
		Quote: fmt.Sprintf("owned by root, like all files; the directory is owned by user %d", ofDirectory.uid),
	})
}

// summarize returns one obstacle for all that have one fix: the first that ends a start, if any does.
func summarize(all []Obstacle) []Obstacle {
	if len(all) == 0 {
		return nil
	}
	first := all[max(slices.IndexFunc(all, func(o Obstacle) bool { return o.Error != "" }), 0)]
	first.Quote += prose.If(len(all) > 1, "; %d files are affected", len(all))
	return []Obstacle{first}
}

// permissions returns the bits of a file's mode that apply to a user, as the lowest three.
func (o owner) permissions(info fs.FileInfo) fs.FileMode {
	switch of := ownerOf(info); {
	case of.uid == o.uid:
		return info.Mode() >> 6
	case of.gid == o.gid:
		return info.Mode() >> 3
	}
	return info.Mode()
}

// An access is the permission that the server needs for a path of the data directory.
type access struct {
	name    string
	bits    fs.FileMode
	refusal string // without it; "" if only statements fail
}

// neededAccess lists the server's own files, and those of tables (measured with MariaDB 10.11).
func (m *Reader) neededAccess() []access {
	const read, readWrite, all = 4, 6, 7
	const errno13 = `(Errcode: 13 "Permission denied")`
	needs := []access{{".", all, errno13}, {"mysql", all, NoWsrepSchema}}
	databases, index := map[string]bool{"mysql": true}, m.BinlogIndex()
	newestBinlog, _ := m.newestBinlog(index)
	for _, file := range slices.Sorted(maps.Keys(m.DataSizes())) {
		dir, extension := path.Dir(file), path.Ext(file)
		table := strings.TrimSuffix(file, extension)
		isDefined := m.Has(m.Layout.DataFile(DefinitionOf(table))) || m.Has(m.Layout.DataFile("mysql.ibd"))
		switch {
		case dir == "." && DeniedMessage(file) != "":
			needs = append(needs, access{file, readWrite, DeniedMessage(file)})
		case m.Layout.DataFile(file) == index:
			needs = append(needs, access{file, readWrite, fmt.Sprintf("File './%s' not found %s", file, errno13)})
		case m.Layout.DataFile(file) == newestBinlog:
			needs = append(needs, access{file, read, fmt.Sprintf("File './%s' not found %s", file, errno13)})
		case strings.Count(file, "/") != 1 || !isDefined || !slices.Contains(tableExtensions, extension):
		case slices.Contains(privilegeTables, table):
			needs = append(needs, access{file, read, "Fatal error: Can't open and lock privilege tables"})
		case strings.HasPrefix(file, "mysql/wsrep_") && extension == ".ibd":
			needs = append(needs, access{file, readWrite, NoWsrepSchema})
		case !HoldsRows(table):
		case extension == ".frm":
			needs = append(needs, access{file, read, ""})
		default:
			needs = append(needs, access{file, readWrite, ""})
			if !databases[dir] {
				needs, databases[dir] = append(needs, access{dir, all, ""}), true
			}
		}
	}
	return needs
}

var tableExtensions = []string{".frm", ".ibd", ".MYD", ".MYI", ".MAD", ".MAI"}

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
func (m *Directory) fileOf(o owner, infos map[string]fs.FileInfo) string {
	like := ""
	for name, info := range infos {
		file := m.Layout.DataFile(name)
		first := path.Base(like) != "ibdata1" && file < like
		if ownerOf(info) == o && (like == "" || name == "ibdata1" || first) {
			like = file
		}
	}
	return like
}

// NoWsrepSchema ends a start that cannot open the tables mysql.wsrep_* (measured with MariaDB 10.11).
const NoWsrepSchema = "WSREP: Failed to init wsrep schema"
