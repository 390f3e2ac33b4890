"""The rounds of `outcry portfolio rebalance`: finish open swaps, plan, ask, swap and report."""

import sys
from contextlib import nullcontext, redirect_stdout
from dataclasses import dataclass
from fractions import Fraction
from functools import partial

from outcry.cli.output import confirm, print_json, print_rows, progress, say
from outcry.cli.routing import reports
from outcry.cli.routing.bot import print_event
from outcry.cli.routing.connecting import open_routing
from outcry.cli.routing.portfolio_options import PortfolioOptions
from outcry.cli.routing.reports import Fields, money, rounded
from outcry.cli.routing.swapping import check_filled, followed
from outcry.client import Wallet
from outcry.client.amounts import ppm_or_zero
from outcry.client.evm.chain import COIN
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.primitives.text.human_text import harmless
from outcry.routing import Swap
from outcry.routing.bots.faults import WeightsMissed
from outcry.routing.bots.rounds import repeat
from outcry.routing.intent import SLIPPAGE_PPM_MAX
from outcry.routing.portfolio import PortfolioAsset, PortfolioRebalancer, drift, read_weights

_COLUMNS = {
    "held": "held>",
    "free_on_outcry": "free on Outcry>",
    "value": "value>",
    "percent": "%>",
    "target_percent": "target %>",
}


async def keep_weights(options: PortfolioOptions, wallet: Wallet, weights: str) -> None:
    """Run one round, or watch. Errors: `AlreadyRunning`, `SwapIncomplete`, `WeightsMissed`."""
    threshold = Fraction(ppm_or_zero(options.threshold, PPM), PPM)
    ppm_or_zero(options.slippage, SLIPPAGE_PPM_MAX)
    async with open_routing(options, wallet, needs_node=True) as routing:
        targets = read_weights(weights, routing.tokens)
        reserve = routing.tokens.at(COIN).units(options.gas_reserve)
        rebalancer = PortfolioRebalancer(routing, targets, threshold, options.slippage, reserve)
        rounds = _Rounds(rebalancer, options, is_approved=options.yes)
        async with nullcontext() if options.dry_run else routing.records.lock("portfolio"):
            if options.watch:
                report = partial(print_event, as_json=options.as_json)
                await repeat(rounds.run, options.every, options.rounds, report)
            else:
                await rounds.run()


@dataclass
class _Rounds:
    rebalancer: PortfolioRebalancer
    options: PortfolioOptions
    is_approved: bool
    has_shown: bool = False

    async def run(self) -> None:
        rebalancer, routing, options = self.rebalancer, self.rebalancer.routing, self.options
        resumed, swaps = await self._finish_open(), list[Swap]()
        with progress("reading balances and pools"):
            plan = await rebalancer.plan()
        result: Fields = {
            "before": self._rows(plan.assets),
            "plan": [await reports.quote_fields(routing, quote) for quote in plan.quotes],
            "skipped": plan.skipped,
        }
        is_news = bool(plan.quotes or resumed) or not self.has_shown
        if is_news:
            self._show_plan(result)
        if not options.dry_run and (plan.quotes or options.watch):
            if not self.is_approved:
                confirm("Rebalance, and again without asking?" if options.watch else "Rebalance?")
                self.is_approved = True
            for quote in plan.quotes:
                with followed(routing) as tell:
                    swaps.append(self._ended(await rebalancer.swap(quote, tell)))
        after = await rebalancer.assets() if swaps else plan.assets
        result["swaps"] = [reports.swap_fields(routing, swap) for swap in resumed + swaps]
        result["after"] = self._rows(after)
        if is_news and options.as_json:
            if options.watch:
                print_event("round", as_json=True, **result)
            else:
                print_json(result)
        elif swaps:
            _print_assets("After the swaps", result["after"])
        check_filled(*swaps)
        if not options.dry_run and plan.skipped and drift(after) > rebalancer.threshold:
            raise WeightsMissed(f"a weight is off by {float(100 * drift(after)):.2f} points")

    async def _finish_open(self) -> list[Swap]:
        routing, ended = self.rebalancer.routing, []
        for swap_id in self.rebalancer.open_swaps():
            say(f"swap {swap_id} is still open; a plan is only right once it has ended")
            if not self.options.dry_run:
                with followed(routing) as tell:
                    ended.append(self._ended(await routing.resume(swap_id, progress=tell)))
        return ended

    def _ended(self, swap: Swap) -> Swap:
        traded = reports.trade_text(reports.swap_fields(self.rebalancer.routing, swap))
        say(harmless(f"swap {swap.id} has {swap.state}: {swap.reason or traded}"))
        return swap

    def _show_plan(self, result: Fields) -> None:
        self.has_shown = True
        lines = [
            ("swap", f"{reports.trade_text(one)}, at least {rounded(one['get_at_least'])}")
            for one in result["plan"]
        ]
        checks = [one["price_check"] for one in result["plan"]]
        lines += [("warning" if one["is_bad"] else "price", one["text"]) for one in checks]
        lines += [("left out", reason) for reason in result["skipped"]]
        with redirect_stdout(sys.stderr if self.options.as_json else sys.stdout):
            _print_assets("Portfolio", result["before"])
            reports.print_lines(iter(lines or [("swaps", "none are needed")]))

    def _rows(self, assets: list[PortfolioAsset]) -> list[Fields]:
        total = sum(one.value for one in assets)
        return [
            {
                "held": money(one.token, one.held),
                "free_on_outcry": money(one.token, one.on_outcry),
                "value": money(self.rebalancer.unit, round(one.value)),
                "percent": round(float(100 * one.value / total), 2),
                "target_percent": round(float(100 * one.target), 2),
            }
            for one in assets
        ]


def _print_assets(title: str, rows: list[Fields]) -> None:
    amounts = "held", "free_on_outcry", "value"
    print_rows(title, _COLUMNS, [row | {one: rounded(row[one]) for one in amounts} for row in rows])
