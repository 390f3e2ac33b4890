"""Loans as one feature of the exchange: its actions, its part of the audit, and what is kept.

    loans.act(ActionContext(relayer, deal, source, position))
    loans.lenders.value, loans.quotes.prices, loans.watch.public, loans.sale.left

What lenders own is no account's, and so a part of the pool: it counts for the daily limit, and
rollup blocks tell it to the vault. The state root binds the lenders' figures; all else follows from
the pool's log and from the blocks.
"""

from collections import Counter
from collections.abc import Mapping
from operator import sub
from typing import Any

from msgspec.structs import astuple

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.loans.rules.deals import Deals
from outcry.features.loans.rules.lenders import Lenders
from outcry.features.loans.rules.quotes import Quotes
from outcry.features.loans.rules.rounds import VALIDATOR_SECOND_ITEMS_MAX, Rounds
from outcry.features.loans.rules.sale import Sale, SaleRecord
from outcry.features.loans.rules.spare import SpareRecord
from outcry.features.loans.rules.terms import LoanFeature, loan_terms
from outcry.features.loans.rules.watch import Watch, WatchRecord
from outcry.features.loans.types.actions import Bid, Deal, Enlist, Expose, HandKey, Liquidate, Vouch
from outcry.features.notes.rules import Notes
from outcry.features.notes.rules.limits import Rate
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.evm import pool_commitment
from outcry.primitives.notes.entries import Dealing, Round, decode_entry, hidden_by
from outcry.primitives.notes.operations import Change, Quote, by_slot
from outcry.primitives.sections import Form, Section, decode, encode


class LoansRecord(Record):
    """The stored state of all parts of `Loans`.

    Validators have used up their `rates` to these block times, and reliefs theirs to `reliefs_ms`.
    """

    lenders: Lenders
    quotes: list[tuple[Quote, Unsigned]]
    watch: WatchRecord
    sale: SaleRecord
    rounds: list[Unsigned]
    rates: list[tuple[Bytes20, int]]
    reliefs_ms: int
    calm_ms: Unsigned
    spare: SpareRecord


def _with_spare_leaves(sections: Mapping[str, Section]) -> LoansRecord:
    """Read format 1, which has its last field in the section "spare_for_exits"."""
    fields, spare = (
        decode(sections[name].data, list[Any]) for name in ("loans", "spare_for_exits")
    )
    return decode(encode([*fields, spare]), LoansRecord)


