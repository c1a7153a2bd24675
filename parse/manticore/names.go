package manticore

import (
	"encoding/hex"
	"path"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A Kind is the kind of a file below a data directory, by its name alone.
type Kind uint8

// The kinds of files.
const (
	Other            Kind = iota
	ConfigFile            // manticore.json
	ConfigNew             // manticore.json.new: a save that did not end
	ConfigOld             // manticore.json.old, or what a person called it
	BinlogMetaFile        // binlog.meta
	BinlogMetaNew         // binlog.meta.new
	LogFile               // binlog.NNNN
	TableMetaFile         // NAME.meta
	TableRAM              // NAME.ram
	SharedMemoryFile      // mcrpl_…
	LockFile              // NAME.lock, binlog.lock
	ServerConfFile        // manticore.conf, sphinx.conf
	ServerLogFile         // searchd.log
	GrastateFile          // grastate.dat
	GrastateLeftover      // grastate.dat.new, grastate.dat.old: a forced start that did not end
	GvwstateFile          // gvwstate.dat
	GaleraCacheFile       // galera.cache
	DiskChunkHeader       // NAME.0.sph
	DeadRowMap            // NAME.0.spm
)

var kinds = map[string]Kind{
	"manticore.json": ConfigFile, "manticore.json.new": ConfigNew, "manticore.json.old": ConfigOld,
	"binlog.meta": BinlogMetaFile, "binlog.meta.new": BinlogMetaNew,
	"grastate.dat": GrastateFile, "grastate.dat.new": GrastateLeftover, "grastate.dat.old": GrastateLeftover,
	"gvwstate.dat": GvwstateFile, "galera.cache": GaleraCacheFile,
	"manticore.conf": ServerConfFile, "sphinx.conf": ServerConfFile, "searchd.log": ServerLogFile,
}

// KindOf returns the kind of a file by the last element of its path.
func KindOf(name string) Kind {
	base := path.Base(name)
	if k := kinds[base]; k != Other {
		return k
	}
	if _, ok := LogNumber(base); ok {
		return LogFile
	}
	switch {
	case strings.HasPrefix(base, "manticore.json") || strings.HasSuffix(base, "manticore.json"):
		return ConfigOld
	case IsSharedMemory(base):
		return SharedMemoryFile
	case strings.HasSuffix(base, ".meta"):
		return TableMetaFile
	case strings.HasSuffix(base, ".ram"):
		return TableRAM
	case strings.HasSuffix(base, ".sph"):
		return DiskChunkHeader
	case strings.HasSuffix(base, ".spm"):
		return DeadRowMap
	case strings.HasSuffix(base, ".lock"):
		return LockFile
	}
	return Other
}

// LogNumber returns the number of a log, binlog.0003: three digits before
// 7.0.0, then as many as binlog_filename_digits says, 4 without it.
func LogNumber(base string) (uint64, bool) {
	digits, ok := strings.CutPrefix(base, "binlog.")
	if !ok || digits == "" || strings.Trim(digits, "0123456789") != "" {
		return 0, false
	}
	n, err := strconv.ParseUint(digits, 10, 32)
	return n, err == nil
}

// TableIn returns the name of the table in a directory. Since 29.3.0, a name that some file system could refuse is written
// in hexadecimal, or as a hash if it is long (src/fileutils.cpp sphGetTablePhysicalName). ok is false if it cannot be decoded.
func TableIn(directory string) (name string, ok bool) {
	digits, isEncoded := strings.CutPrefix(directory, "@manticore_u_")
	if !isEncoded {
		return directory, !strings.HasPrefix(directory, "@manticore_h_")
	}

	decoded, err := hex.DecodeString(digits)
	if err != nil || len(decoded) == 0 || !utf8.Valid(decoded) {
		return directory, false
	}
	return string(decoded), true
}

// The lexer has no escapes inside backticks, and takes other letters than those of ASCII since 29.3.0 (src/sphinxql.l).
var identifier = regexp.MustCompile(`^[\pL\pM\pN_@]+$`)

// IsIdentifier reports whether the name of a table or column can be written in a statement.
func IsIdentifier(name string) bool { return identifier.MatchString(name) }
