"""Makes the postings of a block: the changes of balances that no other table has.

    before = before_block(exchange)
    result = exchange.apply(block)
    record = with_postings(record, result, exchange, before)

Trades have none. Each transfer first becomes two payments, which the rules for the events around
it may then rename, or take out because their feature's table has them.
"""

import re
from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, cached_property
from typing import Final, TypeAlias

import msgspec
from msgspec.structs import astuple

from outcry.answers.ledger import LedgerCategory
from outcry.exchange import BlockResult, Event, Exchange
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.types.events import Deposited, FeeShared, Forfeited, Transferred, Withdrawn
from outcry.exchange.types.events.base import PostingContext
from outcry.node.accounting.fee_income import FEE_INCOME, fee_total_rows
from outcry.node.accounting.source import PostingRules, ledger_sources
from outcry.node.accounting.tables import PostingRow
from outcry.node.execution.flows import has_postings
from outcry.storage import ChainRecord

PAYMENT: Final = "payment"  # the kind of a transfer that no rule has renamed
_WORD_START: Final = re.compile("(?<=[a-z])(?=[A-Z])")


class Posting(msgspec.Struct):
    """An account has received `units` of a token, or has sent them if they are negative.

    `kind` is the type of its `LedgerEntry`, whose rule for the `fee` applies. `other` is the other
    account of a transfer, and `place` says where the money is if not in the account itself. A
    purchase has cost `paid` units of `paid_token`.
    """

    account: bytes
    kind: str
    category: LedgerCategory
    token: int
    units: int
    reference: str = ""
    fee: int = 0
    other: bytes = b""
    place: str = ""
    paid_token: int = 0
    paid: int = 0


class BlockPostings:
    """The postings of one block while the rules run. `exchange` is the state after the block."""

    def __init__(self, result: BlockResult, exchange: Exchange) -> None:
        self.exchange, self._result = exchange, result
        self._postings: list[tuple[int, Posting]] = []  # each after the number of its event
        self._payments: dict[bytes, list[tuple[int, Posting]]] = {}  # the same, by account
        self._at = 0
        self._withdrawal_fees: dict[bytes, dict[tuple[bytes, int, int], list[int]]] = {}

    @cached_property
    def context(self) -> PostingContext:
        """The tokens that events do not name."""
        return PostingContext.of(self.exchange.genesis, self.exchange.network)

    @property
    def previous_event(self) -> Event | None:
        """The event before the current one."""
        return self._result.events[self._at - 1] if self._at else None

    def add(self, posting: Posting) -> None:
        """Book a posting for the current event."""
        self._postings.append((self._at, posting))

    def earlier_payments(self, account: bytes) -> Iterator[Posting]:
        """Yield an account's side of the transfers before the current event, the last one first."""
        own, split = self._payments_of(account)
        return (own[place][1] for place in reversed(range(split)))

    def later_payments(self, account: bytes) -> Iterator[Posting]:
        """Yield an account's side of the transfers after the current event, in order."""
        own, split = self._payments_of(account)
        return (own[place][1] for place in range(split, len(own)))

    def take_out(self, account: bytes, token: int, units: int) -> None:
        """Take signed units out of an account's last payments, because another table has them."""
        if account == self.exchange.context.fee_collector.address:
            return  # its postings become the company's, but its rows in other tables do not
        for payment in self.earlier_payments(account):
            is_part = 0 < payment.units <= units or units <= payment.units < 0
            if not is_part or (payment.kind, payment.token) != (PAYMENT, token):
                break
            units, payment.units = units - payment.units, 0
        if units:  # an account that pays itself makes no transfer
            self.add(Posting(account, "paid to itself", "rebate", token, -units))

    def book(self) -> list[Posting]:
        """Run the rules, and return the postings in the order of their events."""
        events, rules = self._result.events, _rules()
        if not (kinds := set(filter(_is_booked, set(map(type, events))))):
            return []
        booked = [(at, event) for at, event in enumerate(events) if type(event) in kinds]
        for at, event in sorted(booked, key=lambda item: type(item[1]) is not Transferred):
            self._at = at
            (rules.get(type(event)) or _book_unknown)(self, event)
        return [posting for _, posting in sorted(self._postings, key=lambda item: item[0])]

    def _payments_of(self, account: bytes) -> tuple[list[tuple[int, Posting]], int]:
        own = self._payments.get(account, [])
        return own, bisect_left(own, self._at, key=lambda item: item[0])

    def _book_transfer(self, event: Transferred) -> None:
        payer, payee = event.account, event.recipient
        for account, other, units in (payer, payee, -event.units), (payee, payer, event.units):
            self.add(Posting(account, PAYMENT, "payment", event.token, units, other=other))
            self._payments.setdefault(account, []).append(self._postings[-1])

    def _book_withdrawal(self, event: Withdrawn) -> None:
        what = event.token, -event.units, f"to 0x{event.recipient.hex()}", self._payout_fee(event)
        self.add(Posting(event.account, "withdrawal", "transfer", *what))

    def _payout_fee(self, event: Withdrawn) -> int:
        """The event lacks the fee, so take that of the owner's newest withdrawal of this amount."""
        context, rollup = self.exchange.context, self._result.rollup
        owner = context.accounts.known(event.account).owner
        if (fees := self._withdrawal_fees.get(owner.address)) is None:
            sent = zip(self._result.askers, rollup.withdrawals if rollup else (), strict=False)
            known = [one for asker, one in sent if asker == owner.address]
            known += [one for _, one in context.the(WithdrawalQueue).of_owner(owner)]
            limits = context.the(OutflowLimits)
            held = (one for token in context.tokens for one in limits.held_of(owner, token))
            known += [one.withdrawal for one in held]
            fees = self._withdrawal_fees[owner.address] = {}
            for one in known:
                fees.setdefault((one.account, one.token, one.units), []).append(one.fee)
        return (fees.get((event.recipient, event.token, event.units)) or [0]).pop()


