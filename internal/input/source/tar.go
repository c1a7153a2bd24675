package source

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/compression/qpress"
)

// readTar reads a tar archive from s. Members are served in place if the
// archive is whole, a plain tar file; otherwise they are unpacked.
func (a *archive) readTar(ctx context.Context, s *source, whole *extent) error {
	a.form.Container = Tar
	for {
		m, err := readTarMember(s)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err == io.EOF:
			return a.finishTar(s)
		case err != nil:
			return a.incomplete("", err)
		}

		start := s.offset
		if err := a.addTar(s, m, whole); err != nil {
			return err
		}
		if err := s.skip(m.stored - (s.offset - start)); err != nil {
			return a.incomplete("", unexpectedEOF(err))
		}
		if _, err := io.CopyN(io.Discard, s, tarPadding(m.stored)); err == io.EOF {
			return a.incomplete("", errEndMark)
		} else if err != nil {
			return a.incomplete("", err)
		}
	}
}

// finishTar reads what is after the end, for the checksums of the
// compression. Archives are padded with zeros; anything else is reported.
func (a *archive) finishTar(s *source) error {
	buf := make([]byte, 16*tarBlock)
	trailing := false
	for {
		n, err := s.Read(buf)
		trailing = trailing || len(bytes.Trim(buf[:n], "\x00")) > 0
		switch {
		case err == nil:
			continue
		case err == io.EOF:
		case errors.Is(err, gzip.ErrHeader): // not gzip any more, and all before it was whole
			trailing = true
		case s.ctx.Err() != nil:
			return context.Cause(s.ctx)
		default:
			return a.incomplete("", err)
		}
		break
	}
	if trailing {
		a.report(Stranger{Path: ".", Kind: Stray, Reason: "bytes after the end of the archive, not read", Unread: true})
	}
	return nil
}

// addTar puts one member into the index.
func (a *archive) addTar(s *source, h *tarMember, whole *extent) error {
	switch h.Typeflag {
	case tar.TypeXGlobalHeader, 'V': // defaults; the label of a volume
		return nil
	}
	name, ok, err := a.clean(h.Name)
	if err != nil || !ok {
		return err
	}
	mode := h.FileInfo().Mode().Perm()
	switch h.Typeflag {
	case tar.TypeDir, 'D':
		a.addDir(name, mode, h.ModTime)
		return nil
	case tar.TypeReg, tar.TypeCont, tar.TypeGNUSparse:
		if !a.free(name) {
			return nil
		}
		n := &node{member: member{mode: mode, modified: h.ModTime, uid: h.Uid, gid: h.Gid}}
		if n.content, err = a.tarContent(name, s, h, whole); err != nil {
			return a.spoolError(name, err)
		}
		a.add(name, n)
	case tar.TypeSymlink:
		a.addStranger(name, fs.ModeSymlink|mode, h.Linkname)
	case tar.TypeLink:
		a.links = append(a.links, hardLink{name, h.Linkname})
	case tar.TypeChar:
		a.addStranger(name, fs.ModeDevice|fs.ModeCharDevice|mode, "")
	case tar.TypeBlock:
		a.addStranger(name, fs.ModeDevice|mode, "")
	case tar.TypeFifo:
		a.addStranger(name, fs.ModeNamedPipe|mode, "")
	default:
		a.refuse(name, fmt.Sprintf("archive member of the unknown type %q, refused", h.Typeflag))
	}
	return nil
}

// tarContent serves a member in place if the archive is whole, and unpacks it otherwise.
func (a *archive) tarContent(name string, s *source, m *tarMember, whole *extent) (extent, error) {
	switch {
	case whole == nil && m.isSparse:
		return a.unpack(name, io.NewSectionReader(m.sparseContent(inOrder{s}, 0), 0, m.Size), m.Size)
	case whole == nil:
		return a.unpack(name, io.LimitReader(s, m.stored), m.stored)
	case m.stored > whole.size-s.offset:
		return extent{}, errSource{io.ErrUnexpectedEOF}
	case m.isSparse:
		return extent{parts: m.sparseContent(whole, s.offset), size: m.Size}, nil
	}

	content := *whole
	content.base, content.size, content.closes = whole.base+s.offset, m.stored, false
	return content, nil
}

// addStranger puts in a member that can be listed but not opened.
func (a *archive) addStranger(name string, mode fs.FileMode, target string) {
	if !a.free(name) {
		return
	}
	a.add(name, &node{member: member{mode: mode}, target: target})
	_, reason := describeMode(mode)
	a.report(Stranger{Path: name, Reason: reason})
}

// spoolError tells a damaged archive from a failure to unpack it.
func (a *archive) spoolError(name string, err error) error {
	if damage, ok := errors.AsType[errSource](err); ok {
		return a.incomplete(name, damage.error)
	}
	return err
}

// damages are errors of the libraries in words.
var damages = map[error]string{
	tar.ErrHeader:       "a tar header is invalid",
	gzip.ErrChecksum:    "the archive checksum is wrong, so any of its files may be damaged",
	zstd.ErrCRCMismatch: "the archive checksum is wrong, so any of its files may be damaged",
	xz.ErrData:          "the compressed data is corrupt",
	zip.ErrChecksum:     "its checksum is wrong",
	zip.ErrFormat:       "its header is damaged",
}

// incomplete reports the member that is lost, if it is known, and returns the
// error for Open.
func (a *archive) incomplete(name string, err error) error {
	if errors.Is(err, xz.ErrMemlimit) || errors.Is(err, zstd.ErrWindowSizeExceeded) || errors.Is(err, zstd.ErrDecoderSizeExceeded) {
		err = limitError("its compression window exceeds the limit of " + prose.Size(maxWindow))
	}
	if errors.Is(err, qpress.ErrLimit) {
		err = limitError("its --compress-chunk-size exceeds the limit of " + prose.Size(qpress.MaxBlock))
	}
	for known, text := range damages {
		if errors.Is(err, known) {
			err = fmt.Errorf("%s: %w", text, err)
			break
		}
	}
	if name != "" {
		a.refuse(name, "archive member that could not be read to its end: "+reason(err))
	}
	return &IncompleteError{Path: a.path, Member: name, Members: a.files, Err: err}
}
