//go:build unix

package script

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// keepsDifference runs code with a part of the engine in a state directory, and reports whether that has the marker.
func keepsDifference(t *testing.T, part, code string) bool {
	t.Helper()
	const mocks = `
state=$PWD rows=$PWD me=1 ask_sql=''
say() { printf '%s\n' "$@"; }
is_in() { case " $2 " in *" $1 "*) ;; *) false ;; esac; }
stop() { exit "$1"; }
replan() { exit 4; }
called() { say "$1"; }
`
	cmd := exec.CommandContext(t.Context(), "sh", "-uc", selectLines(source("differences")+source(part), features{"pods": true})+mocks+code)
	cmd.Dir = t.TempDir()
	out, _ := cmd.CombinedOutput()
	require.Empty(t, string(out))

	_, err := os.Stat(filepath.Join(cmd.Dir, "rows-differ"))
	return err == nil
}

func TestWhatRefutesADifferenceOfRows(t *testing.T) {
	const marked, released = "echo AA.BB 1,2,3 shop.orders >rows-differ; ", ": >rows-differ; "
	for code, isKept := range map[string]bool{
		marked + "result cleared AA.BB":                         false,
		marked + "result cleared AA.BBCC":                       true,
		marked + "result cleared AA.BB; echo 1 2 >readers":      true,
		marked + "result listed all":                            false, // it was dropped
		marked + "result listed all; echo 0 0 AA.BB no >tables": true,
		released + "result cleared AA.BB":                       true,
		released + "result listed all":                          false,
		released + "result listed all; unfinished=shop.orders":  true,
		released + "result listed all; result busy shop.orders": true,
		released + "result listed all; result unreached node3":  true,
	} {
		script := "unfinished=''; echo 1 2 3 >readers; : >tables; " + code +
			"; recall_differences; compared_nodes=$(cat readers); open_differences=$(remaining_differences); store_differences ''"
		assert.Equal(t, isKept, keepsDifference(t, "galera_rows", script), code)
	}
}

func TestWhatRefutesADifferenceOfDocuments(t *testing.T) {
	// Each node has $total documents, and document $wrong differs on n3.
	const differed = `
limited() {
	case $3 in *COUNT* | *SUM*) echo "$total" && return ;; *DESC*) first=$((total - 999)) ;; *WHERE*) first=${3#*> } first=$((${first%% *} + 1)) ;; *) first=1 ;; esac
	case $node.$3 in 'n3.SELECT *'*) odd=$wrong ;; *) odd=0 ;; esac
	awk "BEGIN { for (i = $first; i < $first + 1000 && i <= $total; i++) print i (i == $odd ? \" other\" : \"\") }"
}
compare() {
	for node in "$@"; do say "$node $seqno $(table_digest posts)"; seqno=$((seqno + writes)); done >contents
	(compare_contents contents)
}
total=1500 wrong=1200 seqno=7 writes=0
compare n1 n2 n3
`
	for code, isKept := range map[string]bool{
		"":                                     true,
		"total=3500; compare n1 n2 n3":         true,
		"compare n1 n2":                        true,
		"wrong=0 writes=1; compare n1 n2 n3":   true,
		"wrong=0 total=3500; compare n1 n2 n3": false,
	} {
		assert.Equal(t, isKept, keepsDifference(t, "manticore", differed+code), code)
	}

	// A cleanup that went on would complain about its unset variables.
	tasks := selectLines(source("tasks"), features{"manticore": true})
	assert.True(t, keepsDifference(t, "manticore", tasks+differed+": >finished; cleanup; echo deleted"))
}

// The hosts of Manticore are imitated by their state directories, and by the digests that they report.
func TestTheRecordHasTheSidesOfADifference(t *testing.T) {
	const mocks = `
keep=$PWD id=a everyone='1 2 3' scratch=$PWD
say() { printf '%s\n' "$@"; }
word() { printf "'%s'" "$1"; }
called() { say "$1"; }
is_in() { case " $2 " in *" $1 "*) ;; *) false ;; esac; }
as_root() { sh -c "$2"; }
stop() { exit "$1"; }
replan() { say "$1"; exit 4; }
compare() { say "$@" >contents; (compare_contents contents); }
`
	const head = nodestate.RecordSchema + "\nscript a\nsystem manticore\nbegun 2026-03-01T21:00:00Z\n"
	dir := t.TempDir()
	for _, node := range []string{"1", "2", "3"} {
		require.NoError(t, os.MkdirAll(filepath.Join(dir, "a", node), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "a", node, "record"), []byte(head), 0o600))
	}

	for _, step := range []struct {
		name, digests string
		sides         [][]int
	}{
		{"one differs", "'1 7 posts 5 last 1' '2 7 posts 5 last 2' '3 7 posts 5 last 1'", [][]int{{1, 3}, {2}}},
		{"clients write", "'1 changing' '2 8 posts 6 full 2' '3 9 posts 7 full 1'", [][]int{{1, 3}, {2}}},
		{"other sides", "'1 9 posts 7 full 2' '2 9 posts 7 full 2' '3 9 posts 7 full 1'", [][]int{{1, 2}, {3}}},
		{"equal", "'1 9 posts 7 full 2' '2 9 posts 7 full 2' '3 9 posts 7 full 2'", nil},
	} {
		engine := selectLines(source("differences")+source("manticore"), features{"hosts": true})
		cmd := exec.CommandContext(t.Context(), "sh", "-uc", engine+mocks+"compare "+step.digests)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		assert.Equal(t, step.sides == nil, err == nil, "%s: %s", step.name, out)

		for _, node := range []string{"1", "2", "3"} {
			text, err := os.ReadFile(filepath.Join(dir, "a", node, "record"))
			require.NoError(t, err)
			record, err := nodestate.ParseRecord(string(text))
			require.NoError(t, err)

			if step.sides == nil {
				assert.Equal(t, head, string(text))
				continue
			}
			require.Len(t, record.Differences, 1, step.name)
			assert.Equal(t, "posts", record.Differences[0].Table)
			assert.Equal(t, step.sides, record.Differences[0].Sides, step.name)
		}
	}
}
