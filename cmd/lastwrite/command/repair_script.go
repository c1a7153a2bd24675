package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/script"
)

// An installer is the recover.sh that repair writes beside its copies.
type installer struct {
	recovery   *script.Recovery // nil if there is none
	refusal    *invocation.Exit // why there is none; nil if none was asked for
	isPromised bool             // the analysis offers a script for the plan. Other plans have only steps to type, wherever they are written
}

// installerOf prepares the script of a plan, without its repaired files. The copies are of use without a script, so a refusal
// ends the command only after they are written.
func installerOf(a *invocation.Analysis, ctx context.Context, env invocation.Env, c *analyze.Cluster, p *analyze.Plan, o *repairOptions) (*installer, error) {
	if o.Node != "" {
		return &installer{}, nil
	}

	env.Stdout = io.Discard // a refusal prints advice that is meant for plan
	a.PacksOwnOutput = true
	r, err := scriptOf(a, ctx, env, c, p, &o.planOptions)
	if err == nil {
		return &installer{recovery: r, isPromised: true}, nil
	}

	refusal, isRefused := errors.AsType[*invocation.Exit](err)
	if !isRefused || ctx.Err() != nil || len(o.SSH) > 0 {
		return nil, err
	}
	return &installer{refusal: refusal, isPromised: p.Script != ""}, nil
}

// addFiles gives the script the repaired files in a directory. If they are too large for it, there is no script.
func (i *installer) addFiles(ctx context.Context, dir string) (err error) {
	r := i.recovery
	if r == nil || r.Plan.Replay != nil || !answer.TakesCopies(r.Plan) {
		return nil
	}

	r.Repaired, err = packRepaired(ctx, dir, r.Plan)
	if refusal, isRefused := errors.AsType[*invocation.Exit](err); isRefused {
		i.recovery, i.refusal = nil, refusal
		return nil
	}
	return err
}

// reason returns the first line of the refusal. The others are advice for plan.
func (i *installer) reason() string {
	line, _, _ := strings.Cut(i.refusal.Error(), "\n")
	return line
}

// failure returns the error with which repair ends if it has written its copies, but not their script.
func (i *installer) failure(out string) error {
	if i.refusal == nil || !i.isPromised {
		return nil
	}
	return &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("%s\nthe copies are complete; install them with the steps in %s", i.reason(), filepath.Join(out, repaired.NotesName))}
}

// instructions say what the script in a file does, and return the commands that use it.
func (i *installer) instructions(a *invocation.Analysis, file string) (text string, commands []string) {
	r := i.recovery
	text = repaired.ScriptName + prose.Either(len(r.Repaired) > 0 || r.Plan.Restore != nil,
		" checks each host, asks, installs the repaired files, and starts the servers. ",
		" checks each host, asks, makes the same repair in place, and starts the servers. ")

	sites := script.Sites(r.Plan)
	isOnPlainHosts := sites[0].Volume == nil && !recovery.MayShareHost(sites)
	if len(r.SSH) > 0 || r.Plan.Restore != nil || !isOnPlainHosts {
		where, run := scriptUse(a, r, file)
		return text + "Read its header, " + where + ":", []string{run}
	}

	// The steps of a lost member wait for its return.
	nodes := lists.Where(scriptNodes(r), func(name string) bool {
		return len(r.Lost) == 0 || a.Node(name) != nil && !slices.Contains(r.Lost, name)
	})
	sudo := prose.If(!sites[0].RunsAsLogin, "sudo ")
	switch {
	case len(nodes) == 1 && a.IsOnThisHost(nodes[0]):
		return text + "Run it here:", []string{sudo + recovery.Line("sh %s", file)}
	case len(nodes) == 1:
		return text + "With the host of " + nodes[0] + " as HOST:",
			[]string{recovery.Line("scp %s HOST:", localPath(file)), "ssh -t HOST " + sudo + "sh " + repaired.ScriptName}
	}

	run := recovery.Line("sh %s", file)
	for _, node := range slices.Sorted(slices.Values(nodes)) {
		run += recovery.Line(" --ssh %s", node+"="+hostOf(a, node))
	}
	return text + "Run it here, with the [USER@]HOST of each node. Without ssh, copy it to each host, and run it there:", []string{run}
}

// localPath keeps scp from taking the beginning of a path for a host or an option.
func localPath(file string) string {
	beginning, _, _ := strings.Cut(file, "/")
	return prose.If(strings.Contains(beginning, ":") || strings.HasPrefix(file, "-"), "./") + file
}

// note writes the beginning of the notes.
func (i *installer) note(line func(string, ...any), a *invocation.Analysis, file string) {
	if i.refusal != nil {
		line("THERE IS NO %s (%s).", repaired.ScriptName, i.reason())
		line("")
	}
	if i.recovery == nil {
		return
	}

	text, commands := i.instructions(a, file)
	line("TO RECOVER, use the script.")
	noteText(line, "  ", text)
	for _, command := range commands {
		line("    %s", command)
	}
	if len(i.recovery.Repaired) > 0 {
		noteText(line, "  ", script.ContentNotice)
	}
	line("")
}
