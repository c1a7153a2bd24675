package paste_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/text/paste"
)

// show is a short form: the name, the state's seqno line or "none", and counts.
func show(nodes []*paste.Node) string {
	var out []string
	for _, n := range nodes {
		s := n.Name + ":"
		for line := range strings.Lines(string(n.State)) {
			if strings.HasPrefix(line, "seqno") {
				s += " " + strings.Join(strings.Fields(line), "")
			}
		}
		if n.State != nil && len(n.State) == 0 {
			s += " none"
		}
		if n.View != nil {
			s += fmt.Sprintf(" view=%d", strings.Count(string(n.View), "\n"))
		}
		if n.Log != nil {
			s += fmt.Sprintf(" log=%d", strings.Count(string(n.Log), "\n"))
		}
		for _, d := range n.Directories {
			s += fmt.Sprintf(" %s=%d", d.Path, len(d.Files))
		}
		out = append(out, s)
	}
	return strings.Join(out, "\n")
}

const (
	state = "# GALERA saved state\nversion: 2.1\nuuid:    63162fcd-e604-11f1-b617-1e0bf65a9bc5\nseqno:   %d\nsafe_to_bootstrap: 0\n"
	view  = "my_uuid: 4a6fd63b-e606-11f1-9622-238a470ac482\n#vwbeg\nview_id: 3 497eadcf-e606-11f1-84e5-37b180e7e024 3\nbootstrap: 0\nmember: 497eadcf-e606-11f1-84e5-37b180e7e024 0\n#vwend\n"
)

func TestARepeatedValueMakesNoNode(t *testing.T) {
	const position = "Recovered position: 63162fcd-e604-11f1-b617-1e0bf65a9bc5:672\n"
	one := fmt.Sprintf(state, 672)
	named := "root@db1:~# cat grastate.dat\n" + one + "root@db2:~# cat grastate.dat\n" + one
	const both = "db1: seqno:672\ndb2: seqno:672"
	for _, tt := range []struct{ name, text, want string }{
		{"after the files", named + "\nSo both have\n\nseqno: 672\n", both},
		{"in a sentence", named + "\nAs you see, they all have seqno: 672\n", both},
		{"before the files", "seqno: 672\n\n" + named, both},
		{"before files without names", "seqno: 672\n\n" + one + one, ": seqno:672\n: seqno:672"},
		{"twice", named + "\nseqno: 672\n\nI repeat\n\nseqno: 672\n", both},
		{"the flag", named + "\nsafe_to_bootstrap: 0\n", both},
		{"two lines", named + "\nseqno:   672\nsafe_to_bootstrap: 0\n", both},
		{"under a heading", named + "\nQuestion:\nseqno: 672\n", both},
		{"under the name of its node", named + "\nOn db1:\nseqno: 672\n", both},
		{"a line of a view", "root@db1:~# cat gvwstate.dat\n" + view + "\n" + view[:strings.IndexByte(view, '\n')], "db1: view=6"},
		{"a position", "WSREP: " + position + "\nroot@db1:~# galera_recovery\nWSREP: " + position, "db1: log=1"},

		{"another value", named + "\nseqno: 673\n", both + "\n: seqno:673"},
		{"another host", named + "\nOn db3:\nseqno: 672\n", both + "\ndb3: seqno:672"},
		{"grep on each node", "seqno: 672\nseqno: 672\n", ": seqno:672\n: seqno:672"},
		{"an entire file", named + "\n" + one, both + "\n: seqno:672"},
	} {
		assert.Equal(t, tt.want, show(paste.Parse([]byte(tt.text))), tt.name)
	}
}

