package paste

import (
	"bytes"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// A printing is a state file that a command printed.
type printing struct {
	command string
	state   []byte
}

// prompt takes the host from a command line. ok is false if the line is none. typed is
// the line in a form that lists end with.
func (p *parser) prompt(s string, has sieve.Found) (typed string, ok bool) {
	typed = s
	host, command, ok := listing.Prompt(s)
	if m := hostPrompt.Groups(has); !ok && m != nil {
		ok, command = true, s[strings.IndexAny(s, "#$")+len("$ "):]
		typed = "$ " + command
		if !shells.MatchString(m[1]) {
			host = m[1]
		}
	}
	if !ok && asking.In(has) {
		ok, command, typed = true, s, "$ cat"
	}
	if !ok {
		return "", false
	}
	if p.now != nil {
		p.list(typed, false) // it ends a list
	}
	files := stateArgument.FindAllString(command, 2)
	loops := strings.Contains(command, "for ") && (strings.Contains(command, "$") || strings.HasSuffix(command, " do"))
	switch m := remote.FindStringSubmatch(command); {
	case loops, len(files) == 2, len(files) == 1 && strings.ContainsAny(files[0], "*?["): // other hosts answer, or their copies
		host, p.now = "", nil
	case m != nil && m[1] == "cat": // of a host that an option names
		host, p.now = "", nil
	case m != nil:
		host = m[1]
	}
	if host == "" {
		return typed, true
	}
	p.now, p.head = p.named(host), "" // a greeting names where somebody came from
	if asked.MatchString(command) {
		p.asks(command, workingDirectory.FindStringSubmatch(s))
	}
	p.again = len(p.now.State) > 0
	if !p.again && asked.MatchString(command) {
		p.now.State = []byte{} // if nothing follows, the file is empty
	}
	return typed, true
}

// workingDirectory is what a prompt says of the place where a command was typed.
var workingDirectory = regexp.MustCompile(`^[^#$]*?[: ]([^#$\s\]]+)\]? ?[#$] `)

// asks notes a command that prints a state file. Where the files of several nodes lie
// on one host, their directories name the nodes.
func (p *parser) asks(command string, typedIn []string) {
	file := stateArgument.FindString(command)
	if typedIn != nil && !strings.HasPrefix(file, "/") {
		file = path.Join(typedIn[1], file)
	}
	dir := nodeOf(strings.TrimPrefix(file, "~"))
	if n := p.now; len(n.State) > 0 && n.asked != "" && dir != n.dir {
		if n.dir != "" && p.byName[n.dir] == nil {
			n.Name, p.byName[n.dir] = n.dir, n
		}
		if dir != "" {
			p.now = p.named(dir)
		}
	}
	p.now.earlier, p.now.asked, p.now.dir = p.now.asked, command, dir
}

// others returns the nodes whose state files were printed on the host of n: commands that
// nothing is known of may have asked others. The same command again shows the same
// file later, and the last one counts.
func (n *Node) others() (out []*Node) {
	if len(n.printed) == 0 {
		return nil
	}
	all := append(slices.Clone(n.printed), printing{n.asked, n.State})
	for i, a := range all {
		for _, b := range all[:i] {
			if a.command == b.command || !differ(a.state, b.state) {
				if last := n.printed[len(n.printed)-1].state; bytes.Equal(flag.ReplaceAll(last, nil), flag.ReplaceAll(n.State, nil)) {
					n.State = last // only the flag differs: somebody edited it
				}
				return nil
			}
		}
	}
	for _, other := range n.printed {
		out = append(out, &Node{State: other.state})
	}
	n.Name = ""
	return out
}

// differ reports whether two state files have positions of nodes that stopped, and not
// the same.
func differ(a, b []byte) bool {
	seqno := func(state []byte) string {
		_, after, _ := bytes.Cut(state, []byte("seqno:"))
		value, _, _ := bytes.Cut(after, []byte("\n"))
		return string(bytes.TrimSpace(value))
	}
	one, other := seqno(a), seqno(b)
	return one != other && one != "-1" && other != "-1"
}

// typedKey returns a key of a state file as the provider writes it.
func typedKey(typed string) string {
	key := strings.ToLower(typed)
	if strings.HasPrefix(key, "safe") {
		return "safe_to_bootstrap"
	}
	return key
}
