package collect

import (
	"archive/tar"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// A request tells the agent what to collect.
type request struct {
	Name  string   `json:"name"`
	Paths []string `json:"paths"` // none: search the machine
	Host  string   `json:"-"`     // becomes Node.Host

	Destination string `json:"destination"` // of ssh, "" for other transports
	Program     string `json:"program"`     // the path of the agent on the collecting machine

	Data      bool       `json:"data"`
	AllData   bool       `json:"all_data"`
	Container *Container `json:"container"`

	CheckPages time.Duration `json:"check_pages"` // as in Options

	// RemoveProgram makes the agent delete its file before it reads anything. Then nothing
	// is left, however the session ends.
	RemoveProgram bool `json:"remove_program"`
	// KeepsOpen makes the agent wait for another request after its answer.
	KeepsOpen bool `json:"keeps_open"`
}

// Evidence is the result of reading one data directory on its host.
type Evidence struct {
	Bundle    []byte
	Running   bool
	Unsettled bool              // files vanished while they were read, or changed although the server is not serving
	Clusters  []analyze.Cluster // as this directory alone shows them
	Files     fs.FS             // the directory as the bundle lists it
	Close     func()
}

// A Reader reads a data directory as the node of that name. container is nil on a host.
type Reader func(ctx context.Context, name, dir string, container *Container, pages analyze.PageBudget) (*Evidence, error)

// Serve is the agent: it reads a request from in, and writes the evidence of this machine
// to out. root is the root directory of the machine. It stops when in ends.
func Serve(ctx context.Context, in io.Reader, out io.Writer, root string, read Reader) error {
	if _, err := fmt.Fprintln(out, agentGreeting); err != nil {
		return err
	}
	input := json.NewDecoder(in)
	var req request
	if err := input.Decode(&req); err != nil {
		return err
	}
	if req.RemoveProgram {
		removeProgram()
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	requests := make(chan request, 1)
	go func() {
		defer cancel()
		var second request
		if input.Decode(&second) == nil {
			requests <- second
		}
		_, _ = io.Copy(io.Discard, in)
	}()

	z, err := zstd.NewWriter(out, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return err
	}
	a := &agent{request: req, root: root, read: read, out: tar.NewWriter(z)}
	if err := a.answer(ctx); err != nil {
		return err
	}

	if req.KeepsOpen {
		if err := errors.Join(a.out.Flush(), z.Flush()); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case a.request = <-requests:
		}
		if err := a.answer(ctx); err != nil {
			return err
		}
	}
	return errors.Join(a.out.Close(), z.Close())
}

// answer sends the nodes of the current request, and the end entry.
func (a *agent) answer(ctx context.Context) error {
	a.pages = pipeline.NewPageBudget(a.CheckPages)
	var failure []byte
	err := a.sendNodes(ctx)
	if err != nil {
		failure = []byte(err.Error())
	}
	if endErr := a.send(endEntry, failure); endErr != nil { // in the middle of a file: standard error has the reason
		return errors.Join(endErr, err)
	}
	return nil
}

// removeProgram deletes this program and the temporary directory that holds only it. After a
// failure the bootstrap script does that.
func removeProgram() {
	if self, err := os.Executable(); err == nil && os.Remove(self) == nil {
		_ = os.Remove(filepath.Dir(self))
	}
}

type agent struct {
	request
	root  string
	read  Reader
	pages analyze.PageBudget // for all attempts and directories together
	out   *tar.Writer

	isLocal bool // it only searches, for a command on the same machine
}

func (a *agent) sendNodes(ctx context.Context) error {
	nodes, err := a.findNodes()
	if err != nil {
		return err
	}

	for _, n := range nodes {
		if err := a.sendNode(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

// FindNodes searches the machine below root as the agent does. The nodes have only a name, made from that of the host, and a path.
// A directory that this user cannot read gives an *fs.PathError for fs.ErrPermission.
func FindNodes(root, host string) ([]Node, error) {
	return (&agent{request: request{Name: host}, root: root, isLocal: true}).findNodes()
}

// findNodes names the data directories.
func (a *agent) findNodes() ([]Node, error) {
	dirs, err := a.findDataDirs()
	if err != nil {
		return nil, err
	}

	// The server's own directory keeps the name of the host.
	machine := os.DirFS(a.root)
	secondary := lists.Map(slices.Concat(formerPlaces(machine), arbitratorPlaces(machine)), func(p Place) string { return filepath.Join(a.root, p.Dir) })
	inUse := lists.Where(dirs, func(dir string) bool { return !slices.Contains(secondary, dir) })
	return lists.Map(dirs, func(dir string) Node {
		n := Node{Name: a.Name, Path: dir}
		if len(dirs) > 1 && !slices.Equal(inUse, []string{dir}) {
			n.Name += "-" + label(dir, dirs)
		}
		return n
	}), nil
}

// findDataDirs returns the directories that hold a node. It fails if one cannot be listed:
// a target is collected completely or not at all.
func (a *agent) findDataDirs() (dirs []string, err error) {
	places := a.Paths
	if len(places) == 0 {
		for _, dir := range searchPlaces(os.DirFS(a.root)) {
			places = append(places, filepath.Join(a.root, dir))
		}
	}
	var seen []fs.FileInfo
	var empty []string
	for _, place := range places {
		dir, err := filepath.Abs(place)
		if err != nil {
			return nil, err
		}
		info, err := os.Stat(dir)
		if err == nil && info.IsDir() {
			_, err = os.ReadDir(dir)
		}
		switch {
		case errors.Is(err, fs.ErrPermission):
			return nil, a.accessDenied(dir)
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			return nil, err
		case slices.Contains(dirs, dir):
		case isSetAside(a.root, dir):
			dirs = append(dirs, dir)
		case err != nil || slices.ContainsFunc(seen, func(other fs.FileInfo) bool { return os.SameFile(info, other) }):
		case hasClusterNode(os.DirFS(dir), len(a.Paths) > 0):
			seen, dirs = append(seen, info), append(dirs, dir)
		case isEmptyMember(a.root, dir):
			seen, empty = append(seen, info), append(empty, dir)
		}
	}
	if all, ok := a.withArbitrator(dirs); ok {
		return all, nil
	}
	if len(dirs) > 0 { // beside a node, an empty directory is the leftover of a package
		return a.withoutUnusedServers(dirs), nil
	}
	if len(empty) == 0 && a.Container == nil {
		for _, dir := range places {
			if _, ok := WithoutData(a.root, dir); ok {
				return []string{dir}, nil
			}
		}
	}
	return empty, nil
}

// accessDenied names the way to read a directory that this user cannot.
func (a *agent) accessDenied(dir string) error {
	if a.isLocal {
		return &fs.PathError{Op: "read", Path: dir, Err: fs.ErrPermission}
	}
	if a.Destination == "" {
		return fmt.Errorf("user %d cannot read %s (permission denied). If the platform assigns the server's user, collect while one of its pods exists",
			os.Getuid(), dir)
	}
	return fmt.Errorf("cannot read %s (permission denied). Log in as root, allow sudo without a password, or fetch a bundle and analyze that: %s",
		dir, bundleByHand(a.Program, a.Destination, a.Name, dir))
}

var unsafeInName = regexp.MustCompile(`[^A-Za-z0-9._-]+`)

// label returns the last element of dir's path that no other directory has.
func label(dir string, all []string) string {
	split := func(dir string) []string { return strings.Split(filepath.ToSlash(dir), "/") }
	for _, element := range slices.Backward(split(dir)) {
		if !slices.ContainsFunc(all, func(other string) bool { return other != dir && slices.Contains(split(other), element) }) {
			return unsafeInName.ReplaceAllString(element, "-")
		}
	}
	return fmt.Sprint(slices.Index(all, dir) + 1)
}

// A server that is being restarted writes for some seconds, and then waits for its cluster. Most
// starts are short, so the pause grows with each attempt, to about ten seconds in all.
const (
	readAttempts = 6
	firstPause   = 330 * time.Millisecond
)

// readSettled reads a directory again while a starting server changes it. The last attempt
// counts in any case: its bundle names the files that changed.
func (a *agent) readSettled(ctx context.Context, n Node) (*Evidence, error) {
	for attempt := 1; ; attempt++ {
		e, err := a.read(ctx, n.Name, n.Path, a.Container, a.pages)
		if err != nil || !e.Unsettled || attempt == readAttempts {
			return e, err
		}
		e.Close()
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(firstPause << (attempt - 1)):
		}
	}
}

func (a *agent) sendNode(ctx context.Context, n Node) error {
	e, err := a.readSettled(ctx, n)
	if err != nil {
		return err
	}
	defer e.Close()
	if os.Getuid() != 0 && slices.ContainsFunc(e.Clusters, func(c analyze.Cluster) bool { return c.Unread != nil && c.Unread.Denied }) {
		return a.accessDenied(n.Path)
	}
	n.Running, n.Data = e.Running || a.Container != nil && a.Container.Running, a.Data || a.AllData
	n.WithoutTables = n.Data && !a.AllData && !needsTableFiles(e.Clusters)
	if n.Data {
		n.Withheld = configurationFiles(e.Files)
	}
	header, err := json.Marshal(n)
	if err != nil {
		return err
	}
	if err := errors.Join(a.send(nodeEntry, header), a.send(bundleEntry, e.Bundle)); err != nil || !n.Data {
		return err
	}
	return fs.WalkDir(e.Files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == ".":
			return err
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err == nil && (entry.IsDir() || n.HasFile(name)):
			err = a.sendFile(e.Files, name, entry)
		}

		// A server deletes logs and page files as it works. The bundle still lists them, so their readers report the gap.
		if n.Running && errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}

// configurationFiles returns the files from which a server gets its options. They can hold passwords under any name.
func configurationFiles(node fs.FS) []string {
	var names []string
	for _, start := range append(serverstart.Instances(node), serverstart.Resolve(node, serverstart.Search{})) {
		names = slices.Concat(names, lists.Map(start.Files, func(f optionfile.File) string { return f.Name }), start.Command.Sources)
	}
	names = lists.Distinct(names, path.Clean)
	return slices.DeleteFunc(names, recovery.IsSecret) // HasFile knows those
}

func (a *agent) send(name string, content []byte) error {
	if err := a.out.WriteHeader(&tar.Header{Name: name, Size: int64(len(content))}); err != nil {
		return err
	}
	_, err := a.out.Write(content)
	return err
}

// sendFile sends a directory or a regular file. The bundle names links and sockets.
func (a *agent) sendFile(dir fs.FS, name string, entry fs.DirEntry) error {
	info, err := entry.Info()
	if err != nil {
		return err
	}
	h := &tar.Header{Typeflag: tar.TypeDir, Name: path.Join(filePrefix, name), Mode: int64(info.Mode().Perm()), ModTime: info.ModTime().Truncate(time.Second)}
	if info.IsDir() {
		return a.out.WriteHeader(h)
	}
	if !info.Mode().IsRegular() {
		return nil
	}
	f, err := dir.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()

	// A running server may have replaced the file since it was listed.
	if info, err = f.Stat(); err != nil {
		return err
	}
	h.Typeflag, h.Size, h.ModTime = tar.TypeReg, info.Size(), info.ModTime().Truncate(time.Second)
	if err := a.out.WriteHeader(h); err != nil {
		return err
	}
	if _, err := io.CopyN(a.out, f, h.Size); err != nil {
		return fmt.Errorf("copying %s: %w", name, err)
	}
	return nil
}
