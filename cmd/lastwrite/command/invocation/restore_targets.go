package invocation

import (
	"path"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	hostTarget   = regexp.MustCompile(`^\w[\w.:-]*$`)
	volumeTarget = regexp.MustCompile(`^(\w[\w.:-]*=)?(\w[\w.-]*|(/\w[\w.@+-]*)+/?)$`)
)

// NodesOfSSH returns the nodes in the values of --ssh.
func NodesOfSSH(values []string) []string {
	targets := analyze.Gather(values, func(list string) []string { return strings.Split(list, ",") })
	nodes := lists.Map(targets, func(target string) string {
		node, _ := collect.SplitSSH(target)
		return node
	})
	return lists.Distinct(nodes, func(node string) string { return node })
}

// restoreTargets returns the hosts or volumes of a restore. The name of a host is not that of a volume.
func (o *InputOptions) restoreTargets() []string {
	if len(o.Onto) > 0 || restore.FindsContainerByVolume(o.Host) {
		return o.Onto
	}
	return lists.Where(o.SSHNodes, hostTarget.MatchString)
}

func (o *InputOptions) checkRestoreTargets() error {
	isNamed := map[string]bool{}
	for _, target := range o.Onto {
		switch hasVolumes := restore.FindsContainerByVolume(o.Host); {
		case hasVolumes && !volumeTarget.MatchString(target):
			return Usage("--onto %q is not [NODE=]VOLUME; for a bind mount, give its absolute path", target)
		case !hasVolumes && !hostTarget.MatchString(target):
			return Usage("--onto %q is not the name of a host; for a login, use --ssh USER@HOST, and for a volume, add --host docker", target)
		}
		node, _, _ := strings.Cut(target, "=")
		if node = path.Base(node); isNamed[node] {
			return Usage("--onto names %s twice; tell equal volumes apart with NODE=VOLUME", node)
		}
		isNamed[node] = true
	}
	return nil
}
