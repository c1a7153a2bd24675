package paste_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/text/paste"
)

const group = "63162fcd-e604-11f1-b617-1e0bf65a9bc5"

// TestNamesOfNodes: however a state file was asked for, two nodes keep apart, with their
// own names where the text has them.
func TestNamesOfNodes(t *testing.T) {
	one, two := fmt.Sprintf(state, 672), fmt.Sprintf(state, 673)
	both := func(form string) string {
		return fmt.Sprintf(form, "db1", one) + fmt.Sprintf(form, "db2", two)
	}
	lined := func(form string) string {
		out := ""
		for name, file := range map[string]string{"db1": one, "db2": two} {
			for line := range strings.Lines(file) {
				out += fmt.Sprintf(form, name) + line
			}
		}
		return out
	}
	for name, text := range map[string]string{
		"cmd.exe":                 both("C:\\Users\\bob>ssh root@%s cat /var/lib/mysql/grastate.dat\n%s"),
		"PowerShell":              both("PS C:\\Users\\bob> ssh %s cat /var/lib/mysql/grastate.dat\n%s"),
		"zsh":                     both("➜  ~ ssh %s cat /var/lib/mysql/grastate.dat\n%s"),
		"OpenShift":               both("[bob@bastion ~]$ oc rsh %s cat /var/lib/mysql/grastate.dat\n%s"),
		"a prompt without a user": both("%s:~# cat /var/lib/mysql/grastate.dat\n%s"),
		"copies on one host":      both("root@backup:/srv# cat %s/grastate.dat\n%s"),
		"copies with a name":      both("==> %s-grastate.dat <==\n%s"),
		"grep with line numbers":  lined("/backup/%s/mysql/grastate.dat:1:"),
		"pods with the time":      strings.ReplaceAll(lined("[pod/%s-0/mariadb] 2026-12-24T13:22:05.123456789Z "), "-0/", "/"),
		"Jira":                    both("h3. %s\n{code:title=x}\n%s{code}\n"),
		"a mail":                  both("From: Bob\nSubject: %s\n\n%s"),
		"a numbered list":         both("1. %s\n   ```\n%s   ```\n"),
		"pssh":                    both("[1] 13:22:05 [SUCCESS] %s\n%s"),
		"small screens":           strings.ReplaceAll(both("root@%s:~# cat grastate.dat\n%s"), "\n", "    │\n"),
		"large first letters":     strings.ReplaceAll(strings.ReplaceAll(both("%s\n%s"), "uuid", "Uuid"), "seqno", "Seqno"),
		"zeros of a power loss":   strings.ReplaceAll(both("%s\n%s"), "state\n", "state\x00\n"),
		"directories of prompts":  both("root@backup:/srv/%s# cat grastate.dat\n%s"),
		"a greeting":              both("$ ssh %[1]s\nLast login: Thu Dec 24 13:00:00 2026 from 10.0.0.9\nbob@%[1]s:~$ sudo cat /var/lib/mysql/grastate.dat\n%[2]s"),
		"hostname":                both("# hostname\n%s\n# cat /var/lib/mysql/grastate.dat\n%s"),
		"a name and its address":  both("%s (192.0.2.7):\n%s"),
		"grep -H":                 lined("%s.grastate.dat:"),
	} {
		if name == "pods with the time" { // their names end with a number
			text = strings.ReplaceAll(strings.ReplaceAll(text, "pod/db1", "pod/db-1"), "pod/db2", "pod/db-2")
			got := show(paste.Parse([]byte(text)))
			assert.Contains(t, got, "db-1: seqno:672")
			assert.Contains(t, got, "db-2: seqno:673")
			continue
		}
		got := strings.Split(show(paste.Parse([]byte(text))), "\n")
		assert.Subset(t, got, []string{"db1: seqno:672", "db2: seqno:673"}, name)
	}
}

// TestUnknownCommands: a host on which different commands printed different state files
// need not be where any of them is from.
func TestUnknownCommands(t *testing.T) {
	text := "[bob@bastion ~]$ ./on 1 cat /x/grastate.dat\n" + fmt.Sprintf(state, 672) + "[bob@bastion ~]$ ./on 2 cat /x/grastate.dat\n" + fmt.Sprintf(state, 673)
	assert.Equal(t, ": seqno:672\n: seqno:673", show(paste.Parse([]byte(text))))
}

