"""A shielded wallet as a borrower: it opens positions, changes collateral, borrows and repays."""

import os
from dataclasses import dataclass, replace
from typing import Final

from outcry.client.amounts import Amount
from outcry.client.genesis import find_token
from outcry.client.transport.polling import poll
from outcry.features.loans.client.trader import find_collateral
from outcry.features.loans.client.viewer import quote_in, terms_or_refusal
from outcry.features.loans.lib.positions import health_percent
from outcry.features.loans.rules.watch import VOUCHING_MS_MAX
from outcry.features.loans.types.errors import LendersShort
from outcry.features.loans.types.responses import LoansView
from outcry.features.notes.client.faults import (
    AmountUnfit,
    NoSuchPosition,
    NotCovered,
    NotesTooSmall,
    NotOpened,
)
from outcry.features.notes.client.goals import Aim, Dealt, GoalRunner, PlanningState, Strategy
from outcry.features.notes.client.progress import VOUCHING, WATCH_KEY
from outcry.features.notes.client.spending import RECENT_S, TransferRequest
from outcry.features.notes.lib.changes import Basis, largest_loan, rounded_shares, standard_parts
from outcry.features.notes.lib.planning import Intent, Plan, most_at_once, most_for_position, plan
from outcry.features.notes.lib.positions import OwnPosition, new_opening
from outcry.features.notes.lib.records import Kind
from outcry.features.notes.lib.wallet import Wallet
from outcry.primitives.notes import cover
from outcry.primitives.notes.operations import POSITION_SALT_BYTES
from outcry.privacy.statements import Position

WATCH_KEY_DEADLINE_S: Final = 30.0  # for validators to make one; then E193
VOUCHING_DEADLINE_S: Final = VOUCHING_MS_MAX / 1_000 + 10


@dataclass(frozen=True)
class LoanPosition:
    """A wallet's `number`th position. Amounts are units, of the lent token but for the `pledges`.

    Its `health_percent` is None without a debt; below 100 it is liquidated. `borrowable` is what it
    could borrow more now. If it `is_exposed`, everybody can read it, for ever.
    """

    number: int
    pledges: dict[str, int]
    worth: int
    debt: int
    health_percent: int | None
    borrowable: int
    liquidations: int
    is_exposed: bool


