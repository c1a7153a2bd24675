// Package mockhosts runs recover.sh on directories that stand for hosts, with shell scripts in place of systemctl, ssh, docker and kubectl.
//
// The package has tests only. Package deaths runs the same script on real hosts.
package mockhosts
