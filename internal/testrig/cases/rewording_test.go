package cases

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TestRewordingChangesNoDecision builds a program in which every heading, reason, task and message of a step has other letters.
// Its scripts must have the same IDs, and its plans the same numbers, effects and verdicts.
func TestRewordingChangesNoDecision(t *testing.T) {
	fixtures.FullTier(t)
	fixtures.Linux(t)
	original, reworded := build.Program(t), buildReworded(t, wordingOfSteps)

	var scripts, sentences int
	for _, c := range fixtures.Sample(lists.Where(fixtures.Stored(t), isSmall), 30) {
		t.Run(c.Name, func(t *testing.T) {
			dir := c.Unpack(t)
			before, after := decisionsOf(t, original, dir), decisionsOf(t, reworded, dir)
			assert.Equal(t, before.scriptID, after.scriptID)
			assert.Equal(t, before.audits, after.audits)
			require.Equal(t, before.steps, after.steps)

			// The test proves nothing about a sentence that it has missed.
			for i, text := range before.words {
				assert.NotEqual(t, text, after.words[i], "add the source of this text to isWording")
			}
			scripts += min(len(before.scriptID), 1)
			sentences += len(before.words)
		})
	}

	t.Logf("compared %d scripts, and steps with %d headings and reasons", scripts, sentences)
	assert.Positive(t, scripts)
}

func isSmall(c fixtures.StoredCase) bool {
	info, err := os.Stat(c.Archive)
	return err == nil && info.Size() <= 32<<10
}

// TestRewordedLossesChangeNoDecision does the same with the loss statements. The findings, the statuses and the keys in the
// record of a script must stay, and the stored records must settle the same events.
func TestRewordedLossesChangeNoDecision(t *testing.T) {
	fixtures.FullTier(t)
	fixtures.Linux(t)
	original, reworded := build.Program(t), buildReworded(t, wordingOfLosses)

	stored := fixtures.Stored(t)
	hasPast := func(c fixtures.StoredCase) bool { return aboutThePast.MatchString(c.Name) }
	others := lists.Where(stored, func(c fixtures.StoredCase) bool { return isSmall(c) && !hasPast(c) })

	var keys, statements int
	for _, c := range slices.Concat(lists.Where(stored, hasPast), fixtures.Sample(others, 30)) {
		t.Run(c.Name, func(t *testing.T) {
			dir := c.Unpack(t)
			before, after := lossesOf(t, original, dir), lossesOf(t, reworded, dir)
			assert.Equal(t, before.values, after.values)
			assert.Equal(t, before.keys, after.keys)

			keys += len(before.keys)
			if !slices.Equal(before.words, after.words) {
				statements++
			}
		})
	}

	t.Logf("compared %d reworded statements, and %d lines of records", statements, keys)
	assert.Positive(t, keys)
	assert.Positive(t, statements)
}

var (
	aboutThePast = regexp.MustCompile(`settle|script|overwr|erase|quarantin|accepted|after-a-recovery`)
	recordedKey  = regexp.MustCompile(`(?m)^(loss-key|loss-kind|loss-entries|aside-position) [\w :-]+`)
)

type lossDecisions struct{ values, keys, words []string }

func lossesOf(t *testing.T, program, dir string) (d lossDecisions) {
	r := &caseRun{T: t, program: program, dir: dir}
	inputs := r.namedEntries(dir, func(os.DirEntry) bool { return true })

	planned := r.run(append([]string{"plan", "-o", "recover.sh"}, inputs...)...)
	if script, err := os.ReadFile(filepath.Join(planned.dir, "recover.sh")); err == nil {
		d.keys = recordedKey.FindAllString(string(script), -1)
	}

	analyzed := r.run(append([]string{"analyze", "-o", "json"}, inputs...)...)
	d.values = append(d.values, fmt.Sprint(planned.status, analyzed.status))
	for _, cluster := range analyzed.document().at("clusters").items() {
		loses := cluster.at("answer.loses").fields()
		d.values = append(d.values, fmt.Sprintln(cluster.at("answer.kind"), loses["kind"], loses["known"], loses["entries"]))
		d.words = append(d.words, loses["text"].String())

		for _, finding := range cluster.at("findings").items() {
			d.values = append(d.values, fmt.Sprintln(finding.at("id"), finding.at("node"), finding.at("severity")))
		}
		for _, plan := range cluster.at("plans").items() {
			d.values = append(d.values, plan.at("id").String())
		}
	}
	return d
}