class Borrower(GoalRunner):
    """A shielded wallet's borrowing methods.

    You can omit `position` if the wallet has only one. Methods that change a position are safe to
    retry. They raise the same errors as `pay`, as well as `NoLoans`, `NoSuchPosition`,
    `AmountUnfit`, `NotCovered` and `Overtaken`. If the note tree is full, the fee for `pledge` and
    `take_out` includes the surcharge reported by `Viewer.loans`, and `fee_max` limits the total.
    """

    async def positions(self) -> list[LoanPosition]:
        """Return the wallet's loan positions, valued at the last reliable oracle prices.

        Errors: `NoLoans`.
        """
        loans = await self._viewer.loans()
        async with self._looking() as wallet:
            return [self._shown(own, loans) for own in wallet.positions()]

    async def open_position(
        self, *, fee_token: str | None = None, fee_max: Amount | None = None
    ) -> LoanPosition:
        """Open an empty loan position.

        Validators can read the position, but cannot identify its owner. The fee is paid from notes
        of `fee_token`, which defaults to a collateral token or the lent token.

        Errors: any error from `pay`; `NoLoans`, `NotOpened`.
        """
        self._owner()
        token = await self._fee_token(fee_token)
        relayers = self._relayers_for(token, fee_max)
        salt = os.urandom(POSITION_SALT_BYTES)
        opening = new_opening(self._viewing, await self._watch_key(), salt)

        async def intent(fee: int) -> Intent:
            await self._check_fee(token, fee)
            return Intent(token, 0, opening, token)

        async def opened() -> OwnPosition | None:
            async with self._holdings.newest() as wallet:
                return next((one for one in wallet.positions() if one.began_as(opening)), None)

        async with self._turn:
            await self._send_unnoted(TransferRequest(relayers, intent))
        self._progress(VOUCHING, 0, 0)
        if (own := await poll(opened, VOUCHING_DEADLINE_S)) is None:
            raise NotOpened("too few validators have vouched for the position; repeat it later")
        return self._shown(own, await self._viewer.loans())

    async def add_collateral(
        self,
        token: str,
        amount: Amount,
        *,
        position: int | None = None,
        fee_max: Amount | None = None,
    ) -> Dealt:
        """Add an amount of collateral, or "all", from notes to a position.

        Only the token is public. The fee is charged in addition to the amount. An
        undercollateralized position accepts only an amount that makes it healthy again.
        """
        return await self._move(token, amount, 1, position, fee_max)

    pledge = add_collateral

    async def take_out(
        self,
        token: str,
        amount: Amount,
        *,
        position: int | None = None,
        fee_max: Amount | None = None,
    ) -> Dealt:
        """Withdraw an amount of collateral, or "all", from a position into a note.

        The fee is deducted from the amount.
        """
        return await self._move(token, amount, -1, position, fee_max)

    async def borrow(
        self, amount: Amount, *, position: int | None = None, fee_max: Amount | None = None
    ) -> Dealt:
        """Borrow approximately `amount` of the lent token, and receive it as notes.

        The amount is rounded to three significant digits and split into standard denominations,
        which are public. Fees are deducted from it.

        Errors: `LendersShort`.
        """
        return await self._owe(amount, 1, position, fee_max)

    async def repay(
        self, amount: Amount, *, position: int | None = None, fee_max: Amount | None = None
    ) -> Dealt:
        """Repay approximately `amount`, or "all", from notes.

        The amount is rounded and split as in `borrow`, and fees are charged in addition to it. An
        undercollateralized position accepts only a repayment that makes it healthy again.
        """
        return await self._owe(amount, -1, position, fee_max)

    # Opening

    async def _watch_key(self) -> bytes:
        """Wait for the validators' watch key and return it.

        Errors: `NotOpened`.
        """

        async def ask() -> str | None:
            loans = await self._viewer.loans()
            if loans.watch_key is None and not loans.lenders.supply:
                raise NotOpened("nobody has lent yet; somebody must run: outcry lend AMOUNT")
            self._progress(WATCH_KEY, 0, 0)
            return loans.watch_key

        if (key := await poll(ask, WATCH_KEY_DEADLINE_S)) is None:
            raise NotOpened("validators have no watch key at present")
        return bytes.fromhex(key.removeprefix("0x"))

    async def _fee_token(self, symbol: str | None) -> int:
        terms = terms_or_refusal(self._viewer.genesis)
        if symbol is not None:
            return find_token(self._viewer.genesis, symbol)[0]
        async with self._holdings.newest() as wallet:
            held, fees = wallet.balances(), self._holdings.view.tokens
        rich = (token for token in terms.collateral if held.get(token, 0) > 2 * fees[token].fee)
        return next(rich, terms.token)

    async def _check_fee(self, token: int, fee: int) -> None:
        """Raise `NotesTooSmall` if the wallet's notes cannot pay the fee."""
        async with self._holdings.newest(RECENT_S) as wallet:
            held = most_at_once(wallet.notes(), token)
        if held < fee:
            symbol = self._viewer.genesis.exchange.tokens[token].symbol
            raise NotesTooSmall(
                f"the fee is {self._text(token, fee)}, and your notes can pay "
                f"{self._text(token, held)}; add some with: outcry private shield AMOUNT {symbol}"
            )

    # Collateral

    async def _move(
        self, symbol: str, amount: Amount, sign: int, number: int | None, fee_max: Amount | None
    ) -> Dealt:
        token = find_collateral(self._viewer.genesis, symbol)
        slot = terms_or_refusal(self._viewer.genesis).collateral.index(token)

        async def surcharge() -> int:
            asset = (await self._viewer.loans()).pledges[slot]
            return asset.add_surcharge if sign > 0 else asset.take_out_surcharge

        units, relayers = self._units(token, amount), self._relayers_for(token, fee_max, surcharge)
        number = await self._number(number)

        def size(state: PlanningState) -> int:
            wallet, fee = state.wallet, state.fee
            if sign > 0:
                limit = most_for_position(wallet.notes(), token, fee)
                return self._within(wallet, token, units, limit)
            held = _chosen(wallet, number).now.pledges[slot]
            if not held:
                raise AmountUnfit(f"the position holds no {symbol.upper()}; see outcry loan list")
            if not fee < (units or held) <= held:
                raise AmountUnfit(
                    f"the position holds {self._text(token, held)}, and the fee is "
                    f"{self._text(token, fee)}; take out an amount in between"
                )
            return units or held

        def step(state: PlanningState, left: int) -> Plan:
            (before, basis), change = _standing(state, number), sign * left
            collateral = [held + change * (at == slot) for at, held in enumerate(before.pledges)]
            if basis.spare(replace(before, pledges=collateral), is_relief=sign > 0) < 0:
                free = self._text(token, basis.removable(before, slot))
                raise _not_covered(basis, is_relief=sign > 0, most=f"take out at most {free}")
            return plan(
                state.wallet.notes(), basis.move_collateral(before, token, slot, change), state.fee
            )

        aim = Aim(Kind.PLEDGED if sign > 0 else Kind.TAKEN_OUT, token, number, units)
        return await self._pursue(Strategy(aim, relayers, self._viewer.loans, size, step))

    # Debts

    async def _owe(
        self, amount: Amount, sign: int, number: int | None, fee_max: Amount | None
    ) -> Dealt:
        terms = terms_or_refusal(self._viewer.genesis)
        token, units = terms.token, self._units(terms.token, amount)
        relayers, number = self._relayers_for(token, fee_max), await self._number(number)

        def size(state: PlanningState) -> int:
            return (self._loan if sign > 0 else self._repayable)(state, number, units)

        def step(state: PlanningState, left: int) -> Plan:
            before, basis = _standing(state, number)
            shares = sign * cover.largest_standard(left, terms.dollar)
            self._check_debt(before, basis, shares)
            return plan(state.wallet.notes(), basis.borrow(before, token, shares), state.fee)

        aim = Aim(Kind.BORROWED if sign > 0 else Kind.REPAID, token, number, units)
        signed_size = await self._by_signed_lenders(size)
        return await self._pursue(Strategy(aim, relayers, self._viewer.loans, signed_size, step))

    def _loan(self, state: PlanningState, number: int, units: int | None) -> int:
        """The shares for a loan of so much. Errors: `AmountUnfit`, `NotCovered`, `LendersShort`."""
        terms = terms_or_refusal(self._viewer.genesis)
        (before, basis), cash = _standing(state, number), state.loans.lenders.cash
        shares = rounded_shares(units or 0, basis.index, terms.dollar)
        if not shares:
            least = self._text(terms.token, cover.up(terms.dollar * basis.index, cover.ONE))
            raise AmountUnfit(f"a loan is {least} or more; name its amount")
        self._check_debt(before, basis, shares)
        if cover.debt_units(shares, basis.index) > cash:
            free = self._text(terms.token, cash)
            raise LendersShort(f"the lenders have only {free} left; {LendersShort.advice}")
        return shares

    def _repayable(self, state: PlanningState, number: int, units: int | None) -> int:
        """The shares for a repayment of so much. Errors: `AmountUnfit`, `NotesTooSmall`."""
        terms = terms_or_refusal(self._viewer.genesis)
        (before, basis), wallet, fee = _standing(state, number), state.wallet, state.fee
        if not before.debt:
            raise AmountUnfit("the position owes nothing; for its collateral: outcry loan take-out")
        owed = -cover.debt_units(-before.debt, basis.later)
        shares = min(before.debt, rounded_shares(units or 0, basis.index, terms.dollar))
        if units is None or owed <= units < owed + terms.dollar:
            shares = before.debt
        if not shares or (units or 0) >= owed + terms.dollar:
            raise AmountUnfit(
                f"it takes {self._text(terms.token, owed)} to repay the position; repay a dollar "
                "or more of that, or all"
            )
        parts = list(standard_parts(shares, terms.dollar))
        due = -sum(cover.debt_units(-part, basis.later) for part in parts)
        limit = most_for_position(wallet.notes(), terms.token, fee) - fee * (len(parts) - 1)
        self._within(wallet, terms.token, due, max(0, limit))
        return shares

    def _check_debt(self, before: Position, basis: Basis, shares: int) -> None:
        """Raise `NotCovered` if the collateral would not cover the changed debt."""
        if shares > 0 and not any(before.pledges):
            raise NotCovered("the position is empty; add collateral first: outcry loan add")
        if basis.spare(replace(before, debt=before.debt + shares), is_relief=shares < 0) < 0:
            token = terms_or_refusal(self._viewer.genesis).token
            free = self._text(token, self._borrowable(before, basis))
            raise _not_covered(basis, is_relief=shares < 0, most=f"borrow at most {free}")

    # Both

    async def _number(self, number: int | None) -> int:
        """That of the position which is meant. Errors: `OnlyViewing`, `NoSuchPosition`."""
        self._owner()
        async with self._holdings.newest() as wallet:
            return _chosen(wallet, number).number

    def _borrowable(self, position: Position, basis: Basis) -> int:
        """An amount that `borrow` takes, after its rounding."""
        dollar = terms_or_refusal(self._viewer.genesis).dollar
        return largest_loan(basis.borrowable(position), basis.index, dollar)

    def _shown(self, own: OwnPosition, loans: LoansView) -> LoanPosition:
        now, quote = own.now, quote_in(loans)
        slots = zip(loans.pledges, now.pledges, strict=False)
        tokens = self._viewer.genesis.exchange.tokens
        return LoanPosition(
            number=own.number,
            pledges={tokens[asset.token].symbol: units for asset, units in slots if units},
            worth=cover.worth(now.pledges, quote.prices) // cover.ONE,
            debt=-cover.debt_units(-now.debt, quote.index),
            health_percent=health_percent(now, quote),
            borrowable=self._borrowable(now, _basis(loans)),
            liquidations=own.liquidations,
            is_exposed=own.is_exposed,
        )


