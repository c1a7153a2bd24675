package source

import (
	"os"
	"time"

	"golang.org/x/sys/windows"
)

// lockHolder has nothing to ask: Windows refuses to open a file that is held.
func lockHolder(*os.File) string { return "" }

func processLives(pid int, _ time.Time) bool {
	if pid == os.Getpid() {
		return false
	}
	const stillActive = 259
	process, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION, false, uint32(pid))
	if err != nil {
		return false
	}
	defer windows.CloseHandle(process)
	var code uint32
	return windows.GetExitCodeProcess(process, &code) == nil && code == stillActive
}

func processName(int) string { return "" }

func processArguments(int) []string { return nil }

func listProcesses() processes { return processes{} }

// writes is never asked: listProcesses finds none here.
func writes(string) bool { return false }
