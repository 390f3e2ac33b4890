"""Mistakes with perpetual futures: twenty that other exchanges have made, and those of accounting.

story            the test of `tests.exchange.perpetuals.test_mistakes` with the same number
any-invariant    one of the invariants in `tests.exchange.perpetuals.books`, in random histories
"""

import inspect
import textwrap
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial
from types import FunctionType

from outcry.exchange.exchange import Exchange
from outcry.exchange.money import shares
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.perpetuals.rules import deleveraging, liquidations, requirements, steps
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.rules.funds import Funds
from outcry.features.perpetuals.rules.guards import Guard
from outcry.features.perpetuals.rules.liquidations import Liquidations
from outcry.features.perpetuals.rules.losses import Losses
from outcry.features.perpetuals.rules.margin import Margin, Position
from outcry.features.perpetuals.rules.markets import PerpetualMarket
from outcry.features.perpetuals.rules.oracle import Oracle
from outcry.features.perpetuals.rules.plan import _recovered
from tests.exchange.perpetual_world import USD, PerpetualWorld
from tests.exchange.perpetuals import test_mistakes
from tests.exchange.perpetuals.books import Broken
from tests.exchange.perpetuals.history import play
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant


@contextmanager
def rewritten(*changes: tuple[FunctionType, str, str]) -> Iterator[None]:
    """(function, old, new): other text in its source, for all who have imported it."""
    with ExitStack() as stack:
        for function, old, new in changes:
            source = textwrap.dedent(inspect.getsource(function))
            assert source.count(old) == 1, f"{old!r} is not once in {function.__qualname__}"
            names, source = dict(function.__globals__), source.replace(old, new)
            exec(f"from __future__ import annotations\n{source}", names)  # noqa: S102
            stack.callback(setattr, function, "__code__", function.__code__)
            function.__code__ = inspect.unwrap(names[function.__name__]).__code__
        yield


class _Calm:
    kind = "perpetuals"

    def calm(self) -> Finding | None:
        """Markets open, and somebody adds margin."""
        PerpetualWorld().trader(USD)
        return None


@dataclass(frozen=True)
class Story(_Calm, BySeed):
    """The tests with a number."""

    mistake: int
    seed: int = 0

    @property
    def place(self) -> str:
        return f"mistake {self.mistake}"

    def run(self) -> Finding | None:
        for name, test in vars(test_mistakes).items():
            try:
                if name.startswith(f"test_{self.mistake:02}_"):
                    test()
            except (AssertionError, StateCorrupt) as error:
                return Finding("story", f"{name}: {error}"[:200])
        return None


@dataclass(frozen=True)
class Histories(_Calm, BySeed):
    """The random history of a seed."""

    seed: int = 0

    def run(self) -> Finding | None:
        try:
            play(self.seed)
        except Broken as broken:
            return Finding("any-invariant", str(broken)[:200])
        return None


_ALL_BUT_PERPETUALS = "in [it for it in hooks.begin_block if it.__self__ is not self.perpetuals]:"
_TAKE_OVER = """other = clearing.of(clearing.insurance)
    clearing.pay_in(other, clearing.insured // 2)
    has = abs(total)"""
_LAST_TRADE = """last = [item for item in self.clearing.contracts.values() if item is self.contract]
    costs = [(held.cost, held.size) for held in last[0].holders.values()][-1:]
    for cost, size in costs:
        reading = Reading(GOOD, cost // (size * self.contract.tick_units), 10**6)
    guard.update(reading,"""
_SPOT_PRICE = """spot = self.account.orders and contract.book.order_entry._engine.books[0].bids.best
        total += contract.backing(lots * (spot.quote_per_lot if spot else contract.lot_worth))"""
_COOLING = """if self._clearing.context.time_ms < vars(self).setdefault("cool", {}).get(margin, 0):
        return True
    self.cool[margin] = self._clearing.context.time_ms + 30_000
    self._withdraw(margin)
    self.losses"""

