"""The stored records of perpetual futures.

Accounts are given by their index, contracts by the number of their market.

Sums that no balance bounds are `Wide`: signed, big-endian, in as many bytes as they take.
"""

from collections.abc import Mapping
from typing import Any, TypeAlias

from msgspec.structs import replace

from outcry.features.perpetuals.rules.backstops import BackstopRecord
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.guards import Guard
from outcry.features.perpetuals.rules.losses import Losses
from outcry.features.perpetuals.rules.margin import Contract, Margin, Position
from outcry.features.perpetuals.rules.markets import PerpetualMarket
from outcry.features.perpetuals.rules.order_entry import reducing_orders
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.sections import Section, decode, encode

Wide: TypeAlias = bytes


def wide(number: int) -> Wide:
    return number.to_bytes(number.bit_length() // 8 + 1, "big", signed=True)


def narrow(data: Wide) -> int:
    return int.from_bytes(data, "big", signed=True)


class GuardRecord(Record):
    """The stored form of a `Guard`."""

    state: str
    reason: str
    mark: Unsigned
    index: Unsigned
    reporting_ppm: Unsigned
    good_ms: Unsigned
    calm: list[Unsigned]


class ContractRecord(Record):
    """A stored `PerpetualMarket`, with what does not follow from the positions in it."""

    market: Unsigned
    guard: GuardRecord
    rate: int
    premiums: int
    published: Unsigned
    funding: Wide
    pot: Wide
    dust: Unsigned


class PositionRecord(Record):
    """The stored form of a `Position`."""

    market: Unsigned
    size: int
    cost: Wide
    paid: Wide
    carry: Unsigned
    realised: Wide
    received: Wide


class MarginRecord(Record):
    """The stored form of a `Margin`; its lists are ascending."""

    account: Unsigned
    cash: Wide
    positions: list[PositionRecord]
    posted: list[tuple[Unsigned, Unsigned]]
    leverage: list[tuple[Unsigned, Unsigned]]
    reducing: list[Unsigned]
    isolated: Unsigned | None


class LossesRecord(Record):
    """The stored state of `Losses`."""

    day: Unsigned
    today: list[tuple[Unsigned, Wide]]
    insured: Wide
    shared: Wide


class PerpetualsRecord(Record):
    """The stored state of `Perpetuals`.

    `offered` are the orders of liquidations, as (account, market, number), `leaving` the accounts
    that a request closes, and `reviewed` those with orders. In the last two lists, the account
    whose turn is next comes first.
    """

    is_listed: bool
    contracts: list[ContractRecord]
    margins: list[MarginRecord]
    backstops: list[BackstopRecord]
    offered: list[tuple[Unsigned, Unsigned, Unsigned]]
    leaving: list[tuple[Unsigned, Bytes32]]
    losses: LossesRecord
    reviewed: list[Unsigned]


def with_turns(sections: Mapping[str, Section]) -> PerpetualsRecord:
    """Read format 1, which has the order of turns in the section "safeguards"."""
    reviewed, turns = decode(sections["safeguards"].data, tuple[list[Unsigned], list[Unsigned]])
    fields = decode(sections["perpetuals"].data, list[Any])
    record = decode(encode([*fields, reviewed]), PerpetualsRecord)
    requests = dict(record.leaving)
    return replace(record, leaving=[(index, requests[index]) for index in turns])


def contract_record(market: PerpetualMarket) -> ContractRecord:
    contract, funding = market.contract, market.funding
    guard = GuardRecord(*(getattr(market.guard, name) for name in GuardRecord.__struct_fields__))
    sums = wide(contract.funding), wide(contract.pot), contract.dust
    return ContractRecord(
        contract.number, guard, funding.rate, funding.premiums, market.published, *sums
    )


def restore_contract(market: PerpetualMarket, kept: ContractRecord) -> None:
    contract = market.contract
    market.guard = Guard(*(getattr(kept.guard, name) for name in GuardRecord.__struct_fields__))
    market.funding.rate, market.funding.premiums = kept.rate, kept.premiums
    market.published = kept.published
    contract.funding, contract.pot, contract.dust = (
        narrow(kept.funding),
        narrow(kept.pot),
        kept.dust,
    )
    market.follow_guard()


def is_empty(clearing: Clearinghouse, margin: Margin) -> bool:
    """Whether it is as good as none. An account with open orders has a margin on every node."""
    held = margin.cash, margin.positions, margin.posted, margin.leverage, margin.isolated
    return not any(held) and not clearing.has_orders(margin)


def margin_record(clearing: Clearinghouse, margin: Margin) -> MarginRecord:
    return MarginRecord(
        margin.index,
        wide(margin.cash),
        [_position_record(item, margin.positions[item]) for item in margin.contracts()],
        sorted((contract.number, lots) for contract, lots in margin.posted.items()),
        sorted((contract.number, times) for contract, times in margin.leverage.items()),
        reducing_orders(margin, clearing.contracts),
        None if margin.isolated is None else margin.isolated.number,
    )


def _position_record(contract: Contract, held: Position) -> PositionRecord:
    since = wide(held.realised), wide(held.received)
    return PositionRecord(
        contract.number, held.size, wide(held.cost), wide(held.paid), held.carry, *since
    )


def restore_margin(clearing: Clearinghouse, kept: MarginRecord) -> Margin:
    margin, contracts = (
        clearing.of(clearing.context.accounts.by_index[kept.account]),
        clearing.contracts,
    )
    margin.cash, margin.reducing = narrow(kept.cash), set(kept.reducing)
    margin.posted = {contracts[market]: lots for market, lots in kept.posted}
    margin.leverage = {contracts[market]: times for market, times in kept.leverage}
    margin.isolated = None if kept.isolated is None else contracts[kept.isolated]
    for item in kept.positions:
        held = margin.positions[contracts[item.market]] = Position(narrow(item.paid))
        held.size, held.cost, held.carry = item.size, narrow(item.cost), item.carry
        held.realised, held.received = narrow(item.realised), narrow(item.received)
    return margin


def losses_record(losses: Losses) -> LossesRecord:
    today = [(market, wide(units)) for market, units in sorted(losses.today.items())]
    sums = wide(losses.insured), wide(losses.shared)
    return LossesRecord(losses.day, today, *sums)


def restore_losses(losses: Losses, kept: LossesRecord) -> None:
    losses.day = kept.day
    losses.today.update({market: narrow(units) for market, units in kept.today})
    losses.insured, losses.shared = narrow(kept.insured), narrow(kept.shared)