func TestParse(t *testing.T) {
	one, two := fmt.Sprintf(state, 672), fmt.Sprintf(state, 673)
	tests := []struct{ name, text, want string }{
		{"one state file", one, ": seqno:672"},
		{"two, one after the other", one + two, ": seqno:672\n: seqno:673"},
		{"without the first line", strings.TrimPrefix(one, "# GALERA saved state\n") + strings.TrimPrefix(two, "# GALERA saved state\n"), ": seqno:672\n: seqno:673"},
		{"with prompts", "root@db1:~# cat /var/lib/mysql/grastate.dat\n" + one + "root@db2:~# cat /var/lib/mysql/grastate.dat\n" + two, "db1: seqno:672\ndb2: seqno:673"},
		{"tail of several files", "==> db1/grastate.dat <==\n" + one + "\n==> db2/grastate.dat <==\n" + two, "db1: seqno:672\ndb2: seqno:673"},
		{"headings", "Node 1:\n" + one + "**node2**\n" + two, "Node 1: seqno:672\nnode2: seqno:673"},
		{"grep", "/var/lib/mysql/grastate.dat:uuid:    63162fcd-e604-11f1-b617-1e0bf65a9bc5\n/var/lib/mysql/grastate.dat:seqno:   5", ": seqno:5"},
		{"grep in directories", "db1/grastate.dat:uuid:    63162fcd-e604-11f1-b617-1e0bf65a9bc5\ndb1/grastate.dat:seqno:   5\ndb2/grastate.dat:uuid:    63162fcd-e604-11f1-b617-1e0bf65a9bc5\ndb2/grastate.dat:seqno:   6\n", "db1: seqno:5\ndb2: seqno:6"},
		{"pdsh", "db1: " + strings.ReplaceAll(strings.TrimSpace(one), "\n", "\ndb1: ") + "\ndb2: " + strings.ReplaceAll(strings.TrimSpace(two), "\n", "\ndb2: "), "db1: seqno:672\ndb2: seqno:673"},
		{"compose", "db-1  | total 8\ndb-1  | -rw-rw---- 1 mysql mysql 113 Nov 21 23:37 grastate.dat\n", "db-1: =1"},
		{"ansible", "db1 | CHANGED | rc=0 >>\n" + one + "db2 | CHANGED | rc=0 >>\n" + two, "db1: seqno:672\ndb2: seqno:673"},
		{"ansible's JSON", "ok: [db1] => {\n    \"msg\": \"" + strings.ReplaceAll(one, "\n", `\n`) + "\"\n}\nok: [db2] => {\n  \"stdout_lines\": [\n    \"" + strings.ReplaceAll(strings.TrimSpace(two), "\n", "\",\n    \"") + "\"\n  ]\n}\n", "db1: seqno:672\ndb2: seqno:673"},
		{"more", ":::::\ndb1/grastate.dat\n:::::\n" + one + ":::::\ndb2/grastate.dat\n:::::\n" + two, ": ::::/db1=1\ndb1: seqno:672\ndb2: seqno:673"},
		{"tail in backups", "==> /backup/db1/var/lib/mysql/grastate.dat <==\n" + one + "==> grastate-db2.dat <==\n" + two, "db1: seqno:672\ndb2: seqno:673"},
		{"a loop with echo", "10.0.0.1\n" + one + "db2.example.org\n" + two, ": =1\n10.0.0.1: seqno:672\ndb2.example.org: seqno:673"},
		{"printed again later", "root@db1:~# cat grastate.dat\n" + one + "root@db1:~# cat grastate.dat\n" + two, "db1: seqno:673"},
		{"MariaDB's operator", "  recovered:\n    db-0:\n      seqno: 700\n      uuid: 63162fcd-e604-11f1-b617-1e0bf65a9bc5\n  state:\n    db-0:\n      safeToBootstrap: false\n      seqno: -1\n      uuid: 63162fcd-e604-11f1-b617-1e0bf65a9bc5\n", "db-0: seqno:-1 log=1"},
		{"kubectl describe", "  State:\n    db-0:\n      Safe To Bootstrap:  false\n      Seqno:              672\n      Uuid:               63162fcd-e604-11f1-b617-1e0bf65a9bc5\n      Version:            2.1\n    db-1:\n      Safe To Bootstrap:  true\n      Seqno:              674\n", "db-0: seqno:672\ndb-1: seqno:674"},
		{"Percona's operator", "It is pxc-0 node with sequence number (seqno): 18\n####LAST_LINE:pxc-1:20:####\n", "pxc-0: seqno:18\npxc-1: seqno:20"},
		{"a missing file", "db1:\n" + one + "db2:\ncat: /var/lib/mysql/grastate.dat: No such file or directory\n", "db1: seqno:672\ndb2: none"},
		{"an empty file", "root@db1:~# cat grastate.dat\n" + one + "root@db2:~# cat grastate.dat\nroot@db2:~# \n", "db1: seqno:672\ndb2: none"},
		{"a loop over hosts", "$ for i in 0 1; do kubectl exec -it db-$i -- cat grastate.dat; done\n" + one + two, "db-0: seqno:672\ndb-1: seqno:673"},
		{"a loop that one host didn't answer", "root@admin:~# for h in db1 db2 db3; do ssh root@$h cat grastate.dat; done\n" + one + "ssh: connect to host db2 port 22: No route to host\n" + two, ": seqno:672\n: seqno:673"},
		{"galera_recovery", "root@db1:~# galera_recovery\n--wsrep_start_position=63162fcd-e604-11f1-b617-1e0bf65a9bc5:672\n", "db1: log=1"},
		{"a list and a state file of each", strings.Repeat("total 8\n-rw-rw---- 1 mysql mysql 113 Nov 21 23:37 grastate.dat\n-rw-rw---- 1 mysql mysql 113 Nov 21 23:37 ibdata1\n"+one, 2), ": seqno:672 =2\n: seqno:672 =2"},
		{"an export of the journal", "__CURSOR=s\nPRIORITY=6\nMESSAGE=2026-11-21 23:51:00 0 [Note] WSREP: x\n\n", ": log=1"},
		{"a table of positions", "| node | position |\n|---|---|\n| db1 | 63162fcd-e604-11f1-b617-1e0bf65a9bc5:672 |\n| db2 | 63162fcd-e604-11f1-b617-1e0bf65a9bc5:673 |\n", "db1: log=1\ndb2: log=1"},
		{"logs of several hosts", "db1: 2026-11-21 23:51:00 0 [Note] WSREP: Recovered position: x\ndb2: 2026-11-21 23:51:00 0 [Note] WSREP: Recovered position: x\n", "db1: log=1\ndb2: log=1"},
		{"commands on other hosts", "$ ssh root@db1 cat /var/lib/mysql/grastate.dat\n" + one + "$ kubectl exec -n shop -it db-2 -c mariadb -- cat grastate.dat\n" + two, "db1: seqno:672\ndb-2: seqno:673"},
		{"other headings", "10.0.0.1:\n" + one + "\nOn db2:\n\n" + two + "=== alpha ===\n" + one, "10.0.0.1: seqno:672\ndb2: seqno:673\nalpha: seqno:672"},
		{
			"headings with the names of files", one + "=====db-0.gvwstate.dat\n" + view + "=====db-1.grastate.dat\n" + two + "=====db-1.gvwstate.dat\n" + view,
			"db-0: seqno:672 view=6\ndb-1: seqno:673 view=6",
		},
		{
			"pods that print a file", "pod/finder-0 created\n" + one + " pod \"finder-0\" deleted\npod/finder-1 created\n" + two + " pod \"finder-1\" deleted\n",
			"finder-0: seqno:672\nfinder-1: seqno:673",
		},
		{"a view that a page took for headings", one + strings.ReplaceAll(view, "#", ""), ": seqno:672 view=6"},
		{"a view in a log", "2026-11-21 23:51:00 1 [Note] WSREP: ====\nView:\n  id: 63162fcd-e604-11f1-b617-1e0bf65a9bc5:8\n  members(1):\n\t0: 63162fcd-e604-11f1-b617-1e0bf65a9bc5, db1\n=====\n", ": log=6"},
		{"Docker's JSON", `{"log":"2026-11-21 23:51:00 0 [Note] WSREP: x\n","stream":"stderr"}`, ": log=1"},
		{"of containerd", "2026-11-21T23:51:00.123456789Z stderr F 2026-11-21 23:51:00 0 [Note] WSREP: x\n", ": log=1"},
		{"of stern", "db-0 mariadb 2026-11-21 23:51:00 0 [Note] WSREP: x\ndb-1 mariadb 2026-11-21 23:51:00 0 [Note] WSREP: x\n", "db-0: log=1\ndb-1: log=1"},
		{"quoted", "> " + strings.ReplaceAll(one, "\n", "\n> "), ": seqno:672"},
		{"both state files", one + view, ": seqno:672 view=6"},
		{"a log that quotes the state", "2026-11-21 23:51:00 0 [Note] WSREP: Found saved state: x:-1, safe_to_bootstrap: 1\n", ": log=1"},
		{"a log", "2026-11-21 23:51:00 0 [Note] WSREP: Recovered position: x\n\nplease help\n", ": log=1"},
		{"a listing", "root@db1:~# ls /var/lib/mysql\ngrastate.dat  ibdata1\nroot@db1:~# cat grastate.dat\n" + one, "db1: seqno:672 /var/lib/mysql=2"},
		{"a sentence", "Hello, what does this mean?", ""},
		{"empty", "", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			assert.Equal(t, tt.want, show(paste.Parse([]byte(tt.text))))
		})
	}
}

// TestEveryPrefix and every flipped bit: no damage ends the program.
func TestEveryPrefix(t *testing.T) {
	text := "root@db1:~# cat x\n" + fmt.Sprintf(state, 1) + view + "==> a/b <==\n[Note] WSREP: a\n"
	for i := range text {
		paste.Parse([]byte(text[:i]))
		b := []byte(text)
		b[i] ^= 1 << (i % 8)
		paste.Parse(b)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(fmt.Sprintf(state, 1) + view))
	f.Fuzz(func(t *testing.T, text []byte) { paste.Parse(text) })
}