ELSEWHERE = [  # number, name, the mistake, where, and what is changed
    (1, "debit-before-credit", "A debt has to be paid before the insurance has.", "dYdX 2025",
     (Clearinghouse._move, "self.touch(margin)", "self.touch(margin); _check_solvent(margin)")),
    (2, "no-halt-after-an-outage", "Liquidations go on at once after an outage.", "dYdX 2025",
     (Guard._reason_to_halt, "stood_ms >= OUTAGE_MS_MAX", "False")),
    (2, "outage-taken-for-a-rest", "The network may rest although there are positions.", "own",
     (Perpetuals._needs_prices, "one.holders", "False")),
    (3, "withdrawals-before-liquidations", "Prices are updated after the transactions.",
     "Drift 2022",
     (Exchange.apply, "in hooks.begin_block:", _ALL_BUT_PERPETUALS),
     (Perpetuals.end_block, "if self._isolation.accounts:", "if self.begin_block():")),
    (4, "open-profit-may-leave", "Open profit can be taken out.", "Mango 2022",
     (Funds.withdrawable, "margin.realisable()", "margin.value()")),
    (5, "open-profit-is-free", "Open profit is margin for more positions.", "dYdX 2023",
     (requirements.free, "margin.realisable()", "margin.value()")),
    (5, "no-crowding", "Margin does not rise with the open interest.", "dYdX 2023",
     (requirements.initial, "open_lots is not None", "False")),
    (6, "no-tenth-stays", "All but the initial margin may leave.", "Hyperliquid 2025",
     (requirements.staying, "* STAYING_PPM", "* 0")),
    (7, "insurance-takes-positions", "A common vault takes what nobody wants.", "JELLY 2025",
     (deleveraging.deleverage, "other, has = next(parts)\n    for", f"{_TAKE_OVER}\n    for")),
    (8, "last-trade-as-mark", "The market's own trades make the mark.", "XPL 2025",
     (PerpetualMarket.read, "guard.update(reading,", _LAST_TRADE)),
    (9, "default-first-price", "Without a price the index is one dollar.", "Aster 2025",
     (Oracle.read, "Reading(STALE, 0, part)", "Reading(GOOD, 100_000, part)")),
    (10, "zero-is-a-price", "A report of 0 counts.", "Paradex 2026",
     (Oracle.verdict, "0 < price.ticks", "0 <= price.ticks")),
    (11, "no-staleness", "A report counts for ever.", "Venus 2022",
     (Oracle.verdict, "> AGE_MS_MAX", "< 0")),
    (12, "mean-for-median", "The index is the mean of the reports.", "Pyth 2021",
     (Oracle.read, "median(reports)", "sum(price for price, _ in reports) // len(reports)")),
    (12, "spread-ignored", "It does not matter how far sources are apart.", "Pyth 2021",
     (Oracle.verdict, "price.spread_ppm > SPREAD_PPM_MAX", "False")),
    (13, "two-sources-suffice", "The middle of two sources is a price.", "Synthetix 2019",
     (Oracle.verdict, "self._sources_min", "min(2, self._sources_min)")),
    (14, "collateral-at-own-price", "The own spot book prices collateral.", "Compound 2020",
     (Margin.backing, "total += contract.backing(lots * contract.lot_worth)", _SPOT_PRICE)),
    (15, "deleveraging-keeps-cost", "Who is deleveraged keeps the whole cost.", "GMX 2025",
     (Margin.trade, "up(position.cost * abs(closed), abs(position.size))",
      "position.cost if closed == -position.size else -closed * per_lot")),
    (16, "funding-without-carry", "Parts of a unit are dropped with each payment.", "GMX audit",
     (Margin.settle, "owed % SCALE", "_ROUND_UP")),
    (17, "all-help-or-none", "A liquidation that cannot be filled whole is not.", "Sentiment audit",
     (Liquidations._offer, "if not contract.is_good:",
      "if sum(lots for _, lots in contract.book.bids.depth(99)) < abs(step.lots):")),
    (18, "pause-between-steps", "An account has 30 seconds after each step.", "Percolator",
     (Liquidations._sell_off, "self._withdraw(margin)\n    self.losses", _COOLING)),
    (19, "one-queue-of-winners", "Deleveraging knows no classes.", "October 2025",
     (deleveraging._parts, "classes[rank]", "classes[0]")),
    (20, "liquidation-at-an-old-index", "Liquidators trade at the last index.", "Levana 2023",
     (Perpetuals._update, "self.liquidations.withdraw()", "pass"),
     (Liquidations.run, "self._withdraw(margin)", "pass"),
     (Liquidations._sell_off, "self._withdraw(margin)\n    self.losses", "self.losses")),
]  # fmt: skip

ACCOUNTING = [  # name, the mistake, and what is changed
    ("funding-rounded-for-payers", "Funding is rounded in favour of those who pay.",
     (Position.__init__, "= _ROUND_UP", "= 0")),
    ("funding-from-before", "A new position owes funding from before it.",
     (Margin.trade, "Position(contract.funding)", "Position(0)")),
    ("closing-keeps-cost", "Closing leaves the cost as it was.",
     (Margin.trade, "position.cost -= released", "pass")),
    ("trades-unjudged", "A resting order is not looked at again when it trades.",
     (requirements.objection, "old, new =", "return ''\n    old, new =")),
    ("closing-unjudged", "Who only closes is not checked.",
     (requirements.objection, "equity, (had,", "return ''\n    equity, (had,")),
    ("insurance-overdrawn", "The insurance pays more than it has.",
     (Losses._insure, "min(debt, clearing.insured)", "debt")),
    ("indivisible-units-lost", "A share forgets the units that do not divide.",
     (shares.spread, "if left and", "if False and")),
    ("takers-get-all-equity", "Liquidators get all equity of what they take.",
     (steps.next_step, "carried // 2", "2 * carried")),
    ("discount-always-whole", "A liquidation's discount is always 5%.",
     (steps.next_step, "min(carried // 2,", "min(10**30,")),
    ("collateral-never-sold", "A loss beyond the cash stays, if collateral covers it.",
     (liquidations._is_weak, "value < 0 or ", "")),
    ("debt-forgotten", "Nobody pays what a bankrupt cannot.",
     (Losses.pay, "debts[cause] += debt", "pass")),
    ("deleveraging-one-side", "Deleveraging closes one side only.",
     (deleveraging.deleverage, "clearing.fill(other,", "(other,")),
    ("fee-taken-twice", "A fee is taken twice, and kept once.",
     (Clearinghouse._charge, "credit(margin, -fee)", "credit(margin, -2 * fee)")),
    ("recovered-but-liquidated", "A liquidation goes on after its account has recovered.",
     (_recovered, "equity < needed and ", "")),
]  # fmt: skip

MUTANTS = [
    *(
        Mutant(name, mistake, source, partial(rewritten, *changes), Story(number), "story")
        for number, name, mistake, source, *changes in ELSEWHERE
    ),
    *(
        Mutant(name, mistake, "own", partial(rewritten, *changes), Histories(), "any-invariant")
        for name, mistake, *changes in ACCOUNTING
    ),
]
