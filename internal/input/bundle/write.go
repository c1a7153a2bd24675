package bundle

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
)

// Add appends a node and its evidence.
func (b *Bundle) Add(n Node, evidence any) error {
	data, err := json.Marshal(evidence)
	if err != nil {
		return fmt.Errorf("%s: %w", n.Name, err)
	}
	if err := bounded(data); err != nil {
		return fmt.Errorf("%s: %w", n.Name, err)
	}
	sum := sha256.Sum256(data)
	n.File, n.Size, n.SHA256 = memberName(len(b.Manifest.Nodes)), int64(len(data)), hex.EncodeToString(sum[:])
	b.Manifest.Nodes = append(b.Manifest.Nodes, n)
	b.Evidence = append(b.Evidence, data)
	return nil
}

// Write writes the bundle as tar.zst. The same bundle gives the same bytes.
func (b *Bundle) Write(w io.Writer) error {
	z, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedBetterCompression), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return err
	}
	return errors.Join(b.write(z), z.Close())
}

func (b *Bundle) write(w io.Writer) error {
	b.Manifest.Format = Format
	if err := b.Manifest.validate(); err != nil {
		return err
	}
	manifest, err := json.MarshalIndent(b.Manifest, "", " ")
	if len(manifest) >= maxMember { // the indentation is a quarter of it
		manifest, err = json.Marshal(b.Manifest)
	}
	if err != nil {
		return err
	}
	if err := bounded(manifest); err != nil {
		return fmt.Errorf("the list of all files %w; create one bundle per node", err)
	}
	total := len(manifest)
	t := tar.NewWriter(w)
	members := append([][]byte{append(manifest, '\n')}, b.Evidence...)
	for i, data := range members {
		name := manifestName
		if i > 0 {
			name = memberName(i - 1)
		}
		if total += len(data); total > maxTotal {
			return fmt.Errorf("the evidence exceeds %d MiB; create one bundle per node", maxTotal>>20)
		}
		if err := t.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: 0o644, Size: int64(len(data)), Format: tar.FormatUSTAR}); err != nil {
			return err
		}
		if _, err := t.Write(data); err != nil {
			return err
		}
	}
	return t.Close()
}

// bounded refuses a member that a reader would refuse.
func bounded(data []byte) error {
	if len(data) > maxMember {
		return fmt.Errorf("has %d MiB, but the limit is %d", len(data)>>20, maxMember>>20)
	}
	if n := bytes.Count(data, []byte{'{'}); n > maxObjects {
		return fmt.Errorf("has %d objects, but the limit is %d", n, maxObjects)
	}
	return nil
}
