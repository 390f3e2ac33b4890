"""Both readers of the vault continue from a true balance table, and refuse a false one."""

from dataclasses import replace

import pytest

from outcry.cli.exits import exit_books
from outcry.primitives import codec
from outcry.primitives.evm.balance_table import TABLE_END, TABLE_FILE, TABLE_FORMAT
from outcry.primitives.evm.pool_commitment import encode_pool_update
from outcry.primitives.notes.entries import FundOpening
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.faults import TableUnusable
from outcry.settlement.tables import files, published
from tests.providers import Manners, Told
from tests.settlement.tables.scene import BOB, COMMITMENT, LATER, POOL_ENTRY, Scene

pytestmark = pytest.mark.long

LIES = {
    "an owner": lambda table: replace(table, changes=table.changes.replace(BOB, b"C" * 20)),
    "unreadable balances": lambda table: replace(table, changes=table.changes[:9]),
    "a network at the same address": lambda table: replace(table, state_root=bytes(32)),
    "a future rollup block": lambda table: replace(table, number=9),
    "an earlier block": lambda table: replace(table, block=table.block - 1),
    "a future block": lambda table: replace(table, block=2**60),
    "a deposit": lambda table: replace(table, waiting=table.waiting * 2),
    "unreadable withdrawals": lambda table: replace(table, withdrawals={1: b"\1"}),
}
# The kit's program reads no pool, and shows the vault's answer to each claim.
FURTHER_LIES = {
    "a token": lambda table: replace(table, changes=table.changes.replace(LATER.contract, BOB)),
    "a withdrawal": lambda table: replace(
        table, withdrawals={1: table.withdrawals[1][:-1] + b"\1"}
    ),
    "a later withdrawal": lambda table: replace(table, withdrawals={2: table.withdrawals[1]}),
}


class Pruned(Manners):
    """Has no logs before a block, and no state of numbered blocks."""

    def __init__(self, first):
        super().__init__()
        self.first = first

    def answer(self, chain, method, params):
        if method == "eth_getLogs" and int(params[0]["fromBlock"], 16) < self.first:
            raise Told(4444, "pruned history unavailable")
        if method == "eth_call" and str(params[1]).startswith("0x"):
            raise Told(-32000, "missing trie node")
        return chain(method, *params)


def calls(books):
    return [data for *_, data in books.payments()]


def test_a_table_replaces_all_earlier_logs(shared, served, tmp_path):
    url, wanted = served(Pruned(shared.table.block)), shared.payments()
    (tmp_path / TABLE_FILE).write_bytes(shared.table.encode())
    assert len(wanted) == 3
    assert shared.payments(shared.table, url) == wanted
    assert calls(shared.kit_books(tmp_path, url)) == wanted


def test_the_table_of_the_last_rollup_block_needs_no_logs(shared, served, tmp_path):
    url, table = served(Pruned(2**60)), shared.replayed().table().untrusted()
    (tmp_path / TABLE_FILE).write_bytes(table.encode())
    assert (
        shared.payments(table, url) == calls(shared.kit_books(tmp_path, url)) == shared.payments()
    )


def test_a_table_has_the_pools_log_and_the_later_tokens(shared):
    (reader := shared.reader()).adopt(shared.table)
    list(reader.follow())
    assert (reader.balances.entries, reader.balances.named) == ([POOL_ENTRY], [LATER])


@pytest.mark.parametrize("lie", LIES | FURTHER_LIES)
def test_a_false_table_is_refused(shared, lie):
    reader = shared.reader()
    with pytest.raises(TableUnusable):
        reader.adopt((LIES | FURTHER_LIES)[lie](shared.table))
    assert reader.table() == shared.reader().table()


@pytest.mark.parametrize("lie", LIES)
def test_the_kit_reads_the_chain_instead_of_a_false_table(shared, tmp_path, lie):
    (tmp_path / TABLE_FILE).write_bytes(LIES[lie](shared.table).encode())
    books = shared.kit_books(tmp_path)
    assert (books.number, books.unchecked) == (2, 0)


