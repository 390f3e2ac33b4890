"""Reads the exchange state that the first release stored into today's records.

    sections = read_first_release(first_release.read(data).exchange)

This file is frozen: it says what the fields were called then, and what they meant. It uses the
first version of each record, and no class that may change. Where a record gets another version,
this one stays, and is brought up to date like others.
"""

from collections.abc import Iterable, Mapping
from typing import Any, TypeVar, cast

from outcry.exchange import core_state
from outcry.exchange.matching import halts
from outcry.exchange.money import fees, inbox, rollups, volumes, withdrawals
from outcry.exchange.orders import (
    brackets,
    commitments,
    expiry,
    offers,
    parents,
    switches,
    triggers,
)
from outcry.exchange.orders.action_context import ActionContextRecord
from outcry.exchange.orders.all_or_none import TriedRecord
from outcry.exchange.orders.percentage_of_volume import ParticipantsRecord
from outcry.exchange.orders.timetable import TimetableRecord
from outcry.exchange.orders.twaps import TwapsRecord
from outcry.exchange.types import actions
from outcry.exchange.types.block import Entry, Withdrawal
from outcry.exchange.types.network import NodeRecord
from outcry.features.leases import rules
from outcry.features.names import rules as names
from outcry.features.rooms import rules as rooms
from outcry.features.rooms.types import SetRoom
from outcry.features.staking.rules import convictions, registry, stakes
from outcry.primitives import codec
from outcry.primitives.codec import Record
from outcry.primitives.first_release import Thing
from outcry.primitives.sections import Section

R = TypeVar("R", bound=Record)


def read_first_release(stored: Thing) -> list[Section]:
    """The records of a stored `exchange.exchange.Exchange`, each in its first version.

    Errors: those of `primitives.first_release.DAMAGED` for anything else.
    """
    orders, owners = stored.orders, stored._owners
    kept: dict[str, Record] = {
        "time": core_state.TimeRecord(
            1, stored.height, stored.time_ms, stored._history, stored.root, stored._supply
        ),
        "accounts": core_state.AccountsRecord.of(
            [_account(account) for account in stored.accounts.by_index]
        ),
        "books": _books(stored.engine),
        "inbox": _inbox(stored.inbox),
        "expiries": expiry.ExpiriesRecord(
            [_timetable(item, lambda order: order.account) for item in orders._expiries._markets]
        ),
        "switches": _switches(orders._switches._silent),
        "offers": _offers(orders.offers),
        "commitments": _commitments(stored.commitments),
        "halts": _halts(stored.halts),
        "triggers": _triggers(orders.triggers, stored.accounts.by_index),
        "parents": _parents(orders.parents, stored.accounts.by_index),
        "brackets": _brackets(orders.brackets, stored.accounts.by_index),
        "volumes": _volumes(stored.fees.volumes),
        "fees": _fees(stored.fees),
        "withdrawals": withdrawals.WithdrawalsRecord(
            _queue(stored.withdrawals._insisting), _queue(stored.withdrawals._waiting)
        ),
        "names": _names(owners.names),
        "rooms": rooms.RoomsRecord(
            [
                (room.account.index, room.since_ms, _record(SetRoom, room.asked))
                for room in owners.rooms._open.values()
            ]
        ),
        "rollups": rollups.RollupsRecord(
            stored.rollups.number, stored.rollups._last_ms, sorted(stored.rollups._changed)
        ),
    }
    packed = []
    if stored.staking is not None:
        kept["stakes"] = _stakes(stored.staking)
        kept["leases"] = _leases(stored.leases)
        wrong = convictions.ConvictionsRecord(sorted(stored._convictions._wrong.items()))
        packed.append(convictions.Convictions.form.pack(wrong))
    return [*(Section(name, 1, codec.encode(record)) for name, record in kept.items()), *packed]


def _record(shape: type[R], wire: bytes) -> R:
    return codec.decode(shape, wire, bytes_max=len(wire))


def _some(shape: Any, wire: bytes) -> Any:
    """A record of one of several kinds."""
    return codec.decode(shape, wire, bytes_max=len(wire))


# ---- accounts and books --------------------------------------------------------------------------


