package source

import "context"

func (t *Tree) Snapshot(ctx context.Context) (*Manifest, error) {
	return t.snapshot(ctx, t.isInstanceStorage)
}

func (m *Manifest) Bytes() (sum int64) {
	for i := range m.Files {
		sum += m.Files[i].Size
	}
	return sum
}
