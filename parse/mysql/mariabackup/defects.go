package mariabackup

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A DefectKind says what a defect disproves.
type DefectKind string

// The kinds of defects.
const (
	Unfinished   DefectKind = "unfinished"   // the run did not write its last files
	Inconsistent DefectKind = "inconsistent" // the files contradict the backup's record
	Unpreparable DefectKind = "unpreparable" // a file that --prepare needs is missing or damaged
)

// A Defect keeps a backup from being restored with all its data.
type Defect struct {
	Kind DefectKind
	File string // relative to the backup
	Text string // a clause that names the file
}

func defect(kind DefectKind, file, format string, args ...any) []Defect {
	return []Defect{{Kind: kind, File: file, Text: fmt.Sprintf(format, args...)}}
}

// Defects compares the backup at the root of fsys with its record, and with what --prepare needs beside the tablespaces.
// It reads only small files and headers; see LogDefects.
func (r *Record) Defects(fsys fs.FS) []Defect {
	if r.unread != nil { // it would be taken for a missing file
		return r.unread
	}
	if unfinished := r.unfinished(fsys); unfinished != nil {
		return unfinished // anything else may be missing for that reason
	}
	if !r.HasLSNs {
		return defect(Unpreparable, r.Checkpoints, "%s is damaged: it lacks the backup's type or an LSN", r.Checkpoints)
	}
	found := r.contradictions()
	if !r.IsPrepared() {
		found = append(found, r.optionDefects(fsys)...)
		found = append(found, r.logSizeDefects(fsys)...)
	}
	found = append(found, logTableDefects(fsys)...)
	return append(found, ariaDefects(fsys)...)
}

// logTableDefects looks for the files of the server's two CSV tables. Without them it starts, and the tables are unusable.
func logTableDefects(fsys fs.FS) []Defect {
	for _, table := range []string{"mysql/general_log", "mysql/slow_log"} {
		if exists(fsys, table+".CSM") && !exists(fsys, table+".CSV") {
			return defect(Unpreparable, table+".CSV", "%s is missing", table+".CSV")
		}
	}
	return nil
}

// unfinished looks for the files that the tool writes after all data.
func (r *Record) unfinished(fsys fs.FS) []Defect {
	prefix := "xtrabackup_"
	if strings.HasPrefix(r.Checkpoints+r.Info, "mariadb_") {
		prefix = "mariadb_backup_"
	}
	var missing []string
	if r.Checkpoints == "" || sizeOf(fsys, r.Checkpoints) == 0 {
		missing = append(missing, prefix+"checkpoints")
	}
	if !r.IsPrepared() && sizeOf(fsys, OptionFile) <= 0 {
		missing = append(missing, OptionFile)
	}
	hasEnded := r.info.Get("end_time") != ""
	switch {
	case hasEnded && len(missing) > 0:
		return defect(Unpreparable, missing[0], "%s %s missing or empty, so --prepare fails", prose.Join(missing), prose.Verb(len(missing), "is", "are"))
	case hasEnded || r.IsPrepared(): // --prepare has accepted it
		return nil
	}
	missing = append(missing, prefix+"info")
	return defect(Unfinished, missing[0], "the backup did not finish: %s, which the tool writes last, %s missing or incomplete",
		prose.Join(missing), prose.Verb(len(missing), "is", "are"))
}

func (r *Record) contradictions() []Defect {
	if r.IsPrepared() { // increments have replaced parts of the record
		return nil
	}
	isIncremental := r.Type == "incremental"
	if r.FromLSN > r.ToLSN || r.ToLSN > r.LastLSN || isIncremental != (r.FromLSN > 0) {
		return defect(Inconsistent, r.Checkpoints, "the LSNs in %s are impossible", r.Checkpoints)
	}
	for i, key := range []string{"from_lsn", "to_lsn"} {
		lsn := strconv.FormatUint([]uint64{r.FromLSN, r.ToLSN}[i], 10)
		if stated := r.info.Get("innodb_" + key); stated != "" && stated != lsn {
			return defect(Inconsistent, r.Checkpoints, "%s and %s disagree on %s", r.Checkpoints, r.Info, key)
		}
	}
	return nil
}

var (
	optionLine   = regexp.MustCompile(`^(#.*|\[mysqld\]|[A-Za-z][A-Za-z0-9_-]*(\s*=.*)?|)$`)
	optionValues = map[string]*regexp.Regexp{
		"innodb_page_size":          regexp.MustCompile(`^(4096|8192|16384|32768|65536|\d+[kK])$`),
		"innodb_checksum_algorithm": regexp.MustCompile(`^(?i)(strict_)?(full_crc32|crc32|innodb|none)$`),
		"innodb_data_file_path":     regexp.MustCompile(`^([^:;]+:\d+[KMGTkmgt]?(:autoextend|:autoshrink|:max:\d+[KMGTkmgt]?)*;?)+$`),
		"innodb_log_file_size":      regexp.MustCompile(`^\d+[KMGkmg]?$`),
		"innodb_undo_tablespaces":   regexp.MustCompile(`^\d+$`),
	}
)

