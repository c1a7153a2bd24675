package command

import (
	"context"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/parse/plain"
)

// isLog reports whether the argument of explain is a file, "-" or several lines, and not a message or an ID.
func isLog(env Env, arg string) bool {
	if arg == pathlist.StandardInput && env.Stdin != nil || strings.Contains(arg, "\n") {
		return true
	}
	info, err := os.Stat(arg)
	return err == nil && info.Mode().IsRegular()
}

// explainLog prints the answer of analyze. Its status says only whether the text was recognized.
func explainLog(ctx context.Context, env Env, arg, color string) error {
	if strings.Contains(arg, "\n") {
		env.Stdin, arg = strings.NewReader(arg), pathlist.StandardInput
	}

	a, err := analyse(ctx, env, []argument{{path: arg}}, &newAnalyzeOptions().inputOptions)
	if err != nil {
		return err
	}
	defer a.close()

	if problems := a.result.Problems; len(a.result.Clusters) == 0 && len(problems) > 0 {
		return usage("%s: %w", problems[0].Path, problems[0].Err)
	}

	isRecognized := func(in *pathlist.Input) bool { return hasLineOfServer(in) || inLog(ctx, in, nil) != "" }
	if len(a.result.Clusters) == 0 && !slices.ContainsFunc(a.inputs, isRecognized) {
		return usage("no page explains any line of this text; pass the log of a database server since its last start")
	}

	screen := &reportOptions{Color: color, readsStdin: arg == pathlist.StandardInput}
	screen.rerun = recovery.Line("lastwrite analyze %s", prose.Either(screen.readsStdin, "FILE", arg))
	return screen.render(env, env.Stdout, "text", a.document.Redacted(screen.redaction("text", env.isTerminal(env.Stdout))))
}

// hasLineOfServer reports whether a known program has written a line near the start of a text.
func hasLineOfServer(in *pathlist.Input) bool {
	f, err := openOnlyFile(in)
	if err != nil {
		return false
	}
	defer f.Close()

	sample, _ := io.ReadAll(io.LimitReader(plain.NewReader(f), 64<<10)) // the part before an error is enough
	return slices.ContainsFunc(strings.Split(string(sample), "\n"), func(line string) bool { return catalogue.Family(line) != "" })
}
