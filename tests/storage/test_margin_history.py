"""The history of margin, funding and liquidations: in pages, through indexes, and not for ever."""

from unittest.mock import patch

import pytest

from outcry.features.perpetuals.service import tables
from outcry.features.perpetuals.service.tables import InstalmentRow, LiquidationRow, MarginEntryRow
from outcry.storage import MARGIN_TOKEN, QueryInvalid
from outcry.storage.history import pruning
from tests.postgresql import on_both
from tests.storage.chain_writer import account
from tests.storage.history.plans import assert_searches, plan_of

HEIGHTS = range(1, 7)
ALICE, BOB = account(1), account(2)


def entries(height):
    return [
        MarginEntryRow(height, height * 10, ALICE, "margin", None, 1, 500),
        MarginEntryRow(height, height * 10, ALICE, "trade", 3, MARGIN_TOKEN, -7, -2, 100, 1),
        MarginEntryRow(height, height * 10, BOB, "funding", 4, MARGIN_TOKEN, 9),
    ]


@pytest.fixture
def filled(index, record_of):
    for height in HEIGHTS:
        instalments = [InstalmentRow(height, 0, market, -market, 100) for market in (3, 4)]
        liquidation = LiquidationRow(height, 0, 3, ALICE, 2, 5, 99, height % 2)
        record = record_of(height).with_rows([*entries(height), *instalments, liquidation])
        index.record_block(record)
    return index


@on_both
def test_an_account_has_its_own_entries_as_they_were_recorded_newest_first(filled):
    found = [
        row._replace(position=0) for row in filled.page(tables.ENTRIES_OF_ACCOUNT, (ALICE,), 100)
    ]
    assert found == [row for height in HEIGHTS for row in entries(height)[:2]][::-1]


@on_both
def test_entries_of_one_market_leave_out_those_of_none(filled):
    assert {row.kind for row in filled.page(tables.ENTRIES_IN_MARKET, (ALICE, 3), 100)} == {"trade"}
    assert filled.page(tables.ENTRIES_IN_MARKET, (ALICE, 4), 100) == []


@on_both
def test_funding_and_liquidations_are_by_market(filled):
    assert [row.rate_ppm for row in filled.page(tables.INSTALMENTS_OF_MARKET, (4,), 100)] == [
        -4
    ] * len(HEIGHTS)
    assert [row.deleveraged for row in filled.page(tables.LIQUIDATIONS_OF_MARKET, (3,), 2)] == [
        0,
        1,
    ]
    assert filled.page(tables.LIQUIDATIONS_OF_MARKET, (4,), 100) == []


LISTS = {
    "entries": lambda index, *page: index.page(tables.ENTRIES_OF_ACCOUNT, (ALICE,), *page),
    "entries of a market": lambda index, *page: index.page(
        tables.ENTRIES_IN_MARKET, (ALICE, 3), *page
    ),
    "instalments": lambda index, *page: index.page(tables.INSTALMENTS_OF_MARKET, (3,), *page),
    "liquidations": lambda index, *page: index.page(tables.LIQUIDATIONS_OF_MARKET, (3,), *page),
}
each_list = pytest.mark.parametrize("read", LISTS.values(), ids=LISTS)


@each_list
@on_both
def test_pages_follow_each_other_without_a_gap(filled, read):
    first = read(filled, 4)
    assert first + read(filled, 100, first[-1].position) == read(filled, 100)


@each_list
def test_a_page_is_bounded(filled, read):
    with pytest.raises(QueryInvalid):
        read(filled, 1_001)


@each_list
def test_a_page_is_found_by_an_index_alone(filled, read):
    with patch.object(filled, "page", wraps=filled.page) as page:
        plan = plan_of(filled, lambda: read(filled, 10))
    by = page.call_args.args[0]
    assert_searches(plan, by.name, len(by.columns))


@each_list
def test_rows_go_with_their_blocks(filled, read, monkeypatch):
    monkeypatch.setattr(pruning, "_PAGE_ROWS", 2)
    kept = [row for row in read(filled, 100) if row.height >= 5]
    list(filled.prune(5, restartable_at=6))
    assert kept
    assert read(filled, 100) == kept
