package listing_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// show is a short form of what was read: host:path, then name=size; "/" marks a
// directory.
func show(list []*listing.Directory) string {
	var out []string
	for _, d := range list {
		var files []string
		for _, f := range d.Files {
			s := f.Name
			if f.IsDir {
				s += "/"
			} else if f.Size >= 0 {
				s += fmt.Sprintf("=%d", f.Size)
			}
			files = append(files, s)
		}
		out = append(out, d.Host+":"+d.Path+" "+strings.Join(files, " "))
	}
	return strings.Join(out, "\n")
}

func TestParse(t *testing.T) {
	tests := []struct{ name, text, want string }{
		{"ls", "grastate.dat  ib_logfile0  ibdata1\nmysql         undo001", ": grastate.dat ib_logfile0 ibdata1 mysql undo001"},
		{"ls -1", "grastate.dat\nmysql\n", ": grastate.dat mysql"},
		{"ls -F", "mysql/  run*  kine.sock=", ": mysql/ run kine.sock"},
		{"ls -m", "grastate.dat, ibdata1, mysql", ": grastate.dat ibdata1 mysql"},
		{"ls whose columns lost their blanks", "0000000000000001-0000000000000007 metadata1 open-1", ": 0000000000000001-0000000000000007 metadata1 open-1"},
		{"ls -l", "total 8\n-rw-rw---- 1 mysql mysql 113 Mar  1 04:05 grastate.dat\ndrwx------ 2 mysql mysql 4096 Mar  1  2025 mysql", ": grastate.dat=113 mysql/"},
		{"ls -lh with a comma", "-rw------- 1 root root 8,0M Mai 26 18:19 open-1", ": open-1=8388608"},
		{"ls -lh with a point", "-rw------- 1 root root 4.1K Apr 25 16:45 a", ": a=4198"},
		{"ls -la", "drwxr-x--- 2 root root 4.0K Apr 25 16:50 .\ndrwx------ 5 root root 4.0K Apr 25 15:56 ..\n-rw------- 1 root root 32 Apr 25 13:18 metadata1", ": metadata1=32"},
		{"ls -lis", "131 8 -rw------- 1 root root 32 Apr 25 13:18 metadata1", ": metadata1=32"},
		{"ls -lo", "-rw------- 1 root 32 Apr 25 13:18 metadata1", ": metadata1=32"},
		{"ls -lF", "-rwxr-xr-x 1 root root 32 Apr 25 13:18 run*\nsrwx------ 1 root root 0 Apr 25 13:18 kine.sock:12379=", ": run=32 kine.sock:12379=0"},
		{"ls -l of a link", "lrwxrwxrwx 1 root root 4 Apr 25 13:18 current -> /a/b", ": current=4"},
		{"ls -l with a blank in the name", "-rw------- 1 root root 5 Apr 25 13:18 'a b'", ": a b=5"},
		{"long-iso", "-rw-r--r--+ 1 root root 32 2026-03-01 04:05 metadata1", ": metadata1=32"},
		{"full-iso", "-rw-r--r--. 1 root root 32 2026-03-01 04:05:06.000000000 +0100 metadata1", ": metadata1=32"},
		{"busybox", "-rw-r--r--    1 root     root            32 Jan  1 00:00 metadata1", ": metadata1=32"},
		{"French", "-rw-r--r-- 1 root root 32 févr. 26 18:19 metadata1", ": metadata1=32"},
		{"day first", "-rw-r--r-- 1 root root 32 26. März 18:19 metadata1", ": metadata1=32"},
		{"a month in Windows-1252", "-rw-r--r-- 1 root root 32 26. M\xe4r 18:19 metadata1", ": metadata1=32"},
		{"Russian", "итого 4\n-rw-r--r-- 1 root root 32 мая 26 18:19 metadata1", ": metadata1=32"},
		{"Chinese", "总用量 4\n-rw-r--r-- 1 root root 32 12月  4 17:18 metadata1", ": metadata1=32"},
		{"BSD", "-rw-r--r--  1 root  wheel  32 Mar  1 04:05:06 2026 metadata1", ": metadata1=32"},
		{"ls -R", "./global:\ntotal 4\n-rw------- 1 root root 32 Apr 25 13:18 metadata1\n\n./images:\na.img", ":global metadata1=32\n:images a.img"},
		{"find", "./global/metadata1\n./global/open-1\n./local.db", ":global metadata1 open-1\n: local.db global/"},
		{"find -ls", "   131072      8 -rw-------   1 root     root           32 Nov  7 15:23 ./global/metadata1", ":global metadata1=32"},
		{"stat -c", "grastate.dat 113\nibdata1 12582912", ": grastate.dat=113 ibdata1=12582912"},
		{"du", "8192\t./open-1\n0\t./ib_logfile0", ": open-1 ib_logfile0=0"},
		{"tar tv", "-rw------- root/root      32 2026-03-01 04:05 global/metadata1\ndrwx------ root/root       0 2026-03-01 04:05 global/", ":global metadata1=32\n: global/"},
		{"unzip -l", "---------  ---------- -----   ----\n       32  2026-03-01 04:05   global/metadata1\n", ":global metadata1=32"},
		{"a log", "[2026-03-01 04:05] WARNING\n[61] refused", ""},
		{"prompt", "root@db1:~# ls /var/lib/mysql\ngrastate.dat  mysql\nroot@db1:~# ", "db1:/var/lib/mysql grastate.dat mysql"},
		{"two hosts", "root@db1:~# ls /data\ngrastate.dat\n[root@db2 ~]# ls /data\ngrastate.dat", "db1:/data grastate.dat\ndb2:/data grastate.dat"},
		{"root's prompt alone", "# ls -lR /data\n/data:\ntotal 0\ngrastate.dat", ":/data grastate.dat"},
		{"sentences around it", "Hello all, this is what I see on the first node:\n\n> grastate.dat\n\nWhat should I do next?", ": grastate.dat"},
		{"Windows line ends", "grastate.dat\r\nmysql\r\n", ": grastate.dat mysql"},
		{"colours", "\x1b[0m\x1b[01;34mmysql\x1b[0m  grastate.dat", ": mysql grastate.dat"},
		{"listed twice", "open-1\n-rw------- 1 root root 32 Apr 25 13:18 open-1", ": open-1=32"},
		{"cut before the name", "-rw------- 1 root root 32 Apr 25 13:18", ""},
		{"an absurd size", "-rw------- 1 root root 99999999999999999999 Apr 25 13:18 a", ""},
		{"empty", "", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			assert.Equal(t, tt.want, show(listing.Parse([]byte(tt.text))))
		})
	}
}

