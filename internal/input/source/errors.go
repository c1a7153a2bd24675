package source

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Problem classifies an InputError.
type Problem string

// The problems with a path.
const (
	Missing    Problem = "missing"
	Unreadable Problem = "unreadable"
	Empty      Problem = "empty"
	FIFO       Problem = "fifo"
	Device     Problem = "device"
	Socket     Problem = "socket"
	LinkLoop   Problem = "link-loop"
	Irregular  Problem = "irregular" // none of the above, and neither file nor directory
	Escapes    Problem = "escapes"   // an archive with a member, Err, whose name leads out of it: nothing of it was kept
	DiskFull   Problem = "disk-full" // unpacking was stopped before it filled the disk; Err says how much is left where
)

// An InputError says that there is nothing to read at a path, or that it is not
// read.
type InputError struct {
	Path    string
	Problem Problem
	Err     error // what the operating system said, or the particulars; nil if there are none
}

func (e *InputError) Unwrap() error { return e.Err }

// Error is one sentence for the operator: what is wrong and what to do.
func (e *InputError) Error() string {
	const give = "; pass the data directory, or an archive of it"
	return Printable(e.Path) + ": " + map[Problem]string{
		Missing:    "no such file or directory; check the spelling, and that the copy is mounted",
		Unreadable: fmt.Sprintf("cannot be read (%s); run with sudo, or copy it to a readable location", reason(e.Err)),
		Empty:      "the file is empty; copy it again from its source",
		FIFO:       "is a FIFO, which is never opened" + give + ", or pipe the archive in and pass -",
		Device:     "is a device, which is never opened; mount it read-only and pass the directory",
		Socket:     "is a socket, which is never opened" + give,
		LinkLoop:   "is a symlink loop" + give,
		Irregular:  "is neither a directory nor a regular file" + give,
		Escapes: "refused, because the member " + reason(e.Err) + " points outside the archive; " +
			"recreate the archive without .. in its names, or unpack it in a safe location and pass the directory",
		DiskFull: "unpacking stopped, " + reason(e.Err) + "; set TMPDIR to a directory with more space, or unpack it yourself and pass the directory",
	}[e.Problem]
}

// inputError turns what the operating system said about path into an
// *InputError.
func inputError(path string, err error) *InputError {
	problem := Unreadable
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
		problem = Missing
	case errors.Is(err, syscall.ELOOP):
		problem = LinkLoop
	}
	return &InputError{Path: path, Problem: problem, Err: err}
}

// describeMode says what is neither a file nor a directory.
func describeMode(mode fs.FileMode) (Problem, string) {
	switch {
	case mode&fs.ModeSymlink != 0:
		return Irregular, "symbolic link, not followed"
	case mode&fs.ModeNamedPipe != 0:
		return FIFO, "FIFO, not opened"
	case mode&fs.ModeSocket != 0:
		return Socket, "socket, not opened"
	case mode&fs.ModeCharDevice != 0:
		return Device, "character device, not opened"
	case mode&fs.ModeDevice != 0:
		return Device, "block device, not opened"
	}
	return Irregular, "neither a file nor a directory, not opened"
}

// A NotArchiveError says that a path is a regular file, and no archive that
// can be read. The caller decides whether such a file has a use.
type NotArchiveError struct {
	Path   string
	What   string // what the content is, "" if it is not known
	Advice string // the command that makes it readable, "" if there is none
	Gzip   bool   // it is compressed by gzip, as rotated logs are

	IsCompressed bool // its content was decompressed, and is not known
}

func (e *NotArchiveError) Error() string {
	what := e.What
	if e.Advice != "" {
		return fmt.Sprintf("%s: the file is %s; %s", Printable(e.Path), what, e.Advice)
	}
	if what == "" {
		what = "not a recognized archive or backup"
	}
	return fmt.Sprintf("%s: the file is %s; pass a directory, or a .tar, .tar.gz, .tar.xz, .tar.zst or .zip of one", Printable(e.Path), what)
}

