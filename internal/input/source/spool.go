package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	spoolBlock = 4096      // holes are made of whole blocks
	spoolCheck = 64 << 20  // bytes between two looks at the free space
	spoolLeave = 256 << 20 // bytes that unpacking leaves free, or a quarter of what was free if that is less
	spoolLeast = 1 << 20   // the least that it leaves

	drainBuffer = 256 << 10 // stays in the processor's cache between the checksums
)

// A spool is the private file that unpacked members are in, one after the
// other. It is made when it is needed first.
type spool struct {
	ctx     context.Context
	archive string
	options Options
	dir     string
	file    *os.File
	end     int64  // where the next member begins
	checked int64  // written since the free space was looked at
	reserve uint64 // see spoolLeave; 0 until the file is made
	buffer  []byte
	zeros   []byte
}

func newSpool(ctx context.Context, archive string, o Options) *spool {
	if o.TempDir == "" {
		o.TempDir = os.TempDir()
	}
	if o.free == nil {
		o.free = freeSpace
	}
	return &spool{ctx: ctx, archive: archive, options: o}
}

func (s *spool) open() error {
	if err := s.space(nil); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(s.options.TempDir, "lastwrite-*") // mode 0700
	if err != nil {
		return s.failed(err)
	}
	s.dir = dir
	if s.file, err = os.CreateTemp(dir, "members-*"); err != nil {
		return s.failed(err)
	}
	// Where open files can be removed nothing stays behind, whatever ends the
	// program; elsewhere close does it.
	if os.RemoveAll(dir) == nil {
		s.dir = ""
	}
	s.zeros = make([]byte, spoolBlock)
	return nil
}

func (s *spool) close() error {
	var errs []error
	if s.file != nil {
		errs = append(errs, s.file.Close())
	}
	if s.dir != "" {
		errs = append(errs, os.RemoveAll(s.dir))
	}
	return errors.Join(errs...)
}

// failed names the archive and the directory, and tells a full disk from other
// failures.
func (s *spool) failed(err error) error {
	if diskFull(err) {
		return s.space(err)
	}
	return fmt.Errorf("%s: cannot be unpacked into %s: %w", Printable(s.archive), Printable(s.options.TempDir), err)
}

// space returns an *InputError if too little is free, or if the system said so.
func (s *spool) space(full error) error {
	free, err := s.options.free(s.options.TempDir)
	if full == nil && err != nil {
		return s.failed(err)
	}
	if s.reserve == 0 {
		s.reserve = max(spoolLeast, min(spoolLeave, free/4))
	}
	if full != nil || free < s.reserve {
		return &InputError{s.archive, DiskFull, fmt.Errorf("only %s are left in %s", prose.Size(free), Printable(s.options.TempDir))}
	}
	return nil
}

// errSource wraps an error of the stream that a member is read from.
type errSource struct{ error }

func (e errSource) Unwrap() error { return e.error }

// put appends the content of one member, which must be size bytes long. Blocks
// of zeros become holes. The error is an errSource if reading r failed or the
// size is wrong; anything else is about the disk.
func (s *spool) put(r io.Reader, size int64) (extent, error) {
	if err := s.seek(0, size); err != nil {
		return extent{}, err
	}
	base := s.end
	n, err := s.drain(r, func(p []byte, offset int64) error {
		if offset+int64(len(p)) > size {
			return errSource{fmt.Errorf("it is longer than the %d bytes stated in its header", size)}
		}
		return s.write(p)
	})
	if err == nil && n != size {
		err = errSource{io.ErrUnexpectedEOF}
	}
	return extent{file: s.file, base: base, size: size, sparse: true, fault: s.options.read}, err
}

// append stores p as the bytes of a scattered file at offset.
func (s *spool) append(f *scattered, p []byte, offset int64) error {
	if err := s.seek(offset, int64(len(p))); err != nil {
		return err
	}
	f.put(segment{offset: offset, length: int64(len(p)), from: s.file, base: s.end})
	return s.write(p)
}

// seek prepares for length bytes from an offset of a member. If they can fill a block, the blocks
// of the spool are aligned with those of the member.
func (s *spool) seek(offset, length int64) error {
	if length >= spoolBlock {
		s.end += (offset - s.end) & (spoolBlock - 1)
	}
	if s.file == nil {
		return s.open()
	}
	return nil
}

// drain reads r to its end, and hands each buffer to use with its offset. An error of r becomes an errSource.
func (s *spool) drain(r io.Reader, use func(p []byte, offset int64) error) (n int64, _ error) {
	if s.buffer == nil {
		s.buffer = make([]byte, drainBuffer)
	}
	for {
		if err := context.Cause(s.ctx); err != nil {
			return n, err
		}
		got, err := fill(r, s.buffer)
		if got > 0 {
			if err := use(s.buffer[:got], n); err != nil {
				return n, err
			}
		}
		n += int64(got)
		if err == io.EOF {
			return n, nil
		}
		if err != nil {
			return n, errSource{err}
		}
	}
}

// fill is io.ReadFull that leaves io.EOF as it is.
func fill(r io.Reader, p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var got int
		got, err = r.Read(p[n:])
		n += got
	}
	return n, err
}

// write appends p.
func (s *spool) write(p []byte) error {
	if s.checked += int64(len(p)); s.checked >= min(spoolCheck, int64(s.reserve/2)) {
		s.checked = 0
		if err := s.space(nil); err != nil {
			return err
		}
	}
	for len(p) > 0 {
		run, zero := blockRun(p, s.zeros)
		var err error
		switch {
		case !zero:
			_, err = s.file.WriteAt(p[:run], s.end)
		case run == len(p):
			err = s.file.Truncate(s.end + int64(run))
		}
		if err != nil {
			return s.failed(err)
		}
		p = p[run:]
		s.end += int64(run)
	}
	return nil
}

// blockRun returns the length of the run of blocks at the beginning of p that
// are all zero, or all not.
func blockRun(p, zeros []byte) (run int, zero bool) {
	for run < len(p) {
		block := p[run:min(run+spoolBlock, len(p))]
		is := bytes.Equal(block, zeros[:len(block)])
		if run == 0 {
			zero = is
		}
		if is != zero {
			break
		}
		run += len(block)
	}
	return run, zero
}
