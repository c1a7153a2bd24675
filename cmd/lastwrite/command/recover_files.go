package command

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// maxPacked is how much of repaired files a script can have, compressed: every
// host gets all of it.
const maxPacked = 256 << 20

// repairedFiles carries a plan out, as repair does, and packs what the commands of each
// node put in place. repair itself packs its own output later, and needs no second copy.
func repairedFiles(a *invocation.Analysis, ctx context.Context, env invocation.Env, c *analyze.Cluster, p *analyze.Plan, o *planOptions) (map[string][]byte, error) {
	plan := *p
	plan.Steps = a.Subject().ScriptSteps(p)
	plan.Promise = lists.Where(p.Promise, func(x analyze.Promise) bool { return a.Subject().IsBuiltForScript(p, x.Node) })
	if from := a.Subject().BundleWithoutData(plan.Steps); from != nil && from.Origin != nil {
		return nil, &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no script was written: it needs repaired files, and %s lacks their data; to fetch it, run:\n%s\n"+
			"or see the manual steps: %s", from.Origin.Dir, from.Origin.RecollectLine(plan.Steps), p.See)}
	} else if from != nil {
		return nil, &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no script was written: it needs repaired files, and %s is a bundle without data\n"+
			"run plan on the data directories instead (for a lone survivor, on its host), or see the manual steps: %s", from.Path, p.See)}
	}
	if a.PacksOwnOutput {
		return nil, nil
	}
	if err := a.OpenFiles(ctx, env, "plan", plan.Steps); err != nil {
		return nil, err
	}
	f, err := repair.New("lastwrite "+invocation.Version(), *c, plan, func(node string, file string) (repair.Digest, error) { return identify(a, node, file) })
	if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	in, err := nodeFiles(a)
	if err != nil {
		return nil, err
	}
	temp, err := os.MkdirTemp(env.TempDir, "lastwrite-")
	if err != nil {
		return nil, withSpaceAdvice(err, adviceOnTempDir)
	}
	defer os.RemoveAll(temp)
	err = repair.Try(ctx, f, in, temp, func(dir string) error {
		_, err := keepsPromise(ctx, env, dir, f, &o.InputOptions)
		return err
	})
	if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitUsage, Err: fmt.Errorf("%w\nnothing was kept", withSpaceAdvice(err, adviceOnTempDir))}
	}
	return packRepaired(ctx, temp, p)
}

const adviceOnTempDir = "the files for the script are prepared there: set TMPDIR to a larger file system"

// withSpaceAdvice adds what to do to an error about a full disk, and returns any other error as it is.
func withSpaceAdvice(err error, advice string) error {
	if _, isShort := errors.AsType[*repair.SpaceError](err); isShort || errors.Is(err, syscall.ENOSPC) {
		return fmt.Errorf("%w; %s", err, advice)
	}
	return err
}

// packRepaired packs what the commands of each node take from the output of a repair.
func packRepaired(ctx context.Context, out string, p *analyze.Plan) (map[string][]byte, error) {
	written, err := source.Open(ctx, out, source.Options{LiveOK: true})
	if err != nil {
		return nil, err
	}
	defer written.Close()
	packed, room := map[string][]byte{}, maxPacked
	paths := conclude.InstalledPaths(p)
	for _, node := range slices.Sorted(maps.Keys(paths)) {
		packed[node], err = pack(written.FS(), paths[node], room)
		if errors.Is(err, errNoRoomInScript) {
			err = fmt.Errorf("no script was written: the repaired files %w\n"+
				"write them with lastwrite repair --out DIR instead, and follow its notes. To see the steps: %s", errNoRoomInScript, p.See)
			return nil, &invocation.Exit{Status: invocation.ExitFindings, Err: err}
		} else if err != nil {
			return nil, err
		}
		room -= len(packed[node])
	}
	return packed, nil
}

var errNoRoomInScript = errors.New("exceed its limit of " + humanize.IBytes(maxPacked))

// A boundedBuffer fails instead of growing beyond its room.
type boundedBuffer struct {
	content []byte
	room    int
}

func (b *boundedBuffer) Write(p []byte) (int, error) {
	if len(b.content)+len(p) > b.room {
		return 0, errNoRoomInScript
	}
	b.content = append(b.content, p...)
	return len(p), nil
}

// pack makes a compressed archive of files and directories, of at most room bytes.
func pack(from fs.FS, paths []string, room int) ([]byte, error) {
	b := boundedBuffer{room: room}
	z := gzip.NewWriter(&b)
	w := tar.NewWriter(z)
	seen := map[string]bool{}
	for _, p := range paths {
		err := fs.WalkDir(from, p, func(name string, e fs.DirEntry, err error) error {
			if err != nil || seen[name] {
				return err
			}
			seen[name] = true
			return packOne(w, from, name, e)
		})
		if errors.Is(err, fs.ErrNotExist) { // a command looks first whether it is there
			continue
		}
		if err != nil {
			return nil, err
		}
	}
	err := errors.Join(w.Close(), z.Close())
	return b.content, err
}

// packedTime is the time of all packed files. Neither it nor their modes come from this machine, so a plan always gives the same script.
// The script does not restore it: a server would purge binary logs of that age.
var packedTime = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

func packOne(w *tar.Writer, from fs.FS, name string, e fs.DirEntry) error {
	info, err := e.Info()
	if err != nil {
		return err
	}
	h := &tar.Header{Name: name, Mode: recovery.DirectoryMode, ModTime: packedTime, Typeflag: tar.TypeDir}
	if info.Mode().IsRegular() {
		h.Typeflag = tar.TypeReg
		h.Size = info.Size()
		h.Mode = 0o600
	}
	if err := w.WriteHeader(h); err != nil || h.Typeflag == tar.TypeDir {
		return err
	}
	f, err := from.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}
