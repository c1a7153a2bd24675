package source

import (
	"bytes"
	"io"
	"io/fs"
	"path"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlitedump"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// A Foreign form of a backup is recognized, and not read.
type Foreign struct {
	What   string // completes "it is"
	Advice string // the next command
	Fault  string // a clause, if the names of its files show that it cannot be restored

	IsRepository bool // of a program that stores any files
}

func pipeFrom(command string) string {
	return "decrypt it into a pipe: " + command + " | lastwrite verify -"
}

// encryption recognizes an encrypted file by its first block. The result is zero for any other.
func encryption(head []byte) Foreign {
	begins := func(prefixes ...string) bool {
		for _, prefix := range prefixes {
			if bytes.HasPrefix(head, []byte(prefix)) {
				return true
			}
		}
		return false
	}
	const options = " (OPTIONS as when it was encrypted, such as -aes-256-cbc -pbkdf2)"
	switch {
	case begins("Salted__"):
		return Foreign{What: "encrypted with openssl", Advice: pipeFrom("openssl enc -d OPTIONS -in FILE") + options}
	case begins("U2FsdGVkX1"): // the same in base64
		return Foreign{What: "encrypted with openssl", Advice: pipeFrom("openssl enc -d -a OPTIONS -in FILE") + options}
	case begins("age-encryption.org/", "-----BEGIN AGE ENCRYPTED FILE-----"):
		return Foreign{What: "encrypted with age", Advice: pipeFrom("age -d -i KEYFILE FILE")}
	case begins("-----BEGIN PGP MESSAGE-----"), isSessionKeyPacket(head):
		return Foreign{What: "encrypted with gpg", Advice: pipeFrom("gpg -d FILE")}
	case begins("XBCRYP0"):
		return Foreign{What: "encrypted with xbcrypt", Advice: pipeFrom("xbcrypt -d --encrypt-algo=AES256 --encrypt-key-file=KEYFILE -i FILE")}
	}
	return Foreign{}
}

// unmarkedName matches a backup in a form without a signature. Encryption has none if it is given a key instead of a password.
var unmarkedName = regexp.MustCompile(`(?i)\.(?:sql|tar|tgz|xb|xbs|[mx]bstream)(?:\.\w+)?\.(br|enc)$`)

// unmarkedForm recognizes such a file by its name. The result is zero for any other.
func unmarkedForm(name string, head []byte) Foreign {
	const shortest = 100 // less than the header of any dump needs

	// A failed job leaves a message, zeros or nearly nothing under the same name.
	m := unmarkedName.FindStringSubmatch(name)
	switch {
	case m == nil, len(head) < shortest, utf8.Valid(head[:shortest]):
		return Foreign{}
	case strings.EqualFold(m[1], "br"):
		return Foreign{What: "compressed with brotli, by its name", Advice: "decompress it into a pipe: brotli -dc FILE | lastwrite verify -"}
	}
	return Foreign{What: "encrypted, by its name", Advice: pipeFrom("COMMAND")}
}

// sqlDump recognizes the output of mariadb-dump or mysqldump by its first block. The result is zero for any other file.
func sqlDump(head []byte) Foreign {
	if sqlitedump.Recognize(head) {
		return Foreign{What: "an SQL dump of Incus or LXD, not a data directory", Advice: "lastwrite verify checks it, and sqlite3 loads it into a new file"}
	}
	if product := sqldump.OtherProduct(head); product != "" {
		return Foreign{What: "a dump of " + product + ", which lastwrite cannot check", Advice: "test it with the programs of that product"}
	}
	if !sqldump.Recognize(head) {
		return Foreign{}
	}
	return Foreign{What: "an SQL dump, not a data directory", Advice: "lastwrite verify reports its time and position, and whether it is complete"}
}

// isSessionKeyPacket recognizes the first packet of an encrypted OpenPGP message (RFC 9580, sections 4.2, 5.1 and 5.3).
func isSessionKeyPacket(head []byte) bool {
	const publicKey, passphrase, shortest = 1, 3, 16
	if len(head) < shortest || head[0]&0x80 == 0 {
		return false
	}
	tag := head[0] >> 2 & 0xf
	body := head[1+1<<(head[0]&3):]
	if head[0]&0x40 != 0 { // the newer format of headers
		tag = head[0] & 0x3f
		body = head[2:]
		if head[1] >= 192 {
			body = head[3:]
		}
	}
	switch version := body[0]; {
	case tag == passphrase && version == 4: // a cipher, and a way to derive the key
		return body[1] <= 13 && body[2] <= 4
	case tag == passphrase && version == 5: // GnuPG's, with an AEAD mode between the two
		return body[1] <= 13 && body[2] <= 3 && body[3] <= 4
	case tag == publicKey && version == 3 && len(body) > 9: // a key ID, and RSA, Elgamal, ECDH, X25519 or X448
		return bytes.IndexByte([]byte{1, 2, 16, 18, 25, 26}, body[9]) >= 0
	}
	return false
}

// cloudChunk matches the objects of xbcloud: each chunk of a stream is one, named after its file.
var cloudChunk = regexp.MustCompile(`\.[0-9]{20}$`)

// ForeignDirectory recognizes a directory that is a backup in a form that is not read. The result is zero for any other.
func ForeignDirectory(fsys fs.FS, dir string) Foreign {
	list, _ := fs.ReadDir(fsys, dir) // whoever reads it reports the error
	found := map[string]bool{}
	for _, e := range list {
		name := e.Name()
		isSystemFile := strings.HasPrefix(name, "ibdata1.") || strings.HasPrefix(name, "xtrabackup_") || strings.HasPrefix(name, "backup-my.cnf.")
		switch {
		case isSystemFile && cloudChunk.MatchString(name):
			return Foreign{What: "a backup in the chunks of xbcloud", Advice: "join them into a pipe: xbcloud get OPTIONS NAME | lastwrite verify -, " +
				"or from a copy: find DIR -type f -print0 | LC_ALL=C sort -z | xargs -0 cat | lastwrite verify -"}
		case isSystemFile && path.Ext(name) == ".xbcrypt":
			return Foreign{What: "a backup that XtraBackup encrypted", Advice: "decrypt a copy, after xbstream -x if it is a stream: " +
				"xtrabackup --decrypt=AES256 --encrypt-key-file=KEYFILE --remove-original --target-dir=DIR"}
		}
		found[name+prose.If(e.IsDir(), "/")] = true
	}

	switch {
	case found["config"] && found["keys/"] && found["data/"] && found["snapshots/"]: // restic/restic internal/backend/layout/layout_default.go
		return Foreign{What: "a repository of restic, which lastwrite does not read", IsRepository: true,
			Advice: "pipe a backup out of it: restic -r DIR dump latest PATH | lastwrite verify -"}
	case found["config"] && found["data/"] && isOfBorg(fsys, dir):
		return Foreign{What: "a repository of borg, which lastwrite does not read", IsRepository: true,
			Advice: "pipe a backup out of it: borg export-tar DIR::ARCHIVE - | lastwrite verify -"}
	case found["versions.json"] && found["config/"] && hasCompressedManticoreConfig(fsys, dir):
		return Foreign{What: "a backup of manticore-backup --compress, which lastwrite does not read",
			Advice: "decompress a copy, and verify that: find COPY -name '*.zst' -exec unzstd -q --rm {} +"}
	case found["@.json"] && found["@.sql"]: // mysql/mysql-shell modules/util/dump/dumper.cc
		return Foreign{
			What: "a dump of MySQL Shell, which lastwrite cannot check", Advice: "test it with util.loadDump, and leave it out with --exclude",
			Fault: prose.If(!found["@.done.json"], "the dump of MySQL Shell did not finish: @.done.json, which it writes last, is missing"),
		}
	case found["0.key"] && found["0.data"]: // canonical/k8s-dqlite pkg/migrator/migrator.go
		return Foreign{
			What:   "an export of microk8s dbctl, with keys and values instead of a raft log",
			Advice: "lastwrite cannot check it; microk8s dbctl restore FILE loads it",
		}
	case found["metadata.json"] && found["root.tar"]: // juju/juju core/backups/archive.go
		return Foreign{What: "an export of juju create-backup, with dumps instead of a raft log",
			Advice: "lastwrite cannot check it; restore it as the Juju manual describes, or pass the controllers' /var/lib/juju/dqlite"}
	}
	return Foreign{}
}

// isOfBorg tests the README, as borg does (borgbackup/borg src/borg/repository.py is_repository).
func isOfBorg(fsys fs.FS, dir string) bool {
	f, err := fsys.Open(path.Join(dir, "README"))
	if err != nil {
		return false
	}
	defer f.Close()

	head, _ := io.ReadAll(io.LimitReader(f, 100)) // the part before an error has to do
	return bytes.Contains(head, []byte("Borg Backup repository")) || bytes.Contains(head, []byte("Borg repository"))
}

// hasCompressedManticoreConfig finds manticore.json with the suffix that --compress adds to each file
// (manticoresearch-backup src/Lib/FileStorage.php copyFile).
func hasCompressedManticoreConfig(fsys fs.FS, dir string) (isFound bool) {
	_ = fs.WalkDir(fsys, path.Join(dir, "config"), func(_ string, e fs.DirEntry, err error) error { // whoever reads it reports the error
		isFound = isFound || err == nil && e.Name() == "manticore.json.zst"
		return nil
	})
	return isFound
}
