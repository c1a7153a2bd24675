// Command testhost operates database clusters on test hosts: docs/dev/test-hosts.md.
//
// Its first argument is the kind of cluster. A link to the program that is named
// after a kind supplies that argument.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

const usage = `usage: testhost KIND VERB [ARGUMENT...]
       testhost server-root SUITE DIR [PACKAGE...]

kinds:
  dead-incus [--lxd]
  dead-galera SUITE
  dead-pacemaker SUITE
  dead-containers SUITE docker|podman
  dead-kubernetes SUITE
  dead-manticore [--chart]
  dead-microk8s

verbs:
  up N [OPTION...]     create a cluster of N nodes
  load SECONDS         write through all nodes, and record the acknowledged writes
  stop [HOST...]       shut servers down cleanly; the default is all
  crash [NODE...]      kill servers, but not their hosts
  kill [HOST...]       cut the power
  partition [HOST...]  isolate these hosts from the others; without hosts, heal the network
  wake [HOST...]       boot hosts together with their cluster manager
  copy DIR             write DIR/HOST.tar, and save the hosts
  back                 revert the hosts to the last copy
  follow DIR           revert, run the commands in DIR/restore-notes.txt, and report
  report               count the acknowledged writes on each node
  on HOST [COMMAND]    boot the host if necessary, and run a command or a shell
  down                 remove the cluster`

var errUsage = errors.New(usage)

func main() {
	args := os.Args[1:]
	if name := filepath.Base(os.Args[0]); name == "server-root" || strings.HasPrefix(name, "dead-") {
		args = append([]string{name}, args...)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, args)
	stop()
	if status := exitStatus(0); errors.As(err, &status) {
		os.Exit(int(status))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// An exitStatus is the status of a command on a host, which becomes that of this program.
type exitStatus int

func (s exitStatus) Error() string { return "exit status " + strconv.Itoa(int(s)) }

func run(ctx context.Context, args []string) error {
	if len(args) < 2 {
		return errUsage
	}
	if os.Geteuid() != 0 {
		return errors.New("test hosts need root on Linux")
	}
	if args[0] == "server-root" && len(args) >= 3 {
		return testhost.RootFS{Suite: args[1], Dir: filepath.Clean(args[2]), Packages: args[3:]}.Ensure(ctx)
	}
	c, rest := selectCluster(args)
	if c == nil || len(rest) == 0 {
		return errUsage
	}
	verb, operands := rest[0], rest[1:]
	if verb != "up" && verb != "down" && len(c.Hosts()) == 0 {
		return fmt.Errorf("no cluster in %s: create one with up", c.Dir)
	}
	return runVerb(ctx, c, verb, operands)
}

// selectCluster returns the cluster that the first arguments name, and the other arguments.
func selectCluster(args []string) (*clusters.Cluster, []string) {
	switch kind, variant := args[0], args[1]; {
	case kind == "dead-incus" && variant == "--lxd":
		return clusters.NewLXD().Cluster, args[2:]
	case kind == "dead-incus":
		return clusters.NewIncus().Cluster, args[1:]
	case kind == "dead-manticore" && variant == "--chart":
		return clusters.NewManticore(true).Cluster, args[2:]
	case kind == "dead-manticore":
		return clusters.NewManticore(false).Cluster, args[1:]
	case kind == "dead-microk8s":
		return clusters.NewMicroK8s().Cluster, args[1:]
	case kind == "dead-galera":
		return clusters.NewGalera(variant), args[2:]
	case kind == "dead-pacemaker":
		return clusters.NewPacemaker(variant), args[2:]
	case kind == "dead-containers" && len(args) > 2:
		return clusters.NewContainers(variant, args[2]), args[3:]
	case kind == "dead-kubernetes":
		return clusters.NewKubernetes(variant), args[2:]
	}
	return nil, nil
}

func runVerb(ctx context.Context, c *clusters.Cluster, verb string, operands []string) error {
	switch count := len(operands); {
	case verb == "up" && count > 0:
		size, err := strconv.Atoi(operands[0])
		if err != nil || size < 1 || size > 200 {
			return fmt.Errorf("the number of nodes must be 1 to 200, not %q", operands[0])
		}
		return c.Up(ctx, size, operands[1:]...)
	case verb == "load" && count == 1:
		duration, err := time.ParseDuration(operands[0] + "s")
		if err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, duration)
		defer cancel()
		return c.Load(ctx)
	case verb == "crash":
		return c.Crash(ctx, operands)
	case verb == "copy" && count == 1:
		archives, err := c.Export(ctx, operands[0])
		if err == nil {
			fmt.Println(strings.Join(archives, "\n"))
		}
		return err
	case verb == "back" && count == 0:
		return c.Revert(ctx)
	case verb == "follow" && count == 1:
		return c.Follow(ctx, operands[0], os.Stdout)
	case verb == "report" && count == 0:
		return c.Report(ctx, os.Stdout)
	case verb == "on" && count > 0:
		return runOnHost(ctx, c, operands[0], strings.Join(operands[1:], " "))
	case verb == "down" && count == 0:
		return c.Destroy()
	case verb == "partition" && count == 0:
		return c.Partition(ctx)
	case verb == "stop" || verb == "kill" || verb == "partition" || verb == "wake":
		return runHostVerb(ctx, c, verb, operands)
	}
	return errUsage
}

func runHostVerb(ctx context.Context, c *clusters.Cluster, verb string, names []string) error {
	hosts, err := c.Named(names...)
	if err != nil {
		return err
	}
	switch verb {
	case "kill":
		return testhost.Each(hosts, (*testhost.Host).PowerOff)
	case "partition":
		return c.Partition(ctx, hosts...)
	case "wake":
		return c.Wake(ctx, hosts)
	}
	for _, h := range hosts {
		if err := c.Stop(ctx, h); err != nil {
			return err
		}
	}
	return nil
}

func runOnHost(ctx context.Context, c *clusters.Cluster, name, command string) error {
	hosts, err := c.Named(name)
	if err != nil {
		return err
	}
	if err := hosts[0].Boot(ctx); err != nil {
		return err
	}
	if command == "" {
		ctx, command = context.WithoutCancel(ctx), "exec bash" // an interrupt belongs to the interactive shell
	}
	cmd := hosts[0].Command(ctx, command)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err = cmd.Run()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return exitStatus(exit.ExitCode())
	}
	return err
}
