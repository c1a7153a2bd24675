package innodb

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/filememo"
)

// A countedFile has a memo, and a hole after its data.
type countedFile struct {
	data        []byte
	size        int64
	badSector   int64 // 0 for none
	read, calls int
	memo        filememo.Memo
}

func (f *countedFile) Memo() *filememo.Memo { return &f.memo }

func (f *countedFile) Hole(offset int64) (bool, int64) {
	if offset < int64(len(f.data)) {
		return false, int64(len(f.data))
	}
	return true, f.size
}

func (f *countedFile) ReadAt(p []byte, offset int64) (int, error) {
	if offset < f.badSector && f.badSector < offset+int64(len(p)) {
		return 0, errors.New("input/output error")
	}
	f.read += len(p)
	f.calls++
	clear(p)
	_, _ = bytes.NewReader(f.data).ReadAt(p, offset) // the rest is the hole
	return len(p), nil
}

func (f *countedFile) verify(t *testing.T) Result {
	r, err := Verify(nil, f, f.size, "t.ibd")
	require.NoError(t, err)
	return r
}

func (f *countedFile) open() (*Tablespace, error) {
	return new(Snapshot).Tablespace(File{At: f, Size: f.size}, NoID)
}

func TestSkippingChangesNoResult(t *testing.T) {
	for _, name := range tablespaces(t) {
		whole := tablespace(t, name)
		size := verify(whole, len(whole)).Space.Physical
		flipped := func(at int) []byte { return slices.Concat(whole[:at], []byte{^whole[at]}, whole[at+1:]) }
		for kind, data := range map[string][]byte{
			"intact": whole, "damaged": flipped(3*size + 100), "damaged first page": flipped(200), "cut": whole[:4*size-9],
			"without a used page": whole[:3*size], "misplaced": slices.Concat(whole[:3*size], whole[size:2*size]), "empty": nil,
		} {
			for _, hole := range []int{0, 1<<20 + 5} {
				f := &countedFile{data: data, size: int64(len(data) + hole)}
				if space, err := f.open(); err == nil {
					for _, number := range []uint32{3, 0, 2, 3, 5} {
						_ = space.Read(number, make([]byte, space.Physical)) // Verify has to report the damage
					}
				}
				assert.Equal(t, verify(slices.Concat(data, make([]byte, hole)), 1<<20), f.verify(t), "%s, %s, hole of %d", name, kind, hole)
			}
		}
	}
}

func TestHolesAreNotRead(t *testing.T) {
	for _, data := range [][]byte{tablespace(t, "full4-plain"), nil} {
		f := &countedFile{data: data, size: 500 << 30}
		r := f.verify(t)
		assert.EqualValues(t, f.size/int64(r.Space.Physical), r.Pages)
		assert.Equal(t, r.Pages, r.Kinds[Zero]+r.Kinds[FullCRC32])
		assert.Less(t, f.read, 2<<20)
	}
}

func TestPagesOfRowsAreReadOnce(t *testing.T) {
	const size = 16 << 10
	f := &countedFile{data: tablespace(t, "full16-plain"), size: 4 * size}
	space, err := f.open()
	require.NoError(t, err)
	readPages := func() (failed []uint32) {
		ahead, page := &ReadAhead{Tablespace: space}, make([]byte, size)
		defer ahead.Release()
		ahead.Plan([]uint32{1, 2, 3})
		for number := uint32(1); number <= 3; number++ {
			if ahead.Read(number, page) != nil || !bytes.Equal(page, f.data[number*size:][:size]) {
				failed = append(failed, number)
			}
		}
		return failed
	}

	f.calls = 0
	assert.Empty(t, readPages())
	assert.Equal(t, 1, f.calls)

	f.badSector = 2*size + 512
	assert.EqualValues(t, 4, f.verify(t).Kinds[FullCRC32], "the page check does not return to them")
	assert.Equal(t, []uint32{2}, readPages())
}
