package command

import (
	"context"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// isLog reports whether the argument of explain is a file, "-" or several lines, and not a message or an ID.
func isLog(env invocation.Env, arg string) bool {
	if arg == pathlist.StandardInput && env.Stdin != nil || strings.Contains(arg, "\n") {
		return true
	}
	info, err := os.Stat(arg)
	return err == nil && info.Mode().IsRegular()
}

// explainLog prints the answer of analyze. Its status says only whether the text was recognized.
func explainLog(ctx context.Context, env invocation.Env, arg, color string) error {
	if strings.Contains(arg, "\n") {
		env.Stdin, arg = strings.NewReader(arg), pathlist.StandardInput
	}

	a, err := invocation.Analyse(ctx, env, []invocation.Argument{{Path: arg}}, &newAnalyzeOptions().InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()

	if problems := a.Result.Problems; len(a.Result.Clusters) == 0 && len(problems) > 0 {
		return invocation.Usage("%s: %w", problems[0].Path, problems[0].Err)
	}

	isRecognized := func(in *pathlist.Input) bool { return hasLineOfServer(in) || invocation.InLog(ctx, in, nil) != "" }
	if len(a.Result.Clusters) == 0 && !slices.ContainsFunc(a.Inputs, isRecognized) {
		return invocation.Usage("no page explains any line of this text; pass the log of a database server since its last start")
	}

	screen := &invocation.ReportOptions{Color: color, ReadsStdin: arg == pathlist.StandardInput}
	screen.Rerun = recovery.Line("lastwrite analyze %s", prose.Either(screen.ReadsStdin, "FILE", arg))
	return screen.Render(env, env.Stdout, "text", a.Document.Redacted(screen.Redaction("text", env.IsTerminal(env.Stdout))))
}

// hasLineOfServer reports whether a known program has written a line near the start of a text.
func hasLineOfServer(in *pathlist.Input) bool {
	f, err := invocation.OpenOnlyFile(in)
	if err != nil {
		return false
	}
	defer f.Close()

	sample, _ := io.ReadAll(io.LimitReader(plain.NewReader(f), 64<<10)) // the part before an error is enough
	return slices.ContainsFunc(strings.Split(string(sample), "\n"), func(line string) bool { return catalogue.Family(line) != "" })
}
