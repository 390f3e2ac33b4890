"""How much of an account one step of a liquidation closes, and at what price.

    x         2·mm·(mm - equity) / (2·mm - equity)     the maintenance margin that has to go
    lots      those that need x, at least a tenth of the position and 1,000 dollars
    discount  5% of their value, and no more than half of the equity that they carry

Lots carry the part of the equity that is their part of the maintenance margin. As the taker gets no
more than half of it, every step leaves the account healthier, however small it is.
"""

from typing import Final, NamedTuple

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.margin import Contract, Margin, up

DISCOUNT_PPM_MAX: Final = 50_000  # of the value of what is taken over
STEP_DOLLARS_MIN: Final = 1_000  # so much is closed at once, if the position has it,
STEP_PARTS_MAX: Final = 10  # and 1/N of it
STEPS_PER_POSITION_MAX: Final = 300  # more than it takes to close the largest one in such parts


class Step(NamedTuple):
    """A liquidation step: buy `lots` of a contract, below 0 sell them, at `price` or better."""

    contract: Contract
    lots: int
    price: int


def next_step(margin: Margin) -> Step | None:
    """In the market that needs most of its maintenance margin; None if it has enough of that.

    Markets without a good price are left alone, unless the account has less than nothing: else the
    values in a rollup block would not add up.
    """
    equity, needed = margin.health()
    shares = {
        contract: contract.tiered(abs(margin.size(contract)) * contract.lot_worth)
        for contract in margin.contracts()
        if contract.is_good or equity < 0
    }
    if equity >= needed or not shares:
        return None
    contract = max(shares, key=shares.__getitem__)
    size, share, worth = margin.size(contract), shares[contract], contract.lot_worth
    excess = up(2 * needed * (needed - equity), 2 * needed - equity)
    least = max(up(abs(size), STEP_PARTS_MAX), up(STEP_DOLLARS_MIN * contract.terms.dollar, worth))
    lots = min(abs(size), max(up(abs(size) * 2 * PPM * excess, share), least))
    freed = share - contract.tiered((abs(size) - lots) * worth)
    carried = max(0, equity) * freed // (2 * PPM * needed)
    discount = min(carried // 2, lots * worth * DISCOUNT_PPM_MAX // PPM)
    ticks = discount // (lots * contract.tick_units)
    if size > 0:
        return Step(contract, -lots, contract.mark - ticks)
    return Step(contract, lots, contract.mark + ticks)


def is_hopeless(margin: Margin) -> bool:
    """Whether it cannot wait for a taker: it has less than a third of its maintenance margin."""
    equity, needed = margin.health()
    return 3 * equity < needed
