"""The index knows how community rooms were at any time, and who looked after them."""

from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import BlockRow, ChainRecord, KeyRow, RoomRow


def test_a_room_is_as_it_was_at_the_time_asked(index):
    ann, bob, carl = (letter * 20 for letter in (b"a", b"b", b"c"))
    rows = [
        RoomRow("#lounge", 0, 100, 100, ann, 0, 0, bob),
        RoomRow("#lounge", 1, 200, 100, ann, 500, 24, bob + carl),
        RoomRow("#lounge", 2, 300, 0, b"", 0, 0, b""),
        RoomRow("#lounge", 3, 300, 300, bob, 0, 0, b""),  # within the same millisecond
        RoomRow("#lobby", 4, 300, 300, carl, 0, 0, b""),
    ]
    for height, row in enumerate(rows):
        cid = cid_of(str(height).encode())
        block = BlockRow(height, cid, cid, row.time_ms, bytes(32))
        index.record_block(ChainRecord(block, rooms=[row]))
    assert index.room_at("#lounge", 99) is index.room_at("#library", 500) is None
    assert index.room_at("#lounge", 100) == rows[0]._replace(until_ms=300)
    assert index.room_at("#lounge", 299) == rows[1]._replace(until_ms=300)
    assert index.room_at("#lounge", 300) == rows[3]
    roles = [
        [index.role_at("#lounge", who, time_ms) for time_ms in (99, 100, 200, 300)]
        for who in (ann, bob, carl)
    ]
    assert roles == [
        ["", "owner", "owner", ""],
        ["", "moderator", "moderator", "owner"],
        ["", "", "moderator", ""],
    ]
    assert index.room_changes(3, 2) == rows[2:4]


def test_a_closed_room_has_no_roles(index):
    cid = cid_of(b"block")
    rows = [RoomRow("#a", 1, 5, 5, b"a" * 20, 0, 0, b""), RoomRow("#a", 1, 5, 0, b"", 0, 0, b"")]
    index.record_block(ChainRecord(BlockRow(1, cid, cid, 5, bytes(32)), rooms=rows))
    assert (index.room_at("#a", 5), index.role_at("#a", b"", 5)) == (None, "")


def test_the_last_changes_of_keys_are_told_up_to_a_height(index):
    cid = cid_of(b"block")
    rows = [KeyRow(b"a" * 20, bytes([at]) * 32, 5, 9, 9, height=at) for at in range(8)]
    index.record_block(ChainRecord(BlockRow(1, cid, cid, 5, bytes(32)), keys=rows))
    assert index.key_changes(6, 5) == rows[2:7]
    assert index.key_changes(6, 99) == rows[1:7]
