package source

import "github.com/lastwrite/lastwrite/kit/filememo"

// A keptMemo belongs to one state of a file.
type keptMemo struct {
	file ManifestFile
	memo filememo.Memo
}

// KeepMemos gives each file a memo from now on, for a command that analyzes the tree twice.
func (t *Tree) KeepMemos() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.memos = map[string]*keptMemo{}
}

// memoOf returns the memo of a file that was just opened, nil if the tree keeps none.
func (t *Tree) memoOf(name string, x *extent) *filememo.Memo {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.memos == nil {
		return nil
	}

	// What was read before a change proves nothing about the file.
	if kept := t.memos[name]; kept == nil || !kept.file.same(x.info) {
		t.memos[name] = &keptMemo{file: manifestFile(name, x.info)}
	}
	return &t.memos[name].memo
}

// Memo implements filememo.Keeper.
func (x *extent) Memo() *filememo.Memo { return x.memo }

// Memo implements filememo.Keeper.
func (f *file) Memo() *filememo.Memo { return f.extent.memo }
