package innodb

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"encoding/hex"
	"regexp"
	"slices"
	"strconv"
)

// ParseLogKey returns the key with id 1, which encrypts the redo log, from a key
// file of file_key_management that is not encrypted itself. It returns nil if the file has none.
func ParseLogKey(file []byte) []byte { return keyWithID(file, 1) }

// keyLine matches ID;HEX. The server ignores the rest of the line (MariaDB plugin/file_key_management/parser.cc parse_line).
var keyLine = regexp.MustCompile(`(?m)(?:^\x{feff}?|\r)[ \t]*(\d+)[ \t]*;[ \t]*([[:xdigit:]]+)`)

// keyWithID returns the last key with an ID, nil if there is none.
func keyWithID(file []byte, id uint32) (key []byte) {
	for _, match := range keyLine.FindAllSubmatch(file, -1) {
		number, _ := strconv.ParseUint(string(match[1]), 10, 64) // one that is too large equals no ID
		if decoded, err := hex.DecodeString(string(match[2])); number == uint64(id) && err == nil && len(decoded) >= aes.BlockSize {
			key = decoded
		}
	}
	return key
}

// A cipherKey decrypts a redo log of MariaDB (storage/innobase/log/log0crypt.cc) or the pages of a tablespace.
type cipherKey struct {
	block cipher.Block
	nonce [4]byte
	isCTR bool // file_key_management_encryption_algorithm=AES_CTR
}

// deriveKeys derives a key from that of the server, and from 16 bytes that are in the log or the tablespace.
// It returns it for CBC and for CTR, since no header names the mode, and nil if the server's is no key.
func deriveKeys(server, message, nonce []byte) []*cipherKey {
	master, err := aes.NewCipher(server)
	if err != nil {
		return nil
	}
	derived := make([]byte, aes.BlockSize)
	master.Encrypt(derived, message)
	var cbc cipherKey
	copy(cbc.nonce[:], nonce)
	cbc.block, _ = aes.NewCipher(derived) // 16 bytes are a key
	ctr := cbc
	ctr.isCTR = true
	return []*cipherKey{&cbc, &ctr}
}

// unlock looks for the key of an encrypted log: with any other the record of
// the checkpoint, or the header of its block, makes no sense.
func (l *Log) unlock(ctx context.Context, g ring, servers [][]byte) error {
	for _, server := range servers {
		var fitting []*cipherKey
		for _, l.key = range deriveKeys(server, l.message, l.nonce) {
			if fits, err := l.keyFits(g); err != nil {
				return err
			} else if fits {
				fitting = append(fitting, l.key)
			}
		}
		if len(fitting) > 0 {
			return l.chooseMode(ctx, g, fitting)
		}
	}
	l.key = nil
	return nil
}

// chooseMode takes the key whose records make most sense. Both modes decrypt a text that is shorter than a
// cipher block alike, such as the record of a checkpoint.
func (l *Log) chooseMode(ctx context.Context, g ring, keys []*cipherKey) error {
	l.key = keys[0]
	if len(keys) == 1 || l.version.framing != unframed {
		return nil
	}
	var least []int
	for _, key := range keys {
		trial := *l
		trial.key = key
		disorder, err := trial.disorder(ctx, g)
		if err != nil {
			return err
		}
		if least == nil || slices.Compare(disorder, least) < 0 {
			least = disorder
			l.key = key
		}
	}
	return nil
}

// disorder counts the malformed mini-transactions in a sample of the log, and the tablespaces that the others
// name. With the wrong mode, their IDs are random. The sample includes the log before the checkpoint, because a
// shutdown leaves only a short record after it.
func (l *Log) disorder(ctx context.Context, g ring) ([]int, error) {
	sample := modeSample{spaces: map[uint32]bool{}}
	buf := make([]byte, windowLength(g))
	if err := sample.read(newPhysScanner(g, *l, l.Checkpoint, buf)); err != nil {
		return nil, err
	}
	for past := newPastScanner(g, *l, buf); past != nil && !sample.isComplete(); {
		if isFound, err := past.sync(ctx, l.Checkpoint); err != nil {
			return nil, err
		} else if !isFound {
			break
		}
		if err := sample.read(past); err != nil {
			return nil, err
		}
	}
	return []int{sample.malformed, len(sample.spaces)}, nil
}

// A modeSample describes the mini-transactions that were decrypted with one mode.
type modeSample struct {
	long      int // those that the modes decrypt differently
	malformed int
	spaces    map[uint32]bool
}

func (sample *modeSample) isComplete() bool { return sample.long >= 500 }

// read adds mini-transactions until the sample is complete or the log ends.
func (sample *modeSample) read(s scanner) error {
	for !sample.isComplete() {
		m, ok, err := s.next()
		if !ok {
			return err
		}
		if len(m.records) > 2*aes.BlockSize { // at most half of the bytes are types and lengths
			sample.long++
		}
		rs := records{rest: m.records}
		for rs.next() {
			sample.spaces[rs.id.space] = true
		}
		if rs.err {
			sample.malformed++
		}
	}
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

// decrypt decrypts b in place. CBC covers whole blocks, and the encrypted iv
// what is left (mysys_ssl/my_crypt.cc MyCTX_nopad).
func (k *cipherKey) decrypt(b, iv []byte) {
	if k.isCTR {
		cipher.NewCTR(k.block, iv).XORKeyStream(b, b)
		return
	}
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
func (k *cipherKey) decryptBlock(b []byte, end int, lsn uint64) []byte {
	out := bytes.Clone(b)
	iv := binary.BigEndian.AppendUint32(nil, binary.BigEndian.Uint32(b)&^flagEncrypted)
	iv = binary.BigEndian.AppendUint64(append(iv, k.nonce[:]...), lsn)
	k.decrypt(out[blockLength:end], iv)
	return out
}

// decryptMtr returns the plain text of a mini-transaction in the format
// Format11Encrypted. Types and lengths are in clear; the bodies are encrypted as
// if they stood together.
func (k *cipherKey) decryptMtr(records, nonce []byte) []byte {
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
