package crash_test

import (
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/crash"
)

const childVariable = "LASTWRITE_TEST_PANIC"

func TestExit(t *testing.T) {
	if os.Getenv(childVariable) != "" {
		panicInWorkers()
		return
	}
	run := func(traceback string) string {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestExit$")
		child.Env = append(os.Environ(), childVariable+"=1", "GOTRACEBACK="+traceback)
		out, _ := child.CombinedOutput() // the status is checked
		assert.Equal(t, crash.Status, child.ProcessState.ExitCode())
		return string(out)
	}

	short := run("")
	assert.Equal(t, 1, strings.Count(short, "lastwrite: internal error: "), short)
	assert.Contains(t, short, "index out of range")
	assert.Contains(t, short, "crash_test.go:")
	assert.Contains(t, short, "Please report it")
	assert.NotContains(t, short, "goroutine ")

	assert.Contains(t, run("all"), "goroutine ")
}

func panicInWorkers() {
	var workers sync.WaitGroup
	for i := range 4 {
		workers.Go(func() {
			defer crash.Exit()
			_ = make([]byte, i)[i]
		})
	}
	workers.Wait()
}
