"""What a sandwich takes from a trade with a liquidity pool, by the pool's own matching code.

The attacker buys as much as the victim's limit allows, and sells it right after the victim's trade.
A lost race costs nothing here, which favours the attacker.
"""

from bisect import bisect_left
from dataclasses import dataclass

from outcry.devnet.lab.attacks.rules import OURS, THEMIS
from outcry.devnet.lab.attacks.table import blind, reading
from outcry.devnet.lab.attacks.trials import Counts
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX, PPM
from outcry.primitives.liquidity.curve import Curve
from outcry.primitives.liquidity.lots import FINE, NO_KEY, Quoter, Sweep

DOLLAR = 10**6  # in units; a lot has as many, and costs a dollar at first
POOL_LOTS = 1_000_000  # and as many dollars, over all prices
VICTIM_LOTS = 20_000
SLIPPAGE_PPM = 10_000
POOL_FEE_PPM, TAKER_PPM = 3_000, 2_000


@dataclass(frozen=True, slots=True)
class Sandwich:
    """An attacker's `share` of won races, 0 to 1, and the mean dollars of one attempt."""

    attacker: str
    share: float
    profit: float
    victim_loss: float


def sandwiches_of(counts: Counts) -> list[Sandwich]:
    """The takings under Outcry's rule for places, with open and with sealed orders."""
    lots = largest_front_run(VICTIM_LOTS, SLIPPAGE_PPM)
    right, wrong = takings(lots, VICTIM_LOTS), takings(lots, -VICTIM_LOTS)
    guessed = (right[0] + wrong[0]) / 2, (right[1] + wrong[1]) / 2
    race = blind(counts, "sandwich", OURS)
    attackers = (
        ("open order: reads it", reading(counts, "sandwich", THEMIS), right),
        ("sealed order: waits to read it", reading(counts, "sandwich", OURS), right),
        ("sealed order: guesses its side", race, guessed),
        ("sealed order: knows it beforehand", race, right),
    )
    return [
        Sandwich(name, cell.share, cell.share * profit, cell.share * loss)
        for name, cell, (profit, loss) in attackers
        if cell is not None
    ]


def largest_front_run(victim_lots: int, slippage_ppm: int) -> int:
    """The most lots after which the victim's purchase is still within its slippage."""
    most = _costs(victim_lots)[0] * (PPM + slippage_ppm) // PPM
    sizes = range(1, POOL_LOTS // 2)
    return bisect_left(sizes, True, key=lambda lots: _costs(lots, victim_lots)[1] > most)


def takings(lots: int, victim_lots: int) -> tuple[float, float]:
    """The attacker's profit after all fees, and the victim's loss, in dollars."""
    front, victim, back = _costs(lots, victim_lots, -lots)
    profit = -back - front - (front - back) * TAKER_PPM // PPM
    return profit / DOLLAR, (victim - _costs(victim_lots)[0]) / DOLLAR


def _costs(*orders: int) -> list[int]:
    """The units that purchases of so many lots cost in turn in a new pool; sales are below 0."""
    curve, costs = Curve(POOL_FEE_PPM), []
    end = POOL_TICKS_MAX // curve.spacing * curve.spacing
    curve.change(-end, end, POOL_LOTS * DOLLAR * FINE)
    for lots in orders:
        sweep = Sweep(Quoter(curve, DOLLAR, 1, lots > 0))
        sweep.take(NO_KEY, abs(lots))
        sweep.commit()
        costs.append(sweep.ticks if lots > 0 else -sweep.ticks)
    return costs
