package clusters

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// writeInterval limits the rate of one client.
const writeInterval = 5 * time.Millisecond

var errLedger = errors.New("cannot record an acknowledged write")

// A Ledger is the file that lists the IDs of acknowledged writes, one a line.
type Ledger string

// Append records an acknowledged write. Concurrent calls are safe.
func (l Ledger) Append(id string) error {
	f, err := os.OpenFile(string(l), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err == nil {
		_, err = f.WriteString(id + "\n")
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errLedger, err)
	}
	return nil
}

// Reset forgets all writes.
func (l Ledger) Reset() error { return os.WriteFile(string(l), nil, 0o644) }

// Read returns the recorded IDs.
func (l Ledger) Read() ([]string, error) {
	content, err := os.ReadFile(string(l))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return strings.Fields(string(content)), err
}

// Missing returns the acknowledged IDs that are not among the stored ones.
func Missing(acknowledged, stored []string) []string {
	sorted := slices.Sorted(slices.Values(stored))
	return slices.DeleteFunc(slices.Clone(acknowledged), func(id string) bool {
		_, found := slices.BinarySearch(sorted, id)
		return found
	})
}

// newWriteID returns a number that no other write has, short of two clients reading the clock in the same nanosecond.
func newWriteID() string { return strconv.FormatInt(time.Now().UnixNano(), 10) }

// payload returns text whose length varies with the ID, so that log records cross block boundaries everywhere.
func payload(id string) string { return strings.Repeat(id, 1+int(id[len(id)-5])%10*4) }

// writeSQL feeds one transaction at a time to a command-line client that exits at the first error.
// The statements must end by printing the write's ID, which is then its acknowledgement.
func (l Ledger) writeSQL(ctx context.Context, h *testhost.Host, client string, statements func(id, previous string) string) error {
	cmd := h.Command(ctx, client)
	stdin, inErr := cmd.StdinPipe()
	stdout, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	defer cmd.Wait() //nolint:errcheck // the client's failure is the outage under test
	defer stdin.Close()
	answers := bufio.NewScanner(stdout)
	for previous := "0"; ctx.Err() == nil; pause(ctx, writeInterval) {
		id := newWriteID()
		if _, err := io.WriteString(stdin, statements(id, previous)+"\n"); err != nil {
			return err
		}
		if !answers.Scan() || answers.Text() != id {
			return errors.New("the write was not acknowledged")
		}
		if err := l.Append(id); err != nil {
			return err
		}
		previous = id
	}
	return nil
}