// TestLogsOfSeveralHosts: one syslog or journal may hold the logs of a whole cluster.
func TestLogsOfSeveralHosts(t *testing.T) {
	for _, form := range []string{
		"Dec 24 13:22:05 %s mariadbd[1234]: ", "2026-12-24T13:22:05.123456+00:00 %s mariadbd: ", "2026-12-24T13:22:05+0000 %s sh[77]: ", "%s\t",
	} {
		text := ""
		for i, name := range []string{"db1", "db2", "db1"} {
			text += fmt.Sprintf(form, name) + fmt.Sprintf("2026-12-24 13:22:05 0 [Note] WSREP: Recovered position: %s:%d\n", group, i)
		}
		assert.Equal(t, "db1: log=2\ndb2: log=1", show(paste.Parse([]byte(text))), form)
	}
	alone := "Dec 24 13:22:05 db1 mariadbd[1234]: 2026-12-24 13:22:05 0 [Note] WSREP: Recovered position: " + group + ":1\n"
	assert.Equal(t, ": log=2", show(paste.Parse([]byte(alone+alone))))
}

// TestPositionsAlone: what is left of a log or of an answer when only the numbers matter.
func TestPositionsAlone(t *testing.T) {
	for name, text := range map[string]string{
		"kubectl":       `{"recovered":{"hera":{"seqno":7,"uuid":"%[1]s"},"zeus":{"seqno":8,"uuid":"%[1]s"}}}`,
		"after prompts": "root@hera:~# grep -o '[0-9a-f-]*:[0-9]*$' x\n%[1]s:7\nroot@zeus:~# !!\n%[1]s:8\n",
	} {
		var got []string
		for _, n := range paste.Parse([]byte(fmt.Sprintf(text, group))) {
			if n.Log != nil {
				got = append(got, n.Name+" "+string(n.Log))
			}
		}
		line := " WSREP: Recovered position: " + group
		assert.Equal(t, []string{"hera" + line + ":7\n", "zeus" + line + ":8\n"}, got, name)
	}
	nodes := paste.Parse([]byte("*** 1. row ***\nVariable_name: wsrep_last_committed\n        Value: 7\n"))
	assert.Equal(t, map[string]string{"wsrep_last_committed": "7"}, nodes[0].Status)
}

func TestDocumentAboutFilesIsNoListing(t *testing.T) {
	assert.Empty(t, paste.Parse([]byte("{\n  \"path\": \"gvwstate.dat\",\n  \"size\": 219\n}\n")))
}

func TestPromising(t *testing.T) {
	number, line := paste.Promising(strings.NewReader("Hello,\n| seqno | 237 | 238 |\n"))
	assert.Equal(t, 2, number)
	assert.Equal(t, "| seqno | 237 | 238 |", line)
	number, _ = paste.Promising(strings.NewReader("Hello,\nwhat does this mean?\n"))
	assert.Zero(t, number)
}

// TestLinesThatWereCut: terminals and mail programs cut long lines.
func TestLinesThatWereCut(t *testing.T) {
	log := "2026-12-24 13:22:05 0 [Note] WSREP: Recovered position: " + group + ":238"
	for _, at := range []int{len(log) - 40, 80} {
		nodes := paste.Parse([]byte("root@db1:~# mariadbd --wsrep-recover\n" + log[:at] + "\n" + log[at:] + "\n"))
		assert.Contains(t, string(nodes[0].Log), group+":238\n")
	}
	nodes := paste.Parse([]byte(log + "\n0\n")) // of "echo $?"
	assert.Contains(t, string(nodes[0].Log), group+":238\n")

	list := "total 8\n-rw------- 1 root root  8.0M Feb 21 07:12 0000000000040961-0000000000041735\n-rw------- 1 root root  2.6M Feb 23 10:12 0000000000041736-0000000000041984\n"
	for name, text := range map[string]string{
		"before the name": strings.ReplaceAll(list, "2 0", "2\n0"),
		"in the name":     strings.ReplaceAll(list, "-000000000004", "-000000000\n004"),
		"a pager":         strings.ReplaceAll(list, "735\n", "735\n--More--(50%)\n"),
	} {
		nodes := paste.Parse([]byte(text))
		if assert.Len(t, nodes, 1, name) && assert.Len(t, nodes[0].Directories, 1, name) {
			d := nodes[0].Directories[0]
			assert.Len(t, d.Files, 2, name)
			assert.Equal(t, "0000000000041736-0000000000041984", d.Files[len(d.Files)-1].Name, name)
			assert.Zero(t, d.Unread, name)
			assert.False(t, d.Omits, name)
		}
	}
}
