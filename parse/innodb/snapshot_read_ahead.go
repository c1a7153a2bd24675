package innodb

// A ReadAhead is a Tablespace that reads adjacent pages with one call. It serves one goroutine.
type ReadAhead struct {
	*Tablespace
	planned []uint32
	first   uint32 // of the pages in run
	run     []byte
}

// Plan announces the pages that will be read next, in their order. Others may be read between them.
func (r *ReadAhead) Plan(numbers []uint32) { r.planned = numbers }

// Read is that of Tablespace.
func (r *ReadAhead) Read(number uint32, page []byte) error {
	if len(r.planned) > 0 && r.planned[0] == number {
		if !r.has(number) {
			r.readRun()
		}
		r.planned = r.planned[1:]
	}
	return r.readWith(r.fromRun, number, page)
}

// Release lets another reader use the buffer.
func (r *ReadAhead) Release() {
	if r.run != nil {
		runBuffers.Put((*[runBytes]byte)(r.run[:runBytes]))
		r.run = nil
	}
}

func (r *ReadAhead) has(number uint32) bool { return number-r.first < uint32(len(r.run)/r.Physical) }

// readRun reads the adjacent pages at the start of the plan. If that fails, they are read singly: a bad sector must cost only its own page.
func (r *ReadAhead) readRun() {
	r.first, r.run = r.planned[0], r.run[:0]
	count := 1
	for count < min(len(r.planned), runBytes/r.Physical) && r.planned[count] == r.first+uint32(count) {
		count++
	}
	size := count * r.Physical
	f, at, ok := r.locate(r.first)
	if count == 1 || !ok || at+int64(size) > f.Size {
		return
	}

	if r.run == nil {
		r.run = runBuffers.Get().(*[runBytes]byte)[:0]
	}
	if readFull(f, r.run[:size], at) == nil {
		r.run = r.run[:size]
	}
}

func (r *ReadAhead) fromRun(number uint32, page []byte) (File, int64, error) {
	if !r.has(number) {
		return r.read(number, page)
	}
	copy(page, r.run[int(number-r.first)*r.Physical:])
	f, at, _ := r.locate(number)
	return f, at, nil
}
