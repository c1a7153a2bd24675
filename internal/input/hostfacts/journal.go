package hostfacts

import (
	"context"
	"fmt"
)

// How many of the last lines of a unit's journal are read.
const (
	stateLines   = 20_000  // for the last starts
	historyLines = 200_000 // for earlier runs; journalctl needs seconds for them
)

// Units returns the names or patterns of the units that run a product.
func Units(product string) []string { return products[product].units }

// Journal returns the journal of a product's units. The error says that it took too long: Read reports the others.
func (m Machine) Journal(ctx context.Context, product string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, journalWait)
	defer cancel()

	text, err := m.unitJournal(ctx, Units(product), historyLines)
	if ctx.Err() == nil {
		return text, nil
	}
	return text, err
}

func (m Machine) unitJournal(ctx context.Context, units []string, lines int) ([]byte, error) {
	if len(units) == 0 {
		return nil, nil
	}
	args := []string{fmt.Sprint("--lines=", lines)}
	for _, unit := range units {
		args = append(args, "--unit="+unit)
	}
	return m.journalctl(ctx, args...)
}

func (m Machine) journalctl(ctx context.Context, args ...string) ([]byte, error) {
	return m.Run(ctx, append([]string{"journalctl", "--no-pager", "--quiet", "--all", "--output=short-iso"}, args...)...)
}
