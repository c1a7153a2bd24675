package serverstart

import (
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// FollowLinks follows the symbolic links in a path below the root of a host. As with readlink -m, the result need not exist.
func FollowLinks(host fs.FS, name string) string {
	target, _ := followLinks(host, name)
	return target
}

func followLinks(host fs.FS, name string) (target string, links []string) {
	const maxLinks = 40 // path_resolution(7)
	resolved, rest := "/", strings.Split(name, "/")
	for len(rest) > 0 {
		next := path.Join(resolved, rest[0])
		to, err := fs.ReadLink(host, next[1:])
		if rest = rest[1:]; err != nil || len(links) == maxLinks {
			resolved = next
			continue
		}

		if path.IsAbs(to) {
			resolved = "/"
		}
		rest = append(strings.Split(to, "/"), rest...)
		links = append(links, next[1:])
	}
	return resolved[1:], links
}

func exists(host fs.FS, name string) bool {
	_, err := fs.Stat(host, FollowLinks(host, name))
	return err == nil
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// readText returns the first bytes of a regular file, as UTF-8 with line feeds.
func readText(host fs.FS, name string, limit int64) (text string, ok bool) {
	if info, err := fs.Stat(host, name); err != nil || !info.Mode().IsRegular() {
		return "", false
	}
	f, err := host.Open(name)
	if err != nil {
		return "", false
	}
	defer f.Close()

	data, err := io.ReadAll(io.LimitReader(plain.Decoded(f), limit))
	return lineEnds.Replace(string(data)), err == nil
}
