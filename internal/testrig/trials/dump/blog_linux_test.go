//go:build trials

package dump

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// blogColumns are those that the applications report. The first is the key.
var blogColumns = map[string][]string{
	"accounts": {"id", "name", "plan", "balance", "posts_count"},
	"posts":    {"id", "account_id", "title", "state", "views"},
	"comments": {"id", "post_id", "body"},
}

type rowID struct{ table, id string }

// blogRows has the values of each row, by column.
type blogRows map[rowID]map[string]string

// readBlog takes a function that runs a query.
func readBlog(database string, query func(string) string) blogRows {
	rows := blogRows{}
	for table, columns := range blogColumns {
		for line := range strings.Lines(query("SELECT " + strings.Join(columns, ", ") + " FROM " + database + "." + table)) {
			values := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
			row := map[string]string{}
			for i, column := range columns[1:] {
				row[column] = values[i+1]
			}
			rows[rowID{table, values[0]}] = row
		}
	}
	return rows
}

// An effect is a part of a write that the server has acknowledged.
type effect struct {
	rowID
	verb   string
	values map[string]string
}

// apply ignores the changes of rows that only the mistake has inserted.
func (rows blogRows) apply(e effect) {
	row := rows[e.rowID]
	switch {
	case e.verb == "insert":
		rows[e.rowID] = maps.Clone(e.values)
	case e.verb == "delete":
		delete(rows, e.rowID)
	case row == nil:
	case e.verb == "set":
		maps.Copy(row, e.values)
	default:
		for column, value := range e.values {
			a, _ := strconv.Atoi(row[column])
			b, _ := strconv.Atoi(value)
			row[column] = fmt.Sprint(a + b)
		}
	}
}

// A blog is one of the two applications.
type blog struct {
	*testing.T
	program          []string
	socket, database string

	input io.Closer
	ended chan struct{}

	mu          sync.Mutex
	writes      [][]effect
	errors      []string
	longestWait time.Duration
}

func (b *blog) command(task string) *exec.Cmd {
	return exec.CommandContext(b.Context(), b.program[0], b.program[1], b.socket, b.database, task)
}

func (b *blog) run(task string) error {
	out, err := b.command(task).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", task, err, out)
	}
	return nil
}

func (b *blog) serve() {
	cmd := b.command("serve")
	var messages bytes.Buffer
	cmd.Stderr = &messages
	output, err := cmd.StdoutPipe()
	require.NoError(b, err)
	b.input, err = cmd.StdinPipe()
	require.NoError(b, err)
	require.NoError(b, cmd.Start())

	b.ended = make(chan struct{})
	go func() {
		defer close(b.ended)
		var last time.Time
		for lines := bufio.NewScanner(output); lines.Scan(); last = time.Now() {
			b.record(lines.Bytes(), last)
		}
		if err := cmd.Wait(); err != nil {
			b.Errorf("%s: %v: %s", b.database, err, &messages)
		}
	}()
}

func (b *blog) record(text []byte, previous time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var line struct {
		Effects [][4]any
		Error   string
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&line); err != nil || line.Error != "" {
		b.errors = append(b.errors, string(text))
		return
	}

	var effects []effect
	for _, e := range line.Effects {
		values := map[string]string{}
		for column, value := range e[3].(map[string]any) {
			values[column] = fmt.Sprint(value)
		}
		effects = append(effects, effect{rowID{fmt.Sprint(e[1]), fmt.Sprint(e[2])}, fmt.Sprint(e[0]), values})
	}
	b.writes = append(b.writes, effects)
	if !previous.IsZero() {
		b.longestWait = max(b.longestWait, time.Since(previous))
	}
}

func (b *blog) count() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.writes)
}

func (b *blog) awaitWrites(n int) {
	enough := b.count() + n
	require.Eventually(b, func() bool { return b.count() >= enough }, 2*time.Minute, 20*time.Millisecond, "%s does not write", b.database)
}

func (b *blog) stop() {
	_ = b.input.Close() // it may be closed already
	<-b.ended
}