class Loans(LoanFeature):
    """The loans feature: a network's lenders, watch over positions, liquidation rounds and sale."""

    actions = (Deal, Liquidate, Bid, Enlist, HandKey, Vouch, Expose)
    needs = ("notes",)
    coupled = actions
    form = Form("loans", 2, LoansRecord, older={1: _with_spare_leaves})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        terms = loan_terms(context.genesis)
        assert terms is not None, "see `is_in`"
        self.terms = terms
        self._notes = context.the(Notes)
        self._notes.publisher.lending = self
        self._counted = [0] * len(context.genesis.tokens)  # `owned` at the last check
        self._was_paused = False
        self._assemble(Lenders())
        context.the(Perpetuals).mark_users.append(self._needs_prices)

    def _assemble(self, lenders: Lenders) -> None:
        self.lenders = lenders
        self.quotes, self.watch = Quotes(self.context, self.terms), Watch(self.context)
        self.sale = Sale(self.context, self.terms, lenders, self.quotes)
        parts = self._notes, self.terms, lenders, self.quotes, self.watch, self.sale
        self.deals, self.rounds = Deals(*parts), Rounds(*parts)

    # ---- a block ------------------------------------------------------------------------------

    @property
    def _is_paused(self) -> bool:
        return self in self.context.the(Pauses).features

    def on_pauses_changed(self) -> None:
        if self._was_paused and not self._is_paused:
            self.deals.resume()
        self._was_paused = self._is_paused

    def begin_epoch(self, _epoch: EpochInput) -> None:
        self.watch.begin_epoch()
        self.rounds.rates.clear()

    def begin_block(self) -> None:
        """Let interest accrue, and note the prices, which the perpetual markets have by now."""
        self.lenders.accrue(self.context.time_ms)
        if self.lenders.owed:
            self.quotes.note(self.lenders.index)
        self.watch.begin_block()

    def act(self, request: ActionContext) -> None:
        """Carry out one of the `actions`. Errors: see where it leads."""
        action = request.action
        if isinstance(action, Deal):
            self.deals.carry_out(request, action)
        elif isinstance(action, Liquidate):
            self.rounds.hold(request, action)
        elif isinstance(action, Bid):
            self.sale.bid(request, action)
        elif isinstance(action, Enlist | HandKey | Vouch | Expose):
            self.watch.act(request.account.address, action)

    def leave(self, account: Account, source: bytes) -> None:
        self.sale.leave(account, source)

    def end_block(self) -> None:
        self.deals.note_doubt()
        self.sale.end_block()

    def due_ms(self) -> int:
        return NOW if self._needs_prices() or self.watch.applicants else NEVER

    def _needs_prices(self) -> bool:
        return self.lenders.owed > 0 or self.sale.is_on or any(self.sale.left)

    # ---- the lenders' part of the pool --------------------------------------------------------

    def owned(self) -> list[int]:
        """The units that lenders own, by token: their cash, and all that belongs to the sale."""
        owned = [0] * len(self._counted)
        owned[self.terms.token] = self.lenders.cash + self.sale.proceeds
        for token, units in zip(self.terms.collateral, self.sale.left, strict=True):
            owned[token] = units
        return owned

    def for_vault(self) -> pool_commitment.Loans | None:
        """After the end the shares in notes get all, the reserve's part included."""
        lenders, terms = self.lenders, self.terms
        if not lenders.supply and not self.watch.key:
            return None
        money = terms.token, terms.shares, lenders.shares, lenders.index, self.owned()[terms.token]
        collateral = by_slot(terms.collateral), self.quotes.prices, by_slot(self.sale.left)
        return pool_commitment.Loans(*money, *collateral)

    # ---- what must hold, and what is kept -----------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        owned = self.owned()
        if min(owned) < 0:
            raise StateCorrupt(f"the lenders own {owned} units by token")
        for token, units in enumerate(map(sub, owned, self._counted)):
            held[token] += units
        self._counted = owned

    def custodied_units(self) -> Counter[int]:
        return Counter(dict(enumerate(self.owned())))

    def bonds(self) -> Counter[tuple[Account, int]]:
        return self.sale.reserved()

    def audit(self) -> None:
        """Raise `StateCorrupt` if the lenders' debt or share totals disagree with the log."""
        owed = shares = 0
        for entry in map(decode_entry, self._notes.entries):
            shares += sum(units for token, units in hidden_by(entry) if token == self.terms.shares)
            if isinstance(entry, Round):
                owed -= entry.debt
            elif isinstance(entry, Dealing) and isinstance(entry.deed, Change):
                owed += entry.deed.debt
        if (owed, shares) != (self.lenders.owed, self.lenders.shares):
            raise StateCorrupt("debts and shares are not what the entries of the pool's log give")

    def counters(self) -> tuple[object, ...]:
        return (("loans", *astuple(self.lenders)),) if self.lenders.supply else ()

    def record(self) -> LoansRecord:
        rates = [(account, rate.used_ms) for account, rate in self.rounds.rates.items()]
        parts = list(self.quotes.recent.items()), self.watch.record(), self.sale.record()
        deals = self.deals.reliefs.used_ms, self.deals.calm_ms, self.deals.spare.record()
        return LoansRecord(self.lenders, *parts, self.rounds.entries, rates, *deals)

    def restore(self, record: LoansRecord) -> None:
        self._assemble(record.lenders)
        self.quotes.recent = dict(record.quotes)
        self.watch.restore(record.watch)
        self.sale.restore(record.sale)
        self.rounds.entries = list(record.rounds)
        for account, used_ms in record.rates:
            self.rounds.rates[account] = Rate(used_ms, VALIDATOR_SECOND_ITEMS_MAX)
        self.deals.reliefs.used_ms, self.deals.calm_ms = record.reliefs_ms, record.calm_ms
        self.deals.spare.restore(record.spare)
        self._counted = self.owned()
        self._was_paused = self._is_paused
