package startlog

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

var (
	// transferHelper matches the lines of the programs of an SST. They share the log of the server that runs them.
	transferHelper = regexp.MustCompile(`(?:^|\]: )(?:rsync: |WSREP_SST: |\S*[mx]bstream: |(?:sh: (?:line )?\d+: )?\S*wsrep_sst_\w+: )`)
	// rsyncError captures the process that failed, if the line names it: rsync.c, who_am_i. The donor's rsync prints the errors of both ends.
	rsyncError = regexp.MustCompile(`(?:^|\]: )rsync: (?:\[(\w+)\])?`)
)

// A transferSide is the node on which an SST failed, as prefixes of a cause and of its remedy.
type transferSide struct{ cause, remedy string }

var (
	donorSide   = transferSide{"the donor could not send its data: ", "On the donor: "}
	joinerSide  = transferSide{"the joiner could not receive the data: ", "On the joiner: "}
	unknownSide = transferSide{"the transfer failed on one of the two nodes: ", "Check both the joiner and the donor. "}

	rsyncSides = map[string]transferSide{"sender": donorSide, "receiver": joinerSide, "generator": joinerSide}
)

// ownSide returns the part that the server had in a failed transfer.
func (a *Attempt) ownSide() transferSide {
	// A joiner does not become Synced after a failed SST.
	isDonor := a.seen[nodeSynced] || a.Mentions("--role 'donor'")
	isJoiner := !a.seen[nodeSynced] && (a.seen[joinerEntered] || a.seen[streamOpened] || a.Mentions("--role 'joiner'"))

	switch {
	case isDonor == isJoiner:
		return unknownSide
	case isDonor:
		return donorSide
	}
	return joinerSide
}

// asTransferError makes a general error of a program of the SST, such as a denied access, a cause of the transfer's failure.
// side is that of the log.
func (c clue) asTransferError(side transferSide) clue {
	isGeneralError := c.Answer != nil && c.Answer.Stages == 0 && c.level == Error && c.isCertainCause()
	if !isGeneralError || !transferHelper.MatchString(c.Text) {
		return c
	}
	if process := rsyncError.FindStringSubmatch(c.Text); process != nil {
		side = cmp.Or(rsyncSides[strings.ToLower(process[1])], unknownSide)
	}

	page := *c.Answer
	page.Stages, page.Cause = catalogue.Transferring, side.cause+page.Cause
	page.Fix, page.Next = side.remedy+page.Fix, side.remedy+page.Next
	c.Answer = &page
	return c
}

// findDonorErrors records the first error of any program but the server after each request for a transfer, known or not.
func (a *Attempt) findDonorErrors(clues []clue, kept int) {
	next, isRequested := 0, false
	for _, c := range clues {
		for ; next < c.index; next++ {
			isRequested = isRequested || a.lines[next].milestone == transferRequested
		}
		isOfHelper := transferHelper.MatchString(c.Text) || !hasLevel(c.Text)
		isError := c.level == Error && !retriedPage.MatchString(c.Text)
		if isRequested && c.index >= a.servedAt && isError && isOfHelper {
			a.DonorErrors, isRequested = append(a.DonorErrors, *c.redacted()), false
		}
	}
	a.DonorErrors = a.DonorErrors[max(0, len(a.DonorErrors)-kept):]
}

// refusedClient matches the line with which Incus and LXD refuse a member: lxc/incus internal/server/cluster/tls.go, tlsCheckCert.
var refusedClient = regexp.MustCompile(`Invalid client certificate .* from \[?([0-9a-f:.]+)\]?:\d+`)

// asRefusal makes a refused certificate the cause of its owner's failure to join. That daemon logs nothing about it.
func (c clue) asRefusal() clue {
	if c.Answer == nil || !refusedClient.MatchString(c.Text) {
		return c
	}
	page := *catalogue.ByID("certificate-rejected")
	page.Stages, page.Probable, page.Cause = catalogue.Connecting, false, "the other members reject its server certificate"
	page.Fix = "Restore the original server.crt and server.key of the rejected member, and check the clocks. If it was removed from the cluster, leave it stopped."
	c.Answer = &page
	return c
}

// Client returns the IP address of the host that a line refuses, "" if it names none.
func (q *Quote) Client() string {
	if match := refusedClient.FindStringSubmatch(q.Text); match != nil {
		return match[1]
	}
	return ""
}
