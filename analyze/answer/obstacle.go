package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// explainNoScript says why the first plan has no script. If the backups are the reason, that is also the cause of the answer.
func explainNoScript(c *analyze.Cluster, parts *analyze.AnswerParts) {
	if len(c.Plans) == 0 || len(c.Plans[0].Commands) == 0 || c.Plans[0].Script != "" {
		return
	}
	p := &c.Plans[0]

	if p.Proof.Strategy == "salvage" {
		parts.NoScript = "what can be saved shows only at each step"
		return
	}

	base := recovery.NodeNamed(c, p.Base)
	if p.Restore == nil || base == nil || base.BackupSet == nil || base.BackupSet.Obstacle.Reason == "" {
		parts.NoScript = prose.Either(c.Verdict.Provisional && NoScriptFor(c, p) == "", "not all members were analyzed", NoScriptFor(c, p))
		return
	}

	obstacle := base.BackupSet.Obstacle
	parts.NoScript = "it needs your decision. " + prose.Sentence(obstacle.Accept)
	if base.BackupSet.Damage == "" || obstacle.IsEarlyEnd || !c.IsLoneRestore() { // else the account of the restore has it
		parts.Causes = append(slices.Clone(parts.Causes), analyze.CausePart{Text: prose.Ended(asSentence(obstacle)), IsNews: true})
	}
	if obstacle.IsGap && !obstacle.IsUnsupported {
		parts.First = append(parts.First, "Look for an intact copy of that log, and add it: the restore then reaches further.")
	}
}

// asSentence keeps the case of a reason that begins with the name of a backup.
func asSentence(o analyze.Obstacle) string {
	return prose.Either(o.IsEarlyEnd, prose.Sentence(o.Reason), o.Reason)
}