func TestCutColumns(t *testing.T) {
	for text, want := range map[string]bool{
		"a1  b1  c1\na2  b2  c2":      false,
		"a1  b1  c1\na2  b2":          false,
		"a1  b1  c1  d1\na2  b2":      true,
		"a1  b1  c1\n0":               true,
		"a1, b1, c1, d1, e1,\nf1":     false,
		"a1\nb1\nc1":                  false,
		"$ ls /x\na1  b1  c1\na2\n$ ": true,
	} {
		assert.Equal(t, want, listing.Parse([]byte(text))[0].Cut, text)
	}
}

const sample = "root@n1:~# ls -la /d\ntotal 8,0M\n-rw------- 1 root root 8.0M Apr 25 13:18 open-1\n  File: x\n  Size: 5\n./a/b\n[ 8.0M] e\n12 c.d\n2026 März 1 04:05"

// TestEveryPrefix and every flipped bit: no damage ends the program.
func TestEveryPrefix(t *testing.T) {
	for i := range sample {
		listing.Parse([]byte(sample[:i]))
		for bit := range 8 {
			b := []byte(sample)
			b[i] ^= 1 << bit
			listing.Parse(b)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(sample))
	f.Add([]byte("* *\n| -> \n,  ,\n'' ''"))
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, d := range listing.Parse(text) {
			for _, file := range d.Files {
				if file.Name == "" || file.Size < -1 || strings.Contains(file.Name, "/") {
					t.Errorf("%+v", file)
				}
			}
		}
	})
}

// TestAnotherNode: the same command again lists another node, if nothing names one.
func TestAnotherNode(t *testing.T) {
	const one, two = "# ls -l /data\ntotal 8\n-rw------- 1 root root 32 Apr 25 13:18 open-1\n", "# ls -l /data\ntotal 8\n-rw------- 1 root root 32 Apr 25 13:18 open-9\n"
	assert.Len(t, listing.Parse([]byte(one+"\nThe other one:\n"+two)), 2)
	assert.Len(t, listing.Parse([]byte("root@db1:~"+one+"root@db1:~"+two)), 1)
}

// TestUnreadRows: a row in another form must not pass for a missing file.
func TestUnreadRows(t *testing.T) {
	for _, row := range []string{"-rw------- | 1 | root | 32 | metadata2", ".rw------- 32 root 25 Apr 13:18 (metadata2)", "-rw------- 1 root root 32 1798148156 metadata2"} {
		assert.Equal(t, 1, listing.Parse([]byte("-rw------- 1 root root 32 Apr 25 13:18 metadata1\n" + row))[0].Unread, row)
	}
}
