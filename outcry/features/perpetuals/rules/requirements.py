"""Margin requirements for placing an order, for trading, and for taking money out.

    initial    Σ by market: for the larger of |size + buys| and |size - sells|, by the tiers and the
               owner's leverage, and more where the market is crowded; with what its orders would
               lose at once against the mark, and their fees; at least the gap margin, if one of
               these markets is above the threshold of its `risk_limits`
    free       cash + open losses + collateral - initial
    may leave  what keeps `free`, a tenth of the positions' value, and cash at 0 or above

Reduce-only orders need no margin. Every trade is judged again when it happens, for both sides: the
mark, the account and the open interest may all have changed since an order came to rest.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from typing import Final, TypeAlias

from outcry.exchange.matching.book import Order
from outcry.exchange.types.actions import SIZE_LOTS_MAX, Place, Side
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.margin import Contract, Margin, up
from outcry.features.perpetuals.rules.risk_limits import GAP_PPM

BAND_PPM: Final = 50_000  # no trade is further from the mark
STAYING_PPM: Final = 100_000  # of the value of all positions, when money is taken out
OPEN_INTEREST_UNITS_MAX: Final = 10**16  # of a market; no trade opens more: E248

_BUY: Final = Side.BUY


def direction(side: Side) -> int:
    """By how much one lot changes the size of a position."""
    return 1 if side is Side.BUY else -1


def band(contract: Contract) -> tuple[int, int]:
    """The lowest price at which anybody sells, and the highest at which anybody buys."""
    width = contract.mark * BAND_PPM // PPM
    return contract.mark - width, contract.mark + width


def within_band(contract: Contract, way: int, price: int) -> int:
    """The limit of a purchase (`way` 1) or a sale (-1), but no worse than the band allows."""
    low, high = band(contract)
    return min(price, high) if way > 0 else max(price, low)


def is_beyond_band(contract: Contract, way: int, price: int) -> bool:
    """Whether the band forbids a purchase (`way` 1) or a sale (-1) at this price."""
    return within_band(contract, way, price) != price


@dataclass(slots=True)
class Exposure:
    """The orders of an account in one market, but for reduce-only ones: the lots that they buy and
    sell, and the `cost` of their fees and of what they would lose at once."""

    buys: int = 0
    sells: int = 0
    cost: int = 0

    def count(self, contract: Contract, side: Side, price: int, lots: int, times: int = 1) -> None:
        """Let it have one order more, or with `times` -1 fewer."""
        per_tick, worse = lots * contract.tick_units, price - contract.mark
        if side is _BUY:
            self.buys += times * lots
        else:
            self.sells += times * lots
            worse = -worse
        fee = -(-per_tick * price * contract.fee_ppm // PPM)
        self.cost += times * (fee + worse * per_tick if worse > 0 else fee)

    def count_open(self, contract: Contract, order: Order, times: int = 1) -> None:
        """Count an order that rests in the book, or with `times` -1 take it out of the count."""
        level = order.level
        self.count(contract, level.side.side, level.price, order.remaining, times)

    def opens(self, margin: Margin, contract: Contract, side: Side) -> bool:
        """Whether the orders of a side would do more than close the position."""
        lots = self.buys if side is Side.BUY else self.sells
        return lots > margin.closable(contract, direction(side))


Exposures: TypeAlias = dict[Contract, Exposure]
_NO_ORDERS: Final = Exposure()


def margined_orders(margin: Margin, contract: Contract) -> list[Order]:
    """The open orders of an account in a market that are not reduce-only."""
    orders = margin.account.orders.get(contract.number, {})
    return [order for number, order in orders.items() if number not in margin.reducing]


def exposures(
    margin: Margin, contracts: Iterable[Contract], leaving: Collection[int] = ()
) -> Exposures:
    """Those of an account's open orders, but for those with the numbers that are `leaving`."""
    found: Exposures = {}
    for contract in contracts:
        orders = [
            order for order in margined_orders(margin, contract) if order.number not in leaving
        ]
        if orders:
            found[contract] = exposure = Exposure()
            for order in orders:
                exposure.count_open(contract, order)
    return found


def need(margin: Margin, contract: Contract, lots: int) -> int:
    """The initial margin for this many lots in a market that is not crowded, rounded up."""
    notional = lots * contract.lot_worth
    leverage = margin.leverage.get(contract) or contract.terms.leverage_default
    return max(up(contract.tiered(notional), PPM), up(notional, leverage))


