package command

import (
	"fmt"
	"io"
	"os"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report/script"
)

// largestScript is above the repaired files that a script may contain, in base64.
const largestScript = 512 << 20

// inspectScript checks that a recovery script has the code of this version.
func inspectScript(env invocation.Env, name string) error {
	file, err := os.Open(name)
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	defer file.Close()

	text, err := io.ReadAll(io.LimitReader(file, largestScript+1))
	switch {
	case err != nil:
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	case len(text) > largestScript:
		return invocation.Usage("%s is larger than any script that lastwrite writes", name)
	}

	first, last, err := script.CheckEngine(text)
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("%s is NOT as lastwrite %s writes it: %w", name, invocation.Version(), err)}
	}

	proven := fmt.Sprintf("%s: lines %d to %d are the unchanged code of lastwrite %s.", escape.Text(name), first, last, invocation.Version())
	invocation.PrintFolded(env, "", proven)
	invocation.PrintFolded(env, "", fmt.Sprintf("Lines 1 to %d are the header, and the commands of this plan. Those are not checked: review them.", first-1))
	return nil
}
