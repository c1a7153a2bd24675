package recovery

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A LogReading is what the logs among the excerpts of a cluster say. Each of its statements rests on one of the
// cluster's Quotes, and none on a comparison of logs: they may be of any servers, and of any time.
type LogReading struct {
	// Troubles are the failures, those that explain most first.
	Troubles []Trouble

	cluster      *analyze.Cluster
	excerpts     []*analyze.Excerpt
	quorumLosses []Trouble
	mayBeMariaDB bool // no line names a product, and none has the form of MySQL's
}

// ReadLogs adds the errors in the logs to a cluster, as quotes and as findings with an ID.
func ReadLogs(c *analyze.Cluster, id string, list []*analyze.Excerpt) *LogReading {
	r := &LogReading{cluster: c, excerpts: list}
	for _, t := range Troubles(list) {
		// A member of a Galera cluster logs warnings and errors at every change of membership.
		isRoutine := c.System == "galera" && !c.ShowsNoCluster && t.wasSurvived()
		// The joiner's own cause is more exact than what its peers saw of it.
		isSecondHand := !t.IsOwn() && t.Cause != nil && slices.ContainsFunc(r.Troubles, Trouble.IsCertain)
		isMinor := isSecondHand || isRoutine && (!t.Quote.IsError() || len(r.Troubles) > 0)

		for _, e := range r.excerptsOf(t) {
			q := e.Diagnosis().Quote
			r.Quote(e, q.Text, q.Time, meaningOf(q.Answer), isMinor)
		}

		switch {
		case isMinor:
			continue
		case t.isQuorumLoss():
			r.quorumLosses = append(r.quorumLosses, t)
		default:
			r.Troubles = append(r.Troubles, t)
		}
		if !isRoutine {
			r.addFindings(t.Findings(id, list))
		}
	}
	return r
}

// wasSurvived reports whether the server continued after an error that does not persist.
func (t Trouble) wasSurvived() bool {
	hasState := t.Run.State != startlog.UnknownState && t.Run.State != startlog.NonPrimary
	return !t.IsOwn() && t.Cause == nil && hasState && !t.Quote.Answer.Persists
}

func meaningOf(page *catalogue.Page) string {
	first, _, _ := strings.Cut(page.Meaning, "\n\n")
	return plainText(first)
}

func (r *LogReading) excerptsOf(t Trouble) []*analyze.Excerpt {
	return lists.Where(r.excerpts, func(e *analyze.Excerpt) bool { return slices.Contains(t.Nodes, e.Name) })
}

func (r *LogReading) addFindings(found []analyze.Finding) {
	for _, f := range found {
		if NodeNamed(r.cluster, f.Node) == nil { // the log of a backup
			f.Node = ""
		}
		r.cluster.Findings = append(r.cluster.Findings, f)
	}
	analyze.SortFindings(r.cluster.Findings)
}

// Labels returns what the input calls some of its excerpts. Those without a name are left out.
func (r *LogReading) Labels(list ...*analyze.Excerpt) []string {
	areSeveral := len(r.excerpts) > 1 || len(r.cluster.Nodes) > 1
	labels := lists.Map(list, func(e *analyze.Excerpt) string { return e.Label(areSeveral) })
	return slices.DeleteFunc(labels, func(label string) bool { return label == "" })
}

// Quote adds a line of an excerpt to the cluster's Quotes. at is zero if the line has no time.
func (r *LogReading) Quote(e *analyze.Excerpt, line string, at time.Time, meaning string, isMinor bool) {
	message := (&startlog.Quote{Text: startlog.Redact(line)}).Message()
	quoted := analyze.QuotedLine{Source: prose.Join(r.Labels(e)), Text: message, Meaning: meaning, Minor: isMinor}
	if at.Year() > 1 { // syslog prints no year
		quoted.Time = at.UTC().Format(time.RFC3339)
	}
	r.cluster.Quotes = append(r.cluster.Quotes, quoted)
}

func (r *LogReading) sentence(t Trouble) string {
	t.Nodes = r.Labels(r.excerptsOf(t)...)
	return t.Sentence()
}

// Failure returns the failure that explains most and a loss of quorum, as sentences; "" if the logs show neither.
func (r *LogReading) Failure() string {
	var sentences []string
	for _, troubles := range [][]Trouble{r.Troubles, r.quorumLosses} {
		if len(troubles) > 0 {
			sentences = append(sentences, r.sentence(troubles[0]))
		}
	}
	return strings.Join(sentences, " ")
}

// HasQuorumLoss reports whether a log ends without quorum.
func (r *LogReading) HasQuorumLoss() bool { return len(r.quorumLosses) > 0 }

func (r *LogReading) logs() []*analyze.Excerpt {
	return lists.Where(r.excerpts, func(e *analyze.Excerpt) bool { return e.Log != nil })
}

// Headline returns the headline of an answer from text. remarks are the family's sentences about its own quotes.
func (r *LogReading) Headline(remarks ...string) string {
	said := strings.TrimSpace(r.Failure() + " " + strings.Join(remarks, " "))

	isStarting := func(e *analyze.Excerpt) bool { return e.Diagnosis().Run.State == startlog.Starting }
	if said == "" && slices.ContainsFunc(r.logs(), isStarting) {
		said = "A start has not completed where the text ends, and no line shows a known cause."
	}

	limit := "Text shows neither the data nor what runs now."
	return cmp.Or(said, "No line of the text shows a known cause.") + " " + limit
}

