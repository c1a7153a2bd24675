package hostfacts

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net/netip"
	"strconv"
	"strings"
)

// The formats in this file are those of proc(5).

type process struct {
	pid, parent int
	name        string
}

// procFile returns a file of a process, "" if the process has ended.
func (r *reader) procFile(pid int, name string) string {
	text, _ := fs.ReadFile(r.Root, fmt.Sprintf("proc/%d/%s", pid, name))
	return string(text)
}

func (r *reader) listProcesses() (all []process) {
	entries, err := fs.ReadDir(r.Root, "proc")
	r.failed("processes", err)
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		stat := r.procFile(pid, "stat")
		open, end := strings.IndexByte(stat, '('), strings.LastIndexByte(stat, ')')
		if fields := strings.Fields(stat[end+1:]); 0 <= open && open < end && len(fields) > 1 {
			parent, _ := strconv.Atoi(fields[1]) // 0 is none
			all = append(all, process{pid, parent, stat[open+1 : end]})
		}
	}
	return all
}

// socketInodes returns the sockets that a process has open.
func (r *reader) socketInodes(pid int) (inodes []string, err error) {
	dir := fmt.Sprintf("proc/%d/fd", pid)
	entries, err := fs.ReadDir(r.Root, dir)
	for _, entry := range entries {
		target, _ := fs.ReadLink(r.Root, dir+"/"+entry.Name()) // it may have been closed
		if inode, ok := strings.CutPrefix(target, "socket:["); ok {
			inodes = append(inodes, strings.TrimSuffix(inode, "]"))
		}
	}
	return inodes, err
}

// States of a TCP socket.
const (
	tcpEstablished = "01"
	tcpSynSent     = "02"
	tcpListen      = "0A"
)

type tcpSocket struct {
	local, remote    netip.AddrPort
	state, inode     string
	hasRetransmitted bool
}

// tcpSockets returns those of this network namespace.
func (r *reader) tcpSockets() []tcpSocket {
	v4, err := fs.ReadFile(r.Root, "proc/net/tcp")
	r.failed("sockets", err)
	v6, _ := fs.ReadFile(r.Root, "proc/net/tcp6") // IPv6 may be off
	return parseTCPTable(string(v4) + string(v6))
}

func parseTCPTable(table string) (sockets []tcpSocket) {
	const local, remote, state, retransmissions, inode = 1, 2, 3, 6, 9
	for line := range strings.Lines(table) {
		if f := strings.Fields(line); len(f) > inode && parseEndpoint(f[local]).IsValid() {
			hasRetransmitted := strings.Trim(f[retransmissions], "0") != ""
			sockets = append(sockets, tcpSocket{parseEndpoint(f[local]), parseEndpoint(f[remote]), f[state], f[inode], hasRetransmitted})
		}
	}
	return sockets
}

// parseEndpoint reads an address that is printed as 32-bit words in the machine's byte order.
func parseEndpoint(text string) netip.AddrPort {
	host, port, _ := strings.Cut(text, ":")
	raw, hostErr := hex.DecodeString(host)
	number, portErr := strconv.ParseUint(port, 16, 16)
	for at := 0; at+4 <= len(raw); at += 4 {
		binary.NativeEndian.PutUint32(raw[at:], binary.BigEndian.Uint32(raw[at:]))
	}
	address, ok := netip.AddrFromSlice(raw)
	if hostErr != nil || portErr != nil || !ok {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(address.Unmap(), uint16(number))
}

// unixListeners returns the paths of the listening Unix sockets among some sockets.
func (r *reader) unixListeners(owners map[string]process) (paths []string) {
	const flags, inode, file, listening = 3, 6, 7, "00010000"
	table, err := fs.ReadFile(r.Root, "proc/net/unix")
	r.failed("sockets", err)
	for line := range strings.Lines(string(table)) {
		if f := strings.Fields(line); len(f) == file+1 && f[flags] == listening && r.isServer(owners[f[inode]]) && f[file][0] == '/' {
			paths = append(paths, f[file])
		}
	}
	return paths
}