def _book_deposit(block: BlockPostings, event: Deposited) -> None:
    what = event.token, event.units, f"inbox entry {event.index}"
    block.add(Posting(event.account, "deposit", "transfer", *what))


def _book_fee_share(block: BlockPostings, event: FeeShared) -> None:
    if event.reason == "referral":
        block.add(Posting(event.account, "referral reward", "income", event.token, event.units))
    else:
        block.add(Posting(event.account, "fee returned", "rebate", event.token, event.units))


def _book_forfeit(block: BlockPostings, event: Forfeited) -> None:
    collector = block.exchange.context.fee_collector.address
    block.add(Posting(event.account, "bond lost", "fee", event.token, -event.units, event.reason))
    block.add(Posting(collector, "bond received", "income", event.token, event.units))


def _book_unknown(block: BlockPostings, event: Event) -> None:
    kind = _WORD_START.sub(" ", type(event).__name__).lower()
    for account, token, units in event.postings(block.context):
        block.add(Posting(account, kind, "payment", token, units))


@cache
def _rules() -> PostingRules:
    return {
        Transferred: BlockPostings._book_transfer,
        Withdrawn: BlockPostings._book_withdrawal,
        Deposited: _book_deposit,
        FeeShared: _book_fee_share,
        Forfeited: _book_forfeit,
        **{kind: rule for source in ledger_sources() for kind, rule in source.rules().items()},
    }


@cache
def _is_booked(kind: type[Event]) -> bool:
    return _rules()[kind] is not None if kind in _rules() else has_postings(kind)


BeforeBlock: TypeAlias = Sequence[Callable[[], Iterable[Posting]]]
"""The sources' functions for further postings, which know the state before a block."""


def before_block(exchange: Exchange) -> BeforeBlock:
    """Note what `with_postings` needs of the state before a block."""
    return [found for source in ledger_sources() if (found := source.before_block(exchange))]


def with_postings(
    record: ChainRecord, result: BlockResult, exchange: Exchange, before: BeforeBlock
) -> ChainRecord:
    """Add the postings of an executed block to its record."""
    postings = BlockPostings(result, exchange).book()
    postings += [one for further in before for one in further()]
    postings += [  # the company gets all that reaches the fee collector and is no fee
        Posting(exchange.genesis.fee_account, FEE_INCOME, "income", one.token, one.units)
        for one in postings
        if one.account == exchange.context.fee_collector.address and not one.place
    ]
    block = record.block.height, record.block.time_ms
    rows = [PostingRow(*block, *astuple(one)) for one in postings if one.units or one.paid]
    return record.with_rows(rows).with_rows(fee_total_rows(exchange))
