package containerstart

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// A resolver follows one start.
type resolver struct {
	*Definition
	optionList
	command     command
	image, host fs.FS // one of them is nil

	isBitnami  bool
	isStandard bool // no unknown script runs before the server
}

// Resolve returns the start. image is the root of a container with the same image and mounts.
func (d *Definition) Resolve(image fs.FS) *nodestate.ContainerStart {
	return (&resolver{Definition: d, image: image}).resolve()
}

func (r *resolver) resolve() *nodestate.ContainerStart {
	r.command = parseCommand(r.Command)
	r.isBitnami = r.Env[bitnamiApp] == "mariadb-galera" || strings.Contains(strings.Join(r.Command, " "), bitnamiScripts) || r.exists(bitnamiScripts)
	r.isStandard = !r.HasImageCommand && r.command.isStandard(r.image)
	switch {
	case r.isBitnami:
		r.followBitnami()
	case strings.Contains(r.Image, "percona-xtradb-cluster"):
		r.isStandard = false // its entrypoint edits the option files
		r.followOfficial()
		r.followPercona()
	default:
		r.followOfficial()
	}
	isUnread := func(m Mount) bool { return m.IsUnread && MayHoldOptions(m.Destination) }
	hasGaps := r.hasUnknown || r.IsPartial || slices.ContainsFunc(r.Mounts, isUnread)
	if address := r.option(nodestate.ClusterAddress); hasGaps && address.Value == nodestate.EmptyAddress && address.Source == nodestate.FromFile {
		r.unset(address.Name) // what was not read may override it
	}
	if r.Operator != nil { // it writes and removes that option itself
		r.unset(nodestate.NewCluster)
	}
	upgrade := r.Env[autoUpgrade]
	return &nodestate.ContainerStart{
		Container: r.Name, Project: r.Project, Compose: r.Compose, Unit: r.Unit, Options: r.options, Operator: r.Operator,
		IsComplete: r.isStandard && r.image != nil && !hasGaps,
		Upgrades:   upgrade != "" && upgrade != "0" || r.IsPartial,
	}
}

func (r *resolver) exists(name string) bool {
	if r.image == nil {
		return false
	}
	_, err := fs.Stat(r.image, name[1:])
	return err == nil
}

func (r *resolver) option(name string) nodestate.StartOption {
	return lists.First(r.options, func(o nodestate.StartOption) bool { return o.Name == name })
}

// followOfficial is for an entrypoint that passes its arguments on. The server reads the files that mariadbd --help --verbose lists.
func (r *resolver) followOfficial() {
	if usual, named := r.command.server().OptionFiles(); usual != nil || named != "" {
		r.addFiles(append(usual, named), func(string) bool { return true })
	}
	r.addArguments(r.command.words, nodestate.StartOption{Source: nodestate.FromArgument})
}

// followBitnami: the variables are written into my.cnf, which then includes my_custom.cnf. The extra flags and the
// arguments follow (bitnami/containers bitnami/mariadb-galera: libmariadbgalera.sh, mysql_initialize; run.sh).
// A start at which no other member's name resolves gets an empty address (get_galera_cluster_address_value). The definition does not show that.
func (r *resolver) followBitnami() {
	const custom = bitnamiConf + "/my_custom.cnf"
	isFromFile := func(variable string) bool { return strings.HasSuffix(variable, "_FILE") }
	hasOtherConf := slices.ContainsFunc(r.Mounts, func(m Mount) bool { return isBelow(m.Destination, bitnamiMountedConf) })
	r.hasUnknown = hasOtherConf || slices.ContainsFunc(slices.Collect(maps.Keys(r.Env)), isFromFile)
	mainFile := bitnamiConf + "/my.cnf"
	if r.image != nil && !r.exists(mainFile) { // the entrypoint copies it
		mainFile = bitnamiConf + ".default/my.cnf"
	}
	r.addFiles([]string{mainFile}, func(file string) bool { return file != custom })
	if address := r.option(nodestate.ClusterAddress); address.Value == nodestate.EmptyAddress {
		r.unset(address.Name)
	}
	for _, pair := range bitnamiOptions {
		if value := r.Env[pair[0]]; value != "" {
			r.addLine(pair[1]+"="+value, nodestate.StartOption{Source: nodestate.FromVariable, Variable: pair[0]})
		}
	}
	r.addFiles([]string{custom}, func(file string) bool { return file == custom })
	r.addArguments(strings.Fields(r.Env[bitnamiFlags]), nodestate.StartOption{Source: nodestate.FromFlags, Variable: bitnamiFlags})
	r.addArguments(r.command.words, nodestate.StartOption{Source: nodestate.FromArgument})

	seesAll := r.isStandard && !r.hasUnknown && !r.IsPartial
	if seesAll && r.option(nodestate.ClusterAddress).Name == "" {
		r.set(nodestate.StartOption{Name: nodestate.ClusterAddress, Value: nodestate.EmptyAddress, Source: nodestate.FromUnset, Variable: nodestate.BitnamiAddress})
	}
	bootstrap := nodestate.StartOption{Name: nodestate.NewCluster, Value: "1", Source: nodestate.FromVariable, Variable: nodestate.BitnamiBootstrap}
	if slices.Contains([]string{"yes", "true", "1"}, strings.ToLower(r.Env[bootstrap.Variable])) { // is_boolean_yes
		r.set(bootstrap)
	} else if r.command.bootstrapsPod(r.Ordinal) {
		bootstrap.Source = nodestate.FromScript
		r.set(bootstrap)
	}
}

