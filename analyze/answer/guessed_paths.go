package answer

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// noteGuessedPaths tells each procedure which of its data directories are only the defaults of their packages.
func noteGuessedPaths(c *analyze.Cluster) {
	for i := range c.Plans {
		for _, p := range []*analyze.Procedure{&c.Plans[i].Procedure, &c.Plans[i].Installation} {
			p.Guess = guessNotice(c, p.Commands)
		}
	}
}

func guessNotice(c *analyze.Cluster, commands []analyze.Command) string {
	var dirs, nodes []string
	for _, command := range commands {
		if w := command.Work; w == nil || len(command.Spec.Object.Files) == 0 && !command.Spec.Effect.Has(step.Recovers) && command.Server() == analyze.Untouched {
			continue
		}
		for _, site := range command.Work.Sites {
			n := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == site.Node })
			if dir := cmp.Or(guessedDirectory(n, site), guessedVolumeRoot(n, site)); dir != "" {
				dirs, nodes = append(dirs, dir), append(nodes, prose.Name(n.Name))
			}
		}
	}
	if len(dirs) == 0 {
		return ""
	}

	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	where := prose.If(len(nodes) < len(c.Nodes), " on %s", prose.Join(nodes))

	remedy := "use lastwrite collect"
	if product := recovery.Programs(c.Product); product.Service.Home != "" && dirs[0] == product.Data {
		return dirs[0] + where + " is a guess. For the package of a distribution, add --host systemd."
	}
	if c.System == "cowsql" { // no file of these servers names their directory
		remedy = "type the steps with the right path, and do not use recover.sh"
	}
	return dirs[0] + where + " is a guess. If the data is elsewhere, " + remedy + "."
}

// guessedDirectory returns the default directory that the commands use for a node, "" if the evidence shows it or another one.
// The steps for pods look up their volumes. Snaps have fixed paths, but a product that also has a package may not be a snap.
func guessedDirectory(n *analyze.Node, site analyze.Site) string {
	if n == nil {
		return ""
	}

	kind, product := recovery.Kind(site.Kind), recovery.Programs(n.Product)
	usual := cmp.Or(product.Service.Home, product.Data)
	switch {
	case kind.UsesSnaps() && product.Service.Home != "" && recovery.ParseHostOptions(n.Host).Kind == "":
		usual = product.Data
	case !kind.Environment().Traits().IsPackaged && !kind.HasAgent():
		return ""
	}
	if !path.IsAbs(usual) || !strings.HasPrefix(site.Data+"/", usual+"/") {
		return ""
	}

	model, hasOptions := n.Model.(analyze.ConfiguredModel)
	isConfigured := hasOptions && model.NamesDataDirectory()
	isSeenOnHost := n.Observed.Facts != nil || n.Observed.Stopped
	copied := analyze.OriginalPath(path.Join("/", strings.ReplaceAll(n.Path, `\`, "/"), site.Below))
	if isConfigured || isSeenOnHost || strings.Contains(copied+"/", usual+"/") {
		return ""
	}
	return usual
}

// guessedVolumeRoot returns Docker's default directory of volumes if the commands use it, and nothing shows that the daemon does.
func guessedVolumeRoot(n *analyze.Node, site analyze.Site) string {
	root := recovery.OnDocker.Root
	if n == nil || !restore.FindsContainerByVolume(site.Kind) || !strings.HasPrefix(site.Data, root+"/") {
		return ""
	}

	isShown := n.Observed.Start != nil || strings.Contains(strings.ReplaceAll(n.Path, `\`, "/"), root[1:]+"/")
	return prose.If(!isShown, "%s", root)
}
