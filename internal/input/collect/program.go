package collect

import (
	"bytes"
	"crypto/sha256"
	"debug/elf"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/klauspost/compress/gzip"
)

// An architecture is a processor as Go and as ELF name it.
type architecture struct {
	goarch  string
	machine elf.Machine
}

// architectures are indexed by the output of uname -m.
var architectures = map[string]architecture{
	"x86_64":  {"amd64", elf.EM_X86_64},
	"aarch64": {"arm64", elf.EM_AARCH64},
	"armv7l":  {"arm", elf.EM_ARM},
	"i686":    {"386", elf.EM_386},
	"ppc64le": {"ppc64le", elf.EM_PPC64},
	"s390x":   {"s390x", elf.EM_S390},
	"riscv64": {"riscv64", elf.EM_RISCV},
}

// InstalledPrograms returns the running program, and the builds for Linux that the archives for macOS and Windows have beside it.
func InstalledPrograms(executable string) []string {
	programs := []string{executable}
	if runtime.GOOS == "linux" { // it may run from a directory that others can write to, such as /tmp
		return programs
	}
	if target, err := filepath.EvalSymlinks(executable); err == nil {
		executable = target
	}
	for _, machine := range slices.Sorted(maps.Keys(architectures)) {
		name := filepath.Join(filepath.Dir(executable), linuxProgramPrefix+architectures[machine].goarch)
		if _, err := os.Stat(name); err == nil {
			programs = append(programs, name)
		}
	}
	return programs
}

const linuxProgramPrefix = "lastwrite-linux-"

// A program is a build of lastwrite for Linux. All targets of its architecture share it.
type program struct {
	file       *os.File
	machine    elf.Machine
	isDynamic  bool  // it needs the C library of the machine that runs it
	loadedSize int64 // the end of its last segment. Symbols and debugging data follow, and no host needs them

	digest         func() string // of the whole file; "" if that cannot be read
	compressedRest func() ([]byte, error)
}

// openProgram returns nil for a file that is no ELF program.
func openProgram(name string) (*program, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	header, err := elf.NewFile(f)
	if err != nil {
		return nil, f.Close()
	}

	p := &program{file: f, machine: header.Machine}
	for _, segment := range header.Progs {
		p.isDynamic = p.isDynamic || segment.Type == elf.PT_INTERP
		p.loadedSize = max(p.loadedSize, int64(min(segment.Off+segment.Filesz, uint64(info.Size()))))
	}
	if p.loadedSize == 0 { // an object file; the target reports that it cannot run
		p.loadedSize = info.Size()
	}

	p.digest = sync.OnceValue(func() string { return digestOf(io.NewSectionReader(f, 0, info.Size())) })
	p.compressedRest = sync.OnceValues(func() ([]byte, error) { return compress(p.rest()) })
	return p, nil
}

func (p *program) probe() *io.SectionReader {
	return io.NewSectionReader(p.file, 0, min(probeSize, p.loadedSize))
}

func (p *program) rest() *io.SectionReader {
	return io.NewSectionReader(p.file, probeSize, max(0, p.loadedSize-probeSize))
}

func digestOf(r io.Reader) string {
	hash := sha256.New()
	if _, err := io.Copy(hash, r); err != nil {
		return ""
	}
	return hex.EncodeToString(hash.Sum(nil))
}

// compress uses gzip, which nearly every host and image has.
func compress(r io.Reader) ([]byte, error) {
	var compressed bytes.Buffer
	z, err := gzip.NewWriterLevel(&compressed, gzipLevel)
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(z, r)
	err = errors.Join(err, z.Close())
	return compressed.Bytes(), err
}

// gzipLevel is the highest level that takes about a second.
const gzipLevel = 7

// A programSet opens each of a run's programs when the first target asks for it.
type programSet struct {
	names  []string
	mutex  sync.Mutex
	opened []*program // for the first names
}

// programFor returns the first of the programs that runs on a target.
func (s *programSet) programFor(o offer) (*program, error) {
	platform := o.system + " " + o.machine
	want, known := architectures[o.machine]
	if o.system != "Linux" || !known {
		return nil, fmt.Errorf("it runs %s, which collect does not support; run lastwrite bundle there", platform)
	}

	s.mutex.Lock()
	defer s.mutex.Unlock()
	for i, name := range s.names {
		if i == len(s.opened) {
			p, err := openProgram(name)
			if err != nil {
				return nil, err
			}
			s.opened = append(s.opened, p)
		}
		if p := s.opened[i]; p != nil && p.machine == want.machine {
			return p, nil
		}
	}
	return nil, fmt.Errorf("it runs %s; add --program FILE with a lastwrite for linux/%s", platform, want.goarch)
}

func (s *programSet) close() {
	for _, p := range s.opened {
		if p != nil {
			p.file.Close()
		}
	}
}
