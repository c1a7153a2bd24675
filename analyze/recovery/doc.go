// Package recovery turns what has to be done into what a person types.
//
// A family says what happens to its nodes as typed Actions: stop, set aside,
// edit a line, put in place, bootstrap, start. Commands words them for the
// environment that a directory comes from (systemd, snap, Docker, Podman, Kubernetes).
// Everything that comes from evidence passes Quote; there is no other way to
// make a command.
//
// LeftOut says for all families which files no copy holds, and why.
package recovery
