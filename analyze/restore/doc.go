// Package restore makes the steps that restore a backup of MariaDB or MySQL on a host.
package restore
