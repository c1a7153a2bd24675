package nodestate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// IDs of the catalogue's pages about operating system errors.
const (
	diskFull         = "disk-full"
	inodesExhausted  = "inodes-exhausted"
	readOnly         = "read-only-file-system"
	permissionDenied = "permission-denied"
	portInUse        = "port-in-use"
)

const (
	volumeNotMounted = "volume-not-mounted"
	testListeners    = "ss -ltnp"
	testMounts       = "findmnt --verify"
)

// IsAboutSpace reports whether the cause is a lack of bytes or inodes. c may be nil.
func (c *Cause) IsAboutSpace() bool { return c != nil && (c.ID == diskFull || c.ID == inodesExhausted) }

func (e *Evidence) storage() *Storage { return cmp.Or(e.facts().Storage, &Storage{}) }

// missingVolume returns nil for a line of fstab that may be obsolete: the server has data, or has got far without the volume.
// While no member serves, it stays a probable cause if an error names the mount point, or if the server has simply stopped.
func (c *cluster) missingVolume(e *Evidence, a *startlog.Attempt) *Cause {
	point := e.storage().MissingMount
	if link := e.storage().DanglingLink; point == "" && link != "" {
		cause := &Cause{
			ID: "path-missing", Node: e.Node, File: link, Clause: "the target of the link " + link + " does not exist",
			Fix: "Mount the volume that " + link + " leads to, or correct the link. Do not create an empty directory there.",
		}
		return cause.quoting(a.FirstMention(link))
	}
	mayBeObsolete := e.HasData || a.Reached >= startlog.Joined && !a.WasUp
	failedElsewhere := a.HasFailed() && a.FirstMention(point) == nil
	if point == "" || mayBeObsolete && (len(c.serving) > 0 || failedElsewhere) {
		return nil
	}
	cause := &Cause{
		ID: volumeNotMounted, Node: e.Node, File: "/etc/fstab", Probable: mayBeObsolete, Test: testMounts,
		Clause: "the volume that /etc/fstab names for " + point + " is not mounted",
		Fix:    "Mount " + point + ", and analyze again. Do not create or change files below the empty mount point.",
	}
	return cause.quoting(a.FirstMention(point))
}

// refusalToStart is the cause of a start that failed before the server could log anything.
func (e *Evidence) refusalToStart() *Cause {
	if e.Log != nil && e.Log.Skipped != nil {
		cause := &Cause{
			ID: "unit-condition-unmet", Node: e.Node, Clause: "systemd skipped it: a condition of its unit is not met",
			Fix: "Meet the condition that systemctl status shows. If it protects a mount, do not remove it.",
		}
		return cause.quoting(&startlog.Quote{Text: e.Log.Skipped.Text, File: e.Log.Skipped.File, Offset: e.Log.Skipped.Offset})
	}
	if e.manager().Error == "" {
		return nil
	}
	return &Cause{
		ID: "container-not-started", Node: e.Node, File: "container status", Quote: e.manager().Error, Probable: true,
		Clause: "its container could not be started", Fix: "Correct the image, port, mount or setting that the quoted error names.",
	}
}

// hostFault returns a state of the host that prevents a start, with the line that it explains, if there is one.
func (e *Evidence) hostFault(a *startlog.Attempt) *Cause {
	switch fault := e.storageFault(); {
	case fault == nil:
		return e.accessFault(a)
	case fault.ID == readOnly:
		return fault.quoting(a.FirstMention("read-only", "must be writable", "errno: 30", "error number 30"))
	default:
		return fault.quoting(a.FirstMention("space", "is full", "error 28", "errno: 28", "error number 28", "available storage"))
	}
}

// storageFault returns a state of the data directory's file system in which no start can succeed.
func (e *Evidence) storageFault() *Cause {
	const minFreeBytes, minFreeInodes = 1 << 20, 4
	s := e.storage()
	where := cmp.Or(s.MountPoint, s.Path)
	switch {
	case s.ReadOnly:
		return &Cause{
			ID: readOnly, Node: e.Node, Test: "findmnt --options ro", Clause: "its data directory is on a read-only file system, " + where,
			Fix: "Find out why " + where + " is read-only (journalctl -k), and make it writable.",
		}
	case s.Inodes > 0 && s.FreeInodes < minFreeInodes:
		return &Cause{
			ID: inodesExhausted, Node: e.Node, Test: "df -i", Clause: "the file system " + where + " has no free inodes",
			Fix: "Delete unneeded files on " + where + ", but no files of the database.",
		}
	case s.Bytes > 0 && s.FreeBytes < minFreeBytes:
		return &Cause{
			ID: diskFull, Node: e.Node, Test: "df -h", Clause: fmt.Sprintf("the disk is full: %s has %s free", where, prose.Size(s.FreeBytes)),
			Fix: s.SpaceAdvice(),
		}
	}
	return nil
}

