package choice

import (
	"context"
	"fmt"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
)

// refuseMistakeAtTarget returns a *backups.Refusal if the target is the time of a destructive statement that the point replays.
// A time includes its whole second, but an operator who copies it from the line of a mistake means the state before that.
func (c *chooser) refuseMistakeAtTarget(ctx context.Context, p *backups.Point) error {
	second := c.Target.Second()
	if second.IsZero() || !p.Replay.Time.Equal(second) {
		return nil
	}

	d, err := pointintime.FirstDestructionAt(ctx, &p.Replay, second)
	if err != nil {
		return fmt.Errorf("--until %s: the statements of that second cannot be read (%w); name a position that lastwrite transactions prints", c.Target.Text, err)
	} else if d == nil {
		return nil
	}
	return &backups.Refusal{
		Reason: fmt.Sprintf("--until %s would replay %s, which ran in that very second", c.Target.Text, d.Title()),
		Options: []backups.Option{
			{Text: "the state before it", Until: d.Until.String()},
			{Text: "the state at the end of that second", Until: p.End().String()},
		},
	}
}