// wordingOfLosses selects the sentences of the files that word a loss, and all that a check or a plan says about one.
func wordingOfLosses(name string, _ []byte) textFilter {
	if filepath.Base(name) == "losses_stored.go" { // its words are those of earlier releases
		return nil
	}

	wordsLosses := strings.HasPrefix(filepath.Base(name), "losses") && filepath.Base(filepath.Dir(name)) == "answer"
	return func(_ *ast.BasicLit, parents []ast.Node) bool {
		for _, parent := range slices.Backward(parents) {
			switch p := parent.(type) {
			case *ast.ImportSpec:
				return false
			case *ast.BinaryExpr:
				if p.Op != token.ADD { // a text that code compares with stays, so that the comparison fails
					return false
				}
			case *ast.CallExpr:
				if callee := types.ExprString(p.Fun); takesCodeOrPattern.MatchString(callee) || statesLoss.MatchString(callee) {
					return statesLoss.MatchString(callee)
				}
			case *ast.KeyValueExpr:
				if key := types.ExprString(p.Key); key == "Select" || key == "LossUnknown" {
					return key == "LossUnknown"
				}
			case *ast.CompositeLit:
				if p.Type != nil && types.ExprString(p.Type) == "analyze.Loss" {
					return true
				}
			}
		}
		return wordsLosses
	}
}

var statesLoss = regexp.MustCompile(`(\.(LossUnknown|Unknown|Assumed|Unsynced)|^unstated)$`)

type decisions struct {
	scriptID             string
	audits, steps, words []string
}

var scriptID = regexp.MustCompile(`(?m)^id=\S+`)

func decisionsOf(t *testing.T, program, dir string) (d decisions) {
	r := &caseRun{T: t, program: program, dir: dir}
	inputs := r.namedEntries(dir, func(os.DirEntry) bool { return true })

	planned := r.run(append([]string{"plan", "-o", "recover.sh"}, inputs...)...)
	if script, err := os.ReadFile(filepath.Join(planned.dir, "recover.sh")); err == nil {
		d.scriptID = scriptID.FindString(string(script))
		require.NotEmpty(t, d.scriptID)
	}

	for _, cluster := range r.run(append([]string{"analyze", "-o", "json"}, inputs...)...).document().at("clusters").items() {
		d.audits = append(d.audits, cluster.at("audit").String())
		for _, plan := range cluster.at("plans").items() {
			d.steps = append(d.steps, fmt.Sprint(plan.at("id"), plan.at("procedure.point_of_no_return")))
			for _, command := range plan.at("commands").items() {
				c := command.fields()
				d.steps = append(d.steps, fmt.Sprintln(c["step"], c["node"], c["check"], c["changes"]))
				d.words = append(d.words, lists.Map(lists.Where([]value{c["does"], c["why"]}, value.isSet), value.text)...)
			}
		}
	}
	return d
}

// buildReworded leaves the source as it is: the compiler gets the changed files as an overlay.
func buildReworded(t *testing.T, selectIn func(name string, source []byte) textFilter) string {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	work, overlay := t.TempDir(), map[string]string{}

	require.NoError(t, filepath.WalkDir(filepath.Join(root, "analyze"), func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		overlay[name] = filepath.Join(work, strconv.Itoa(len(overlay))+".go")
		return os.WriteFile(overlay[name], rewordedSource(t, name, selectIn), 0o600)
	}))

	list, err := json.Marshal(map[string]any{"Replace": overlay})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(work, "overlay.json"), list, 0o600))

	program := filepath.Join(work, "lastwrite")
	cmd := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-overlay", filepath.Join(work, "overlay.json"), "-o", program, "./cmd/lastwrite")
	cmd.Dir, cmd.Env = root, append(os.Environ(), "CGO_ENABLED=0")
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return program
}

