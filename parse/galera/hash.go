package galera

import (
	"encoding/binary"
	"math/bits"

	"github.com/twmb/murmur3"
)

// The checksums of the provider: MurmurHash3 and, for what has 512 bytes and
// more, SpookyHash V1, both with seeds of its own (galera
// galerautils/src/gu_mmh3.c, gu_spooky.h, gu_hash.h gu_fast_hash128).

const (
	mmhSeed1 = 0x6C62272E07BB0142
	mmhSeed2 = 0x62B821756295C58D
	mmhSeed3 = 2166136261 // of the 32-bit hash

	longHash = 512 // from this length on it is SpookyHash

	spookyConst = 0xDEADBEEFDEADBEEF
)

// fastHash returns the first 64 bits of gu_fast_hash128.
func fastHash(b []byte) uint64 {
	if len(b) >= longHash {
		return spooky(b)
	}
	h, _ := murmur3.SeedSum128(mmhSeed1, mmhSeed2, b)
	return h
}

// newMMH returns a MurmurHash3 of 128 bits over parts (gu_mmh128_ctx_t). The first number of its sum is that of the first 8 bytes on disk.
func newMMH() murmur3.Hash128 { return murmur3.SeedNew128(mmhSeed1, mmhSeed2) }

// mmh32 is MurmurHash3 of 32 bits, which protects the headers of record sets
// (gu_mmh32).
func mmh32(b []byte) uint32 { return murmur3.SeedSum32(mmhSeed3, b) }

// spooky returns the first 64 bits of the long SpookyHash (gu_spooky.h
// gu_spooky_inline).
func spooky(b []byte) uint64 {
	var s [12]uint64
	for i := 2; i < 12; i += 3 {
		s[i] = spookyConst
	}
	for len(b) >= 96 {
		spookyMix(&s, b)
		b = b[96:]
	}
	var last [96]byte
	copy(last[:], b)
	last[95] = byte(len(b))
	spookyMix(&s, last[:])
	for range 3 {
		spookyEnd(&s)
	}
	return s[0]
}

func spookyMix(s *[12]uint64, b []byte) {
	for i, turn := range [12]int{11, 32, 43, 31, 17, 28, 39, 57, 55, 54, 22, 46} {
		s[i] += binary.LittleEndian.Uint64(b[8*i:])
		s[(i+2)%12] ^= s[(i+10)%12]
		s[(i+11)%12] ^= s[i]
		s[i] = bits.RotateLeft64(s[i], turn)
		s[(i+11)%12] += s[(i+1)%12]
	}
}

func spookyEnd(s *[12]uint64) {
	for i, turn := range [12]int{44, 15, 34, 21, 38, 33, 10, 13, 38, 53, 42, 54} {
		s[(i+11)%12] += s[(i+1)%12]
		s[(i+2)%12] ^= s[(i+11)%12]
		s[(i+1)%12] = bits.RotateLeft64(s[(i+1)%12], turn)
	}
}