// followPercona: with CLUSTER_NAME, the entrypoint makes the cluster address from CLUSTER_JOIN.
func (r *resolver) followPercona() {
	hasPeers := slices.ContainsFunc(perconaPeers, func(variable string) bool { return r.Env[variable] != "" })
	hasMountedOptions := slices.ContainsFunc(r.Mounts, func(m Mount) bool { return MayHoldOptions(m.Destination) })
	isOtherwiseSet := hasPeers || hasMountedOptions || r.IsPartial || r.option(nodestate.ClusterAddress).Name != ""
	if r.Env["CLUSTER_NAME"] != "" && r.command.script == "" && !isOtherwiseSet {
		r.set(nodestate.StartOption{Name: nodestate.ClusterAddress, Value: nodestate.EmptyAddress, Source: nodestate.FromUnset, Variable: perconaPeers[0]})
	}
}

// addFiles records the option files of the container that begin with these. Without the image, it takes the
// mounted files that isWanted selects by their path in the container.
func (r *resolver) addFiles(first []string, isWanted func(file string) bool) {
	if r.image == nil {
		r.addMountedFiles(isWanted)
		return
	}
	inImage := func(file string) (string, bool) { return path.Clean(file)[1:], true }
	for _, file := range first {
		if !path.IsAbs(file) || !r.exists(path.Clean(file)) {
			continue
		}
		c, err := optionfile.Read(r.image, path.Clean(file)[1:], inImage)
		isMissing := func(i optionfile.Include) bool { return !strings.HasPrefix(i.Path, bitnamiConf+"/bitnami/") } // the entrypoint writes that
		r.hasUnknown = r.hasUnknown || err != nil || slices.ContainsFunc(c.Skipped, isMissing)
		r.addSettings(c, func(name string) string { return "/" + name })
	}
}

// addMountedFiles reads the bind mounts on the host, in the order of their mount points.
func (r *resolver) addMountedFiles(isWanted func(file string) bool) {
	mounts := lists.Where(r.Mounts, func(m Mount) bool { return path.IsAbs(m.HostPath) && MayHoldOptions(m.Destination) })
	slices.SortFunc(mounts, func(a, b Mount) int { return cmp.Compare(a.Destination, b.Destination) })
	for _, m := range mounts {
		source := path.Clean(m.HostPath)[1:]
		files := []string{source}
		if entries, err := fs.ReadDir(r.host, source); err == nil {
			files = lists.Map(entries, func(e fs.DirEntry) string { return path.Join(source, e.Name()) })
		}
		inContainer := func(name string) string { return path.Join(m.Destination, strings.TrimPrefix(name, source)) }
		for _, file := range files {
			if name := inContainer(file); path.Ext(name) == ".cnf" && isWanted(name) {
				c, err := optionfile.Read(r.host, file, nil)
				r.hasUnknown = r.hasUnknown || err != nil
				r.addSettings(c, inContainer)
			}
		}
	}
}

// addSettings records the settings of option files. An unknown script may rewrite those of the image, and the names in mounted ones.
func (r *resolver) addSettings(c optionfile.Configuration, inContainer func(name string) string) {
	isIgnored := func(f optionfile.File) bool { return f.WorldWritable }
	if slices.ContainsFunc(c.Files, isIgnored) || len(c.Damage) > 0 {
		r.hasUnknown = true
	}
	for _, s := range c.Settings.In(r.command.server().Groups(optionfile.MariaDB)) {
		file := inContainer(s.File)
		mount := r.mountOf(file)
		mayBeRewritten := !r.isStandard && (mount.Destination == "" || slices.Contains(identityOptions, s.Name))
		if mayBeRewritten || mount.IsUnread || slices.ContainsFunc(c.Files, func(f optionfile.File) bool { return f.Name == s.File && isIgnored(f) }) {
			continue
		}
		origin := nodestate.StartOption{Source: nodestate.FromFile, File: file, ConfigMap: mount.ConfigMap}
		if mount.HostPath != "" {
			origin.HostFile = path.Join(mount.HostPath, strings.TrimPrefix(file, path.Clean(mount.Destination)))
		}
		r.add(s, origin)
	}
}
