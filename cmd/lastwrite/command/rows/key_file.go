package rows

import (
	"bytes"
	"io"
	"os"

	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// maxKeyFile is how much of its key file a server reads (MariaDB plugin/file_key_management/parser.cc).
const maxKeyFile = 1 << 20

const missingLogKey = "the redo log is encrypted, and no known key fits\npass the file of file_key_management with --key-file"

func addKeyFileFlag(flags *pflag.FlagSet, file *string) {
	flags.StringVar(file, "key-file", "", "decrypt MariaDB's tables and redo log with the keys in this `FILE`")
}

// readKeyFile reads the file of --key-file, which may be a pipe. Its errors never quote the content.
func readKeyFile(file string) (galera.KeyFiles, error) {
	if file == "" {
		return nil, nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, invocation.Usage("--key-file: %w", err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxKeyFile))
	switch {
	case err != nil:
		return nil, invocation.Usage("--key-file: %w", err)
	case bytes.HasPrefix(text, []byte("Salted__")):
		return nil, invocation.Usage("--key-file %s is encrypted itself; decrypt it with the password of file_key_management_filekey:\n"+
			"openssl enc -d -aes-256-cbc -md sha1 -pass file:PASSWORD_FILE -in FILE |\n  lastwrite ... --key-file /dev/stdin", file)
	case innodb.ParseLogKey(text) == nil:
		return nil, invocation.Usage("--key-file %s has no key with the ID 1; file_key_management has ASCII lines of the form ID;HEX", file)
	}
	return galera.KeyFiles{text}, nil
}
