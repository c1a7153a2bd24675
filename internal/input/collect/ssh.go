package collect

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// validDestination matches [USER@]HOST. It has no leading dash and no character of a shell:
// ssh puts both parts into ProxyCommand and Match exec lines.
var validDestination = regexp.MustCompile(`^(?:[A-Za-z0-9_][A-Za-z0-9_.@-]*@)?[A-Za-z0-9_:][A-Za-z0-9_.:-]*$`)

var hostWithPort = regexp.MustCompile(`^[^:]+:\d+$`)

// HasPort reports whether a destination is HOST:PORT, which ssh would look up as one name. An IPv6 address has more colons.
func HasPort(destination string) bool { return hostWithPort.MatchString(destination) }

// SplitSSH returns the parts of [NAME=][USER@]HOST. The default name is the first label of the host.
func SplitSSH(spec string) (name, destination string) {
	if name, destination, isNamed := strings.Cut(spec, "="); isNamed {
		return name, destination
	}
	return shortName(spec), spec
}

// SSHTarget returns the target for [NAME=][USER@]HOST. paths are its data directories; with
// none, the agent searches the usual places.
func SSHTarget(spec string, paths []string) (Target, error) {
	name, destination := SplitSSH(spec)
	if !validDestination.MatchString(destination) || HasPort(destination) || !validName.MatchString(name) {
		return Target{}, fmt.Errorf("--ssh %q is not [NAME=][USER@]HOST; ports and jump hosts belong in ~/.ssh/config", spec)
	}
	connect := func(ctx context.Context, prompts bool) ([]string, func() error, error) {
		argv := []string{"ssh", "-T", "-o", "ServerAliveInterval=15", "-o", "LogLevel=ERROR"}
		if _, err := runClient(ctx, nil, "ssh", "-o", "RemoteCommand=none", "-V", "--"); err == nil { // OpenSSH before 7.6 rejects the option
			argv = append(argv, "-o", "RemoteCommand=none")
		}
		if !prompts {
			argv = append(argv, "-o", "BatchMode=yes")
		}
		return append(argv, "--", destination, "sh -c '"+bootstrapScript()+"'"), nil, nil
	}
	return Target{record: Record{Name: name, Transport: SSH, Address: destination}, request: request{Paths: paths, Destination: destination}, connect: connect}, nil
}

// Seconds for ssh's ConnectTimeout, which covers the TCP connection and the server's greeting: ssh_config(5).
const (
	quickConnect   = 4 // three SYNs, at 0, 1 and 3 seconds (RFC 6298)
	patientConnect = 15
)

// errSlowHost means that a host has accepted the connection, so it is not off, and gets more time.
var errSlowHost = errors.New("the host is slow")

func withConnectTimeout(ssh []string, isPatient bool) []string {
	seconds := quickConnect
	if isPatient {
		seconds = patientConnect
	}
	return slices.Insert(ssh, 2, "-o", fmt.Sprint("ConnectTimeout=", seconds))
}

// lateGreeting matches the timeouts of ssh after its TCP connection. The one before it begins with "ssh: connect to host".
var lateGreeting = regexp.MustCompile(`timed out during banner exchange|Connection to \S+ port \d+ timed out`)

var jumpOption = regexp.MustCompile(`(?m)^proxy(jump|command) `)

// usesJumpHost reports whether the configuration reaches a destination through another host.
// BatchMode does not apply to that one: see -J in ssh(1).
func usesJumpHost(ctx context.Context, destination string) bool {
	options, err := runClient(ctx, nil, "ssh", "-G", "--", destination)
	return err == nil && jumpOption.Match(options)
}

// bundleByHand returns the line that fetches the bundle of a host on which sudo asks for a password.
func bundleByHand(program, destination, name, dir string) string {
	file := name + ".tar.zst"
	remote := recovery.Line(`chmod +x lastwrite; sudo ./lastwrite bundle --live-ok %[1]s -o %[2]s; sudo chown "$USER" %[2]s`, name+"="+dir, file)
	return recovery.Line(`scp %s %s && ssh -t %s %s && scp %s .`, program, destination+":lastwrite", destination, remote, destination+":"+file)
}

// shortName returns the first label of a destination's host name, or its whole IP address.
func shortName(destination string) string {
	host := destination[strings.LastIndexByte(destination, '@')+1:]
	if _, err := netip.ParseAddr(host); err == nil {
		return strings.TrimLeft(strings.ReplaceAll(host, ":", "-"), "-")
	}
	label, _, _ := strings.Cut(host, ".")
	return label
}
