"""A purse as a lender: it turns notes of the lent token into shares, and back."""

from dataclasses import dataclass

from outcry.answers.loans import LendersView, LoansView
from outcry.client._loans import terms_or_refusal
from outcry.client.amounts import Amount
from outcry.client.notes._goals import Dealt, Pursuer, Pursuit, Reading
from outcry.client.notes._spending import RECENT_S, Wish
from outcry.client.notes.faults import AmountUnfit
from outcry.exchange.types.faults import LendersShort, LendersWait
from outcry.primitives.notes.cover import up
from outcry.primitives.notes.deeds import Conversion
from outcry.privacy.wallet.planning import Intent, most_at_once
from outcry.privacy.wallet.wallet import Wallet


@dataclass(frozen=True)
class LentBalance:
    """A wallet has so many of the lenders' `shares`, which are worth so many `units` at present."""

    shares: int
    units: int


class Lender(Pursuer):
    """What a `Purse` does with the lenders."""

    async def lent(self) -> LentBalance:
        """The wallet's shares, and what they are worth with their interest. Errors: `NoLoans`."""
        loans = await self._viewer.loans()
        async with self._looking() as wallet:
            shares = wallet.balances().get(loans.shares, 0)
        return LentBalance(shares, _units_for(shares, loans.lenders))

    async def lend(self, amount: Amount, *, fee_max: Amount | None = None) -> Dealt:
        """Lend an amount of the lent token, or "all", from notes. Everybody sees the amount, and
        nobody who lends. The fee comes on top. It is safe to repeat, like `pay`.

        Errors: those of `pay`; `NoLoans`, `LendersWait`, `AmountUnfit`.
        """
        terms = terms_or_refusal(self._viewer.genesis)
        token, deed = terms.token, Conversion(terms.shares)
        units, carriers = self._units(token, amount), self._carriers_for(token, fee_max)
        self._owner()

        async def intent(fee: int) -> Intent:
            loans, covered = await self._calm_loans(), await self._covered(token, units, fee)
            if not loans.lenders.supply and covered <= terms.dollar:
                first = self._text(token, terms.dollar)
                raise AmountUnfit(f"the first lender gives up {first}; lend more than that")
            return Intent(token, covered, deed, token)

        async with self._turn:
            wanted = Intent(token, units or 0, deed, token)
            sent = await self._send_once(Wish(carriers, intent), wanted)
        return Dealt([sent.movement], sent.fees, sent.begun_ms)

    async def redeem(self, amount: Amount, *, fee_max: Amount | None = None) -> Dealt:
        """Turn shares that are worth an amount, or "all", into a note of the lent token. The fee
        comes out of that. It is safe to repeat.

        Errors: those of `lend`; `LendersShort` if too much is lent out; `Overtaken`.
        """
        terms = terms_or_refusal(self._viewer.genesis)
        token, units = terms.token, self._units(terms.token, amount)

        def read(wallet: Wallet) -> Reading:
            return Reading(wallet.balances().get(terms.shares, 0))

        async def change(fee: int) -> int:
            lenders = (await self._calm_loans()).lenders
            async with self._holdings.newest(RECENT_S) as wallet:
                held = read(wallet).number
            shares = held if units is None else up(units * lenders.supply, max(1, lenders.value))
            self._check_redemption(token, shares, held, fee, lenders)
            return -shares

        async def step(left: int, _fee: int) -> Intent:
            async with self._holdings.newest(RECENT_S) as wallet:
                shares = min(-left, most_at_once(wallet.notes(), terms.shares))
            return Intent(terms.shares, shares, Conversion(token), token)

        carriers = self._carriers_for(token, fee_max)
        return await self._pursue(Pursuit("shares", f"{units}", carriers, read, change, step))

    async def _calm_loans(self) -> LoansView:
        """Errors: `LendersWait`, before notes are merged for nothing."""
        loans = await self._viewer.loans()
        if loans.is_selling:
            raise LendersWait(f"seized pledges are on sale; {LendersWait.advice}")
        if loans.lenders.owed and not all(pledge.is_good for pledge in loans.pledges):
            raise LendersWait(f"pledges have no good price now; {LendersWait.advice}")
        return loans

    def _check_redemption(
        self, token: int, shares: int, held: int, fee: int, lenders: LendersView
    ) -> None:
        """Errors: `AmountUnfit`, `LendersShort`."""
        units, own = _units_for(shares, lenders), self._text(token, _units_for(held, lenders))
        if not held:
            raise AmountUnfit("you have lent nothing; to lend: outcry lend AMOUNT")
        if shares > held or units <= fee:
            raise AmountUnfit(
                f"your shares are worth {own}, and the fee is {self._text(token, fee)}; redeem an "
                "amount in between, or all"
            )
        if units > lenders.cash:
            free = self._text(token, lenders.cash)
            raise LendersShort(f"only {free} are not lent out; {LendersShort.advice}")


def _units_for(shares: int, lenders: LendersView) -> int:
    return shares * lenders.value // max(1, lenders.supply)
