package source

import (
	"bytes"
	"fmt"
	"io"
	"regexp"

	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/parse/mysql/xbstream"
)

// A Content is what the beginning of a file shows, below its compressions.
type Content int

// The contents.
const (
	OtherContent Content = iota
	TarContent
	ZipContent
	StreamContent
	MixedStreamContent // a stream among the messages of the backup tool
	EncryptedContent
	DumpContent
	LogContent       // a binary log
	OtherDumpContent // the dump of another product than MariaDB or MySQL
)

// maxFirstBlock is more than any compression needs for the first block of its content.
const maxFirstBlock = 8 << 20

// An Identity is what Identify finds.
type Identity struct {
	Content  Content
	DumpHead sqldump.Head // with DumpContent
}

// Identify reads the beginning of a file. It leaves no trace among the tree's opened files and strangers.
func (t *Tree) Identify(name string) (Identity, error) {
	x, err := t.store.open(name)
	if err != nil {
		return Identity{}, inputError(name, err)
	}
	defer x.close()
	head := make([]byte, min(x.size, sqldump.HeadSize))
	n, err := x.ReadAt(head, 0)
	if err != nil && err != io.EOF {
		return Identity{}, inputError(name, err)
	}
	if head = head[:n]; !isCompressed(head) && !toolMessage.Match(head) {
		found := identityOf(head)
		if form := unmarkedForm(name, head); form.What != "" && found.Content == OtherContent {
			return Identity{}, &NotArchiveError{Path: name, What: form.What, Advice: form.Advice}
		}
		return found, nil
	}
	d, err := decompress(io.NewSectionReader(x, 0, min(x.size, maxFirstBlock)))
	defer d.close()
	if IsLimit(err) {
		return Identity{}, fmt.Errorf("it cannot be decompressed here (%w); decompress it, and pass the result", err)
	} else if err != nil {
		return Identity{}, nil // opening it as an archive names the damage
	}
	head, _ = d.Peek(sqldump.HeadSize) // the part before an error is enough
	if found := identityOf(head); found.Content != OtherContent || !toolMessage.Match(head) {
		return found, nil
	}
	if head, _ = d.Peek(inputBuffer); bytes.Contains(head, []byte(xbstream.Magic)) {
		return Identity{Content: MixedStreamContent}, nil
	}
	return Identity{}, nil
}

// toolMessage matches the first lines that a backup tool writes to standard error.
var toolMessage = regexp.MustCompile(`(?i)^[[:print:]\s]{0,600}(mariadb-backup|mariabackup|xtrabackup|Connecting to (MariaDB|MySQL) server)`)

func identityOf(head []byte) Identity {
	if content := binaryContentOf(head); content != OtherContent {
		return Identity{Content: content}
	}
	if dump := sqldump.ReadHead(head); dump.Program != "" && len(head) >= len("-- MySQL dump 9") {
		return Identity{DumpContent, dump}
	}
	if sqldump.OtherProduct(head) != "" {
		return Identity{Content: OtherDumpContent}
	}
	return Identity{}
}

func binaryContentOf(head []byte) Content {
	switch format := sniff(head[:min(len(head), tarBlock)]); {
	case format == Tar:
		return TarContent
	case format == Zip:
		return ZipContent
	case format == Stream:
		return StreamContent
	case bytes.HasPrefix(head, []byte("\xfebin")), bytes.HasPrefix(head, []byte("\xfdbin")):
		return LogContent
	case bytes.HasPrefix(head, []byte("\xfe\xfe\x0d\x01")): // MariaDB/server storage/innobase/include/fsp_binlog.h IBB_MAGIC
		return LogContent
	case encryption(head).What != "":
		return EncryptedContent
	}
	return OtherContent
}

// LaterParts returns the other parts of a split archive in the tree, without unpacking it.
func (t *Tree) LaterParts(first string) []string { return laterParts(first, t.store.open) }

// LaterParts is Tree.LaterParts for a path of the machine.
func LaterParts(first string) []string {
	return laterParts(first, func(name string) (*extent, error) { return openExtent(name, nil) })
}

func laterParts(first string, open opener) []string {
	if !isNamedLikeFirstPart(first) {
		return nil
	}
	x, err := open(first)
	if err != nil {
		return nil
	}
	a := &archive{index: &index{}, spool: &spool{}, box: x}
	defer a.close()
	if err := a.joinParts(first, open); err != nil || len(a.parts) == 0 { // opening the archive reports the error
		return nil
	}
	return a.parts[1:]
}
