// Package life keeps one real cluster with its package's settings through drawn events and outages, without cleaning up. It grades the
// answer to each outage on every route of evidence, against a control that recovers a clone of the hosts without lastwrite.
// docs/dev/trials-lives.md describes it.
package life
