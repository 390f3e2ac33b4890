"""Money that goes between an account's wallet and its margin.

Nothing else takes it out of there, and spot trading never looks at it. Beside dollars, margin can
be *collateral*: a token whose mark a perpetual market has, in whole lots. All of it together is
worth no more than the insurance has, which is its last buyer.
"""

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.margin import Contract, Margin, up
from outcry.features.perpetuals.rules.requirements import exposures, staying, without_price
from outcry.features.perpetuals.rules.terms import Collateral
from outcry.features.perpetuals.types.errors import CollateralRefused, MarginBound, PriceUncertain
from outcry.features.perpetuals.types.events import MarginMoved


class Funds:
    """The transfers of money into and out of the margins of a clearing house."""

    def __init__(self, clearing: Clearinghouse) -> None:
        self._clearing = clearing

    def add(self, margin: Margin, token: int, units: int, source: bytes) -> None:
        """Move free units into a margin.

        From: an envelope of the account with scope TRADE.
        Checks: the token can be margin, in such lots; they are free; the insurance could buy them.
        Effects: `MarginMoved`.
        Errors: `CollateralRefused`, `InsufficientFunds`, `PriceUncertain`; then nothing changed.
        """
        clearing = self._clearing
        if token != clearing.token:
            contract, lots = self._lots(token, units)
            if not contract.mark:
                raise PriceUncertain(
                    f"{contract.book.symbol} has no price yet; add dollars instead"
                )
            room = clearing.insured - sum(
                one.posted * one.lot_worth for one in clearing.contracts.values()
            )
            if lots * contract.lot_worth > room:
                raise CollateralRefused(
                    f"the insurance could buy only {max(0, room) // contract.lot_worth} lots of "
                    f"market {contract.number} more; add no more than that, or dollars"
                )
        clearing.context.money.check_free(margin.account, token, units, "the margin")
        self.move(margin, token, units, source)

    def remove(self, margin: Margin, token: int, units: int, source: bytes) -> None:
        """Move units back to the free balance; with 0 all that may leave.

        From: an envelope of the account with scope TRADE.
        Checks: all prices on which its positions depend are good; what has to stay, does.
        Effects: `MarginMoved`.
        Errors: `CollateralRefused`, `PriceUncertain`, `MarginBound`; then nothing changed.
        """
        if token != self._clearing.token:
            self._lots(token, units)
        if margin.positions and (unsure := without_price(margin)) is not None:
            raise PriceUncertain(
                f"no margin leaves while {unsure.book.symbol} has no good price; wait for one, or "
                "close your positions"
            )
        self._clearing.count_orders(margin)
        most = self.withdrawable(margin, token)
        if not most or units > most:
            raise MarginBound(f"{most} units of token {token} may leave; {MarginBound.advice}")
        self.move(margin, token, -(units or most), source)

    def move(self, margin: Margin, token: int, units: int, source: bytes) -> None:
        """Move units into a margin, below 0 out of it, that may go. Effects: `MarginMoved`."""
        clearing = self._clearing
        if token == clearing.token:
            clearing.pay_in(margin, units)
        else:
            contract, collateral = self._priced(token)
            clearing.post(margin, contract, units // collateral.lot_units, margin.account)
        clearing.context.engine.emit(MarginMoved(source, margin.account.address, token, units))

    def release(self, margin: Margin, source: bytes) -> dict[int, int]:
        """Move all out of a margin without positions; the units by token."""
        held = self.holdings(margin)
        for token, units in held.items():
            self.move(margin, token, -units, source)
        return held

    def holdings(self, margin: Margin) -> dict[int, int]:
        """What an account has in its margin, by ascending token; none of it is 0."""
        found = {self._clearing.token: margin.value()}
        for contract, lots in margin.posted.items():
            if (collateral := contract.terms.collateral) is not None:
                found[collateral.token] = lots * collateral.lot_units
        return {token: units for token, units in sorted(found.items()) if units}

    def withdrawable(self, margin: Margin, token: int) -> int:
        """The units of a token that may leave a margin now."""
        cash = margin.realisable()
        if cash < 0 or (margin.positions and without_price(margin) is not None):
            return 0
        needed = staying(margin, exposures(margin, self._clearing.contracts.values()))
        spare = max(0, cash + margin.backing() - needed)
        if token == self._clearing.token:
            return min(cash, spare)
        for contract, lots in margin.posted.items():
            collateral = contract.terms.collateral
            if collateral is not None and collateral.token == token:
                backing = max(0, contract.backing(lots * contract.lot_worth) - spare)
                stay = up(backing * PPM, contract.lot_worth * (PPM - collateral.haircut_ppm))
                return (lots - stay) * collateral.lot_units if spare or not needed else 0
        return 0

    def step(self, token: int) -> int:
        """The units in whose multiples a token moves that is in a margin."""
        return 1 if token == self._clearing.token else self._priced(token)[1].lot_units

    def _lots(self, token: int, units: int) -> tuple[Contract, int]:
        """Convert collateral to whole lots, and return them with the contract that prices it.

        Errors: `CollateralRefused`.
        """
        contract, collateral = self._priced(token)
        lots, rest = divmod(units, collateral.lot_units)
        if rest:
            raise CollateralRefused(
                f"margin moves in steps of {collateral.lot_units} units of token {token}; "
                "move a multiple of that"
            )
        return contract, lots

    def _priced(self, token: int) -> tuple[Contract, Collateral]:
        """Return the contract that prices a collateral token, and its collateral terms.

        Errors: `CollateralRefused`.
        """
        for contract in self._clearing.contracts.values():
            collateral = contract.terms.collateral
            if collateral is not None and collateral.token == token and not contract.book.is_closed:
                return contract, collateral
        raise CollateralRefused(f"token {token} cannot be margin; {CollateralRefused.advice}")
