"""Contracts, positions and margin accounts, valued in units of the margin's token.

    value        cash + Σ (size · mark - cost) - funding due       never below 0 after a block
    equity       value + collateral at its mark, less the haircut
    maintenance  half of the initial margin of its positions       with less equity: liquidated

A lot at one tick is whole units, and marks are whole ticks. So profits and losses cancel exactly,
and no rounding moves money between accounts.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.risk_limits import RiskLimits, limits_for

if TYPE_CHECKING:
    from outcry.exchange.matching.book import Book
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.money.valuation import Valuation
    from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
    from outcry.features.perpetuals.rules.terms import Terms

INSTALMENTS: Final = 480  # in which the funding of eight hours is paid
SCALE: Final = PPM * INSTALMENTS  # funding is counted in 1/N of a unit
_ROUND_UP: Final = SCALE - 1  # the first carry: payers are rounded up, receivers down, once
_TWICE: Final = 2 * PPM


def up(dividend: int, divisor: int) -> int:
    """Their quotient, rounded up."""
    return -(-dividend // divisor)


class Contract:
    """One perpetual market, and the sums over all positions in it.

    lot_worth  of one lot at the mark
    is_good    whether that mark is the `index`, which is the last one that was reported
    funding    what a long lot has paid since the beginning, in parts of a unit; `drift` adds up
               the instalments without their signs
    pot        funding that was paid and is not received yet; of it, `dust` parts of a unit were
               left by positions that have ended, and nobody will receive them
    fee_ppm    the highest rate that an order can pay
    open_lots  of all long positions
    holders    the margins with a position here, in no order that may matter
    posted     lots of its asset in all margins, as collateral
    """

    __slots__ = (
        "_clearing",
        "book",
        "cap_ppm",
        "drift",
        "dust",
        "fee_ppm",
        "first_ppm",
        "first_units",
        "funding",
        "holders",
        "index",
        "is_good",
        "lot_worth",
        "mark",
        "number",
        "open_lots",
        "posted",
        "pot",
        "terms",
        "tick_units",
    )

    def __init__(self, terms: Terms, book: Book, clearing: Clearinghouse) -> None:
        self._clearing: Final = clearing
        self.terms = terms
        self.book: Final = book
        self.number: Final[int] = book.market
        self.tick_units: Final[int] = book.tick_units
        self.first_ppm = self.fee_ppm = 0
        self.cap_ppm = PPM
        self.first_units: Final[int] = terms.tiers[1][0]
        self.mark = self.index = self.lot_worth = 0
        self.is_good = False
        self.funding = self.drift = self.pot = self.dust = 0
        self.open_lots = self.posted = 0
        self.holders: Final[dict[Margin, Position]] = {}
        self.set_terms(terms)

    def set_terms(self, terms: Terms) -> None:
        """Apply these fees and margins from now on."""
        self.terms, self.first_ppm = terms, terms.tiers[0][1]
        self.fee_ppm = max(terms.market.maker_ppm, terms.market.taker_ppm)

    def limits(self) -> RiskLimits | None:
        """Return the present limits on its open interest; None before the first mark."""
        clearing = self._clearing
        if not self.lot_worth:
            return None
        markets = len(clearing.contracts)
        return limits_for(
            clearing.insured, markets, self.terms.dollar, self.lot_worth, self.cap_ppm
        )

    def tiered(self, notional: int) -> int:
        """The initial margin of a position of this value, in millionths of a unit.

        A rate holds only for what is beyond its bound, so nothing jumps.
        """
        if notional <= self.first_units:
            return notional * self.first_ppm
        total = before = 0
        for bound, ppm in self.terms.tiers:
            if notional <= bound:
                break
            total += (notional - bound) * (ppm - before)
            before = ppm
        return total

    def maintenance(self, notional: int) -> int:
        """That of a position of this value, rounded up."""
        return -(-self.tiered(notional) // _TWICE)

    def backing(self, worth: int) -> int:
        """What collateral of this worth counts as, rounded down."""
        collateral = self.terms.collateral
        return 0 if collateral is None else worth * (PPM - collateral.haircut_ppm) // PPM


class Position:
    """A position of `size` lots, short below 0, which were traded for `cost`, with the same sign.

    Its funding is settled up to the contract's sum `paid`, but for a `carry` of less than a unit.
    Since it was opened it has `realised` so much profit, and `received` so much funding.
    """

    __slots__ = ("carry", "cost", "paid", "realised", "received", "size")

    def __init__(self, paid: int) -> None:
        self.size = self.cost = self.realised = self.received = 0
        self.paid = paid
        self.carry = _ROUND_UP

    def copy(self) -> Position:
        other = Position(self.paid)
        other.size, other.cost, other.carry = self.size, self.cost, self.carry
        other.realised, other.received = self.realised, self.received
        return other

    def due(self, funding: int) -> int:
        """What it has to pay when its contract's sum is `funding`; below 0 it receives."""
        return (self.carry + self.size * (funding - self.paid)) // SCALE

    @property
    def overpaid(self) -> int:
        """The parts of a unit that rounding has cost it."""
        return _ROUND_UP - self.carry