def initial(margin: Margin, orders: Exposures, open_lots: dict[Contract, int] | None) -> int:
    """The initial margin of positions and orders.

    `open_lots` say where the open interest is another than the contract's; with None no market
    counts as crowded, or as above its threshold.
    """
    total = costs = notional = 0
    needs_gap_margin = False
    for contract in margin.positions.keys() | orders.keys():
        size, exposure = margin.size(contract), orders.get(contract, _NO_ORDERS)
        lots = max(abs(size + exposure.buys), abs(size - exposure.sells))
        needed = need(margin, contract, lots)
        total += needed
        costs += exposure.cost
        notional += lots * contract.lot_worth
        if open_lots is not None:
            low, high = contract.terms.crowded
            interest = open_lots.get(contract, contract.open_lots) * contract.lot_worth
            beyond = min(high, max(low, interest)) - low
            total += up((lots * contract.lot_worth - needed) * beyond, high - low)
            needs_gap_margin = needs_gap_margin or is_above_threshold(contract, open_lots)
    if needs_gap_margin:  # in all markets: else a poor price in another one could move it away
        total = max(total, up(notional * GAP_PPM, PPM))
    return total + costs


def is_above_threshold(contract: Contract, open_lots: dict[Contract, int]) -> bool:
    """Whether the traders of a market need the gap margin; see `initial` for `open_lots`."""
    limits = contract.limits()
    return limits is not None and open_lots.get(contract, contract.open_lots) > limits.threshold


def expected_open_lots(margin: Margin, contract: Contract, order: Place) -> dict[Contract, int]:
    """Return the `open_lots` by which a new order is judged.

    With risk limits, the lots that it opens count as new open interest.
    """
    if contract.limits() is None:
        return {}
    opened = max(0, order.size - margin.closable(contract, direction(order.side)))
    return {contract: contract.open_lots + opened}


def gap_margin_note(margin: Margin, orders: Exposures, open_lots: dict[Contract, int]) -> str:
    """Say why an account needs the gap margin; empty if it needs no more than usual."""
    contracts = margin.positions.keys() | orders.keys()
    symbols = sorted(item.book.symbol for item in contracts if is_above_threshold(item, open_lots))
    if not symbols or initial(margin, orders, open_lots) == initial(margin, orders, None):
        return ""
    return (
        f"at this open interest in {symbols[0]}, the insurance fund allows the account a leverage "
        f"of at most {PPM // GAP_PPM}"
    )


def free(margin: Margin, orders: Exposures, open_lots: dict[Contract, int] | None) -> int:
    """What new risk may use; see `initial`."""
    return margin.realisable() + margin.backing() - initial(margin, orders, open_lots)


def staying(margin: Margin, orders: Exposures) -> int:
    """What cash, open losses and collateral have to come to after something was taken out."""
    return max(initial(margin, orders, {}), up(margin.notional() * STAYING_PPM, PPM))


def after_trade(margin: Margin, contract: Contract, lots: int, price: int, fee: int) -> Margin:
    """A copy of a margin that has bought lots, below 0 sold them."""
    after = margin.copy()
    after.settle(contract)
    after.trade(contract, lots, price)
    after.cash -= fee
    return after


def objection(before: Margin, after: Margin, contract: Contract, price: int, open_lots: int) -> str:
    """Why a trade may not leave an account so, as the reason for which its order ends; else empty.

    Who closes must not come nearer to a liquidation once below the maintenance margin: else one
    could sell cheaply to a friend and leave the debt to others. For that reason nobody trades at a
    loss whom a halted market will bring below it.
    """
    old, new = before.size(contract), after.size(contract)
    value, needs = after.standing()
    if (new - old) * (price - contract.mark) > 0:
        coming = coming_loss(after)
        if coming and value + after.backing() - coming < needs:
            return "margin"
    if old * new < 0 or abs(new) > abs(old):
        if is_too_large(contract, new, open_lots) or value < 0:
            return "margin"
        return "" if free(after, {}, {contract: open_lots}) >= 0 else "margin"
    equity, (had, needed) = value + after.backing(), before.health()
    return "" if value >= 0 and (equity >= needs or equity * needed >= had * needs) else "margin"


def coming_loss(margin: Margin) -> int:
    """What an account would lose if the marks that stand still went to their last index."""
    total = 0
    for contract in margin.positions.keys() | margin.posted.keys():
        lots = margin.size(contract) + margin.posted.get(contract, 0)
        total += max(0, lots * (contract.mark - contract.index) * contract.tick_units)
    return total


def without_price(margin: Margin) -> Contract | None:
    """A contract without a good price that counts in an account's equity, if there is one."""
    unsure = [contract for contract in (*margin.positions, *margin.posted) if not contract.is_good]
    return min(unsure, key=lambda contract: contract.number, default=None)


def room_lots(contract: Contract, size: int) -> int:
    """The most lots that can be added to a position of `size` before it `is_too_large`."""
    open_lots_max = (OPEN_INTEREST_UNITS_MAX - 1) // max(contract.lot_worth, 1)
    return max(0, min(SIZE_LOTS_MAX - 1 - size, open_lots_max - contract.open_lots))


def is_too_large(contract: Contract, size: int, open_lots: int) -> bool:
    """Whether no position can grow to this size, or to that open interest."""
    return abs(size) >= SIZE_LOTS_MAX or open_lots * contract.lot_worth >= OPEN_INTEREST_UNITS_MAX
