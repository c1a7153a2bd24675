// Package paste takes a text apart that somebody copied together from several
// nodes of a cluster: state files, lines of logs, and listings of directories,
// with prompts, headings and sentences between them.
package paste

import (
	"bytes"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// A Node is what a text holds of one node.
type Node struct {
	Name        string            // as a prompt or a heading names it, "" if nothing does
	Path        string            // of the state file, as a command or a heading names it
	State       []byte            // grastate.dat, as far as it was pasted
	View        []byte            // gvwstate.dat
	Log         []byte            // lines of logs, in the order of the text
	Status      map[string]string // of a running server: SHOW STATUS LIKE 'wsrep%'; nil if there is none
	Directories []*listing.Directory

	list    listing.Reader // what may be listings
	listed  bool           // it has the first line of ls -l
	events  chan []byte    // of the log before Log, which something looks for; nil if that is all
	asked   string         // the last command that printed the state file
	earlier string         // the one before
	dir     string         // what the path in it tells about the node
	printed []printing     // by earlier commands

	isFromSentence bool // the last line of State ends a sentence
}

// Parse returns the nodes of a text in the order in which they appear. A node
// that nothing names ends where a second state file begins.
func Parse(text []byte) []*Node {
	nodes, _ := Read(bytes.NewReader(text)) // memory can be read
	return nodes
}

var (
	// stamp is the time that containers are logged with, before the line's own.
	stamp = regexp.MustCompile(`^\d{4}-\d\d-\d\dT[\d:]{8}\.\d{7,9}(?:Z|[+-]\d\d:\d\d) (?:std(?:out|err) [FP] )?`)
	// recovery is what MariaDB's operator tells about a position that it recovered.
	recovery = regexp.MustCompile(`(?mi)^ +([\w.-]+):[ {]*\r?\n +seqno: +(-?\d+)\r?\n +uuid: +([0-9a-f-]{36})\r?\n`)
	// stateKeys is how Kubernetes shows the state files that the operator read.
	stateKeys = strings.NewReplacer("Seqno: ", "seqno: ", "Uuid: ", "uuid: ",
		"Safe To Bootstrap:  true", "safe_to_bootstrap: 1", "safeToBootstrap: true", "safe_to_bootstrap: 1",
		"Safe To Bootstrap:  false", "safe_to_bootstrap: 0", "safeToBootstrap: false", "safe_to_bootstrap: 0")
	// flag is the line of a state file that people edit.
	flag = regexp.MustCompile(`safe_to_bootstrap:.*\n?`)
	// jsonKey is a line of a document with objects in it.
	jsonKey = regexp.MustCompile(`(?m)^([ \t]*)"([\w.-]+)": *"?([^"\n]*?)"?,?[ \t\r]*$`)
	// jsonLine is a string of a document that ansible printed.
	jsonLine = regexp.MustCompile(`(?m)^[ \t]*(?:"\w+": *)?"(.*)",?[ \t\r]*$`)
)

// maxLine is how many bytes of a line are looked at.
const maxLine = 4096

// addFragment applies the rules for pasted fragments to a line.
func (p *parser) addFragment(line []byte) {
	if p.known(line) {
		if !p.inLog {
			p.list(string(line), false)
		}
		return
	}
	text := trimLine(line)
	has := lines.Look(text)
	if s := string(text); !p.line(line, s, has) {
		p.list(s, total.In(has))
	}
}

// list adds a line of what may be a listing. first is true for what one begins with.
func (p *parser) list(line string, first bool) {
	if p.now == nil {
		p.now = p.named("")
	}
	p.now.listed = p.now.listed || first
	p.now.list.Add(line)
}

// tells reports whether there is anything of the node but lists of files.
func (n *Node) tells() bool {
	return n.State != nil || n.View != nil || n.Log != nil || n.Status != nil
}

// finish returns the nodes of which the text holds something.
func (p *parser) finish() (out []*Node) {
	p.closeGap(false)
	p.nameLoop()
	for _, n := range p.nodes {
		n.settle()
		out = append(out, n.others()...)
		n.Directories = slices.DeleteFunc(n.list.Directories(), func(d *listing.Directory) bool {
			return n.State != nil && len(d.Files) == 1 // the path of a state file, perhaps of the next one
		})
		if n.tells() || len(n.Directories) > 0 {
			out = append(out, n)
		}
	}
	return out
}

// loop is a command over several hosts, "for i in 0 1 2; do kubectl exec db-$i".
var loop = regexp.MustCompile(`for \w+ in ([\w. -]+?) *; *do +.*?\b(?:ssh|exec|logs)\b.*? (?:\w+@)?([\w.-]*)\$\{?\w+\}?([\w.-]*)`)

// nameLoop names the nodes after a loop that printed one state file of each.
func (p *parser) nameLoop() {
	if p.loop == nil {
		return
	}
	var printed []*Node
	for _, n := range p.nodes {
		if n.State != nil && n.Name == "" {
			printed = append(printed, n)
		}
	}
	if values := strings.Fields(p.loop[1]); len(values) == len(printed) {
		for i, n := range printed {
			n.Name = p.loop[2] + values[i] + p.loop[3]
		}
	}
}

type parser struct {
	nodes  []*Node
	byName map[string]*Node // the first of each name
	loop   []string         // a command over several hosts
	now    *Node
	head   string // a heading that may name the next node
	sure   bool   // it isn't the path that ls prints before a list
	path   string // of a state file, as it was named last
	again  bool   // another command was typed on a node whose state file was printed
	told   bool   // a sentence follows the last line of a log
	inLog  bool   // the last lines were of a log, and a block of it may go on

	gap      gap
	isTraced bool    // the text has the output of "set -x"
	hasTable bool    // the last lines were of a table of positions
	claimed  []claim // sentences that tell a position

	isMessage func(line []byte) bool // see ParseWith; may be nil
}

// line looks at one line: at its text, and at the rules that match it. It returns
// false for what may belong to a listing.
func (p *parser) line(whole []byte, s string, has sieve.Found) bool {
	if p.continuesLog(s, has) {
		p.node().Log = append(append(p.now.Log, s...), '\n')
		return true
	}
	p.inLog = false
	if pager.In(has) {
		return true
	}
	if m := statePath.Groups(has); m != nil {
		p.path = m[0]
	}
	if p.loop == nil && looped.In(has) {
		p.loop = loop.FindStringSubmatch(s)
	}
	if prompted.In(has) || asking.In(has) {
		if typed, ok := p.prompt(s, has); ok {
			p.list(typed, false)
			return true
		}
	}
	if m := fileHead.Groups(has); m != nil {
		if name := nodeOf(m[1]); name != "" {
			p.now = p.named(name)
		}
		return true
	}
	if missing.In(has) {
		if p.head != "" || p.node().State != nil && p.now.Name == "" {
			p.next()
		}
		p.now.State = append([]byte{}, p.now.State...)
		p.now = nil // the next file is of another node
		return true
	}
	if m := counted.Groups(has); m != nil {
		name := m[1] + m[3]
		if n := p.now; n != nil && n.Name == "" && n.Log != nil && p.byName[name] == nil { // a pod prints this into its own log
			n.Name, p.byName[name] = name, n
			delete(p.byName, "")
		}
		p.now = p.named(name)
		p.now.State = []byte("seqno: " + m[2] + m[4] + "\n")
		return true
	}
	if m := recovered.Groups(has); m != nil {
		n := p.node()
		if p.head != "" || n.Name == "" && n.logHas(recoveredPosition) && !n.logHas([]byte(m[1])) {
			p.next()
		}
		p.now.Log = append(p.now.Log, "WSREP: Recovered position: "+m[1]+"\n"...)
		return true
	}
	if m := created.Groups(has); m != nil {
		p.now = p.named(m[1] + m[2])
		return true
	}
	if m := hostHead.Groups(has); m != nil {
		p.now = p.named(m[1])
		return true
	}
	if logLine.In(has) {
		p.toLog(whole)
		p.inLog = true
		return true
	}
	if daemonLine.In(has) || p.isMessage != nil && !isFragment(has) && p.isMessage([]byte(s)) {
		p.toLog(whole)
	}
	if p.refuseRow(s, has) {
		return true
	}
	if m := stateLine.Groups(has); m != nil && p.stateAtEnd(s, m[1]) {
		return true
	}
	if m := typedLine.Groups(has); m != nil {
		p.state(typedKey(m[1]) + ": " + strings.Trim(m[2], `"'`))
		return true
	}
	p.told = p.told || strings.ContainsFunc(s, unicode.IsLetter)
	if m := viewLine.Groups(has); m != nil {
		if strings.HasPrefix(m[1], "my_uuid") && p.node().View != nil {
			p.next()
		}
		text := m[1]
		if strings.HasPrefix(text, "vw") { // a page took the first character for a heading
			text = "#" + text
		}
		p.node().View = append(p.now.View, text+"\n"...)
		return true
	}
	for _, row := range []*sieve.Rule{statusRow, unsyncedRow} {
		if m := row.Groups(has); m != nil {
			p.status(m[1], m[2])
			return true
		}
	}
	if statusFrame.In(has) {
		return true
	}
	if m := position.Groups(has); m != nil && !strings.Contains(s, "position=") && !positionSentence.In(has) {
		p.now = p.named(m[1])
		p.now.Log = append(p.now.Log, "WSREP: Recovered position: "+m[2]+":"+m[3]+"\n"...)
		return true
	}
	if claimed.In(has) {
		p.claims(s)
	}
	if m := nodeHead.Groups(has); m != nil && !strings.HasSuffix(m[1], "_upgrade_info") { // a file
		p.now = p.named(strings.TrimSpace(m[1]))
		return false // or the directory "mysql"
	}
	switch m := heading.Groups(has); {
	case yamlKey.In(has):
		p.head, p.sure = yamlKey.Groups(has)[1], false
	case m != nil && !omitted.MatchString(m[1]):
		p.head, p.sure = p.headed(m[1]+m[2]), m[1] != ""
	case stateFile.In(has):
		p.head, p.sure = nodeOf(stateFile.Groups(has)[1]), false
	case host.In(has):
		p.head, p.sure = s, false
	case subject.In(has):
		p.head, p.sure = subject.Groups(has)[1], true
	case sentence.In(has):
		m := sentence.Groups(has)
		p.head, p.sure = m[1]+m[2], true
	case !strings.ContainsFunc(s, unicode.IsLetter), framed(s): // a rule, an empty line, or a frame
	case p.head != "" && p.sure && (total.In(has) || len(listing.Parse([]byte(s))) > 0),
		total.In(has) && p.now != nil && p.now.State != nil && p.now.listed: // a list and a state file were there
		p.next()
	default:
		p.head = ""
	}
	return false
}

// framed reports whether a line only surrounds others: of Markdown, of JSON, or of a
// client that prints values below each other.
func framed(s string) bool {
	return strings.HasPrefix(s, "```") || strings.HasPrefix(s, "{") || strings.HasPrefix(s, "***") && strings.HasSuffix(s, "***")
}

// headed returns the node that a heading names. One over the second file of a node
// names the first one too, if nothing did.
func (p *parser) headed(name string) string {
	m := ofFile.FindStringSubmatch(name)
	if m == nil {
		return name
	}
	name = strings.TrimSuffix(name, m[0])
	if p.now == nil || p.now.Name != "" || p.byName[name] != nil {
		return name
	}
	if awaitsView := p.now.State != nil && p.now.View == nil; awaitsView && m[1] == "gvwstate" {
		p.now.Name, p.byName[name] = name, p.now
	}
	return name
}

// known looks at the lines that large texts consist of. inLog tells the two apart.
func (p *parser) known(line []byte) bool {
	switch {
	case dated(line) && levelled(line):
		p.toLog(line)
		p.inLog = true
	case permitted(line) && p.head == "" && !bytes.Contains(line, []byte("grastate")):
		p.inLog = false
	default:
		return false
	}
	return true
}

// usual are directories on the way to a state file that don't tell nodes apart.
var usual = regexp.MustCompile(`^(?:|\.|\.\.|var|lib|log|mysql|mariadb|data|_data|bitnami|backups?|home|root|tmp|mnt|srv|opt|docker|volumes|mount|data)$`)

// ownName is what the name of a state file has beside that of a node.
var ownName = regexp.MustCompile(`[-_.]*(?:grastate|gvwstate)[-_.]*(?:dat)?$|^(?:grastate|gvwstate)(?:\.dat)?[-_.]*|\.dat$`)

// nodeOf returns what a path to a state file tells about the node: the directory
// that isn't a usual one, or a part of the file's own name; "" for nothing.
func nodeOf(file string) string {
	dir, base := path.Split(path.Clean(file))
	if name := ownName.ReplaceAllString(base, ""); name != "" && name != base {
		return name
	}
	parts := strings.Split(dir, "/")
	slices.Reverse(parts)
	if i := slices.IndexFunc(parts, func(part string) bool { return !usual.MatchString(part) }); i >= 0 {
		return parts[i]
	}
	return ""
}

var (
	// stateVersion is the only format of grastate.dat. Programs have versions too.
	stateVersion = regexp.MustCompile(`(?:^|[^\pL\s])\s*version:\s*"?2\.\d"?$`)
	// runningText is how a sentence precedes its last words.
	runningText = regexp.MustCompile(`(?:^|\s)[\pL']+,? +[\pL']+,? +$`)
)

// stateAtEnd adds the end of a line to a state file, and reports whether it is a part of one. Of a sentence only a seqno counts.
func (p *parser) stateAtEnd(line, end string) bool {
	isSentence := end[0] != '#' && runningText.MatchString(strings.TrimSuffix(line, end))
	if isSentence && !strings.HasPrefix(end, "seqno") || strings.HasPrefix(end, "version") && !stateVersion.MatchString(line) {
		return false
	}
	p.state(end)
	p.now.isFromSentence = isSentence
	return true
}

// state adds a line of grastate.dat. Its first line, or a key that is there already, begins the
// file of the next node.
func (p *parser) state(text string) {
	if p.again {
		p.now.printed, p.now.State, p.again = append(p.now.printed, printing{p.now.earlier, p.now.State}), nil, false
	}
	key, _, _ := strings.Cut(text, ":")
	n := p.node()
	isRepeated := bytes.Contains(n.State, []byte("\n"+key)) || bytes.HasPrefix(n.State, []byte(key))
	isFirstLine := text[0] == '#' && len(n.State) > 0
	if isRepeated || isFirstLine || p.head != "" {
		p.next()
	}
	p.now.State, p.now.Path = append(p.now.State, text+"\n"...), p.path
}

func (p *parser) node() *Node {
	if p.now == nil {
		p.next()
	}
	return p.now
}

// next begins a node that nothing but a heading names.
func (p *parser) next() {
	name := p.head
	p.head = ""
	if name != "" {
		if n := p.byName[name]; n != nil && n.State == nil {
			p.now = n
			return
		}
	}
	p.now = p.begin(name)
}

// named returns the node of that name, or the first one without a name for "".
func (p *parser) named(name string) *Node {
	if n := p.byName[name]; n != nil {
		return n
	}
	return p.begin(name)
}

func (p *parser) begin(name string) *Node {
	n := &Node{Name: name}
	p.nodes = append(p.nodes, n)
	if p.byName == nil {
		p.byName = map[string]*Node{}
	}
	if p.byName[name] == nil {
		p.byName[name] = n
	}
	return n
}
