package answer

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A guardCase is one row of the table of guards. Its shell code can call "either SAFE HARMFUL", which prints one of the two.
type guardCase struct {
	covers string            // the functions that make the guard: see TestEveryGuardIsInTheTable
	code   string            // succeeds if the guard passes
	files  string            // prepares the directory
	mocks  map[string]string // programs; all others are the real ones

	// unneeded lists, as PROGRAM or PROGRAM/FAULT, what a safe host passes without. A harmful one must still be refused.
	unneeded string
	// isAnswer lists the faults that are a regular answer of their program. Each needs a comment.
	isAnswer string
}

// faults stand for a program. That of "missing" is not in PATH.
var faults = map[string]string{
	"missing":    "",
	"failing":    "exit 2",
	"denied":     "echo 'ERROR 1045 (28000): Access denied' >&2; exit 1",
	"empty":      onlyOutput,
	"unexpected": onlyOutput + "printf 'Dienst Start Aktuell\\nein Aufruf failed here\\n'",
}

// onlyOutput spares grep -q, whose status is its answer.
const onlyOutput = `case "${0##*/} $1" in 'grep -q'*) exec grep "$@" ;; esac; `

const either = `either() { if [ -z "$HARM" ]; then printf '%b\n' "$1"; else printf '%b\n' "$2"; fi; }` + "\n"

// TestGuardsFailClosed runs every guard of the typed steps and of recover.sh. It must pass on a safe host, and refuse a harmful one.
// Then each program that it has called is broken in every way, and it must pass on neither host.
func TestGuardsFailClosed(t *testing.T) {
	for _, c := range slices.Concat(typedGuards(), scriptGuards(t)) {
		t.Run(strings.Fields(c.covers)[0], func(t *testing.T) {
			safe, harmful := newGuardHost(t, c, "", os.Getenv("PATH")), newGuardHost(t, c, "yes", os.Getenv("PATH"))
			require.True(t, safe.passes(), "on a safe host: %s", safe.said)
			require.False(t, harmful.passes(), "on a harmful host: %s", harmful.said)

			safe.endTrace(c)
			harmful.endTrace(c)
			for program, printsOutput := range safe.calledPrograms() {
				for fault, body := range faults {
					isIn := func(list string) bool {
						return slices.ContainsFunc(strings.Fields(list), func(s string) bool { return s == program || s == program+"/"+fault })
					}
					if isIn(c.isAnswer) || !printsOutput && strings.HasPrefix(body, onlyOutput) {
						continue
					}

					assert.False(t, harmful.passesWith(program, body), "a harmful host passes with %s/%s", program, fault)
					assert.False(t, !isIn(c.unneeded) && safe.passesWith(program, body), "it passes with %s/%s", program, fault)
				}
			}
		})
	}
}

// A guardHost is a directory with a PATH of its own. It has the mocks of a row and the utilities, and so reaches no real service.
type guardHost struct {
	*testing.T
	dir, harm, code string
	utilityPath     string // where its utilities come from
	programs        map[string]string
	said            *strings.Builder
}

const utilities = "awk cat cksum cp cut df find grep head ls od paste sed seq sha256sum sort stat tail tr uniq wc"

func newGuardHost(t *testing.T, c guardCase, harm, utilityPath string) *guardHost {
	h := &guardHost{T: t, dir: t.TempDir(), harm: harm, code: c.code, utilityPath: utilityPath, programs: map[string]string{}, said: &strings.Builder{}}
	require.True(t, h.run(os.Getenv("PATH"), "mkdir bin data && : >calls\n"+c.files), "%s", h.said)

	for name := range strings.FieldsSeq(utilities) {
		h.programs[name] = "exec " + name + ` "$@"`
	}
	maps.Copy(h.programs, c.mocks)
	for name, body := range h.programs {
		h.install(name, body)
	}
	return h
}

func (h *guardHost) install(name, body string) {
	file := filepath.Join(h.dir, "bin", name)
	require.NoError(h, os.RemoveAll(file))
	if body != "" {
		head := "#!/bin/sh\nPATH=$UTILITIES\nprintf '%s %.2s\\n' " + name + ` "$1" >>"$ROOT/calls"` + "\n"
		require.NoError(h, os.WriteFile(file, []byte(head+either+body+"\n"), 0o700))
	}
}

func (h *guardHost) run(path, code string) bool {
	h.said.Reset()
	cmd := exec.CommandContext(h.Context(), "/bin/sh")
	cmd.Dir, cmd.Stdout, cmd.Stderr = h.dir, h.said, h.said
	cmd.Stdin = strings.NewReader(either + "sleep() { exit 1; }\n{\n" + code + "\n} </dev/null")
	cmd.Env = []string{"PATH=" + path, "UTILITIES=" + h.utilityPath, "ROOT=" + h.dir, "HARM=" + h.harm, "LANG=de_DE.UTF-8"}
	return cmd.Run() == nil
}

func (h *guardHost) passes() bool { return h.run(filepath.Join(h.dir, "bin"), h.code) }

func (h *guardHost) passesWith(program, fault string) bool {
	file := filepath.Join(h.dir, "bin", program)
	require.NoError(h, os.Rename(file, file+".intact"))
	defer func() { require.NoError(h, os.Rename(file+".intact", file)) }()

	h.install(program, fault)
	return h.passes()
}

// endTrace lets the utilities run without the shells that have noted their calls, to save time.
func (h *guardHost) endTrace(c guardCase) {
	for name := range strings.FieldsSeq(utilities) {
		if program, err := exec.LookPath(name); err == nil && c.mocks[name] == "" {
			h.install(name, "")
			require.NoError(h, os.Symlink(program, filepath.Join(h.dir, "bin", name)))
		}
	}
}