// An IncompleteError says that an archive is damaged or cut off. The members
// that were read completely before the damage are served.
type IncompleteError struct {
	Path    string
	Member  string // the first member that is lost, "" if it is not known
	Members int    // regular files that were read completely
	Err     error  // what is wrong
}

func (e *IncompleteError) Unwrap() error { return e.Err }

// IsDamage is false if the archive may be intact, and exceeds a limit or uses a method that is not supported.
func (e *IncompleteError) IsDamage() bool { return !IsLimit(e.Err) }

// IsLimit reports whether an error of opening, reading, decompressing or unpacking is due to this program or this machine.
// The file may then be intact.
func IsLimit(err error) bool {
	_, isLimit := errors.AsType[limitError](err)
	_, isOfSystem := errors.AsType[syscall.Errno](err)
	isLimit = isLimit || isOfSystem && !errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)
	unsupported := []error{errEncrypted, zip.ErrAlgorithm, xz.ErrOptions, xz.ErrMemlimit, zstd.ErrWindowSizeExceeded, zstd.ErrDecoderSizeExceeded}
	return isLimit || IsDiskFull(err) || slices.ContainsFunc(unsupported, func(known error) bool { return errors.Is(err, known) })
}

// IsDiskFull reports whether unpacking stopped for lack of temporary space.
func IsDiskFull(err error) bool {
	input, ok := errors.AsType[*InputError](err)
	return ok && input.Problem == DiskFull
}

// A limitError names a limit of this program that an archive exceeds.
type limitError string

func (e limitError) Error() string { return string(e) }

func (e *IncompleteError) Error() string {
	place := ""
	if e.Member != "" {
		place = " at member " + strconv.Quote(e.Member)
	}
	what, remedy := "is damaged", "copy the archive again from its source"
	if !e.IsDamage() {
		what, remedy = "cannot be unpacked here", "unpack it yourself, and pass the directory"
	}
	return fmt.Sprintf("%s: the archive %s%s (%s); %s %s read completely; %s",
		Printable(e.Path), what, place, reason(e.Err), prose.Count(e.Members, "file"), prose.Verb(e.Members, "was", "were"), remedy)
}

// A LiveError says that a running server seems to hold a directory.
type LiveError struct {
	Path  string
	Signs []LiveSign // at least one
}

func (e *LiveError) Error() string {
	return fmt.Sprintf("%s: a running server seems to be using it (%s: %s); add --live-ok, or read a copy. "+
		"Copy before you stop the server: a shutdown can overwrite files that a recovery needs",
		Printable(e.Path), Printable(e.Signs[0].Path), e.Signs[0].Text)
}

var (
	errNotRegular   = errors.New("not a regular file")
	errNotDirectory = errors.New("not a directory")
	errShrunk       = errors.New("the file became shorter while it was read")
	errEncrypted    = errors.New("it is encrypted")
	errEndMark      = errors.New("its end-of-archive marker is missing")
)

// innermost returns err without the names that the os package puts in front.
func innermost(err error) error {
	var path *fs.PathError
	for errors.As(err, &path) {
		err = path.Err
	}
	return err
}

// reason returns the innermost text of err, without the paths that the os
// package puts in front of it.
func reason(err error) string {
	switch err = innermost(err); {
	case err == nil:
		return "unknown reason"
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF), errors.Is(err, xz.ErrBuf):
		return "it is truncated"
	}
	return err.Error()
}

// Printable returns s, quoted if a terminal could take it for more than text.
func Printable(s string) string {
	if s == "" || strings.ContainsFunc(s, func(r rune) bool { return r == '\uFFFD' || !strconv.IsPrint(r) }) {
		return strconv.Quote(s)
	}
	return s
}

// IsDenied reports whether a reason quotes the error of Unix or Windows for a missing permission.
func IsDenied(reason string) bool {
	return strings.Contains(reason, "permission denied") || strings.Contains(reason, "Access is denied")
}
