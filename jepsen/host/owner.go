//go:build linux

package host

import (
	"encoding/binary"
	"fmt"
	"math"
	"net"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// farSocket returns the inode of the other end of a loopback connection. It is empty if that end is closed.
func farSocket(conn *net.TCPConn) string {
	inode, ok := askForSocket(conn)
	if !ok {
		inode = searchSocket(conn)
	}
	if inode == "0" { // no process holds it any more
		return ""
	}
	return inode
}

// askForSocket asks the kernel for the one socket, see sock_diag(7). Unlike searchSocket, that takes no longer when
// many connections wait, which a busy machine would never recover from. Not every kernel answers.
func askForSocket(conn *net.TCPConn) (inode string, ok bool) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return "", false
	}
	defer unix.Close(fd)
	far, near := conn.RemoteAddr().(*net.TCPAddr), conn.LocalAddr().(*net.TCPAddr)
	request := diagRequest{Family: unix.AF_INET, Protocol: unix.IPPROTO_TCP, Cookie: math.MaxUint64}
	request.Header = unix.NlMsghdr{
		Len: uint32(binary.Size(request)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST,
	}
	binary.BigEndian.PutUint16(request.SourcePort[:], uint16(far.Port))
	binary.BigEndian.PutUint16(request.DestinationPort[:], uint16(near.Port))
	copy(request.Source[:], far.IP.To4())
	copy(request.Destination[:], near.IP.To4())
	encoded, err := binary.Append(nil, binary.NativeEndian, request)
	if err != nil || unix.Sendto(fd, encoded, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}) != nil {
		return "", false
	}
	// The kernel has answered when Sendto returns.
	const typeAt, inodeAt = 4, unix.SizeofNlMsghdr + 68
	reply := make([]byte, 512)
	n, _, err := unix.Recvfrom(fd, reply, unix.MSG_DONTWAIT)
	if err != nil || n < inodeAt+4 || binary.NativeEndian.Uint16(reply[typeAt:]) != unix.SOCK_DIAG_BY_FAMILY {
		return "", false
	}
	return fmt.Sprint(binary.NativeEndian.Uint32(reply[inodeAt:])), true
}

// diagRequest is struct inet_diag_req_v2 with its header.
type diagRequest struct {
	Header                      unix.NlMsghdr
	Family, Protocol            uint8
	_                           [6]byte // extensions and states
	SourcePort, DestinationPort [2]byte
	Source, Destination         [16]byte
	_                           uint32 // the interface
	Cookie                      uint64
}

// searchSocket finds the inode in the kernel's table of all sockets, /proc/net/tcp:
//
//	number local:port remote:port state tx:rx timer:when retries uid timeout inode …
func searchSocket(conn *net.TCPConn) (inode string) {
	table, err := os.ReadFile("/proc/self/net/tcp")
	if err != nil {
		return ""
	}
	local, remote := tableAddress(conn.RemoteAddr()), tableAddress(conn.LocalAddr())
	for line := range strings.Lines(string(table)) {
		fields := strings.Fields(line)
		if len(fields) > 9 && fields[1] == local && fields[2] == remote {
			return fields[9]
		}
	}
	return ""
}

// hasSocket reports whether a process holds the socket. It works only for processes of the same
// user.
func hasSocket(pid int, inode string) bool {
	if inode == "" {
		return false
	}
	want := "socket:[" + inode + "]"
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	if err != nil {
		return false
	}
	for _, file := range files {
		if target, err := os.Readlink(file); err == nil && target == want {
			return true
		}
	}
	return false
}

// tableAddress formats an IPv4 address as /proc/net/tcp does: the address as a number in native
// byte order, and the port as a number.
func tableAddress(address net.Addr) string {
	a := address.(*net.TCPAddr).AddrPort()
	bytes := a.Addr().Unmap().As4()
	return fmt.Sprintf("%08X:%04X", binary.NativeEndian.Uint32(bytes[:]), a.Port())
}
