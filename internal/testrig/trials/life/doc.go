// Package life keeps one real cluster at a drawn site through drawn events and outages, without cleaning up. It grades the
// answer to each outage on every route of evidence, against a control that recovers a clone of the hosts without lastwrite.
// Its aimed outages make lastwrite's positions wrong on purpose. docs/dev/trials-lives.md describes both.
package life