class Margin:
    """One account's margin: its cash, collateral and positions.

    `cash` is below 0 only while profits outweigh it.

    posted    lots of collateral, by the contract that prices it
    leverage  where the owner has chosen one
    reducing  the numbers of its reduce-only orders in the books, and of some that have ended
    forced    the number of the order that liquidates it, or did
    isolated  the only contract that it may trade, if there is such
    counted   cash less costs when conservation was last checked
    stamp     tells its newest alarms from older ones
    """

    __slots__ = (
        "account",
        "cash",
        "counted",
        "forced",
        "index",
        "isolated",
        "leverage",
        "positions",
        "posted",
        "reducing",
        "stamp",
    )

    def __init__(self, account: Account) -> None:
        self.account: Final = account
        self.index: Final[int] = account.index
        self.cash = self.counted = self.forced = self.stamp = 0
        self.positions: dict[Contract, Position] = {}
        self.posted: dict[Contract, int] = {}
        self.leverage: dict[Contract, int] = {}
        self.reducing: set[int] = set()
        self.isolated: Contract | None = None

    def copy(self) -> Margin:
        """One on which to try trades and moves of cash; it shares all else with this one."""
        other = Margin(self.account)
        other.cash, other.forced, other.isolated = self.cash, self.forced, self.isolated
        other.positions = {contract: held.copy() for contract, held in self.positions.items()}
        other.posted, other.leverage, other.reducing = self.posted, self.leverage, self.reducing
        return other

    # ---- what it has, and needs ---------------------------------------------------------------

    def size(self, contract: Contract) -> int:
        """That of its position, 0 without one."""
        position = self.positions.get(contract)
        return 0 if position is None else position.size

    def closable(self, contract: Contract, direction: int) -> int:
        """The lots that a purchase (`direction` 1) or a sale (-1) can close."""
        return max(0, -direction * self.size(contract))

    def standing(self) -> tuple[int, int]:
        """Its value, which is what it would have if all positions ended at their marks, and its
        maintenance margin."""
        value, needed = self.cash, 0
        for contract, position in self.positions.items():
            worth = position.size * contract.lot_worth
            value += worth - position.cost
            if position.paid != contract.funding:
                value -= position.due(contract.funding)
            needed += contract.maintenance(abs(worth))
        return value, needed

    def value(self) -> int:
        """Its value as in `standing`, without the work for the maintenance margin."""
        return self.value_and_funding()[0]

    def value_and_funding(self) -> tuple[int, int]:
        """Its value, and the unsettled funding that has been deducted from it."""
        value, due = self.cash, 0
        for contract, position in self.positions.items():
            value += position.size * contract.lot_worth - position.cost
            if position.paid != contract.funding:
                due += position.due(contract.funding)
        return value - due, due

    def health(self) -> tuple[int, int]:
        """Its equity, and its maintenance margin."""
        value, needed = self.standing()
        return value + self.backing(), needed

    def backing(self) -> int:
        """What its collateral counts as."""
        total = 0
        for contract, lots in self.posted.items():
            total += contract.backing(lots * contract.lot_worth)
        return total

    def profit(self) -> int:
        """The open one of all positions."""
        total = 0
        for contract, position in self.positions.items():
            total += position.size * contract.lot_worth - position.cost
        return total

    def notional(self) -> int:
        """The value of all positions, long and short alike."""
        total = 0
        for contract, position in self.positions.items():
            total += abs(position.size) * contract.lot_worth
        return total

    def realisable(self) -> int:
        """Its value without open profit: that counts for nothing until somebody has paid it."""
        return self.value() - max(0, self.profit())

    def contracts(self) -> list[Contract]:
        """Those of its positions, by number."""
        return sorted(self.positions, key=lambda contract: contract.number)

    # ---- what changes it ----------------------------------------------------------------------

    def settle(self, contract: Contract) -> int:
        """Pay the funding that a position owes; that, below 0 if it receives."""
        position = self.positions.get(contract)
        if position is None:
            return 0
        owed = position.carry + position.size * (contract.funding - position.paid)
        due, position.carry, position.paid = owed // SCALE, owed % SCALE, contract.funding
        position.received -= due
        self.cash -= due
        return due

    def trade(self, contract: Contract, lots: int, price: int) -> int:
        """Buy lots, below 0 sell them, for a position that is settled; the profit realised.

        Closed lots release their part of the cost, rounded up. The last one releases the rest, so
        closing in parts realises exactly what closing at once does.
        """
        position, per_lot, realised = self.positions.get(contract), price * contract.tick_units, 0
        if position is not None and position.size * lots < 0:
            closed = -position.size if abs(lots) > abs(position.size) else lots
            released = up(position.cost * abs(closed), abs(position.size))
            realised = -closed * per_lot - released
            self.cash += realised
            position.realised += realised
            position.cost -= released
            position.size += closed
            lots -= closed
            if not position.size:
                del self.positions[contract]
                position = None
        if lots:
            if position is None:
                position = self.positions[contract] = Position(contract.funding)
            position.size += lots
            position.cost += lots * per_lot
        return realised


def position_holders(margins: dict[Account, Margin]) -> list[Account]:
    """Return the accounts that have a position."""
    return [account for account, margin in margins.items() if margin.positions]


def add_plain_margins(
    valuation: Valuation, margins: dict[Account, Margin], token: int, insurance: Account
) -> tuple[list[Account], int]:
    """Add what the margins hold to a valuation, and read each position only once.

    Return the accounts that were left out because their value is below 0, and the funding that all
    positions owe. The insurance's account is left out as well, because it also holds the pots.
    """
    others: list[Account] = []
    unsettled = 0
    for account, units in valuation.items():
        margin = margins.get(account)
        if margin is None:
            continue
        value, due = margin.value_and_funding()
        unsettled += due
        if account is insurance:
            continue
        if value < 0:
            others.append(account)
        else:
            units[token] += value
            for contract, lots in margin.posted.items():
                if (collateral := contract.terms.collateral) is not None:
                    units[collateral.token] += lots * collateral.lot_units
    return others, unsettled


def settled_pot(contract: Contract) -> int:
    """Return what would be in a contract's pot if everybody's funding was settled."""
    pot = contract.pot
    for position in contract.holders.values():
        pot += position.due(contract.funding)
    return pot
