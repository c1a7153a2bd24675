package galera

import (
	"bytes"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// A TransferInfo is the position of a backup or state transfer: the content of
// xtrabackup_galera_info, mariadb_backup_galera_info, donor_galera_info,
// xtrabackup_galera_info_SST, rsync_sst_complete and backup_sst_complete. The
// data are at this position or behind it, so it is a lower bound.
type TransferInfo struct {
	UUID   UUID
	Seqno  int64  // -1 if it is not known
	GTID   string // what follows: the server's GTID domain, or domain-server-sequence; "" if nothing does
	Bypass bool   // only the position was sent, an incremental transfer follows (wsrep_sst_rsync BYPASS_TAG)

	Position Field // "uuid:seqno" as it is there
	Damage   []parse.Damage
}

// ParseTransferInfo reads such a file, of which buf holds all or the first
// MaxText bytes. The scripts read the first line and look for tags in the
// others, one of which is a password (mariadb scripts/wsrep_sst_mariabackup,
// scripts/wsrep_sst_rsync): it is not looked at. What an editor or a mail did to the
// text does not matter, and neither do blank lines and comments before the position: no
// server reads it again.
func ParseTransferInfo(file string, buf []byte) *TransferInfo {
	t := &TransferInfo{Seqno: -1}
	text, moved := unwrapped(buf[:min(len(buf), MaxText)])
	damage := func(kind parse.Kind, at, n int64, field, want, got string) {
		if moved {
			at, n = 0, min(int64(len(buf)), MaxText)
		}
		t.Damage = append(t.Damage, parse.Damage{Span: parse.Span{File: file, Offset: at, Length: n, Field: field}, Kind: kind, Want: want, Got: got})
	}
	all := lines(text)
	for len(all) > 1 && isRemark(all[0].text) {
		all = all[1:]
	}
	if len(all) == 0 {
		damage(parse.Truncated, 0, 0, "position", "uuid:seqno", "an empty file")
		return t
	}
	in := stream{offset: all[0].offset, rest: all[0].text}
	r := in.text()
	id, number, found := strings.Cut(r.word, ":")
	u, ok := ParseUUID(id)
	seqno, err := strconv.ParseInt(number, 10, 64)
	if !found || !ok || err != nil || seqno < -1 {
		// What is there instead can be the password: it is not quoted.
		damage(parse.BadText, all[0].offset, int64(len(all[0].text)), "position", "uuid:seqno", fmt.Sprintf("%d other bytes", len(all[0].text)))
		return t
	}
	t.UUID, t.Seqno = u, seqno
	t.Position = Field{Present: true, Raw: r.word, Span: parse.Span{File: file, Offset: r.offset, Length: int64(len(r.word)), Field: "position"}}
	if moved {
		t.Position.Offset, t.Position.Length = 0, 0
	}
	if gtid := strings.Trim(in.rest, blanks); strings.Trim(gtid, "0123456789-,") == "" {
		t.GTID = gtid
	} else {
		damage(parse.BadText, in.offset, int64(len(in.rest)), "gtid", "a domain or a GTID", fmt.Sprintf("%d other bytes", len(gtid)))
	}
	for _, l := range all[1:] {
		in := stream{offset: l.offset, rest: l.text}
		t.Bypass = t.Bypass || in.text().word == "bypass"
	}
	parse.SortDamage(t.Damage)
	return t
}

// unwrapped returns the text of a file that no server reads any more, with the characters
// that its writer used. moved tells that they are at other places now.
func unwrapped(buf []byte) (text string, moved bool) {
	out, _ := io.ReadAll(plain.Decoded(bytes.NewReader(buf))) // memory can be read
	out = plain.Fold(out)
	moved = !bytes.Equal(out, buf)
	text = strings.ReplaceAll(string(out), "\r\n", " \n")
	return strings.ReplaceAll(text, "\r", "\n"), moved // of an old Mac
}

// isRemark reports whether a line says nothing to a program.
func isRemark(line string) bool {
	line = strings.Trim(line, blanks)
	return line == "" || line[0] == '#'
}

// A BackupInfo is what a backup tool says of itself: the content of
// xtrabackup_info, xtrabackup_checkpoints and the files that MariaDB 11.1 and
// later calls mariadb_backup_info and mariadb_backup_checkpoints.
type BackupInfo struct {
	Fields []Field // in the order of the file; a value that can hold a secret is left out of Raw
	Damage []parse.Damage
}

// ParseBackupInfo reads such a file, of which buf holds all or the first
// MaxText bytes: lines "key = value" (mariadb
// extra/mariabackup/backup_mysql.cc write_xtrabackup_info, xtrabackup.cc
// xtrabackup_print_metadata).
func ParseBackupInfo(file string, buf []byte) *BackupInfo {
	b := new(BackupInfo)
	text, moved := unwrapped(buf[:min(len(buf), MaxText)])
	for _, l := range lines(text) {
		key, value, found := strings.Cut(l.text, "=")
		name := strings.Trim(key, blanks)
		if isRemark(l.text) {
			continue
		}
		at := l.offset + int64(strings.Index(l.text, name))
		if !found || name == "" || strings.ContainsAny(name, blanks) {
			b.Damage = append(b.Damage, parse.Damage{
				Span: parse.Span{File: file, Offset: l.offset, Length: int64(len(l.text)), Field: "line"}, Kind: parse.BadText,
				Want: "key = value", Got: fmt.Sprintf("%d bytes", len(l.text)),
			})
			continue
		}
		raw := strings.Trim(value, blanks)
		f := Field{Present: true, Raw: raw, Span: parse.Span{File: file, Offset: at, Length: int64(len(name)), Field: name}}
		if raw != "" {
			f.Offset, f.Length = l.offset+int64(len(key)+1+strings.Index(value, raw)), int64(len(raw))
		}
		if name == "tool_command" { // with the options of the command line
			f.Raw = ""
		}
		b.Fields = append(b.Fields, f)
	}
	if len(b.Fields) == 0 {
		b.Damage = append(b.Damage, parse.Damage{Span: parse.Span{File: file, Field: "line"}, Kind: parse.Truncated, Want: "key = value", Got: "no such line"})
	}
	if moved {
		for i := range b.Fields {
			b.Fields[i].Offset, b.Fields[i].Length = 0, 0
		}
		for i := range b.Damage {
			b.Damage[i].Offset, b.Damage[i].Length = 0, 0
		}
	}
	parse.SortDamage(b.Damage)
	return b
}

// Get returns the value of a key, "" if it is not there.
func (b *BackupInfo) Get(key string) string {
	for _, f := range b.Fields {
		if f.Field == key {
			return f.Raw
		}
	}
	return ""
}
