package collect

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"time"
)

// A tail keeps the end of what is written to it.
type tail struct{ text []byte }

func (t *tail) Write(p []byte) (int, error) {
	t.text = append(t.text, p...)
	t.text = t.text[max(0, len(t.text)-maxText):]
	return len(p), nil
}

// lastLines returns the last two lines as one. A login banner comes before them.
func (t *tail) lastLines() string {
	lines := strings.FieldsFunc(string(t.text), func(r rune) bool { return r == '\n' || r == '\r' })
	return strings.Join(lines[max(0, len(lines)-2):], " ")
}

// runClient runs a client to its end and returns its standard output.
func runClient(ctx context.Context, stdin []byte, argv ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	var stderr tail
	cmd.Stdin, cmd.Stderr, cmd.WaitDelay = bytes.NewReader(stdin), &stderr, time.Second
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %s", argv[0], cmp.Or(stderr.lastLines(), err.Error()))
	}
	return out, nil
}

// queryClient decodes the JSON that a client prints.
func queryClient(ctx context.Context, result any, argv ...string) error {
	out, err := runClient(ctx, nil, argv...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out, result); err != nil {
		return fmt.Errorf("the answer of %s is not the expected JSON: %w", argv[0], err)
	}
	return nil
}
