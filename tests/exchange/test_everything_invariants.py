"""What holds whatever all accounts ask for, all at once."""

from collections import Counter

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.exchange.envelope import Void
from outcry.exchange.types.actions import CloseAccount, Together
from outcry.exchange.types.events import (
    AccountClosed,
    ActionRejected,
    Offered,
    OfferTaken,
    Referred,
    Rejected,
    Transferred,
    Withdrawn,
)
from outcry.exchange.types.faults import EnvelopeFault
from outcry.features.names.rules import NAMES_PER_OWNER_ITEMS_MAX
from outcry.features.names.types import Named, TakeName
from outcry.features.rooms.types import CloseRoom, RoomClosed, RoomSet, SetRoom
from tests.exchange.everything import BROKER, COMPANY, POOLS, UNTOLD, Everything, key_of
from tests.sizes import sized

BLOCKS = 60
SPEAKING = [*[TakeName, SetRoom, TakeName] * 3, CloseRoom, CloseAccount]
GIVING = AccountClosed, Offered, OfferTaken, Referred, Transferred, Withdrawn

seeds = st.integers(0, 2**64 - 1)
few = settings(max_examples=sized(3, 100))


def check_accounts_own_what_events_say(flow):
    for account in flow.exchange.accounts.by_index:
        held = [wallet.free + wallet.reserved for wallet in account.wallets]
        held[0] += account.bonded + account.unbonding
        told = [flow.owned[account.address, token] for token in range(len(held))]
        assert held == told or account.address in UNTOLD


def check_groups_are_whole(flow, events):
    refused = {event.source for event in events if isinstance(event, Rejected)}
    failed = {event.source for event in events if isinstance(event, ActionRejected)}
    for item in flow.blocks[-1].transactions:
        if not isinstance(item, Void) and Together() in item.actions:
            assert item.id in refused or item.id not in failed


def check_brokers_give_nothing_away(flow, events, broker_keys):
    given = {event.source for event in events if isinstance(event, GIVING)}
    for item in flow.blocks[-1].transactions:
        assert item.id not in given or item.transaction.key not in broker_keys


def check_rollup_blocks_tell_what_everybody_owns(flow):
    for account in flow.exchange.accounts.by_index:
        owner, units = flow.balances.leaf(account.index)
        if account.address in POOLS:
            assert owner == COMPANY
        elif account.address in flow.signers:
            assert owner in (flow.signers[account.address].address, account.address)
        told = tuple(flow.owned[account.address, token] for token in range(len(units)))
        assert units == told or account.address in UNTOLD


@few
@given(seeds)
@pytest.mark.long
def test_money_moves_only_as_events_say_and_the_same_blocks_give_the_same_root(seed):
    flow = Everything(seed)
    broker_keys = {key_of(trader, BROKER).public for trader in flow.traders}
    for _ in range(BLOCKS):
        result = flow.next_block()
        check_accounts_own_what_events_say(flow)
        check_groups_are_whole(flow, result.events)
        check_brokers_give_nothing_away(flow, result.events, broker_keys)
        if result.rollup is not None:
            check_rollup_blocks_tell_what_everybody_owns(flow)
    again = flow.make_exchange(**flow.changes)
    for block in flow.blocks:
        again.apply(block)
    assert again.root == flow.exchange.root


@few
@given(seeds)
@pytest.mark.long
def test_admission_says_whether_a_block_will_refuse_an_envelope(seed):
    flow = Everything(seed)
    for _ in range(BLOCKS):
        flow.next_block()
        asked, code = flow.transaction(), ""
        if isinstance(asked, Void) or Together() in asked.actions:
            continue
        try:
            flow.exchange.check(asked, flow.exchange.height + 1)
        except EnvelopeFault as fault:
            code = fault.code
        events = flow.run(asked, time_ms=flow.exchange.time_ms).events
        assert [event.code for event in events if isinstance(event, Rejected)] == [code] * bool(
            code
        )


def check_names(flow, events, called, resting):
    """A name is that of one owner, and rests for that owner after it was given up."""
    now_ms = flow.exchange.time_ms
    for event in events:
        if isinstance(event, Named):
            who = event.account
            owner, until_ms = resting.pop(event.name, (who, 0))
            assert owner == who or until_ms <= now_ms
            assert called.pop(who, "") == event.left
            assert event.name not in called.values()
            called |= {who: event.name} if event.name else {}
            resting |= {event.left: (who, event.until_ms)} if event.left else {}
    kept = Counter([*called, *(who for who, until_ms in resting.values() if until_ms > now_ms)])
    assert max(kept.values(), default=0) <= NAMES_PER_OWNER_ITEMS_MAX
    for who in flow.signers:
        name = flow.exchange.name_of(who)
        owner = flow.signers[who].address
        assert name == called.get(owner, "")
        assert flow.exchange.owner_called(name) == (owner if name else None)


def check_rooms(flow, events, rooms):
    """A room has one owner, and no closed account has any. `World` counts their bonds."""
    for event in events:
        if isinstance(event, RoomSet):
            assert rooms.setdefault(event.room, event.account) == event.account
        elif isinstance(event, RoomClosed):
            assert rooms.pop(event.room) == event.account
        elif isinstance(event, AccountClosed):
            assert event.account not in rooms.values()
    assert {room.name: room.owner for room in flow.exchange.rooms()} == rooms


@few
@given(seeds)
@pytest.mark.long
def test_each_name_and_each_room_has_one_owner(seed):
    flow, called, resting, rooms = Everything(seed), {}, {}, {}
    flow.kinds = SPEAKING
    for _ in range(BLOCKS):
        events = flow.next_block().events
        check_names(flow, events, called, resting)
        check_rooms(flow, events, rooms)
