package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// SSHPackages are what hosts need for ConnectOverSSH.
var SSHPackages = []string{"openssh-server", "sudo"}

// addAccount creates the user ops, who has sudo and logs in with $key, and starts sshd. sudo resolves the name of its host.
const addAccount = `{ id ops || useradd -m -s /bin/bash -p '*' ops; } >/dev/null 2>&1 && install -d -o ops -m 700 ~ops/.ssh &&
	echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops && echo "$key" >~ops/.ssh/authorized_keys &&
	{ grep -qw "$(uname -n)" /etc/hosts || echo "127.0.1.1 $(uname -n)" >>/etc/hosts; } &&
	systemctl start systemd-user-sessions ssh`

// ConnectOverSSH replaces the imitation of Connect with this machine's OpenSSH, which logs in to an account with sudo.
// The client runs in a network that has only these hosts. The caller disconnects, also after an error.
func (d *Desk) ConnectOverSSH(ctx context.Context, hosts []*testhost.Host, link testhost.Link) (disconnect func() error, err error) {
	d.hosts = hosts
	var workstation *testhost.Workstation
	disconnect = func() (err error) {
		d.closeTerminals(context.WithoutCancel(ctx))
		if workstation != nil {
			err = workstation.Close()
		}
		return err
	}

	client, err := exec.LookPath("ssh")
	if err != nil {
		return disconnect, err
	}
	config, subnet, err := d.addAccounts(ctx)
	if err != nil {
		return disconnect, err
	}

	own := subnet.As4()
	own[3] = 200
	if workstation, err = hosts[0].Network().Attach(ctx, link, netip.AddrFrom4(own).String()); err != nil {
		return disconnect, err
	}
	if d.terminals, err = os.MkdirTemp("", "terminals-"); err != nil { // the path of a socket must be short
		return disconnect, err
	}

	argv := slices.Concat(workstation.Enter(), []string{client, "-F", config})
	script := "#!/bin/sh\nexec '" + strings.Join(argv, "' '") + "' \"$@\"\n"
	return disconnect, os.WriteFile(d.sshPath(), []byte(script), 0o755)
}

// addAccounts returns the client's configuration file, and an address in the hosts' subnet.
func (d *Desk) addAccounts(ctx context.Context) (config string, address netip.Addr, err error) {
	key := filepath.Join(d.binDir(), "id_ed25519")
	if out, err := exec.CommandContext(ctx, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).CombinedOutput(); err != nil {
		return "", address, fmt.Errorf("ssh-keygen: %w: %s", err, out)
	}
	public, err := os.ReadFile(key + ".pub")
	if err != nil {
		return "", address, err
	}

	knownHosts := filepath.Join(d.binDir(), "known_hosts")
	options := fmt.Sprintf("User ops\nIdentityFile %s\nIdentitiesOnly yes\nUserKnownHostsFile %s\nStrictHostKeyChecking yes\n", key, knownHosts)
	keys := ""
	for _, h := range d.hosts {
		if err := h.Run(ctx, "key="+recovery.Quote(strings.TrimSpace(string(public)))+"; "+addAccount); err != nil {
			return "", address, err
		}

		// An outage may have changed the address.
		out, err := h.Output(ctx, `echo $(ip -4 -brief address show dev eth0 | grep -o '10[.0-9]*' | head -n 1) $(cat /etc/ssh/ssh_host_ed25519_key.pub)`)
		if err != nil {
			return "", address, err
		}
		if address, err = netip.ParseAddr(strings.Fields(out)[0]); err != nil {
			return "", address, err
		}
		keys += out + "\n"
		options += fmt.Sprintf("Host %s\nHostName %s\n", h.Name, address)
	}

	config = filepath.Join(d.binDir(), "ssh_config")
	return config, address, errors.Join(os.WriteFile(knownHosts, []byte(keys), 0o600), os.WriteFile(config, []byte(options), 0o600))
}

// Enter types a command as root on a host, and returns its trimmed standard output. An error includes all output.
// Over OpenSSH, the first command logs in, and the others use that connection.
func (d *Desk) Enter(ctx context.Context, h *testhost.Host, command string) (string, error) {
	if d.terminals == "" {
		return h.Output(ctx, command)
	}

	remote := recovery.Line("sudo -n bash -c %s", "cd /root\n"+command)
	cmd := exec.CommandContext(ctx, d.sshPath(), "-o", "ControlMaster=auto", "-o", "ControlPersist=600", "-S", d.terminalOf(h), "--", h.Name, remote)
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &stdout, &stderr, time.Second
	if err := cmd.Run(); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return "", fmt.Errorf("on %s: %s: %w\n%s%s", h.Name, command, cmp.Or(ctx.Err(), err), &stdout, &stderr)
	}
	return strings.TrimSpace(stdout.String()), nil
}

func (d *Desk) terminalOf(h *testhost.Host) string { return filepath.Join(d.terminals, h.Name) }

func (d *Desk) closeTerminals(ctx context.Context) {
	if d.terminals == "" {
		return
	}
	for _, h := range d.hosts {
		_ = exec.CommandContext(ctx, d.sshPath(), "-S", d.terminalOf(h), "-O", "exit", "--", h.Name).Run() // most have none
	}
	_ = os.RemoveAll(d.terminals) // it is a temporary directory
	d.terminals = ""
}
