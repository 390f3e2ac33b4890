"""A shielded wallet as a lender: it turns notes of the lent token into shares, and back."""

from dataclasses import dataclass

from outcry.client.amounts import Amount
from outcry.features.loans.client.viewer import terms_or_refusal
from outcry.features.loans.types.errors import LendersShort, LendersWait
from outcry.features.loans.types.responses import LoansView
from outcry.features.notes.client.faults import AmountUnfit
from outcry.features.notes.client.goals import Aim, Dealt, GoalRunner, PlanningState, Strategy
from outcry.features.notes.client.spending import TransferRequest
from outcry.features.notes.lib.planning import Intent, Plan, Step, notes_to_redeem
from outcry.features.notes.lib.records import Kind, Note
from outcry.primitives.notes.cover import up
from outcry.primitives.notes.operations import Conversion


@dataclass(frozen=True)
class LentBalance:
    """A wallet's `shares` of the lending pool, and their current value in `units`."""

    shares: int
    units: int


class Lender(GoalRunner):
    """A shielded wallet's lending methods."""

    async def lent(self) -> LentBalance:
        """Return the wallet's lending shares, and their value including interest.

        Errors: `NoLoans`.
        """
        loans = await self._viewer.loans()
        async with self._looking() as wallet:
            shares = wallet.balances().get(loans.shares, 0)
        return LentBalance(shares, loans.lenders.units_for(shares))

    async def lend(self, amount: Amount, *, fee_max: Amount | None = None) -> Dealt:
        """Lend an amount, or "all", from your notes of the lent token.

        The amount is public, but the lender is not. The fee is charged in addition to the amount.
        Like `pay`, this call is safe to retry.

        Errors: any error from `pay`; `NoLoans`, `LendersWait`, `AmountUnfit`.
        """
        terms = terms_or_refusal(self._viewer.genesis)
        token, operation = terms.token, Conversion(terms.shares)
        units, relayers = self._units(token, amount), self._relayers_for(token, fee_max)
        self._owner()

        async def intent(fee: int) -> Intent:
            loans, covered = await self._calm_loans(), await self._covered(token, units, fee)
            if not loans.lenders.supply and covered <= terms.dollar:
                first = self._text(token, terms.dollar)
                raise AmountUnfit(f"the first lender gives up {first}; lend more than that")
            if covered <= fee:
                cost = self._text(token, fee)
                raise AmountUnfit(f"to redeem it would cost {cost}; lend more than that")
            return Intent(token, covered, operation, token)

        async with self._turn:
            wanted = Intent(token, units or 0, operation, token)
            sent = await self._send_once(TransferRequest(relayers, intent), wanted)
        return Dealt([sent.movement], sent.fees, sent.begun_ms)

    async def redeem(self, amount: Amount, *, fee_max: Amount | None = None) -> Dealt:
        """Redeem lending shares worth `amount`, or "all", for a note of the lent token.

        The fee is deducted from the proceeds, so shares worth no more than the fee are not
        redeemed. This call is safe to retry.

        Errors: any error from `lend`; `LendersShort` if too much is lent out; `Overtaken`.
        """
        terms = terms_or_refusal(self._viewer.genesis)
        token, units = terms.token, self._units(terms.token, amount)

        def size(state: PlanningState) -> int:
            lenders = state.loans.lenders
            held = sum(note.units for note in _worth_a_fee(state))
            shares = held if units is None else up(units * lenders.supply, max(1, lenders.value))
            self._check_redemption(state, shares, held)
            return shares

        def step(state: PlanningState, left: int) -> Plan | None:
            notes = notes_to_redeem(_worth_a_fee(state), left, state.tried)
            shares, fee = min(left, sum(note.units for note in notes)), state.fee
            if state.loans.lenders.units_for(shares) <= fee:
                return None
            intent = Intent(terms.shares, shares, Conversion(token), token)
            return Plan(Step(terms.shares, [note.place for note in notes], fee, intent), 1, fee)

        aim, relayers = Aim(Kind.REDEEMED, token, 0, units), self._relayers_for(token, fee_max)
        signed_size = await self._by_signed_lenders(size)
        return await self._pursue(Strategy(aim, relayers, self._calm_loans, signed_size, step))

    async def _calm_loans(self) -> LoansView:
        """Return the state of the lending pool, provided that lending is not suspended.

        Errors: `LendersWait`, raised early to avoid merging notes needlessly.
        """
        loans = await self._viewer.loans()
        if loans.is_selling:
            raise LendersWait(f"seized collateral is on sale; {LendersWait.advice}")
        if not loans.are_lenders_waiting:
            return loans
        if loans.lenders.owed and not all(asset.is_good for asset in loans.pledges):
            raise LendersWait(f"collateral has no good price now; {LendersWait.advice}")
        raise LendersWait(f"another round may follow in seconds; {LendersWait.advice}")

    def _check_redemption(self, state: PlanningState, shares: int, held: int) -> None:
        """Check that the wallet can redeem this many shares.

        Errors: `AmountUnfit`, `LendersShort`.
        """
        token, lenders, fee = state.loans.token, state.loans.lenders, state.fee
        units, own = lenders.units_for(shares), self._text(token, lenders.units_for(held))
        if not state.wallet.notes(state.loans.shares):
            raise AmountUnfit("you have lent nothing; to lend: outcry lend AMOUNT")
        if not held:
            raise AmountUnfit(
                f"the fee is {self._text(token, fee)}, and no note of your shares is worth more; "
                "leave them, or try a cheaper relayer"
            )
        if shares > held or units <= fee:
            raise AmountUnfit(
                f"your shares are worth {own}, and the fee is {self._text(token, fee)}; redeem an "
                "amount in between, or all"
            )
        if units > lenders.cash:
            free = self._text(token, lenders.cash)
            raise LendersShort(f"only {free} are not lent out; {LendersShort.advice}")


def _worth_a_fee(state: PlanningState) -> list[Note]:
    """The notes of shares but for the tiny ones, which anybody can give to a wallet.

    One that was tried stays, whatever has become of the fee.
    """
    lenders, notes = state.loans.lenders, state.wallet.notes(state.loans.shares)
    return [
        note
        for note in notes
        if lenders.units_for(note.units) > state.fee or note.place in state.tried
    ]
