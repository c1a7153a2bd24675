package pathlist

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/internal/input/hostlog"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// HostLogs returns the journal and the container's log of the server of a data directory, from the copy of its host
// or from this machine. machine is nil unless the directory is the own one of a server of this machine.
func (in *Input) HostLogs(ctx context.Context, dir, product string, copied pipeline.CopiedHost) (machine fs.FS, logs []loghistory.Log) {
	if c := in.options.Container; c != nil {
		return nil, []loghistory.Log{{Parts: []loghistory.Part{loghistory.InMemory(collect.ContainerLog, c.Log)}}}
	}

	root, data, isOwn := in.serverPlace(dir)
	switch {
	case isOwn && !in.tree.HasHostParts() && collect.MovedTo(os.DirFS(root), data, product) != "":
		return nil, nil // the server has logged the history of another directory
	case isOwn:
		if root == "/" {
			logs = append(logs, localJournal(ctx, product))
		}
		return hostlog.Machine(root), append(logs, dockerLogs(hostlog.Machine(root), data, "/")...)
	case data != "" && in.options.OnHost: // such as a volume
		return nil, dockerLogs(hostlog.Machine(root), data, "/")
	case copied.Root == "":
		return nil, nil
	}

	if copied.LogsNode {
		logs = hostlog.CopiedJournal(in.FS(), copied.Root, hostfacts.Units(product))
	}
	if host, err := fs.Sub(in.FS(), copied.Root); err == nil {
		logs = append(logs, dockerLogs(host, loghistory.Relative(copied.Root, dir), copied.Root)...)
	}
	return nil, logs
}

func localJournal(ctx context.Context, product string) loghistory.Log {
	open := func() (io.ReadCloser, error) {
		text, err := hostfacts.Local().Journal(ctx, product)
		return io.NopCloser(bytes.NewReader(text)), err
	}
	return loghistory.Log{Parts: []loghistory.Part{{Name: analyze.JournalLog, Open: open}}, IsJournal: true}
}

// dockerLogs returns the files of Docker's default log driver for the container that writes to a data directory of a
// host. Their names begin with root.
func dockerLogs(host fs.FS, data, root string) []loghistory.Log {
	dir := containerstart.DirectoryOf(host, "/"+data)
	if dir == "" {
		return nil
	}

	isLog := func(name string) bool { return strings.HasSuffix(name, "-json.log") }
	logs := loghistory.Within(host, loghistory.Places{Dirs: []string{dir}, IsLog: isLog}).Logs
	for _, log := range logs {
		for i := range log.Parts {
			log.Parts[i].Name = path.Join(root, log.Parts[i].Name)
		}
	}
	return logs
}
