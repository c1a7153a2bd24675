package invocation

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// shownMembers is how many names of members a complaint lists.
const shownMembers = 12

// checkMembers refuses --lost, --address and --id that name nobody: a mistyped
// name would change nothing, and the plan would wait for a member that is gone.
// Where not all was read the files may name it all the same, so that is only
// said.
func (o *InputOptions) checkMembers(env Env, clusters []analyze.Cluster, incomplete bool) error {
	type naming struct{ flag, name string }
	var given []naming
	for _, name := range o.Lost {
		given = append(given, naming{"--lost", name})
	}
	for _, name := range slices.Sorted(maps.Keys(o.Addresses)) {
		given = append(given, naming{"--address", name})
	}
	for _, node := range slices.Sorted(maps.Keys(o.Members)) {
		given = append(given, naming{"--id", node}, naming{"--id " + node + " is", o.Members[node]})
	}
	if len(clusters) == 0 {
		return nil
	}
	var missing, known, all []string
	if len(given) > 0 {
		missing, known, all = o.members(clusters)
	}
	var text []string
	for _, x := range given {
		if slices.Contains(all, x.name) {
			continue
		}

		candidates := all
		if x.flag == "--lost" { // a plan would give up a survivor that is declared lost
			candidates = withAliases(missing, clusters)
		}
		text = append(text, fmt.Sprintf("%s %s: %s", x.flag, x.name, describeMismatch(x.name, candidates)))
	}
	if len(text) == 0 {
		if unused := o.unusedFlags(clusters); len(unused) > 0 && o.PrintsSteps {
			Complain(env, errors.New(strings.Join(unused, "\n")))
		}
		return nil
	}
	text = append(text, "members without a copy: "+Listed(missing), "other known members: "+Listed(known))
	if incomplete {
		Complain(env, errors.New(strings.Join(append(text, "some files were not read, so it may be a member; the flag had no effect"), "\n")))
		return nil
	}
	return Usage("%s\ncorrect the flag or omit it: it would have no effect", strings.Join(text, "\n"))
}

// describeMismatch says what is wrong with a name, and suggests only candidates.
func describeMismatch(name string, candidates []string) string {
	if addresses := addressesOn(name, candidates); len(addresses) > 0 {
		return "add the port: " + Listed(addresses)
	}
	if near := Nearest(candidates, name); near != "" {
		return fmt.Sprintf("no such member. Did you mean %s?", near)
	}
	return "no such member"
}

// withAliases returns the names of some members, and their other names that no further member has.
func withAliases(members []string, clusters []analyze.Cluster) []string {
	var aliases, taken []string
	for _, p := range analyze.Gather(clusters, func(c analyze.Cluster) []analyze.Peer { return c.Peers }) {
		if slices.ContainsFunc(p, func(name string) bool { return slices.Contains(members, name) }) {
			aliases = append(aliases, p...)
		} else {
			taken = append(taken, p...)
		}
	}
	return distinct(members, lists.Where(aliases, func(name string) bool { return !slices.Contains(taken, name) }))
}

// addPorts replaces each host in --lost that is no member's name with the address of the
// only member on that host. It reports whether it replaced any.
func (o *InputOptions) addPorts(clusters []analyze.Cluster) (replaced bool) {
	if len(o.Lost) == 0 {
		return false
	}
	_, _, all := o.members(clusters)
	for i, name := range o.Lost {
		if addresses := addressesOn(name, all); len(addresses) == 1 && !slices.Contains(all, name) {
			o.Lost[i], replaced = addresses[0], true
		}
	}
	return replaced
}

// addressesOn returns the names that are a host with a port.
func addressesOn(host string, names []string) []string {
	return lists.Where(names, func(name string) bool {
		h, _, err := net.SplitHostPort(name)
		return err == nil && h == strings.Trim(host, "[]")
	})
}

// members are the names of the members that were not given, of the others, and
// all names that --lost takes.
func (o *InputOptions) members(clusters []analyze.Cluster) (missing, known, all []string) {
	var own, peers []string // other names of given nodes, and all names of members
	for _, c := range clusters {
		missing = append(missing, c.Verdict.Missing...)
		for _, n := range c.Nodes {
			known, own = append(known, n.Name), append(own, n.Identity.Name, n.Identity.Address)
		}
	}
	for _, p := range analyze.Gather(clusters, func(c analyze.Cluster) []analyze.Peer { return c.Peers }) {
		peers = append(peers, p...)
		if !slices.ContainsFunc(p, func(name string) bool { return slices.Contains(missing, name) || slices.Contains(own, name) }) {
			known = append(known, p[0])
		}
	}
	if o.Earlier != nil {
		own = append(own, o.Earlier.Members()...)
	}
	return distinct(missing), distinct(known), distinct(missing, peers, known, own)
}

// distinct returns the names in all lists, each once.
func distinct(all ...[]string) []string {
	names := lists.Where(slices.Concat(all...), func(name string) bool { return name != "" })
	return lists.Distinct(names, func(name string) string { return name })
}

// Listed is a list of names, not longer than a reader wants it.
func Listed(list []string) string {
	if rest := len(list) - shownMembers; rest > 0 {
		return OneOf(list[:shownMembers]) + fmt.Sprintf(" and %d more", rest)
	}
	return OneOf(list)
}
