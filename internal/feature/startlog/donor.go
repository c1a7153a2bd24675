package startlog

import (
	"regexp"

	"github.com/lastwrite/lastwrite/internal/feature/catalogue"
)

// transferHelper matches the lines of the programs that send an SST. They share the log of the donor.
var transferHelper = regexp.MustCompile(`(?:^|\]: )(?:rsync: |WSREP_SST: |[mx]bstream: )`)

// asDonorError makes a general error of such a program, such as a denied access, a cause of the transfer's failure.
func (c clue) asDonorError() clue {
	isGeneralError := c.Answer != nil && c.Answer.Stages == 0 && c.level == Error && c.isCertainCause()
	if !isGeneralError || !transferHelper.MatchString(c.Text) {
		return c
	}
	page := *c.Answer
	page.Stages, page.Cause, page.Fix = catalogue.Transferring, "the donor could not send its data: "+page.Cause, "On the donor: "+page.Fix
	c.Answer = &page
	return c
}
