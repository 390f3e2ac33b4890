"""The rules of loan operations: opening a position, changing one, lending, and redeeming.

A change names the prices and the limit by which its proof shows the position as covered. They may
be worse for the owner than the true ones, never better: so a proof survives a small move of the
market, and no loan is ever judged by an old price.

Also a change that only helps must leave the position above the liquidation limit. Each change gives
it a new nullifier, so a weak one could else stay ahead of every round by adding a unit at a time.
Such a relief has some room of its own, so that a flood of payments leaves no owner to the rounds.

Lenders wait a while longer than the value of a share is in doubt: a redemption can be proved in
advance, and would else come before the round that shows the loss.
"""

from typing import Final

from msgspec.structs import asdict

from outcry.exchange.orders.action_context import ActionContext
from outcry.features.loans.rules.lenders import YEAR_MINUTES, Lenders
from outcry.features.loans.rules.quotes import Quotes
from outcry.features.loans.rules.sale import Sale
from outcry.features.loans.rules.spare import DEAL_LEAVES_MAX, SpareLeaves
from outcry.features.loans.rules.terms import LoanTerms
from outcry.features.loans.rules.watch import Watch
from outcry.features.loans.types.actions import Deal
from outcry.features.loans.types.errors import DeedMalformed, LendersShort, LendersWait, PricesMoved
from outcry.features.notes.rules.feature import Notes, check_fee, check_form, check_scalars
from outcry.features.notes.rules.limits import Rate
from outcry.features.notes.rules.verifying import Case
from outcry.features.notes.types.errors import PoolShort
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.notes import cover
from outcry.primitives.notes.entries import NO_NOTES, NO_RECIPIENT, Dealing
from outcry.primitives.notes.operations import Change, Conversion, Opening, masked

SLACK_PARTS: Final = 10_000  # an owner may give up 1/N of a loan's money; more: E135
SPARE_ENTRIES: Final = 10_000  # beyond a full backlog, for reliefs; more: E130
RELIEFS_SECOND_ITEMS_MAX: Final = 50  # beyond the proofs that all share; more: E130
CALM_MS: Final = 15_000  # lenders wait so long after a sale, a pause or a missing price: E137


