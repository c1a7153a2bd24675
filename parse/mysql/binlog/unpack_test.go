package binlog

import (
	"bytes"
	"encoding/binary"
	"runtime"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func encoded(kind Type, body []byte) []byte {
	h := Header{Time: 7, Type: kind}
	return append(h.AppendHeader(nil, uint32(HeaderSize+len(body)), 0), body...)
}

// fragmentsOf splits an event, and states a length for it.
func fragmentsOf(event []byte, size int, length uint64) (events []Event) {
	parts := slices.Collect(slices.Chunk(event, size))
	for i, part := range parts {
		body := binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, uint32(len(parts))), uint32(i+1))
		if body = append(body, 0); i == 0 {
			body[8] = 1
			body = binary.LittleEndian.AppendUint64(body, length)
		}
		events = append(events, Event{Type: PartialRowsType, Offset: int64(100 * (i + 1)), Length: 100, Body: append(body, part...)})
	}
	return events
}

func payloadOf(t testing.TB, events ...[]byte) Event {
	packer, err := zstd.NewWriter(nil)
	require.NoError(t, err)
	content := slices.Concat(events...)
	fields := binary.LittleEndian.AppendUint64([]byte{algorithmField, 1, zstdAlgorithm, 9, 1, 0, contentSizeField, 9, 254}, uint64(len(content)))
	return Event{Type: PayloadType, Offset: 100, Length: 50, Body: packer.EncodeAll(content, append(fields, endOfFields))}
}

func unpacked(keepsWhole func(Type) bool, stored ...Event) (events []Event) {
	u := Unpacker{KeepsWhole: keepsWhole}
	keep := func(e *Event) bool {
		events = append(events, *e)
		events[len(events)-1].Body = bytes.Clone(e.Body)
		return true
	}
	for _, e := range stored {
		u.Add(&e, keep)
	}
	u.End(keep)
	return events
}

func TestFragmentsAreJoined(t *testing.T) {
	body := bytes.Repeat([]byte("0123456789"), 100)
	stored := fragmentsOf(encoded(DeleteRowsV1Type, body), 400, HeaderSize+1000)
	want := Event{Offset: 100, Length: 300, Time: 7, Type: DeleteRowsV1Type, Body: body, IsJoined: true}
	assert.Equal(t, []Event{want, want}, unpacked(AllTypes, slices.Concat(stored, stored)...))

	want.Body, want.Omitted = body[:keptBody], 1000-keptBody
	assert.Equal(t, []Event{want}, unpacked(nil, stored...))
}

func TestFragmentsThatCannotBeJoinedAreUnread(t *testing.T) {
	const length = HeaderSize + 100
	rows := encoded(WriteRowsV1Type, make([]byte, 100))
	f, xid := fragmentsOf(rows, 40, length), Event{Type: XIDType}
	unknownFlag := f[1]
	unknownFlag.Body = slices.Concat(f[1].Body[:8], []byte{2}, f[1].Body[9:])

	for name, c := range map[string]struct {
		stored []Event
		fault  string
	}{
		"no first":          {f[1:], missingFragment},
		"no middle":         {[]Event{f[0], f[2]}, missingFragment},
		"no last":           {f[:2], missingFragment},
		"a commit instead":  {[]Event{f[0], f[1], xid}, missingFragment},
		"one twice":         {[]Event{f[0], f[1], f[1], f[2]}, missingFragment},
		"an event between":  {[]Event{f[0], xid, f[1], f[2]}, missingFragment},
		"an unknown flag":   {[]Event{unknownFlag}, malformedFragment},
		"too few bytes":     {fragmentsOf(rows, 40, length+1), malformedFragment},
		"too many bytes":    {fragmentsOf(rows, 40, length-1), malformedFragment},
		"a statement":       {fragmentsOf(encoded(QueryType, make([]byte, 100)), 40, length), malformedFragment},
		"above the limit":   {fragmentsOf(rows, 40, MaxUnpacked+1), tooLargeRows},
		"marked, ignorable": {[]Event{{Type: PartialRowsType, Flags: FlagIgnorable}}, malformedFragment},
	} {
		events := unpacked(AllTypes, c.stored...)
		assert.Equal(t, c.fault, events[0].Unread(), name)
		assert.False(t, slices.ContainsFunc(events, func(e Event) bool { return e.IsRows() }), name)
	}
}

var (
	innerBegin  = encoded(QueryType, query("db", "BEGIN"))
	innerCommit = encoded(XIDType, u64(9))
)

func TestACompressedTransactionKeepsItsPosition(t *testing.T) {
	large := make([]byte, 2*window)
	stored := payloadOf(t, innerBegin, encoded(WriteRowsType, large), innerCommit)
	events := unpacked(AllTypes, Event{Type: AnonymousGTIDType, Offset: 30}, stored)
	require.Len(t, events, 4)
	assert.Equal(t, large, events[2].Body)

	var g Grouper
	for i, e := range events {
		assert.Equal(t, i == 3, g.Add(&e))
	}
	assert.Equal(t, []int64{30, 150, 9}, []int64{g.Current.Start, g.Current.End, int64(g.Current.XID)})
	assert.EqualValues(t, len(large)-keptBody, unpacked(nil, stored)[1].Omitted)

	plain := Event{Type: PayloadType, Body: slices.Concat([]byte{algorithmField, 3, 252, noAlgorithm, 0, endOfFields}, innerBegin, innerCommit)}
	assert.Equal(t, XIDType, unpacked(nil, plain)[1].Type)
}

