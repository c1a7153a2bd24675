package collect

import (
	"debug/elf"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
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

// openProgram opens the first of the programs that runs on a platform, which is the output
// of uname -s and uname -m.
func openProgram(programs []string, platform string) (*os.File, error) {
	system, machine, _ := strings.Cut(platform, " ")
	want, known := architectures[machine]
	if system != "Linux" || !known {
		return nil, fmt.Errorf("it runs %s, which collect does not support; run lastwrite bundle there", platform)
	}
	for _, name := range programs {
		f, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		if header, err := elf.NewFile(f); err == nil && header.Machine == want.machine {
			return f, nil
		}
		f.Close()
	}
	return nil, fmt.Errorf("it runs %s; add --program FILE with a lastwrite for linux/%s", platform, want.goarch)
}

// isDynamic reports whether a program needs the C library of the machine that runs it.
func isDynamic(program *os.File) bool {
	header, err := elf.NewFile(program)
	return err == nil && slices.ContainsFunc(header.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
}
