// Package hostlog opens the logs of a server that are outside its data directory: the files of this machine, and the
// binary journal in the copy of a host.
package hostlog

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"strings"
)

const maxLinks = 40

// A Machine is the files below the root of a machine, whose path it is. It opens only directories and regular files.
type Machine string

// Open implements fs.FS.
func (m Machine) Open(name string) (fs.File, error) {
	root, err := os.OpenRoot(string(m))
	if err != nil {
		return nil, err
	}
	defer root.Close()

	if name, err = resolveLinks(root, name); err != nil {
		return nil, err
	}
	info, err := root.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() && !info.IsDir() { // opening a pipe would block
		return nil, fs.ErrNotExist
	}
	return root.Open(name)
}

// Stat implements fs.StatFS. It also describes a file that this user may not open.
func (m Machine) Stat(name string) (fs.FileInfo, error) {
	root, err := os.OpenRoot(string(m))
	if err != nil {
		return nil, err
	}
	defer root.Close()

	if name, err = resolveLinks(root, name); err != nil {
		return nil, err
	}
	return root.Stat(name)
}

// resolveLinks follows symbolic links as the machine itself does. os.Root refuses absolute ones, such as /var/log/kolla.
func resolveLinks(machine *os.Root, name string) (string, error) {
	resolved := "/"
	for links := 0; name != ""; {
		var element string
		element, name, _ = strings.Cut(name, "/")
		next := path.Join(resolved, element)
		if next == "/proc" { // /dev/stderr would lead to the output of this program
			return "", fs.ErrNotExist
		}
		target, err := machine.Readlink("." + next)
		if err != nil { // no link; opening it reports any other error
			resolved = next
			continue
		}
		if links++; links > maxLinks {
			return "", errors.New("too many levels of symbolic links")
		}
		if name = target + "/" + name; path.IsAbs(target) {
			resolved = "/"
		}
	}
	return "." + resolved, nil
}
