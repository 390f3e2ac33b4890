"""The ledger of an owner sums to its holdings, also in a tax program."""

import csv
import io
from collections import Counter
from datetime import UTC

import pytest

from outcry.answers.ledger import LEDGER
from outcry.client import RefusedByNode
from outcry.client.ledger.formats import FORMATS
from outcry.client.store import RecordStore
from outcry.routing.execution.swap import Swap, SwapFill
from outcry.routing.intent import SwapOrder, SwapTerms
from outcry.routing.ledger import outside_swaps
from outcry.routing.tokens import ChainToken
from tests.client.ledger.bittytax import audited_balances, held_amounts
from tests.client.ledger.upgraded import upgraded_at
from tests.features.funds.local_fund import MARKET
from tests.people import person

pytestmark = pytest.mark.long


def payments(_node, ann, bob):
    """Payments in both directions, also from notes, and a position that has traded and ended."""
    ann.confirm(ann.pay("USD", 250, bob.address))
    bob.confirm(bob.pay("XOM", 7, ann.address))
    ann.notes.wallet(ann.wallet).pay("USD", 5, bob.notes.wallet(bob.wallet).address)
    ann.notes.wallet(ann.wallet).withdraw("USD", 30, ann.address)
    ann.confirm(ann.liquidity.add(ann.liquidity.plan(MARKET, "0.8", 2, {"XOM": 300, "USD": 300})))
    bob.confirm(bob.buy(MARKET, 20, "1.05"))
    ann.confirm(ann.liquidity.remove(ann.liquidity.positions()[-1].position))


@pytest.fixture(scope="module")
def ann(tmp_path_factory):
    """None of her holdings changes with time."""
    parts = person.orders, person.pools, person.notes, person.funds, person.escrow, person.stake
    with (
        person.network(tmp_path_factory.mktemp("network"), proven=False) as node,
        person.invested(node, *parts, payments) as trader,
    ):
        yield trader


def entries_of(client, *address, **options):
    with client.ledger(*address, **options) as ledger:
        entries = list(ledger)
        assert ledger.warnings == []
    return entries


def sums(entries):
    found = Counter()
    for token, amount in (change for entry in entries for change in entry.changes()):
        found[token] += amount
    return {token: amount for token, amount in found.items() if amount}


def test_the_public_and_the_whole_ledger_sum_to_their_holdings(ann):
    assert sums(entries_of(ann, ann.address)) == held_amounts(ann, ann.holdings(ann.address))
    assert sums(entries_of(ann)) == held_amounts(ann, ann.holdings())


def test_the_private_entries_sum_to_the_notes(ann):
    booked = sums(it for it in entries_of(ann) if it.account == "notes" and it.type != "unrealised")
    notes = ann.notes.wallet(ann.wallet).balances()
    decimals = {token.symbol: token.decimals for token in ann.known_tokens.values()}
    units = {token: amount * 10 ** decimals.get(token, 0) for token, amount in booked.items()}
    assert units == {one.symbol: one.units for one in notes}


def test_payments_have_rows_and_a_position_ends_as_one_trade(ann):
    by_type = {entry.type: entry for entry in entries_of(ann)}
    assert (by_type["payment sent"].sent, by_type["payment received"].received) == ("250", "7")
    result = by_type["position result"]
    assert (result.category, result.sent_token, result.received_token) == ("trade", "XOM", "USD")
    moves = "liquidity added", "liquidity removed", "shielding", "stake bonded", "transfer out"
    assert {by_type[kind].category for kind in moves} == {"internal"}


def test_an_upgraded_node_loses_no_entry_that_the_earlier_release_exported(ann):
    def exported():
        with ann.ledger() as ledger:
            entries = list(ledger)
        assert sums(entries) == held_amounts(ann, ann.holdings())
        return [one for one in entries if one.type in types]

    types = {"shielding", "unshielding", "shop purchase"}
    whole = exported()
    assert {one.type for one in whole} == types
    for time_ms in whole[0].time_ms + 1, whole[-2].time_ms:
        with upgraded_at(time_ms):
            assert exported() == whole


def test_new_blocks_change_no_later_page(ann):
    def page(**more):
        return ann.query(LEDGER, address=ann.wallet.address, **more)

    whole, pages = page(limit=1_000), [page(limit=3)]
    ann.confirm(ann.transfer("USD", 1, 3))
    while pages[-1].next:
        pages.append(page(limit=3, cursor=pages[-1].next))
    assert [entry for one in pages for entry in one.entries] == whole.entries
    with pytest.raises(RefusedByNode, match="ahead of this node"):
        page(cursor="999999999-1-0")


def test_outside_swaps_are_trades_that_leave_the_sum_as_it_is(tmp_path):
    usd, eth = ChainToken("USD", bytes(20), 6), ChainToken("ETH", bytes(20), 18)
    terms = SwapTerms(usd, eth, 6, False, 0, None, 9, "twap", 2, "none", "normal", (), None, "")
    fills = [SwapFill(place, b"", 3 * 10**9, 10**18 + 1, b"a", 5) for place in ("chain", "outcry")]
    known = {"quoted_sold": 6, "quoted_bought": 2, "needs_approvals": False, "begun_s": 1}
    swap = Swap(
        id="s", terms=terms, order=SwapOrder(usd, eth, 6, 1), times_s=[], fills=fills, **known
    )
    RecordStore(tmp_path / "1-0xA").put("swaps/s", swap)
    entries = outside_swaps(tmp_path, "0xA").entries
    trades = [(one.sent, one.received) for one in entries if one.category != "internal"]
    assert (trades, sums(entries)) == ([("3000", "1.000000000000000001")], {})


@pytest.mark.extras("bittytax")
def test_the_audit_of_bittytax_finds_the_holdings(ann, tmp_path):
    exported, (columns, rows) = io.StringIO(), FORMATS["bittytax"]
    lines = (row for entry in entries_of(ann) for row in rows(entry, UTC))
    csv.writer(exported).writerows([columns, *lines])
    assert audited_balances(exported.getvalue(), tmp_path) == held_amounts(ann, ann.holdings())