// A textFilter selects the strings of a file that get other letters. nil selects none.
type textFilter func(text *ast.BasicLit, parents []ast.Node) bool

func wordingOfSteps(name string, source []byte) textFilter {
	// A field of that name is a step's only where steps are made.
	if filepath.Base(filepath.Dir(name)) != "recovery" && !makesSteps.Match(source) {
		return nil
	}
	return isWording
}

// rewordedSource replaces the letters in the wording of a file.
func rewordedSource(t *testing.T, name string, selectIn func(name string, source []byte) textFilter) []byte {
	source, err := os.ReadFile(name)
	require.NoError(t, err)
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, source, 0)
	require.NoError(t, err)

	isSelected := selectIn(name, source)
	if isSelected == nil {
		return source
	}

	ast.PreorderStack(file, nil, func(n ast.Node, parents []ast.Node) bool {
		if text, ok := n.(*ast.BasicLit); ok && text.Kind == token.STRING && isSelected(text, parents) {
			copy(source[positions.Position(text.Pos()).Offset:], letterOrEscape.ReplaceAllStringFunc(text.Value, nextLetter))
		}
		return true
	})
	return source
}

var (
	makesSteps     = regexp.MustCompile(`\b(do|recovery)\.[A-Z]|(Command|StartFailure|analyze\.Part)\{|setAsideFile\(`)
	letterOrEscape = regexp.MustCompile(`%[\[\]\d.]*[a-z]|\\.|[a-z]`)

	// wordingName matches the fields, variables and functions that have or take the words of a step.
	wordingName = regexp.MustCompile(`(?i)\b(why|does|edits|short|reason|failure|refusal|message|task|fail|withSentence|About\w+|\w*heading|fileVerbs)$`)
	// sentence matches words that reach a step by any other way, such as the argument of a helper.
	sentence = regexp.MustCompile(`^"[^|$]*\b(the|this|an?|it|its|that|is|are|until|only|on|to) [a-zA-Z]|^"initialize"$`)
)

func nextLetter(letter string) string {
	if len(letter) > 1 {
		return letter
	}
	return string('a' + (letter[0]-'a'+1)%26)
}

func isWording(text *ast.BasicLit, parents []ast.Node) bool {
	if strings.HasPrefix(text.Value[1:], "s/") { // the edits of sed are code
		return false
	}

	for _, parent := range slices.Backward(parents) {
		var name ast.Expr
		switch p := parent.(type) {
		case *ast.BinaryExpr:
			if p.Op != token.ADD { // a text that code compares with stays, so that the comparison fails
				return false
			}
		case *ast.CallExpr:
			name = p.Fun
		case *ast.KeyValueExpr:
			name = p.Key
		case *ast.AssignStmt:
			name = p.Lhs[0]
		case *ast.ValueSpec:
			name = p.Names[0]
		case *ast.FuncDecl:
			name = p.Name
		}

		switch {
		case name == nil:
		case takesCodeOrPattern.MatchString(types.ExprString(name)), isNameOrQuote.MatchString(types.ExprString(name)):
			return false
		case wordingName.MatchString(types.ExprString(name)):
			return true
		}
	}
	return sentence.MatchString(text.Value)
}

var takesCodeOrPattern = regexp.MustCompile(`^(strings|regexp|path)\.|\b(Cmd|Filled|Line|SQL|commandf|Pattern|Setting|Owner)$`)

// isNameOrQuote matches the constants that read like sentences, but are the name of a node or a server's own words.
var isNameOrQuote = regexp.MustCompile(`^(standaloneServer|notSafe|unansweredJoin|Error)$`)
