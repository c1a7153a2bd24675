package innodb

import (
	"bytes"
	"context"
)

// LoggedFiles returns the ID of each tablespace that a redo log creates, renames or changes, by its last name, such as "shop/orders.ibd".
// The first page of a new file may still be empty. The result is nil if the log is encrypted, or of a format that only a server can apply.
func LoggedFiles(ctx context.Context, log []File) (map[string]uint32, error) {
	r := &recovery{Recovery: &Recovery{}, files: Files{Log: log}}
	if readable, err := r.openLog(ctx); err != nil || !readable {
		return nil, err
	}
	if _, isPhysical := r.Log.version.records.(physical); !isPhysical {
		return nil, nil
	}

	ids := map[string]uint32{}
	r.Log.Confirmed = true
	err := r.follow(ctx, func(m *mtr) {
		for rs := (records{rest: m.records}); rs.next(); {
			if !rs.file || rs.kind == fileCheckpoint {
				continue
			}

			name, renamed, _ := bytes.Cut(rs.body, []byte{0})
			delete(ids, tableOfFile(string(name))+".ibd")
			if rs.kind == fileRename {
				name = renamed
			}
			if rs.kind != fileDelete {
				ids[tableOfFile(string(name))+".ibd"] = rs.id.space
			}
		}
	})
	return ids, err
}