func TestAMalformedCompressedTransactionHasNoCommit(t *testing.T) {
	good := payloadOf(t, innerBegin, innerCommit)
	for name, stored := range map[string]Event{
		"empty":                 {Type: PayloadType},
		"an unknown algorithm":  {Type: PayloadType, Body: []byte{algorithmField, 1, 1, endOfFields}},
		"truncated":             {Type: PayloadType, Body: good.Body[:len(good.Body)-1]},
		"shortened by a reader": {Type: PayloadType, Body: good.Body, Omitted: 1},
		"more than it states":   {Type: PayloadType, Body: slices.Concat(good.Body, good.Body[18:])},
		"no commit":             payloadOf(t, innerBegin),
		"rows after the commit": payloadOf(t, innerBegin, innerCommit, encoded(WriteRowsType, nil)),
		"another transaction":   payloadOf(t, innerBegin, encoded(MySQLGTIDType, nil), innerCommit),
		"nested":                payloadOf(t, innerBegin, encoded(PayloadType, good.Body)),
	} {
		events := unpacked(AllTypes, stored)
		assert.Contains(t, events[len(events)-1].Unread(), "(Transaction_payload)", name)
		assert.False(t, slices.ContainsFunc(events, func(e Event) bool { return e.Type == XIDType }), name)
	}
}

func TestAStatedLengthTakesNoMemory(t *testing.T) {
	rows := encoded(WriteRowsType, make([]byte, 100))
	binary.LittleEndian.PutUint32(rows[lengthAt:], MaxUnpacked)
	payload := payloadOf(t, rows)
	binary.LittleEndian.PutUint64(payload.Body[9:], 1<<40)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	assert.Len(t, unpacked(AllTypes, append(fragmentsOf(rows, 60, MaxUnpacked), payload)...), 2)
	runtime.ReadMemStats(&after)
	assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(64<<20))
}

// storedIn returns the events of a real log.
func storedIn(t testing.TB, name string) (events []Event) {
	data := sample(t, name)
	r := NewReader(bytes.NewReader(data), name, int64(len(data)), Options{})
	for r.Next() {
		events = append(events, r.Event)
		events[len(events)-1].Body = bytes.Clone(r.Event.Body)
	}
	require.Nil(t, r.Damage)
	return events
}

func TestRealLogsAreUnpacked(t *testing.T) {
	for name, want := range map[string][]Type{
		"compressed": {WriteRowsType, WriteRowsType + 1, DeleteRowsType},
		"fragmented": {WriteRowsV1Type, WriteRowsV1Type, WriteRowsV1Type},
	} {
		var rows []Type
		for _, e := range unpacked(AllTypes, storedIn(t, name)...) {
			require.Empty(t, e.Unread(), name)
			if e.IsRows() {
				rows = append(rows, e.Type)
			}
		}
		assert.Equal(t, want, rows, name)
	}
}

func TestTheXIDsOfCompressedTransactionsAreFound(t *testing.T) {
	data := sample(t, "compressed")
	f, err := Read(bytes.NewReader(data), nil, "", int64(len(data)), Settings{WantXID: func(uint64) bool { return true }})
	require.NoError(t, err)
	assert.Len(t, f.XIDs, 3)
}

// requireSameAtEachDepth: a reading that keeps no long bodies finds the same events, and each is either unpacked or unread.
func requireSameAtEachDepth(t *testing.T, stored ...Event) {
	whole, short := unpacked(AllTypes, stored...), unpacked(nil, stored...)
	require.NotEmpty(t, whole)
	for i, e := range whole {
		if e.fault == tooLargeRows || e.fault == tooLargeInner {
			return
		}
		require.Equal(t, e.Header, short[i].Header)
		require.Equal(t, e.Unread(), short[i].Unread())
		require.True(t, bytes.HasPrefix(e.Body, short[i].Body))
		require.EqualValues(t, len(e.Body), int64(len(short[i].Body))+short[i].Omitted)
	}
	require.Len(t, short, len(whole))
}

func FuzzFragments(f *testing.F) {
	parts := fragmentsOf(encoded(WriteRowsV1Type, make([]byte, 400)), 150, HeaderSize+400)
	f.Add(parts[0].Body, parts[1].Body, parts[2].Body)
	f.Fuzz(func(t *testing.T, a, b, c []byte) {
		requireSameAtEachDepth(t, Event{Type: PartialRowsType, Body: a}, Event{Type: PartialRowsType, Body: b}, Event{Type: PartialRowsType, Body: c})
	})
}

func FuzzPayload(f *testing.F) {
	for _, e := range storedIn(f, "compressed") {
		if e.Type == PayloadType {
			f.Add(e.Body)
		}
	}
	f.Add(slices.Concat([]byte{algorithmField, 3, 252, noAlgorithm, 0, endOfFields}, innerBegin, innerCommit))
	f.Fuzz(func(t *testing.T, body []byte) { requireSameAtEachDepth(t, Event{Type: PayloadType, Body: body}) })
}
