package binlog

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/lastwrite/lastwrite/parse"
)

// lengthAt is where the length of an event is in its header. It is in clear
// in an encrypted log too.
const lengthAt = 9

// A seal is what a log of MariaDB is encrypted with: AES in CBC mode, with an
// initialization vector for each event (sql/log_event.cc Log_event_writer,
// mysys_ssl/my_crypt.cc MyCTX_nopad).
type seal struct {
	nonce []byte
	keys  []cipher.Block // that may be the right one; one once an event was read
}

// newSeal takes the body of the event after which a log is encrypted. It returns
// nil if there is no key.
func newSeal(body []byte, keys [][]byte) *seal {
	const schemeAndVersion, nonce = 5, 12
	s := &seal{}
	for _, key := range keys {
		if block, err := aes.NewCipher(key); err == nil {
			s.keys = append(s.keys, block)
		}
	}
	if len(body) < schemeAndVersion+nonce || len(s.keys) == 0 {
		return nil
	}
	s.nonce = bytes.Clone(body[schemeAndVersion : schemeAndVersion+nonce])
	return s
}

// open decrypts the event b in its place. The checksum tells whether a key is
// the right one.
func (s *seal) open(b []byte, offset int64) bool {
	sealed := bytes.Clone(b)
	for _, key := range s.keys {
		copy(b, sealed)
		s.decrypt(key, b, offset)
		at := len(b) - checksumSize
		if binary.LittleEndian.Uint32(b[at:]) == crc32.ChecksumIEEE(b[:at]) {
			s.keys = []cipher.Block{key}
			return true
		}
	}
	return false
}

func (s *seal) decrypt(key cipher.Block, b []byte, offset int64) {
	vector := binary.LittleEndian.AppendUint32(bytes.Clone(s.nonce), uint32(offset))
	length := [4]byte(b[lengthAt:])
	copy(b[lengthAt:], b[:4]) // where it was before the length took its place
	text := b[4:]
	whole := len(text) &^ (aes.BlockSize - 1)
	cipher.NewCBCDecrypter(key, vector).CryptBlocks(text[:whole], text[:whole])
	mask := make([]byte, aes.BlockSize)
	key.Encrypt(mask, vector)
	subtle.XORBytes(text[whole:], text[whole:], mask)
	copy(b, b[lengthAt:lengthAt+4])
	copy(b[lengthAt:], length[:])
}

// unseal takes an event of an encrypted log. What is longer than the buffer holds
// rows: it is passed over, as an event without a type.
func (r *Reader) unseal() bool {
	head := r.peek(HeaderSize)
	if len(head) == 0 {
		r.done = true
		return false
	}
	left, length := r.size-r.Offset, int64(0)
	if len(head) == HeaderSize {
		length = int64(binary.LittleEndian.Uint32(head[lengthAt:]))
	}
	if length < HeaderSize+checksumSize || length > left {
		return r.stop(r.Offset, left, "encrypted event", parse.Truncated, fmt.Sprintf("%d bytes", length), fmt.Sprintf("%d left", left))
	}
	r.Event = Event{Header: Header{Offset: r.Offset, Length: length}, Omitted: length - HeaderSize - checksumSize}
	if length > int64(len(r.buf)) {
		for length > 0 {
			n := int(min(length, int64(len(r.buf))))
			if have := len(r.peek(n)); have < n {
				return r.cut(&r.Event.Header, have)
			}
			r.skip(n)
			length -= int64(n)
		}
		return true
	}
	b := r.peek(int(length))
	if int64(len(b)) < length {
		return r.cut(&r.Event.Header, len(b))
	}
	if !r.seal.open(b, r.Offset) {
		r.Encrypted, r.done = true, true
		return false
	}
	r.Event.decode(b, r.Offset)
	r.Event.Body, r.Event.Omitted = b[HeaderSize:length-checksumSize], 0
	r.skip(int(length))
	return true
}
