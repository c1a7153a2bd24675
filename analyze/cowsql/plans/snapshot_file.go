package plans

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/pierrec/lz4/v4"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// snapshotPart returns the data file of a snapshot with the databases of w. A large one is only made by the repair.
func snapshotPart(g *state.Group, w *state.Member, databases []state.Database) (analyze.Part, error) {
	im, _ := ondisk.ImplementationNamed(server(g, w))
	file := snapshotFile{databases: databases, isCompressed: im.LZ4Only, size: int64(len(state.SnapshotHeader(0)))}
	for _, d := range databases {
		if err := checkForServer(w, d); err != nil {
			return analyze.Part{}, err
		}
		file.size += int64(len(state.DatabaseHeader(d.Name, 0, 0))) + d.Image.Size()
	}
	if file.size > state.MaxImage {
		return analyze.Part{Large: &analyze.LargeData{Size: file.size, Write: file.write}}, nil
	}

	var data bytes.Buffer
	err := file.write(&data)
	return analyze.Part{Data: data.Bytes()}, err
}

// A snapshotFile is the data file of a new snapshot.
type snapshotFile struct {
	databases    []state.Database
	size         int64 // before the compression
	isCompressed bool
}

func (f snapshotFile) write(w io.Writer) error {
	out := bufio.NewWriterSize(w, 1<<20)
	if !f.isCompressed {
		return cmp.Or(f.writePlain(out), out.Flush())
	}

	z := lz4.NewWriter(out)
	if err := z.Apply(lz4.SizeOption(uint64(f.size)), lz4.BlockSizeOption(lz4.Block64Kb)); err != nil {
		return err
	}
	return cmp.Or(f.writePlain(z), z.Close(), out.Flush())
}

func (f snapshotFile) writePlain(w io.Writer) error {
	parts := []io.Reader{bytes.NewReader(state.SnapshotHeader(len(f.databases)))}
	for _, d := range f.databases {
		parts = append(parts, bytes.NewReader(state.DatabaseHeader(d.Name, d.Image.Size(), 0)), io.NewSectionReader(d.Image, 0, d.Image.Size()))
	}

	// The ReadFrom of the LZ4 writer would end its frame after the first part.
	_, err := io.Copy(struct{ io.Writer }{w}, io.MultiReader(parts...))
	return err
}

// checkForServer says why the server of w cannot use an intact database.
func checkForServer(w *state.Member, d state.Database) error {
	if size := d.Image.PageSize(); size != ondisk.ServerPage {
		return fmt.Errorf("its pages have %d bytes, and the servers need %d", size, ondisk.ServerPage)
	}
	if w.IsIncusOrLXD() && (!sqlite.HasRows(d.Image, "schema") || !sqlite.HasRows(d.Image, "nodes")) {
		return errors.New("it is not a global database: the schema and nodes tables must have rows")
	}
	return nil
}