// calledPrograms returns the programs that have run, and whether any call was for their output.
func (h *guardHost) calledPrograms() map[string]bool {
	calls, err := os.ReadFile(filepath.Join(h.dir, "calls"))
	require.NoError(h, err)

	called := map[string]bool{}
	for line := range strings.Lines(string(calls)) {
		name, _, _ := strings.Cut(line, " ")
		called[name] = called[name] || line != "grep -q\n"
	}
	return called
}

var (
	goFunction    = regexp.MustCompile(`(?m)^func (?:\([^)]*\) )?(\w+)(?:.*\}(?: +//.*)?\n|(?s:.*?)^\}\n)`)
	shellFunction = regexp.MustCompile(`(?m)^(\w+)\(\) (?:[{(]\n(?s:.*?)^[})]\n|.*\n)`)

	// makesGuard matches all means by which Go code refuses a step, and negated commands.
	makesGuard = regexp.MustCompile(`\bwhen:|Guard\{.*\b(check|Code):|\b(g|test)\.(check|Code)\b[^=\n]* = |` +
		`\b(demand|require|UnlessRefused|orStop|doOrStop|callOrStop|grepping|fail|negated)\(|STOP|IsTest(: +| = )true|["` + "`" + `]! `)
	// isShellGuard matches the names that recover.sh gives to its guards.
	isShellGuard = regexp.MustCompile(`^(require_|observe|check_)`)
)

// TestEveryGuardIsInTheTable finds the guards in the source. Each needs a row, or a reason in withoutRow.
func TestEveryGuardIsInTheTable(t *testing.T) {
	listed := strings.Fields(strings.Join(slices.Collect(maps.Values(withoutRow)), " "))
	for _, c := range slices.Concat(typedGuards(), scriptGuards(t)) {
		listed = append(listed, strings.Fields(c.covers)...)
	}

	var defined []string
	for _, pattern := range []string{"../*/*.go", "../internal/*/*.go", "../*/ondisk/*.go", "../*/state/*.go", "../*/checks/*.go", "../*/plans/*.go", scriptDir + "*.sh"} {
		files, err := filepath.Glob(pattern)
		require.NoError(t, err)
		for _, file := range lists.Where(files, func(file string) bool { return !strings.HasSuffix(file, "_test.go") }) {
			text, err := os.ReadFile(file)
			require.NoError(t, err)

			isGo := filepath.Ext(file) == ".go"
			for _, m := range map[bool]*regexp.Regexp{true: goFunction, false: shellFunction}[isGo].FindAllStringSubmatch(string(text), -1) {
				name := strings.TrimSuffix(filepath.Base(file), ".go") + ":" + m[1]
				defined = append(defined, name)

				isGuard := isGo && (makesGuard.MatchString(m[0]) || strings.Contains(file, "hosttest")) || !isGo && isShellGuard.MatchString(m[1])
				if isGuard && !slices.Contains(listed, name) {
					t.Errorf("%s in %s needs a row in the table of guards", name, filepath.Dir(file))
				}
			}
		}
	}
	assert.Empty(t, lists.Where(listed, func(name string) bool { return !slices.Contains(defined, name) }), "no such functions")
}

// withoutRow has the functions that look like guards, by the reason why no program can make them pass wrongly.
var withoutRow = map[string]string{
	"it is a means to write guards": `guard:orStop guard:fail guard:UnlessRefused pending:negated check:demand
		composer:worded composer:doOrStop composer:require composer:do composer:callOrStop precondition:grepping
		checks:function composer:set composer:code sheet:storedBlock`,

	"it only tells people about a STOP": `paragraph:BlockAdvice typed:Typed`,

	"it places guards that have rows": `assumptions:afterStop container:start container:probe container_start:TestPodsJoin kolla:probe kolla:lines
		container_target:changeComposeFiles container_target:requireComposeFiles kubernetes:newVolume kubernetes:probe check:checkHost
		destination:requireData space:spaceTestWithOffer options:rejectPlaceholders
		containers.sh:require_startable hosts.sh:check_members hosts.sh:check_ahead pods.sh:check_members schedule.sh:require_survey`,

	"the shell alone decides, by files, answers or the result of observe": `assumptions:accessGuard directory:moveAside directory:requireFreeName
		precondition:IsMissing precondition:IsEmptied precondition:Exists staged_copy:requireStaged restore:preparations manticore.sh:require_client
		galera_rows.sh:require_other_reading host_starts.sh:require_running live_nodes.sh:require_live_base pacemaker.sh:require_started_by_manager
		restore.sh:check_old_server restore.sh:require_restore_stopped steps.sh:require_yes table.sh:check_member incus.sh:require_analyzed_package
		galera_transfers.sh:require_lasting_quorum galera_transfers.sh:require_ist galera_transfers.sh:require_in_place galera_joiners.sh:require_serving_donor
		later_options:requireCircularLog`,

	"only the success of its programs lets it pass": `certificate:checkCertificateExpiry container_start:repeatQuery
		container_target:editServices kubernetes:gone pacemaker:lines restore:confirmation shell:Patiently staged_file:placeFile staging:send live_nodes.sh:require_equal_rows`,

	"it explains early why a later command would fail or wait": `galera_fallback.sh:require_saved_view galera_hosts.sh:require_donor
		galera_options.sh:require_valid_options galera_programs.sh:require_galera_programs
		hosts.sh:require_access pacemaker.sh:require_manager systemd.sh:require_unmasked systemd.sh:check_units work:joinLoop work:leaveLoopIfExited`,

	"it only skips a repetition, behind the guards of its step": "pending:pending pending:unlessDone",

	"it is no guard": "split_brain:differentHistories directory:emptied xtrabackup:findKeyring work:lines",
}
