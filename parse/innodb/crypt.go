package innodb

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"encoding/hex"
)

// ParseLogKey returns the key with id 1, which encrypts the redo log, from a key
// file of file_key_management that is not encrypted itself: lines of id;hex, and
// comments after # (MariaDB plugin/file_key_management/parser.cc). It returns
// nil if the file has none.
func ParseLogKey(file []byte) []byte {
	for line := range bytes.Lines(file) {
		line, _, _ = bytes.Cut(line, []byte("#"))
		id, digits, _ := bytes.Cut(line, []byte(";"))
		key, err := hex.DecodeString(string(bytes.TrimSpace(digits)))
		if string(bytes.TrimSpace(id)) == "1" && err == nil && len(key) >= 16 {
			return key
		}
	}
	return nil
}

// A logKey decrypts a redo log of MariaDB (storage/innobase/log/log0crypt.cc).
type logKey struct {
	block cipher.Block
	nonce [4]byte
}

// newLogKey derives the key of a log from that of the server, and from 16 bytes
// that are in the log. It returns nil if the server's is no key.
func newLogKey(server, message, nonce []byte) *logKey {
	master, err := aes.NewCipher(server)
	if err != nil {
		return nil
	}
	derived := make([]byte, aes.BlockSize)
	master.Encrypt(derived, message)
	k := &logKey{}
	copy(k.nonce[:], nonce)
	k.block, _ = aes.NewCipher(derived) // 16 bytes are a key
	return k
}

// unlock looks for the key of an encrypted log: with any other the record of
// the checkpoint, or the header of its block, makes no sense.
func (l *Log) unlock(g ring, servers [][]byte) error {
	for _, server := range servers {
		l.key = newLogKey(server, l.message, l.nonce)
		if l.key == nil {
			continue
		}
		if fits, err := l.keyFits(g); err != nil || fits {
			return err
		}
	}
	l.key = nil
	return nil
}

func (l *Log) keyFits(g ring) (bool, error) {
	if l.version.framing != unframed {
		s := newBlockScanner(g, *l, l.Checkpoint, make([]byte, windowLength(g)))
		b, err := s.block()
		return !s.ended && binary.BigEndian.Uint16(b[blockFirstMtr:]) <= blockSize && l.number+1-uint64(binary.BigEndian.Uint32(b[blockEpoch:])) < 1<<16, err
	}
	s := newPhysScanner(g, *l, l.CheckpointEnd, make([]byte, windowLength(g)))
	for {
		m, ok, err := s.next()
		if !ok {
			return false, err
		}
		rs := records{rest: m.records}
		for rs.next() {
			rec := rs.record
			if lsn, ok := checkpointAt(rec); ok {
				return lsn == l.Checkpoint, nil
			}
		}
		if rs.err {
			return false, nil
		}
	}
}

// decrypt decrypts b in place: whole blocks with CBC, and what is left with the
// encrypted iv (mysys_ssl/my_crypt.cc MyCTX_nopad).
func (k *logKey) decrypt(b, iv []byte) {
	whole := len(b) / aes.BlockSize * aes.BlockSize
	if whole > 0 {
		cipher.NewCBCDecrypter(k.block, iv).CryptBlocks(b[:whole], b[:whole])
	}
	mask := make([]byte, aes.BlockSize)
	k.block.Encrypt(mask, iv)
	for i := range b[whole:] {
		b[whole+i] ^= mask[i]
	}
}

// decryptBlock returns the plain text of a block whose payload ends at offset
// end. The number and what follows the payload are in clear.
func (k *logKey) decryptBlock(b []byte, end int, lsn uint64) []byte {
	out := bytes.Clone(b)
	iv := binary.BigEndian.AppendUint32(nil, binary.BigEndian.Uint32(b)&^flagEncrypted)
	iv = binary.BigEndian.AppendUint64(append(iv, k.nonce[:]...), lsn)
	k.decrypt(out[blockLength:end], iv)
	return out
}

// decryptMtr returns the plain text of a mini-transaction in the format
// Format11Encrypted. Types and lengths are in clear; the bodies are encrypted as
// if they stood together.
func (k *logKey) decryptMtr(records, nonce []byte) []byte {
	out := bytes.Clone(records)
	iv := append(bytes.Clone(nonce), make([]byte, aes.BlockSize)...)[:aes.BlockSize]
	var bodies []byte
	each := func(do func(body []byte)) {
		for b := out; len(b) > 0; {
			size, head := recordSize(b)
			if size == 0 || size > len(b) {
				return
			}
			do(b[head:size])
			b = b[size:]
		}
	}
	_, head := recordSize(out)
	copy(iv[len(nonce):], out[:head])
	each(func(body []byte) { bodies = append(bodies, body...) })
	k.decrypt(bodies, iv)
	each(func(body []byte) { bodies = bodies[copy(body, bodies):] })
	return out
}