def test_a_withdrawal_is_checked_during_its_dispute_window(make_bench):
    scene = Scene(make_bench([1], window_s=10_000))
    scene.reader().adopt(scene.table)
    with pytest.raises(TableUnusable):
        scene.reader().adopt(FURTHER_LIES["a withdrawal"](scene.table))


def test_the_kits_replay_finds_a_withdrawal_that_a_table_omits(shared, tmp_path):
    (tmp_path / TABLE_FILE).write_bytes(replace(shared.table, withdrawals={}, unchecked=0).encode())
    misled = shared.kit_books(tmp_path)
    assert (misled.claims, misled.unchecked) == ([], 1)
    assert calls(shared.kit_books(tmp_path, replay=True)) == shared.payments()


def test_the_kit_continues_from_its_saved_progress(shared, served, tmp_path):
    wanted = calls(shared.kit_books(tmp_path))
    assert calls(shared.kit_books(tmp_path, served(Pruned(2**60)))) == wanted


def test_a_reader_that_was_interrupted_continues(shared, tmp_path):
    first, second = shared.reader(), shared.reader()
    next(first.follow())
    files.SavedProgress(first, tmp_path / "own").save()
    files.SavedProgress(second, tmp_path / "own").resume()
    assert list(second.follow()) == [(2, 2)]
    assert (second.unchecked, second.payouts) == (0, first.payouts)


def test_the_previous_table_replaces_one_that_has_become_unusable(shared, tmp_path):
    (path := tmp_path / "own").write_bytes(shared.table.encode())
    saved = files.SavedProgress(reader := shared.reader(), path)
    saved.resume()
    list(reader.follow())
    saved.save()
    path.write_bytes(path.read_bytes()[:-1])
    files.SavedProgress(reader := shared.reader(), path).resume()
    assert reader.number == 1


def test_the_newest_true_table_is_found_among_all_that_was_published(scene, tmp_path, monkeypatch):
    for module in (published, exit_books):
        monkeypatch.setattr(module, "UNREAD_ROLLUPS_MIN", 1)
    for _ in range(4):
        scene.commit()
    scene.publish(scene.replayed().table())
    scene.commit()
    scene.publish(LIES["an owner"](scene.replayed().table()))
    scene.publish(scene.table)
    scene.bench.publish([TABLE_FORMAT, b"nonsense", TABLE_END])
    published.adopt_published(reader := scene.reader())
    assert list(reader.follow()) == [(6, 6)]
    assert reader.unchecked == scene.kit_books(tmp_path).unchecked == 5


def test_a_published_table_that_omits_a_deposit_hides_no_true_one(scene, tmp_path, monkeypatch):
    for module in (published, exit_books):
        monkeypatch.setattr(module, "UNREAD_ROLLUPS_MIN", 1)
    scene.publish(scene.table)
    for _ in range(4):
        scene.commit()
    scene.publish(replace(scene.replayed().table(), waiting=[]))
    scene.bench.send("deposit", 0, 3, checksum_address(BOB))
    published.adopt_published(reader := scene.reader())
    list(reader.follow())
    assert reader.unchecked == scene.kit_books(tmp_path).unchecked == 1


def test_a_table_cannot_hide_a_withdrawal_that_was_read_before(shared):
    next((reader := shared.reader()).follow())
    reader.adopt(replace(shared.replayed().table().untrusted(), withdrawals={1: b"\0"}))
    assert (len(reader.payouts), reader.table().withdrawals) == (1, shared.table.withdrawals)


def test_a_table_whose_fund_has_an_unknown_token_is_refused(scene):
    def table_with(base):
        reader = scene.replayed()
        reader.balances.entries = [codec.encode(FundOpening(1, LATER.id, 0, base, 0, 0, 1, BOB))]
        return reader.table().untrusted()

    annex = encode_pool_update(COMMITMENT, [])
    scene.books.commit({2: (LATER.contract, (1, 0))}, entries=1, annex=annex)
    scene.reader().adopt(table_with(1))
    with pytest.raises(TableUnusable, match="fund"):
        scene.reader().adopt(table_with(2))