def _basis(loans: LoansView) -> Basis:
    is_good = all(asset.is_good for asset in loans.pledges)
    return Basis.of(quote_in(loans), is_good, [asset.backs_loans for asset in loans.pledges])


def _standing(state: PlanningState, number: int) -> tuple[Position, Basis]:
    """A position as it is, and what a proof for it is made for."""
    return _chosen(state.wallet, number).now, _basis(state.loans)


def _chosen(wallet: Wallet, number: int | None) -> OwnPosition:
    """Return the position with this number, or the wallet's only position.

    Errors: `NoSuchPosition`.
    """
    found = wallet.positions()
    if not found:
        raise NoSuchPosition("the wallet has no position; open one with: outcry loan open")
    if number is None and len(found) > 1:
        raise NoSuchPosition(f"the wallet has {len(found)} positions; {NoSuchPosition.advice}")
    if number is not None and not 1 <= number <= len(found):
        raise NoSuchPosition(f"the wallet has no position {number}; {NoSuchPosition.advice}")
    return found[(number or 1) - 1]


def _not_covered(basis: Basis, *, is_relief: bool, most: str) -> NotCovered:
    if is_relief:
        return NotCovered(
            "the position is weak, and would stay so; add or repay more in one step, which is one "
            "note, or 1, 2 or 5 times a power of ten"
        )
    if not basis.is_good:
        wait = "wait until outcry lend status shows one"
        step = f"{most}, or {wait}" if any(basis.backing) else wait
        return NotCovered(f"some collateral has no good price now; {step}")
    return NotCovered(
        f"the debt would be above {cover.BORROWING_PERCENT}% of the collateral; "
        f"{most}, or add collateral"
    )
