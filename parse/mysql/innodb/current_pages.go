package innodb

import "context"

// ArePagesCurrent reports whether the log has no change after the LSNs of some pages of the system tablespace.
func ArePagesCurrent(ctx context.Context, log []File, pages map[uint32]uint64) (bool, error) {
	r := &recovery{Recovery: &Recovery{}, files: Files{Log: log}}
	readable, err := r.openLog(ctx)
	if _, isPhysical := r.Log.version.records.(physical); !readable || !isPhysical || r.Log.opaque() {
		return r.Log.Clean, err
	}
	isCurrent := true
	r.Log.Confirmed = true
	err = r.follow(ctx, func(m *mtr) {
		for rs := (records{rest: m.records}); rs.next(); {
			if lsn, isWatched := pages[rs.id.number]; isWatched && rs.id.space == 0 && m.end > lsn {
				isCurrent = false
			}
		}
	})
	return isCurrent, err
}
