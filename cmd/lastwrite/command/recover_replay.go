package command

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// packedReplay extracts the transactions of a plan that rolls forward, and packs them for the host of its base.
func packedReplay(a *invocation.Analysis, ctx context.Context, env invocation.Env, p *analyze.Plan) (map[string][]byte, error) {
	refuse := func(format string, args ...any) error {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no script was written: %s\nsee the steps to type: %s", fmt.Sprintf(format, args...), p.See)}
	}
	if in := lists.First(a.Inputs, (*pathlist.Input).IsBundleOnly); in != nil && in.Stored.From.Origin == nil {
		return nil, refuse("it needs the transactions to replay, and %s is an evidence bundle without data", in.Stored.From.Path)
	}
	request, err := replayRequest(a, ctx, env, p)
	if err != nil {
		return nil, err
	}
	x, err := handback.Open(ctx, request)
	if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	defer x.Close()
	temp, err := os.MkdirTemp(env.TempDir, "lastwrite-")
	if err != nil {
		return nil, withSpaceAdvice(err, adviceOnTempDir)
	}
	defer os.RemoveAll(temp)
	s, err := x.Write(ctx, temp, handback.Script)
	if err != nil {
		return nil, withSpaceAdvice(err, adviceOnTempDir)
	}
	if !s.Complete() {
		_, details := s.Paragraphs()
		return nil, refuse("not every transaction can be replayed. %s", strings.Join(details, " "))
	}
	packed, err := pack(os.DirFS(temp), []string{handback.ReplayFiles + ".sh", handback.ReplayFiles + ".sql"}, maxPacked)
	if errors.Is(err, errNoRoomInScript) {
		return nil, refuse("the transactions %s", errNoRoomInScript)
	}
	return map[string][]byte{p.Base: packed}, err
}

// replayRequest selects the transactions that a plan replays. Of a collection it needs one file: the cache.
func replayRequest(a *invocation.Analysis, ctx context.Context, env invocation.Env, p *analyze.Plan) (r handback.Request, err error) {
	source, base, all := a.Node(p.Replay.Node), a.Node(p.Base), a.Nodes()
	if a.Bundled() != nil {
		base, all = nil, []*analyze.Node{source}
	}
	r, _ = handback.NewRequest(source, base, all) // only Galera has such plans
	r.From.Seqno, r.To.Seqno = int64(p.Replay.First), int64(p.Replay.Last)
	if a.Inputs[source.Input].Stored == nil {
		return r, nil
	}
	if err := a.OpenFiles(ctx, env, "plan", []analyze.Step{{Parts: []analyze.Part{{Node: source.Name, File: r.Node.Cache}}}}); err != nil {
		return r, err
	}
	r.Node.Pages, r.Node.Binlogs = nil, nil
	r.Node.FS, err = fs.Sub(a.Inputs[source.Input].CollectedData(), source.Dir)
	return r, err
}
