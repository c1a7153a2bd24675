package source

import (
	"runtime"
	"strings"
)

// storedColon stands for a colon in a file name on Windows, which forbids it; cowsql names directories after addresses.
// Cygwin, and so Git Bash, does the same (its table tfx_chars), and restores the colon when it reads the name.
const storedColon = "\uf03a"

// NativeName returns the relative path under which this system stores a file of a server.
func NativeName(name string) string {
	if runtime.GOOS != "windows" {
		return name
	}
	return strings.ReplaceAll(name, ":", storedColon)
}

// ServerName is the inverse of NativeName.
func ServerName(name string) string {
	if runtime.GOOS != "windows" {
		return name
	}
	return strings.ReplaceAll(name, storedColon, ":")
}