// LimitToText makes the cluster an answer from text: it quotes where each log ends, and keeps the name of the
// product only if a line has it. The commands for h then suit every product that remains possible.
func (r *LogReading) LimitToText(h *Host) {
	c := r.cluster
	c.FromText = true
	for _, e := range r.logs() {
		r.quoteEnd(e)
	}

	name := c.ProductName()
	word, _, _ := strings.Cut(strings.ToLower(name), " ")
	if c.System == "cowsql" {
		word = c.Product
	}
	c.ShownProduct = ""
	if word != "galera" && !strings.Contains(name, " or ") && r.quoteWord(word) {
		c.ShownProduct = name
		return
	}

	if c.System == "galera" {
		r.mayBeMariaDB, c.Product = c.Product == "mariadb", ""
		h.Service.Client = "mysql"
	}
	if c.System == "galera" && !c.ShowsNoCluster {
		c.ShownProduct = "Galera"
	}
}

// quoteEnd quotes the line that shows the last state of a log, an error that a later line superseded, and without errors a line that a page explains.
func (r *LogReading) quoteEnd(e *analyze.Excerpt) {
	d := e.Diagnosis()
	if past := d.Past; past != nil && past.Level == startlog.Error {
		meaning := past.Answer.Title + ". A later line shows another start, or a success."
		r.Quote(e, past.Text, past.Time, meaning, false)
	}

	// The meaning of a state line is more careful than its page, which does not know what follows.
	if remark := d.Remark; remark != nil && (d.StateLine == nil || !strings.Contains(d.StateLine.Text, remark.Text)) {
		r.Quote(e, remark.Text, remark.Time, meaningOf(remark.Answer), slices.ContainsFunc(r.cluster.Quotes, isMajor))
	}

	if end := d.StateLine; end != nil && (d.Quote == nil || d.Quote.Text != end.Text) {
		r.Quote(e, end.Text, end.Time, end.Meaning(), false)
	}
}

func isMajor(q analyze.QuotedLine) bool { return !q.Minor }

// quoteWord quotes the first line that has the name of a product, and reports whether there is one.
func (r *LogReading) quoteWord(word string) bool {
	for _, e := range r.logs() {
		for line := range bytes.Lines(e.Log) {
			if !bytes.Contains(bytes.ToLower(line), []byte(word)) {
				continue
			}

			// Only the word is quoted: the rest of an arbitrary line may be a statement.
			isPart := func(field string) bool { return strings.Contains(strings.ToLower(field), word) }
			parts := strings.FieldsFunc(string(line), func(c rune) bool { return strings.ContainsRune(" \t\r\n/'\"=:[]()", c) })
			r.Quote(e, lists.First(parts, isPart), time.Time{}, "This word names the product.", true)
			return true
		}
	}
	return false
}

// Remedies returns the steps that remove or narrow down the cause of a failure.
func (r *LogReading) Remedies() []analyze.Command {
	if len(r.Troubles) == 0 {
		if joiners := lists.Where(r.logs(), awaitsTransfer); len(joiners) > 0 {
			return []analyze.Command{OpenTransferPorts(cmp.Or(prose.Join(r.Labels(joiners...)), "the joiner"))}
		}
		return nil
	}

	t := r.Troubles[0]
	if t.Cause == nil && t.Quote.Answer.Unknown { // only more of the log helps
		return nil
	}

	steps := []analyze.Command{t.Remedy()}
	if t.IsOwn() && !t.IsCertain() && t.Quote.Answer.HasStage("connect") {
		if test, ok := TestPeers(r.excerptsOf(t)[0].Log); ok {
			steps = append(steps, test)
		}
	}
	return steps
}

func awaitsTransfer(e *analyze.Excerpt) bool {
	end := e.Diagnosis().StateLine
	return end != nil && end.AwaitsTransfer()
}

// LogRequest returns the step that reads the complete log, unless the lines at hand explain how the logs end.
// An error is explained only together with the start of its run: its cause may be in an earlier line.
func (r *LogReading) LogRequest(h *Host) []analyze.Command {
	isOpen := func(e *analyze.Excerpt) bool {
		return e.Diagnosis().Run.State != startlog.Stopped && !awaitsTransfer(e)
	}
	isNeeded := !r.HasQuorumLoss() && slices.ContainsFunc(r.logs(), isOpen)
	if len(r.Troubles) > 0 {
		t := r.Troubles[0]
		isNeeded = t.IsUnexplained() || slices.ContainsFunc(r.excerptsOf(t), lacksStart)
	}

	request, environment := CollectLog(h), r.environment(h)
	switch {
	case !isNeeded:
		return nil
	case environment != "":
		return analyzeContainerLog(environment)
	case r.mayBeMariaDB && len(request) > 0:
		return analyzeJournal("-u 'mariadb*' -u 'mysql*'")
	case len(request) == 0:
		task := analyze.Task("Pass the server's complete log since its last start to lastwrite analyze.")
		return []analyze.Command{{Run: task, Why: "to find an earlier cause"}}
	}
	return request
}

// lacksStart reports whether the log of a server begins after the start of its last run. A backup has no such start.
func lacksStart(e *analyze.Excerpt) bool {
	d := e.Diagnosis()
	return !d.Run.IsBackup && d.Run.Start.IsZero() && !startlog.HasStart(e.Log)
}
