//go:build trials

package raft

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// A demo runs dqlite-demo on loopback addresses. It is cowsql-demo under the name of the project that cowsql was forked from.
type demo struct {
	*testing.T
	program string // lastwrite
	dir     string
	running []*exec.Cmd
	apis    []string // of the running servers
	keys    int      // that were acknowledged
}

func newDemo(t *testing.T, program string) *demo {
	if _, err := exec.LookPath("dqlite-demo"); err != nil {
		t.Skip("missing prerequisite: dqlite-demo and dqlite, of Debian's go-dqlite")
	}
	d := &demo{T: t, program: program, dir: postmortem.TempDir(t)}
	t.Cleanup(d.kill)
	return d
}

func (d *demo) freeAddresses(count int) (addresses []string) {
	for range count {
		listener, err := new(net.ListenConfig).Listen(d.Context(), "tcp", "127.0.0.1:0")
		require.NoError(d, err)
		defer listener.Close()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses
}

// shell runs a script in the working directory, in which $0 is lastwrite.
func (d *demo) shell(format string, args ...any) string {
	d.Helper()
	cmd := exec.CommandContext(d.Context(), "sh", "-ec", fmt.Sprintf(format, args...), d.program)
	cmd.Dir = d.dir
	out, err := cmd.CombinedOutput()
	require.NoError(d, err, "%s\n%s", cmd.Args[2], out)
	return string(out)
}

func (d *demo) start(dataDir, address string, flags ...string) {
	api := d.freeAddresses(1)[0]
	cmd := exec.CommandContext(d.Context(), "dqlite-demo", append(flags, "--dir", dataDir, "--api", api, "--db", address)...)
	cmd.Dir = d.dir
	require.NoError(d, cmd.Start())
	d.running, d.apis = append(d.running, cmd), append(d.apis, api)
}

func (d *demo) kill() {
	for _, cmd := range d.running {
		_ = cmd.Process.Kill() // it may have refused to start
		_ = cmd.Wait()
	}
	d.running, d.apis = nil, nil
}

// request reads or writes one key. The demo reports errors in the body.
func (d *demo) request(ctx context.Context, method, api string, key int, value string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, fmt.Sprintf("http://%s/key%d", api, key), strings.NewReader(value))
	if err != nil {
		return "", err
	}
	response, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return strings.TrimSpace(string(body)), err
}

// await waits until all started servers take a write.
func (d *demo) await(timeout time.Duration) error {
	return testhost.Each(d.apis, func(api string) error {
		return testhost.Retry(d.Context(), timeout, func(ctx context.Context) error {
			body, err := d.request(ctx, http.MethodPut, api, -1, "ready")
			if err == nil && body != "done" {
				return errors.New(body)
			}
			return err
		})
	})
}

func valueOf(key int) string { return fmt.Sprint(key, strings.Repeat("x", key%100)) }

func (d *demo) write(count int) {
	for range count {
		body, err := d.request(d.Context(), http.MethodPut, d.apis[0], d.keys, valueOf(d.keys))
		require.NoError(d, err)
		require.Equal(d, "done", body)
		d.keys++
	}
}

// form starts a new cluster in a data directory.
func (d *demo) form(dataDir string, addresses []string) {
	for i, address := range addresses {
		d.start(dataDir, address, []string{"--join", addresses[0]}[:min(2*i, 2)]...)
		require.NoError(d, d.await(time.Minute))
	}
}

// serve starts every subdirectory of a data directory, and returns the keys that have their value. It kills the servers afterwards.
func (d *demo) serve(dataDir string, timeout time.Duration) (keys []int, err error) {
	defer d.kill()
	for _, address := range strings.Fields(d.shell("cd %s; ls -d 127.*", dataDir)) {
		d.start(dataDir, address)
	}
	if err := d.await(timeout); err != nil {
		return nil, err
	}
	for key := range d.keys {
		body, err := d.request(d.Context(), http.MethodGet, d.apis[key%len(d.apis)], key, "")
		if err != nil {
			return nil, err
		}
		if body == valueOf(key) {
			keys = append(keys, key)
		}
	}
	return keys, nil
}

// writeTarget writes a cluster.yaml with the IDs 1, 2 and so on.
func (d *demo) writeTarget(file string, addresses []string) {
	var text string
	for i, address := range addresses {
		text += fmt.Sprintf("- Address: %s\n  ID: %d\n  Role: 0\n", address, i+1)
	}
	require.NoError(d, os.WriteFile(filepath.Join(d.dir, file), []byte(text), 0o600))
}

// reconfigure is step 3 of A.3. It returns the index of the new segment.
func (d *demo) reconfigure(nodeDir, target string) string {
	require.Contains(d, d.shell("dqlite -s 127.0.0.1:1 demo '.reconfigure %s %s'", nodeDir, target), "OK")
	return d.shell("ls %s | grep -E '^[0-9]+-[0-9]+$' | tail -n 1", nodeDir)
}

// ask analyzes a data directory, which has to be one cluster.
func (d *demo) ask(step, arguments string) analyze.Cluster {
	d.shell(`"$0" analyze %s -o json >report.json || true`, arguments) // the report tells more than the status
	text, err := os.ReadFile(filepath.Join(d.dir, "report.json"))
	require.NoError(d, err)
	var report struct{ Clusters []analyze.Cluster }
	require.NoError(d, json.Unmarshal(text, &report))
	require.Len(d, report.Clusters, 1, step)

	c := report.Clusters[0]
	d.Logf("%s: %s (%s)", step, c.Answer.Headline, c.Answer.Loses.Text)
	require.NotEmpty(d, c.Plans, step)
	return c
}

// follow carries the answer out on a copy, and returns the keys that the servers then have, and their addresses.
func (d *demo) follow(c analyze.Cluster, dataDir, flags string) (keys []int, addresses []string) {
	if c.Plans[0].ID == "start" {
		d.shell("rm -rf followed; cp -r --sparse=always %s followed", dataDir)
	} else {
		d.shell(`rm -rf followed OUT; "$0" repair %s %s --out OUT; mkdir followed
			for dir in OUT/*/; do mv "$dir" "followed/$(sed -n 's/^Address: //p' "$dir/info.yaml")"; done`, dataDir, flags)
	}
	keys, err := d.serve("followed", time.Minute)
	require.NoError(d, err, c.Answer.Headline)
	return keys, strings.Fields(d.shell("cd followed; ls -d 127.*"))
}
