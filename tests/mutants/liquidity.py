"""Mistakes in the rules of liquidity pools, most of which have cost other exchanges money.

pool-story  a test of `tests.features.amm.rules` that tells what the guard is for

Positions have no shares, so the two mistakes about shares are planted in the nearest rule.
"""

from dataclasses import dataclass
from functools import partial

from outcry.exchange.matching.engine import Engine
from outcry.features.amm.rules import deposits
from outcry.features.amm.rules.claims import Position
from outcry.features.amm.rules.cover import net_loss
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.rules.positions import Positions
from outcry.primitives.liquidity.arithmetic import between
from outcry.primitives.liquidity.curve import Curve
from outcry.primitives.liquidity.lots import Quoter
from tests.features.amm.rules import test_matching as matching
from tests.features.amm.rules import test_positions as positions
from tests.features.amm.rules import test_sponsors as sponsors
from tests.features.amm.rules.world import LiquidityWorld
from tests.mutants import notes
from tests.mutants.engines import Finding
from tests.mutants.perpetuals import rewritten
from tests.mutants.registry import Mutant


@dataclass(frozen=True)
class Story(notes.Story):
    """One test, with these arguments."""

    kind = "liquidity"
    arguments: tuple = ()

    def calm(self) -> Finding | None:
        """The network has pools, and nobody provides."""
        LiquidityWorld().wait(1)
        return None

    def run(self) -> Finding | None:
        return self._found("pool-story", partial(self.test, *self.arguments))


STORIES = [  # name, the mistake, where it is known from, the test, and what is changed
    ("bound-passed-alone", "The price ends on a bound, and the liquidity stays.", "KyberSwap 2023",
     Story(positions.test_liquidity_follows_the_price_to_each_side_of_a_bound),
     (Curve.walk, "if after == stop_root else", "if after == stop_root != limit else")),
    ("liquidity-overflows", "A shift overflows, and liquidity is nearly free.", "Cetus 2025",
     Story(positions.test_the_largest_amounts_are_paid_for),
     (between, "ceil_div(product << 96,", "ceil_div((product << 96) % 2**256,")),
    ("removal-rounded-up", "Each removal takes a part of a unit too much.", "Bunni 2025",
     Story(positions.test_liquidity_that_is_split_gets_no_more_than_the_pool_has),
     (Position.principal, "base // FINE, quote // FINE", "-(-base // FINE), -(-quote // FINE)")),
    ("output-rounded-for-trader", "An exact output is rounded for the trader.", "Balancer 2025",
     Story(positions.test_no_round_trip_gains),
     (Quoter.swap, "ceil_div(walk.quote, self.tick)", "walk.quote // self.tick")),
    ("liquidity-just-in-time", "Liquidity for one trade takes its fees.", "Uniswap v3",
     Story(positions.test_liquidity_for_one_trade_earns_nothing),
     (Positions.collect, "self.is_young(position)", "False")),
    ("book-blocks-pool", "Worse orders in the book go before the pool.", "XRP Ledger",
     Story(matching.test_the_split_between_book_and_pool_equals_a_slow_search, arguments=(0,)),
     (Engine._match_pooled, "max(within, sweep.key)", "within")),
    ("reward-rounded-away", "The reward for each liquidity is rounded to zero.", "Osmosis 2024",
     Story(sponsors.test_the_smallest_reward_reaches_the_largest_liquidity),
     (Pool.growth, "(pending << 128) // self.curve.point.liquidity",
      "(pending << 60) // self.curve.point.liquidity << 68")),
    ("gift-inflates-liquidity", "The pools' balance prices a deposit.", "ERC-4626",
     Story(positions.test_a_gift_to_the_pools_changes_no_position),
     (deposits.plan_deposit, "cost, liquidity,",
      "cost, liquidity * quote // (quote + pool.account.wallets[book.quote].free),")),
    ("deposit-at-pushed-price", "A deposit accepts any price.", "Gamma 2024",
     Story(positions.test_nobody_deposits_at_a_pushed_price),
     (deposits._plan_move, "max(lowest, min(highest, start.root))", "start.root")),
    ("cover-at-last-price", "Cover pays the loss at a pushed price.", "own",
     Story(sponsors.test_a_price_that_is_pushed_at_the_end_brings_no_cover),
     (net_loss, "pool.reference_root", "pool.curve.point.root")),
]  # fmt: skip

MUTANTS = [
    Mutant(name, mistake, source, partial(rewritten, change), story, "pool-story")
    for name, mistake, source, story, change in STORIES
]
