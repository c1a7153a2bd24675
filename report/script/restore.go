package script

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// sendsBackup reports whether a command copies the backup from the machine that runs the script.
func sendsBackup(c *analyze.Command) bool { return c.Work.Restore != nil && c.Work.Restore.Send != "" }

// restore writes the values and the functions that restore.sh needs.
func (r *Recovery) restore(b *bytes.Buffer, sites []analyze.Site) {
	if r.Plan.Restore == nil {
		return
	}
	var all analyze.RestoreWork
	directories := make([]string, len(sites))
	for _, c := range r.Plan.Commands {
		w := c.Work.Restore
		if w == nil {
			continue
		}
		all = analyze.RestoreWork{
			ID: w.ID, LastMarker: w.LastMarker, Confirms: cmp.Or(w.Confirms, all.Confirms),
			Send: cmp.Or(w.Send, all.Send), MoveOutside: cmp.Or(w.MoveOutside, all.MoveOutside),
		}
		for i, s := range sites {
			if c.On(s.Node) {
				directories[i] = w.Directory
			}
		}
	}
	members := ""
	if all.Confirms != nil && all.Confirms.Members == len(sites) {
		members = fmt.Sprint(len(sites))
	}
	b.WriteString("\n# The restore: its ID is the start of the new cluster UUID.\n")
	fmt.Fprintf(b, "restore_id=%s restore_members='%s' last_marker=%s marked=0\n", all.ID, members, all.LastMarker)
	fmt.Fprintf(b, "backup_directory=%s first_directory=$PWD\n", recovery.Quote(cmp.Or(r.Directory, ".")))
	b.WriteString("\n# leaves names the marker of the next command.\nleaves() { marker=$1 marked=$((count + 1)); }\n\nselect_work() {\ncase $1 in\n")
	for i, dir := range directories {
		fmt.Fprintf(b, "%d) work=%s ;;\n", i+1, recovery.Quote(dir))
	}
	b.WriteString("esac\n}\n")
	fmt.Fprintf(b, "\ncopy_backup() {\n%s\n}\n", all.Send)
	fmt.Fprintf(b, "\n# move_outside_files FROM TO takes prefixes of the directories that options name.\n"+
		"# shellcheck disable=SC2153,SC2154,SC3013 # the first step writes these variables; all shells have -ef\n"+
		"move_outside_files() {\n%s\n}\n", cmp.Or(all.MoveOutside, "true"))
}

// stepNodes returns the nodes that run a step. The first node of a restore takes the copy of the backup.
func (r *Recovery) stepNodes(s *phrase.Step) []string {
	if sendsBackup(&s.Commands[0]) {
		return r.Plan.Restore.Hosts[:1]
	}
	return s.Nodes
}

// restoreCode announces the marker of a command of a restore, and returns the code that the script runs for it.
func restoreCode(b *bytes.Buffer, c *analyze.Command, code string) string {
	if w := c.Work.Restore; w != nil && w.Marker != "" {
		fmt.Fprintf(b, "leaves %s\n", w.Marker)
	}
	if sendsBackup(c) {
		return "send_backup"
	}
	return code
}

// restoreRows returns the lines of the approval that say what is restored.
func restoreRows(p *analyze.Plan) (lines []string) {
	for _, row := range phrase.RestoreRows(p) {
		if row.Kind != phrase.OntoRow {
			lines = append(lines, strings.ToUpper(row.Kind[:1])+row.Kind[1:]+": "+row.Text+".")
		}
	}
	return lines
}
