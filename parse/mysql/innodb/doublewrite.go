package innodb

import (
	"encoding/binary"
	"fmt"

	"github.com/lastwrite/lastwrite/parse"
)

// An Origin says where the bytes of a page come from.
type Origin string

// The origins of what a position rests on.
const (
	FromPages       Origin = "pages"       // the data files as they are
	FromDoublewrite Origin = "doublewrite" // a good copy of a torn page
	FromRedo        Origin = "redo"        // the redo log wrote it
	FromUndo        Origin = "undo"        // a prepared transaction that was committed
)

// A spaceFiles is the system tablespace or an undo tablespace.
type spaceFiles struct {
	Space
	files []File
}

// locate returns the file and the offset of a page; ok is false after the end
// of the last file.
func (t *spaceFiles) locate(number uint32) (f File, at int64, ok bool) {
	n := uint64(number)
	for _, f := range t.files {
		pages := uint64(f.Size) / uint64(t.Physical)
		if n < pages {
			return f, int64(n) * int64(t.Physical), true
		}
		n -= pages
	}
	last := t.files[len(t.files)-1]
	return last, last.Size, false
}

// read reads a page; after the end of the file it is zero bytes.
func (t *spaceFiles) read(number uint32, page []byte) (f File, at int64, err error) {
	f, at, ok := t.locate(number)
	if !ok {
		clear(page)
		return f, at, nil
	}
	return f, at, readFull(f, page, at)
}

// storage is all tablespaces that rollback segments can be in.
type storage struct {
	system     *spaceFiles
	spaces     map[uint32]*spaceFiles
	pageSize   int
	checkpoint uint64 // older copies of the doublewrite area are of no use
	copies     map[pageID][]pageCopy
	keyFiles   func() [][]byte
	ciphers    map[uint32]*pageCipher // by tablespace
	damage     *parse.Damage          // the first damaged page of the dictionary of MySQL 8
}

type pageCopy struct {
	file File
	at   int64
	lsn  uint64
}

// readCopies makes the list of copies in the doublewrite area (MariaDB
// storage/innobase/buf/buf0dblwr.cc buf_dblwr_t::init_or_load_pages), and in
// the doublewrite files of MySQL since 8.0.20, which hold nothing else (the same
// file, dblwr::recv::load).
func (s *storage) readCopies(files []File) error {
	s.copies = map[pageID][]pageCopy{}
	if err := s.addCopies(files); err != nil {
		return err
	}
	page := make([]byte, s.pageSize)
	if _, _, err := s.system.read(trxSysPage, page); err != nil {
		return err
	}
	area := readDoublewrite(page, s.system.Space, true)
	if area == nil {
		return nil
	}
	for i := range 2 * area.length {
		number := area.first + i
		if i >= area.length {
			number = area.second + i - area.length
		}
		if f, at, ok := s.system.locate(number); ok {
			if err := s.addCopy(f, at); err != nil {
				return err
			}
		}
	}
	return nil
}

// addCopies notes all copies in doublewrite files.
func (s *storage) addCopies(files []File) error {
	for _, f := range files {
		for at := int64(0); at+int64(s.pageSize) <= f.Size; at += int64(s.pageSize) {
			if err := s.addCopy(f, at); err != nil {
				return err
			}
		}
	}
	return nil
}

// addCopy notes the copy of a page that is in f, if it may be of use.
func (s *storage) addCopy(f File, at int64) error {
	head := make([]byte, offData)
	if err := readFull(f, head, at); err != nil {
		return err
	}
	h, _ := ParseHeader(head)
	if id := (pageID{h.SpaceID, h.Number}); h.LSN >= s.checkpoint && h.LSN > 0 {
		s.copies[id] = append(s.copies[id], pageCopy{f, at, h.LSN})
	}
	return nil
}

// load reads a page, or the copy of a torn one, and says what is wrong with it
// (log0recv.cc recv_dblwr_t::find_page). The image is blind if there is
// nothing to start from.
func (s *storage) load(id pageID) (*image, *parse.Damage, error) {
	p := &image{id: id, bytes: make([]byte, s.pageSize), blind: true}
	t := s.spaces[id.space]
	if t == nil {
		return p, nil, nil
	}
	f, at, err := t.read(id.number, p.bytes)
	if err != nil {
		return nil, nil, fmt.Errorf("read %s: %w", f.Name, err)
	}
	p.file, p.at = f.Name, at
	v := t.Check(p.bytes, id.number)
	isIntact := v.Good() && v.Kind != Zero
	if isIntact && (!encrypted(v, id) || s.decrypt(t, id.number, p.bytes)) {
		p.adopt(FromPages)
		return p, nil, nil
	}
	found, err := s.copyOf(id, t, p)
	if err != nil || found {
		return p, nil, err
	}
	if v.Kind == Zero {
		return p, nil, nil // never written; the log may make it
	}
	if id != trxSysID { // there the slots may be of use nevertheless
		clear(p.bytes)
	}
	if v.Good() {
		p.sealed = true
		return p, nil, nil
	}
	d := &parse.Damage{Span: parse.Span{File: f.Name, Offset: at, Length: int64(s.pageSize), Field: pageField(id.number)},
		Kind: parse.BadChecksum, Want: fmt.Sprintf("%08x", v.Want), Got: fmt.Sprintf("%08x", v.Got)}
	if v.Problem == Misplaced || v.Problem == Foreign {
		d.Kind, d.Want, d.Got = parse.Mismatch, fmt.Sprintf("%s %d", v.Problem, v.Want), fmt.Sprint(v.Got)
	}
	return p, d, nil
}

// encrypted reports whether the payload of a good page is encrypted. Page 0
// and TRX_SYS never are (MariaDB storage/innobase/fil/fil0crypt.cc
// fil_crypt_rotate_page).
func encrypted(v Verdict, id pageID) bool {
	return v.Encrypted && id.number != 0 && id != pageID{0, trxSysPage}
}

// adopt takes the page as it is in bytes.
func (p *image) adopt(from Origin) {
	p.lsn = binary.BigEndian.Uint64(p.bytes[offLSN:])
	p.base = p.lsn
	p.blind, p.from, p.known = false, from, knownAll
}

// copyOf replaces the page by its oldest good copy: everything after it is in
// the log.
func (s *storage) copyOf(id pageID, t *spaceFiles, p *image) (bool, error) {
	best := uint64(0)
	page := make([]byte, s.pageSize)
	for _, c := range s.copies[id] {
		if err := readFull(c.file, page, c.at); err != nil {
			return false, fmt.Errorf("read %s: %w", c.file.Name, err)
		}
		v := t.Check(page, id.number)
		ofPage := v.Good() && v.Kind != Zero && v.Header.SpaceID == id.space && !encrypted(v, id)
		if !ofPage || best != 0 && c.lsn >= best {
			continue
		}
		best = c.lsn
		copy(p.bytes, page)
		p.file, p.at = c.file.Name, c.at
		p.adopt(FromDoublewrite)
	}
	return best != 0, nil
}
