package innodb

import (
	"bytes"
	"encoding/binary"
	"sync/atomic"
)

// A pageCipher decrypts the pages of one tablespace of MariaDB. It is safe for concurrent use.
type pageCipher struct {
	space Space
	keys  []*cipherKey // no file names the key file or the mode, so each is tried
	last  atomic.Int64 // the key that fitted last
}

// newPageCipher derives the keys of a tablespace. Its first page has the ID of the server's key, and the block that
// this key encrypts (storage/innobase/fil/fil0crypt.cc fil_space_read_crypt_data, sql/encryption.cc scheme_get_key).
func newPageCipher(space Space, firstPage []byte, keyFiles func() [][]byte) *pageCipher {
	const blockAt, idAt, size = 8, 28, 32
	c := &pageCipher{space: space}
	data := cryptData(firstPage, space)
	if keyFiles == nil || len(data) < size {
		return c
	}
	for _, file := range keyFiles() {
		c.keys = append(c.keys, deriveKeys(keyWithID(file, binary.BigEndian.Uint32(data[idAt:])), data[blockAt:], nil)...)
	}
	return c
}

// decrypt decrypts and decompresses a page that Check accepts (fil0crypt.cc fil_space_decrypt, sql/encryption.cc
// do_crypt). If no key fits, it returns false and leaves the page unchanged.
func (c *pageCipher) decrypt(number uint32, page []byte) bool {
	start, end := c.payload(page)
	if start >= end || end > len(page) {
		return false
	}
	iv := binary.LittleEndian.AppendUint32(nil, c.space.ID)
	iv = binary.LittleEndian.AppendUint32(iv, number)
	iv = binary.LittleEndian.AppendUint64(iv, binary.BigEndian.Uint64(page[offLSN:]))
	first := int(c.last.Load())
	for i := range c.keys {
		at := (first + i) % len(c.keys)
		plain := bytes.Clone(page)
		c.keys[at].decrypt(plain[start:end], iv)
		if c.finish(number, plain) {
			c.last.Store(int64(at))
			copy(page, plain)
			return true
		}
	}
	return false
}

// offCompressedPayload follows the length and the algorithm in a page of the type TypePageCompressedEncrypted.
const offCompressedPayload = offData + 4

// payload returns the encrypted part of a page.
func (c *pageCipher) payload(page []byte) (start, end int) {
	const sumSize = 4
	switch kind := PageType(binary.BigEndian.Uint16(page[offType:])); {
	case c.space.FullCRC32 && kind&compressedPage != 0:
		return offKeyVersion, int(kind&^compressedPage)<<8 - sumSize
	case c.space.FullCRC32:
		return offKeyVersion, len(page) - sumSize
	case kind == TypePageCompressedEncrypted:
		return offCompressedPayload, offCompressedPayload + int(binary.BigEndian.Uint16(page[offData:]))
	}
	return offData, len(page) - trailerSize
}

// finish decompresses a decrypted page, and reports whether the key was right. With full_crc32 the space ID does not
// suffice, because both modes encrypt a first block of zeros alike. The other formats keep the checksum of the plain text.
func (c *pageCipher) finish(number uint32, page []byte) bool {
	switch kind := PageType(binary.BigEndian.Uint16(page[offType:])); {
	case c.space.FullCRC32 && kind&compressedPage != 0:
		return c.space.decompress(page) == nil && binary.BigEndian.Uint32(page[offSpaceID:]) == c.space.ID
	case c.space.FullCRC32:
		isWhole := bytes.Equal(page[len(page)-trailerSize:][:4], page[offLSN+4:][:4])
		return isWhole && binary.BigEndian.Uint32(page[offSpaceID:]) == c.space.ID
	case kind == TypePageCompressedEncrypted:
		start, end := c.payload(page)
		algorithm := int(binary.BigEndian.Uint16(page[offData+2:]))
		return expand(algorithm, page[start:end], page) && binary.BigEndian.Uint32(page[offNumber:]) == number
	}
	clear(page[offKeyVersion:offSpaceID])
	return c.space.Check(page, number).Good()
}

// decrypt decrypts a page of the system tablespace or of an undo tablespace, if there is a key for it.
func (s *storage) decrypt(t *spaceFiles, number uint32, page []byte) bool {
	if s.keyFiles == nil {
		return false
	}
	if s.ciphers[t.ID] == nil {
		firstPage := make([]byte, t.Physical)
		if _, _, err := t.read(0, firstPage); err != nil {
			return false
		}
		s.ciphers[t.ID] = newPageCipher(t.Space, firstPage, s.keyFiles)
	}
	return s.ciphers[t.ID].decrypt(number, page)
}

// decrypt returns ErrEncrypted if there is no key for the page.
func (t *Tablespace) decrypt(number uint32, page []byte) error {
	if t.snapshot == nil { // a Patch has neither files nor keys
		return ErrEncrypted
	}
	t.findCipher.Do(func() {
		firstPage := make([]byte, t.Physical)
		_ = t.Read(0, firstPage) // a damaged page may still have the block, and a wrong key fits no page
		t.cipher = newPageCipher(t.Space, firstPage, t.snapshot.KeyFiles)
	})
	if !t.cipher.decrypt(number, page) {
		return ErrEncrypted
	}
	return nil
}