def _account(account: Thing) -> core_state.KeptAccount:
    return core_state.KeptAccount(
        account.address,
        account.owner.index,
        account.number,
        account.name,
        account.sequence,
        account.tier,
        account.withdrawals,
        account.bonded,
        account.unbonding,
        account.published,
        [(wallet.free, wallet.reserved, wallet.day) for wallet in account.wallets],
        [other.index for other in account.subaccounts.values()],
        [
            core_state.KeptKey(
                public,
                key.subaccount,
                key.broker,
                key.acts_ms,
                key.scope,
                key.expires_ms,
                key.last_valid,
                key.nonces.next,
                key.nonces.gaps.to_bytes((key.nonces.gaps.bit_length() + 7) // 8, "big"),
            )
            for public, key in sorted(account.keys.items())
        ],
    )


def _books(engine: Thing) -> core_state.BooksRecord:
    books = [
        core_state.KeptBook(
            book.trades,
            book.is_calling,
            book.may_halt,
            book.reopens_ms,
            sorted(book.passing),
            _side(book.bids),
            _side(book.asks),
        )
        for book in engine.books
    ]
    return core_state.BooksRecord(engine.placed, engine.collected, [], books)


def _side(side: Thing) -> core_state.KeptSide:
    """`worse` were lists of keys, the worst first, and `keys` the best ones; all ascended."""
    keys = [key for part in (*side.worse, side.keys) for key in part]
    levels = [(key, list(map(_order, _resting(side.levels[key])))) for key in reversed(keys)]
    return core_state.KeptSide(side.changes, side.low_key, side.high_key, levels)


def _resting(level: Thing) -> Iterable[Thing]:
    order = level.head
    while order is not None:
        yield order
        order = order.next


def _order(order: Thing) -> core_state.KeptOrder:
    hidden = order.hidden
    return (
        order.number,
        order.account.index,
        order.size,
        order.remaining,
        order.carry,
        order.client_id,
        None if hidden is None else (hidden.lots, hidden.visible),
    )


# ---- orders that wait ----------------------------------------------------------------------------


def _action_context(context: Thing) -> ActionContextRecord:
    return ActionContextRecord(
        context.account.index, context.source, context.position, context.waited
    )


def _timetable(table: Thing, account_of: Any) -> TimetableRecord:
    items = [
        (number, due_ms, account_of(item).index) for number, (due_ms, item) in table._items.items()
    ]
    return TimetableRecord(sorted(items), sorted(table._queue), table._room)


def _account_of(waiting: Thing) -> Thing:
    return cast("Thing", waiting.asked.account)


def _outside(accounts: Iterable[Thing], kind: str) -> list[Thing]:
    """What waits outside the books of one kind, in ascending order."""
    found = [item for account in accounts for item in account.waiting.values() if item.kind == kind]
    return sorted(found, key=lambda item: item.number)


def _switches(table: Thing) -> switches.SwitchesRecord:
    sources = [(index, context.source) for index, (_, context) in table._items.items()]
    return switches.SwitchesRecord(
        _timetable(table, lambda context: context.account), sorted(sources)
    )


def _offers(stored: Thing) -> offers.OffersRecord:
    found = [
        offers.OfferRecord(
            number,
            _action_context(item.asked),
            _record(actions.Offer, item.action),
            item.left,
            item.carry,
        )
        for number, item in stored._open.items()
    ]
    return offers.OffersRecord(found, _timetable(stored._ends, _account_of))


def _commitments(stored: Thing) -> commitments.CommitmentsRecord:
    found = []
    for market, auction in sorted(stored._next.items()):
        hidden = [
            commitments.HiddenRecord(
                _action_context(item),
                _record(actions.Commit, item.action),
                None
                if item.order is None
                else (
                    _action_context(item.order),
                    _some(actions.Place | actions.Reduce, item.order.action),
                ),
            )
            for item in auction.hidden.values()
        ]
        waiting = [
            (_action_context(item), _some(commitments.Delayed, item.action))
            for item in auction.waiting
        ]
        is_closed = market in stored.closed
        found.append(commitments.AuctionRecord(market, is_closed, auction.left_ms, hidden, waiting))
    return commitments.CommitmentsRecord(found)


def _triggers(stored: Thing, accounts: list[Thing]) -> triggers.TriggersRecord:
    waiting = [
        triggers.WaitingRecord(
            item.number,
            _action_context(item.asked),
            _record(actions.Conditional, item.action),
            item.other,
            item.left,
            item.shares,
            item.trade,
            item.group.best,
        )
        for item in _outside(accounts, "exchange.waiting.Waiting")
    ]
    due = [(market, _triggered(items)) for market, items in stored.due._markets.items()]
    held = [(market, _triggered(items)) for market, items in stored._held.items()]
    return triggers.TriggersRecord(waiting, due, held)


def _triggered(items: Iterable[Thing]) -> list[tuple[int, int]]:
    return [(item.asked.account.index, item.number) for item in items]


def _parents(stored: Thing, accounts: list[Thing]) -> parents.ParentsRecord:
    shares = {
        item.parent.number: (item.begin, item.allowed)
        for turns in stored._participants._turns
        for _, item in turns._items.values()
    }
    found = [
        parents.ParentRecord(
            item.number,
            _action_context(item.asked),
            _some(parents.Kept, item.action),
            item.until_ms,
            item.filled,
            item.child,
            shares.get(item.number),
        )
        for item in _outside(accounts, "exchange.parents.Parent")
    ]
    clocks = [_timetable(item, _account_of) for item in stored._twaps._markets]
    return parents.ParentsRecord(
        found,
        TwapsRecord(stored._twaps.stood_ms, clocks),
        ParticipantsRecord(
            stored._participants._volumes,
            [
                _timetable(item, lambda share: share.parent.asked.account)
                for item in stored._participants._turns
            ],
            _timetable(stored._participants._ends, _account_of),
        ),
        [
            TriedRecord(market, actions.Side(side), queue.tried, queue.rest)
            for market, sides in enumerate(stored._all_or_nones._queues)
            for side, queue in sides.items()
            if queue.orders or queue.rest is not None
        ],
    )


def _brackets(stored: Thing, accounts: list[Thing]) -> brackets.BracketsRecord:
    exits = _outside(accounts, "exchange.brackets.Exit")
    entries = {id(item.entry): item.entry for item in exits}.values()
    found = []
    for entry in entries:
        kept = [
            brackets.ExitRecord(
                item.number,
                _action_context(item.asked),
                _some(actions.Place | actions.Reduce | actions.Conditional, item.action),
                item.other,
                item.taken,
                stored._second.get(item.other) is item,
            )
            for item in entry.exits
        ]
        fields = entry.number, actions.Side(entry.side), entry.lots, entry.fees, entry.trade
        is_open = stored._entries.get(entry.number) is entry
        found.append(brackets.EntryRecord(*fields, is_open, kept))
    return brackets.BracketsRecord(found, stored._last)


def _halts(stored: Thing) -> halts.HaltsRecord:
    return halts.HaltsRecord(
        [
            halts.GuardedRecord(
                number,
                item.call_ms,
                item.reference,
                item.last,
                item.trades,
                item.extended,
                item.halts_ms,
            )
            for number, item in sorted(stored._guarded.items())
        ]
    )


# ---- money ---------------------------------------------------------------------------------------


def _inbox(stored: Thing) -> inbox.InboxRecord:
    holders = stored._holders or [b""] * len(stored._powers)
    rows = zip(holders, stored._powers, stored._reported, stored._rollups, strict=True)
    return inbox.InboxRecord(
        stored.next_index,
        stored.accumulator,
        stored.settled,
        stored._refused,
        stored._early,
        stored._holders is not None,
        [
            inbox.ReporterRecord(
                holder, power, [_record(Entry, entry) for entry in reported], rollup
            )
            for holder, power, reported, rollup in rows
        ],
    )


def _volumes(stored: Thing) -> volumes.VolumesRecord:
    days = [
        (day, [(account.index, units) for account, units in traded.items()])
        for day, traded in stored._days
    ]
    return volumes.VolumesRecord(sorted(account.index for account in stored._units), days)


def _fees(stored: Thing) -> fees.FeesRecord:
    earned = [
        (account.index, token, reason, left)
        for (account, token, reason), left in stored._earned.items()
    ]
    referrers = [(owner, account.index) for owner, account in stored._referrers.items()]
    sums = stored._traders, stored._to_pool, stored._to_fund
    return fees.FeesRecord(sorted(referrers), sorted(earned), *sums)


def _queue(
    stored: Mapping[Thing, Iterable[tuple[Thing, bytes]]],
) -> list[tuple[int, list[tuple[int, Withdrawal]]]]:
    return [
        (owner.index, [(account.index, _record(Withdrawal, wire)) for account, wire in items])
        for owner, items in stored.items()
    ]


# ---- stakes and people ---------------------------------------------------------------------------


def _stakes(stored: Thing) -> stakes.StakesRecord:
    known = stored._registry
    registrants = [
        registry.RegistrantRecord(
            item.account.index,
            item.consensus,
            _record(NodeRecord, item.node),
            item.number,
            item.is_genesis,
            item.unbacked,
            item.is_listed,
            item.leaving,
            item.release_epoch,
            item.successors,
            item.last_epoch,
            item.rotated_epoch,
            item.jailed,
            item.unjail,
        )
        for item in known._by_operator.values()
    ]
    reserved = [
        registry.ReservedKey(name, value.encode() if isinstance(value, str) else value, *held)
        for (name, value), held in known._reserved.items()
    ]
    kept = registry.RegistryRecord(known._count, registrants, sorted(reserved, key=codec.encode))
    return stakes.StakesRecord(stored.epoch, stored.rewards.since_ms, kept)


def _leases(stored: Thing) -> rules.LeasesRecord:
    return rules.LeasesRecord(
        stored.epoch,
        stored.keyed,
        stored._next,
        [
            rules.LeaseRecord(
                item.number,
                item.account,
                item.owner,
                item.cid,
                item.size,
                item.pieces,
                item.last,
                item.is_free,
                item.key,
            )
            for item in stored._all
        ],
        [(last, list(items)) for last, items in sorted(stored._ending.items())],
    )


def _names(stored: Thing) -> names.NamesRecord:
    owners = sorted(stored._left.items(), key=lambda item: item[0].index)
    return names.NamesRecord(
        [names.LeftRecord(owner.index, *item) for owner, left in owners for item in left.items()]
    )