func (e *Evidence) kernelEvent(a *startlog.Attempt, isDenial bool) *KernelEvent {
	for _, event := range slices.Backward(e.facts().Kernel) {
		if event.Denial == isDenial && !a.Start.IsZero() && isDuring(a, event.Time) {
			return &event
		}
	}
	return nil
}

func (e *Evidence) outOfMemory(a *startlog.Attempt) *Cause {
	event := e.kernelEvent(a, false)
	if event == nil && a.EndedBy != startlog.Kernel && e.manager().Result != OOMKill {
		return nil
	}
	page := startlog.OutOfMemory()
	cause := &Cause{ID: page.ID, Node: e.Node, File: a.File, Clause: page.Cause, Fix: page.Fix, Test: "journalctl -k -p err"}
	if limit := e.manager().Settings["MemoryMax"]; limit != "" && limit != "infinity" {
		cause.Clause += " (MemoryMax=" + limit + ")"
	}
	if event != nil {
		cause.File, cause.Quote = "kernel log", event.Text
	}
	return cause.quoting(a.FirstMention("oom", "status=9/KILL"))
}

// The directories that ProtectHome hides, and those that ProtectSystem=full makes read-only: systemd.exec(5).
var (
	homePath   = regexp.MustCompile(`(?:^|[ '"=])(/home|/root|/run/user)/`)
	systemPath = regexp.MustCompile(`['"](/usr|/boot|/etc)/`)
)

// accessFault explains a denied access by the unit's sandbox or by a security policy, where a change of owner would not help.
func (e *Evidence) accessFault(a *startlog.Attempt) *Cause {
	var id, line string
	if a.Error != nil {
		id, line = a.Error.Answer.ID, a.Error.Text
	}
	unit := e.manager().Settings
	isOn := func(setting string) bool { return unit[setting] != "" && unit[setting] != "no" }
	sandbox := func(clause, setting string) *Cause {
		return &Cause{
			ID: "unit-sandbox", Node: e.Node, Clause: clause, Probable: unit == nil,
			Fix: "Move the files elsewhere, or set " + setting + " in the [Service] section of the unit, with systemctl edit.",
		}
	}
	// MariaDB's own unit has ProtectHome=true (support-files/mariadb.service.in).
	hidesHome := isOn("ProtectHome") || unit == nil && a.Managed && a.Family == "galera"
	isUnderHome := homePath.FindStringSubmatch(prose.If(id == permissionDenied, "%s", line) + " " + e.storage().Path)
	forbidsWrite := unit["ProtectSystem"] == "strict" || isOn("ReadOnlyPaths") || isOn("ProtectSystem") && systemPath.MatchString(line)
	isWritableOutside := id == readOnly && e.storage().Bytes > 0
	switch {
	case hidesHome && isUnderHome != nil:
		return sandbox("ProtectHome in its systemd unit hides "+isUnderHome[1], "ProtectHome=false").quoting(a.FirstMention(isUnderHome[1] + "/"))
	case isWritableOutside && forbidsWrite:
		return sandbox("ProtectSystem or ReadOnlyPaths in its systemd unit forbids a write", "ReadWritePaths").quoting(a.Error)
	}
	if denial := e.kernelEvent(a, true); denial != nil && (id == permissionDenied || a.Cause == nil) {
		return &Cause{
			ID: "security-policy", Node: e.Node, File: "kernel log", Quote: denial.Text, Probable: id != permissionDenied,
			Clause: "AppArmor or SELinux denied it an access", Fix: "Allow the quoted access in the server's policy.",
		}
	}
	return nil
}

// withHostDetails adds to the fix of a logged cause what the host shows about it now.
func (e *Evidence) withHostDetails(c *Cause) *Cause {
	switch s := e.storage(); {
	case c.ID == portInUse:
		for _, l := range e.facts().Listeners {
			c.Fix += fmt.Sprintf(" %s (PID %d) listens on port %d.", l.Program, l.PID, l.Port)
		}
	case c.ID == diskFull && s.Bytes > 0:
		if len(s.SetAside) > 0 {
			c.Fix = s.SpaceAdvice()
		}
		c.Fix += fmt.Sprintf(" The data directory has %s free now.", prose.Size(s.FreeBytes))
		if s.Inodes > 0 && s.FreeInodes < s.Inodes/100 {
			c.Fix += fmt.Sprintf(" It has only %s (df -i): remove many small files.", prose.Count(s.FreeInodes, "free inode"))
		}
	case c.ID == permissionDenied && s.Owner != "":
		c.Fix += fmt.Sprintf(" The data directory has the owner %s and the mode %s.", s.Owner, s.Mode)
	}
	return c
}