// optionDefects checks the options that --prepare starts InnoDB with.
func (r *Record) optionDefects(fsys fs.FS) []Defect {
	text, err := readHead(fsys, OptionFile, galera.MaxText)
	if err != nil {
		return defect(Unpreparable, OptionFile, "%s cannot be read", OptionFile)
	}
	values := map[string]string{}
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		key, value, _ := strings.Cut(line, "=")
		key = strings.TrimSpace(key)
		values[key] = strings.TrimSpace(value)
		if valid := optionValues[key]; !optionLine.MatchString(line) || valid != nil && !valid.MatchString(values[key]) {
			return defect(Unpreparable, OptionFile, "line %d of %s is damaged", i+1, OptionFile)
		}
	}
	for _, key := range []string{"[mysqld]", "innodb_data_file_path", "innodb_page_size", "innodb_undo_tablespaces"} {
		if _, ok := values[key]; !ok && (key != "innodb_undo_tablespaces" || !r.IsXtraBackup) {
			return defect(Unpreparable, OptionFile, "%s lacks %s", OptionFile, key)
		}
	}
	for spec := range strings.SplitSeq(values["innodb_data_file_path"], ";") {
		name, _, _ := strings.Cut(spec, ":")
		if name = path.Base(name); spec != "" && !exists(fsys, name) && !exists(fsys, name+deltaSuffix) {
			return defect(Unpreparable, name, "%s, which %s lists, is missing", name, OptionFile)
		}
	}
	return nil
}

// ariaDefects checks the control file and the log that --prepare recovers the system tables with (MariaDB
// storage/maria/ma_control_file.c ma_control_file_open, ma_loghandler.c translog_page_validator).
func ariaDefects(fsys fs.FS) []Defect {
	const name, magic, offSizes, checksumSize = "aria_log_control", "\xfe\xfe\x0c", 20, 4
	control, err := readHead(fsys, name, 512)
	if err != nil {
		if exists(fsys, "mysql/db.MAI") {
			return defect(Unpreparable, name, "%s is missing or unreadable", name)
		}
		return nil
	}
	damaged := defect(Unpreparable, name, "%s is damaged", name)
	if len(control) < offSizes+4 || !strings.HasPrefix(string(control), magic) {
		return damaged
	}
	fixed := int(binary.LittleEndian.Uint16(control[offSizes:]))
	const variableSize = checksumSize + 7 + 4 // the checkpoint's LSN, the number of the last log
	if fixed < offSizes+checksumSize || fixed+variableSize > len(control) {
		return damaged
	}
	variable := control[fixed+checksumSize:]
	if crc32.ChecksumIEEE(control[:fixed-checksumSize]) != binary.LittleEndian.Uint32(control[fixed-checksumSize:]) ||
		crc32.ChecksumIEEE(variable) != binary.LittleEndian.Uint32(control[fixed:]) {
		return damaged
	}
	first := binary.LittleEndian.Uint32(variable) & 0xffffff
	checkpoint := int64(binary.LittleEndian.Uint32(variable[3:]))
	last := binary.LittleEndian.Uint32(variable[7:])
	if first == 0 {
		first = last
	}
	for number := first; number > 0 && number <= last; number++ {
		if found := ariaLogDefects(fsys, number, checkpoint); found != nil {
			return found
		}
		checkpoint = 0
	}
	return nil
}

// ariaLogDefects checks the header of a log, and the address in each page from the checkpoint on.
func ariaLogDefects(fsys fs.FS, number uint32, checkpoint int64) []Defect {
	const magic, pageSize = "\xfe\xfe\x0b\x01MARIALOG", 8192
	name := fmt.Sprintf("aria_log.%08d", number)
	f, err := openFile(fsys, name)
	if err != nil {
		return defect(Unpreparable, name, "%s, which Aria's recovery needs, is missing or unreadable", name)
	}
	defer f.Close()
	if f.size <= checkpoint || f.size%pageSize != 0 {
		return defect(Unpreparable, name, "%s is truncated", name)
	}
	head := make([]byte, len(magic))
	if _, err := f.ReadAt(head, 0); err != nil || string(head) != magic {
		return defect(Unpreparable, name, "the header of %s is damaged", name)
	}
	for page := max(checkpoint/pageSize, 1); page*pageSize < f.size; page++ {
		_, err := f.ReadAt(head, page*pageSize)
		if err != nil || int64(binary.LittleEndian.Uint32(head)&0xffffff) != page || binary.LittleEndian.Uint32(head[3:])&0xffffff != number {
			return defect(Unpreparable, name, "page %d of %s is damaged", page, name)
		}
	}
	return nil
}