class Deals:
    """The rules for the action `Deal`. From the block time `calm_ms` on, lenders need not wait."""

    def __init__(
        self,
        notes: Notes,
        terms: LoanTerms,
        lenders: Lenders,
        quotes: Quotes,
        watch: Watch,
        sale: Sale,
    ) -> None:
        self._notes = notes
        self._terms = terms
        self._lenders = lenders
        self._quotes = quotes
        self._watch = watch
        self._sale = sale
        self.calm_ms = 0
        self.spare = SpareLeaves()
        self.reliefs = Rate(per_second=RELIEFS_SECOND_ITEMS_MAX)
        notes.verifier.learn(Deal, self._check)

    @property
    def are_lenders_waiting(self) -> bool:
        """Whether nobody may lend or redeem now."""
        return self._is_value_in_doubt() or self._notes.context.time_ms < self.calm_ms

    @property
    def _is_tree_full(self) -> bool:
        return not self._notes.has_room(DEAL_LEAVES_MAX)

    def note_doubt(self) -> None:
        """Once a block, before a sale can end in it."""
        if self._is_value_in_doubt():
            self.calm_ms = self._notes.context.time_ms + CALM_MS

    def resume(self) -> None:
        """Give rounds the time to show the losses of a pause that has just ended."""
        if self._lenders.owed:
            self.calm_ms = self._notes.context.time_ms + CALM_MS

    def _is_value_in_doubt(self) -> bool:
        """Positions are hidden: they may hold all that the pool has of a token without a price."""
        lenders, held = (
            self._lenders,
            [self._notes.log.hidden[one] for one in self._terms.collateral],
        )
        is_priced = not lenders.owed or self._quotes.is_negligible(held, lenders.value)
        return self._sale.is_on or not is_priced

    def carry_out(self, request: ActionContext, deal: Deal) -> None:
        """Replace notes and a position as a proof says, and apply its loan operation.

        From: an envelope of the relayer with scope TRANSFER; the owner is nobody here.
        Checks: those of `_check` and of `Notes.check`, then the proof.
        Effects: `Carried`; an entry, with its nullifiers and leaves.
        Errors: those of the checks, and then nothing changed; `ProofWrong`, behind `Forfeited`.
        """
        notes, relayer, token = self._notes, request.account.address, self.fee_token(deal)
        notes.verifier.verify(request, notes.check(deal, relayer, notes.context.height))
        surcharge = self.surcharge(deal)
        if self._is_tree_full:
            self._use_spare_leaves(deal)
        proceeds = self._do(deal)
        spending = asdict(deal.entry(notes.context.time_ms, relayer))
        dealing = Dealing(**spending, deed=deal.deed, fee_token=token, proceeds=proceeds)
        entry = notes.log.append(dealing)
        notes.pay_fee(request, token, deal.fee, entry, surcharge)

    def fee_token(self, deal: Deal) -> int:
        """The token in which network and relayer are paid: never the lenders' shares."""
        return self._terms.token if deal.token == self._terms.shares else deal.token

    def surcharge(self, deal: Deal) -> int:
        """The units that the network takes for a deal beyond its usual fee."""
        change = _collateral_change(deal)
        return 0 if change is None else self.collateral_surcharge(deal.token, change.gains)

    def collateral_surcharge(self, token: int, gains: bool) -> int:
        """The `surcharge` for adding a token to a position, or else for taking it out."""
        slot = self._terms.slot_of(token)
        if slot is None or not self._is_tree_full:
            return 0
        usual = self._notes.network_fee(token)
        return (usual << self.spare.doublings(slot, gains)) - usual

    def _use_spare_leaves(self, deal: Deal) -> None:
        if change := _collateral_change(deal):
            self.spare.count_change(self._terms.collateral.index(deal.token), change.gains)
        else:
            self.spare.count_deal(self._exit_dollars(deal))

    def _do(self, deal: Deal) -> int:
        """The units of the note that the lenders give, if any."""
        operation, lenders = deal.deed, self._lenders
        if isinstance(operation, Opening):
            self._watch.await_vouchers(operation)
            return 0
        if isinstance(operation, Change):
            lenders.lend(operation.lent, operation.debt)
            return 0
        proceeds = self._proceeds(deal)
        if deal.token == self._terms.token:
            lenders.buy(deal.out - deal.fee, proceeds)
        else:
            lenders.redeem(deal.out, proceeds + deal.fee)
        return proceeds

    def _proceeds(self, deal: Deal) -> int:
        if deal.token == self._terms.token:
            return self._lenders.shares_for(deal.out - deal.fee, self._terms.dollar)
        return self._lenders.units_for(deal.out) - deal.fee

    # ---- checks -------------------------------------------------------------------------------

    def _check(self, deal: Deal, relayer: bytes, height: int) -> Case:
        """Validate a loan operation, except for its proof.

        Errors: those of `Notes.check`, and of the loan operation's own check.
        """
        notes, operation, token = self._notes, deal.deed, self.fee_token(deal)
        network_fee = notes.network_fee(token) + self.surcharge(deal)
        check_form(deal, height)
        check_fee(deal.fee, network_fee, token)
        if deal.recipient != NO_RECIPIENT or deal.box == NO_NOTES:
            raise _malformed("a loan operation has no recipient, and always makes notes")
        notes.check_unspent(deal.root, deal.nullifiers)
        if isinstance(operation, Conversion):
            self._check_conversion(deal, operation)
        elif deal.out != deal.fee or deal.token != token:
            raise _malformed("only the fee becomes public, and it is never paid in shares")
        elif isinstance(operation, Change):
            self._check_change(deal, operation)
        else:
            check_scalars(operation.leaf)
            self._watch.check_key(operation.key)
            notes.check_hidden(token, deal.fee)
        notes.check_leaving(token, deal.fee, deal.fee)
        self._check_room(deal)
        case = notes.case_of(deal, relayer)
        if not (isinstance(operation, Change) and operation.is_relief):
            return case
        rate = case.rate if case.rate.room(notes.context.time_ms) > 0 else self.reliefs
        return case._replace(rate=rate, spare_entries=SPARE_ENTRIES)

    def _check_room(self, deal: Deal) -> None:
        """Raise `TreeFull` if the note tree has no room for the deal."""
        if not self._is_way_out(deal):
            self._notes.check_room(DEAL_LEAVES_MAX)
        elif self._is_tree_full and _collateral_change(deal) is None:
            self.spare.check_class(self._exit_dollars(deal))

    def _is_way_out(self, deal: Deal) -> bool:
        if isinstance(deal.deed, Change):
            return deal.deed.debt <= 0
        return deal.token == self._terms.shares

    def _exit_dollars(self, deal: Deal) -> int:
        """The size of a repayment or a redemption."""
        operation = deal.deed
        units = (
            -operation.lent if isinstance(operation, Change) else self._lenders.units_for(deal.out)
        )
        return units // self._terms.dollar

    def _check_conversion(self, deal: Deal, operation: Conversion) -> None:
        """Validate a conversion between the lent token and lending shares.

        Errors: `DeedMalformed`, `LendersWait`, `PoolShort`, `LendersShort`.
        """
        terms, lenders = self._terms, self._lenders
        if {deal.token, operation.into} != {terms.token, terms.shares}:
            raise _malformed("lenders take the lent token for shares, and shares for it")
        if self.are_lenders_waiting:
            raise LendersWait(f"the value of a share is not known now; {LendersWait.advice}")
        if self._proceeds(deal) <= 0:
            raise DeedMalformed("after the fee this would bring nothing; choose a larger amount")
        if deal.token == terms.token:
            self._notes.check_hidden(deal.token, deal.out)
        elif deal.out > lenders.shares:
            raise PoolShort(f"notes hold only {lenders.shares} shares; {PoolShort.advice}")
        else:
            self._check_cash(lenders.units_for(deal.out))

    def _check_change(self, deal: Deal, change: Change) -> None:
        """Validate a change to a position's collateral or debt.

        Errors: `DeedMalformed`, `PricesMoved`, `PoolShort`, `LendersShort`.
        """
        if change.slot != self._terms.slot_of(deal.token):
            raise _malformed(f"token {deal.token} does not have this slot")
        if deal.token == self._terms.token:
            self._check_loan(change)
        elif change.slot is None or change.lent or change.debt:
            raise _malformed(f"token {deal.token} is not lent, or is not collateral")
        self._notes.check_hidden(deal.token, deal.out - change.lent)
        self._check_cover(change)

    def _check_loan(self, change: Change) -> None:
        """Validate a change of debt.

        A repayment includes interest for the present minute, at 100% a year: the index grows only
        at full minutes, so a loan between two of them would be free. The rate is the highest,
        because a borrower can lower the present one. Wallets' margins cover two minutes.
        """
        lenders, size = self._lenders, abs(change.debt)
        if not size or size != cover.largest_standard(size, self._terms.dollar):
            raise _malformed("a debt changes by 1, 2 or 5 times a power of ten dollars of shares")
        due = cover.debt_units(change.debt, lenders.index)
        least = due - cover.up(abs(due), SLACK_PARTS)
        if change.debt < 0:
            due = cover.debt_units(change.debt, lenders.index + lenders.index // YEAR_MINUTES)
        if not least <= change.lent <= due:
            raise PricesMoved(
                f"these shares of debt are {abs(due)} units of token {self._terms.token}"
            )
        if lenders.owed + change.debt < 0:
            raise PoolShort(f"positions owe only {lenders.owed} shares; {PoolShort.advice}")
        self._check_cash(change.lent)
        owing = cover.debt_units(lenders.owed + change.debt, lenders.index) + lenders.claim
        if change.debt > 0 and owing > AMOUNT_MAX:
            raise LendersShort(f"all debts together would be too large; {LendersShort.advice}")

    def _check_cover(self, change: Change) -> None:
        """Collateral without a good price counts as nothing, except in a relief."""
        index, quotes = self._lenders.index, self._quotes
        limit = (cover.liquidation_limit if change.is_relief else cover.borrowing_limit)(index)
        prices = quotes.prices if change.is_relief else masked(quotes.prices, quotes.backing)
        is_overpriced = any(
            claimed > true for claimed, true in zip(change.prices, prices, strict=True)
        )
        if change.limit < limit or is_overpriced:
            raise PricesMoved(f"the proof counts on better prices; {PricesMoved.advice}")

    def _check_cash(self, units: int) -> None:
        if units > self._lenders.cash:
            token = self._terms.token
            raise LendersShort(
                f"this needs {units} units of token {token}, and the lenders have "
                f"{self._lenders.cash} units of token {token} that are not lent out"
            )


def _collateral_change(deal: Deal) -> Change | None:
    operation = deal.deed
    return operation if isinstance(operation, Change) and operation.slot is not None else None


def _malformed(why: str) -> DeedMalformed:
    return DeedMalformed(f"{why}; {DeedMalformed.advice}")
