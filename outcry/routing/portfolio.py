"""Brings a wallet's money on Outcry and on the chain to target weights.

A plan follows from the balances alone. So once the swaps of an earlier run have ended, a new plan
repeats nothing. Neither a balance nor a price rests on a node's word.
"""

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from itertools import product
from secrets import token_hex
from typing import Literal, NamedTuple

from outcry.client.amounts import ppm_or_zero
from outcry.client.evm.chain import COIN
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.primitives.text.wording import quoted
from outcry.routing import faults
from outcry.routing.bots.faults import InvalidWeights
from outcry.routing.chain import to_hex
from outcry.routing.execution.controller import SwapProgress
from outcry.routing.execution.swap import Swap
from outcry.routing.intent import Intent
from outcry.routing.quoting import SwapQuote
from outcry.routing.session import Routing
from outcry.routing.tokens import ChainToken, TokenList
from outcry.routing.venues.base import OUTCRY

GAS_PERCENT_MAX = 2  # of what a swap buys; a swap whose gas costs more is left out
SWAP_PPM_MIN = 100  # of the portfolio's value; smaller swaps are not planned
ROUNDING_PPM_MAX = 1_000  # by which weights may miss 100%, as three times 33.3 does
SWAP_S = 180  # the time that each swap has

_ID_PREFIX = "rebalance-"
_WEIGHT = re.compile(r"([^\s=:,;]+)\s*[=:]\s*(\d*[.,]?\d+)\s*%?(?:[\s,;]+|$)")
_UNFIT = faults.BalanceTooLow, faults.LimitExceeded, faults.NoLiquidity, faults.SimulationFailed


class PortfolioAsset(NamedTuple):
    """The units of a token that are `held`, and those of them that each place can sell."""

    token: ChainToken
    target: Fraction
    price: Fraction
    held: int
    on_chain: int
    on_outcry: int

    @property
    def value(self) -> Fraction:
        """In units of the token that prices are in."""
        return self.held * self.price


class PlannedSwap(NamedTuple):
    """A sale of `amount` units, and the money that may pay for it."""

    sell: ChainToken
    buy: ChainToken
    amount: int
    place: Literal["any", "chain", "outcry"]


class PortfolioPlan(NamedTuple):
    """The assets now, the swaps to make, and why others are left out."""

    assets: list[PortfolioAsset]
    quotes: list[SwapQuote]
    skipped: list[str]


def read_weights(text: str, tokens: TokenList) -> dict[ChainToken, Fraction]:
    """The shares in "ETH=60 USD=40". Errors: `InvalidWeights`, `TokenNotListed`."""
    if rest := _WEIGHT.sub("", text).strip():
        raise InvalidWeights(f"{quoted(rest)} is not a token with a weight")
    found = [(tokens.find(name), ppm_or_zero(part, PPM)) for name, part in _WEIGHT.findall(text)]
    if len({tokens.pooled(token) for token, _ in found}) < max(2, len(found)):
        raise InvalidWeights("a portfolio needs two or more tokens, all different")
    total = sum(ppm for _, ppm in found)
    if abs(total - PPM) > ROUNDING_PPM_MAX:
        raise InvalidWeights(f"the weights add up to {100 * total / PPM:g}%, not to 100%")
    return {token: Fraction(ppm, total) for token, ppm in found}


def drift(assets: Sequence[PortfolioAsset]) -> Fraction:
    """The largest distance between a share and its target."""
    total = sum(one.value for one in assets)
    return max(abs(one.value / total - one.target) for one in assets)


def plan_swaps(
    assets: Sequence[PortfolioAsset], traded_on_outcry: Collection[ChainToken]
) -> list[PlannedSwap]:
    """Swaps from the largest surpluses to the largest deficits.

    Tokens that Outcry does not trade are bought first, while there is money on the chain.
    """
    total, swaps = sum(one.value for one in assets), list[PlannedSwap]()
    surplus = {one: one.value - total * one.target for one in assets}
    funds = {one: (one.on_chain, one.on_outcry) for one in assets}
    buyers = sorted(assets, key=lambda one: (one.token in traded_on_outcry, surplus[one]))
    for buy, sell in product(buyers, sorted(assets, key=lambda one: -surplus[one])):
        wanted = max(0, min(surplus[sell], -surplus[buy]) // sell.price)
        has_market = sell.token in traded_on_outcry and buy.token in traded_on_outcry
        chain = min(wanted, funds[sell][0])
        outcry = min(wanted - chain, funds[sell][1] * has_market)
        funds[sell] = funds[sell][0] - chain, funds[sell][1] - outcry
        is_chain_enough = surplus[sell] // sell.price <= chain + funds[sell][0]
        surplus[sell] -= (chain + outcry) * sell.price
        surplus[buy] += (chain + outcry) * sell.price
        parts = (
            PlannedSwap(sell.token, buy.token, chain, "any" if is_chain_enough else "chain"),
            PlannedSwap(sell.token, buy.token, outcry, "outcry"),
        )
        swaps += [one for one in parts if one.amount * sell.price * PPM >= total * SWAP_PPM_MIN]
    return swaps


def after_impact(assets: Sequence[PortfolioAsset], swap: PlannedSwap, impact_ppm: int) -> int:
    """The amount that is enough, because the swap moves the price by about twice its impact.

    That shifts the weights, too. The whole amount would overshoot, and a later plan trade it back.
    """
    by_token, total = {one.token: one for one in assets}, sum(one.value for one in assets)
    sell, buy = by_token[swap.sell], by_token[swap.buy]
    exposed = total * sell.target * buy.target / (sell.target + buy.target) / sell.price
    return max(1, swap.amount**2 // (swap.amount + exposed * 2 * max(0, impact_ppm) / PPM))


def out_of_reach(
    assets: Sequence[PortfolioAsset], swaps: Sequence[PlannedSwap]
) -> dict[ChainToken, int]:
    """The surpluses that these swaps leave, if they are more than swaps too small to plan."""
    total, found = sum(one.value for one in assets), {}
    for asset in assets:
        sold = sum(swap.amount for swap in swaps if swap.sell == asset.token)
        left = asset.held - sold - total * asset.target // asset.price
        if left * asset.price * PPM > total * SWAP_PPM_MIN * len(assets):
            found[asset.token] = left
    return found


@dataclass(frozen=True)
class PortfolioRebalancer:
    """Plans and makes the swaps. `gas_reserve` wei of the main address are no part of any plan."""

    routing: Routing
    targets: Mapping[ChainToken, Fraction]
    threshold: Fraction
    slippage_percent: str
    gas_reserve: int

    @property
    def unit(self) -> ChainToken:
        """The token that prices are in: the first dollar, if there is one."""
        return min(self.targets, key=lambda token: "USD" not in token.symbol)

    def open_swaps(self) -> list[str]:
        """The ids of the swaps that have to end before a plan is right."""
        ids = [one for one in self.routing.records.names("swaps") if one.startswith(_ID_PREFIX)]
        return [one for one in ids if self.routing.status(one).state == "open"]

    async def plan(self) -> PortfolioPlan:
        """Quote and simulate the swaps, if the drift is beyond the threshold."""
        plan = PortfolioPlan(await self.assets(), [], [])
        if drift(plan.assets) > self.threshold:
            swaps = plan_swaps(plan.assets, self._traded_on_outcry())
            plan.skipped.extend(
                f"{token.text(units)} are in orders, at other addresses, or without a market on "
                "Outcry; bring them to the main address"
                for token, units in out_of_reach(plan.assets, swaps).items()
            )
            for swap in swaps:
                try:
                    plan.quotes.append(await self._quote(plan.assets, swap))
                except _UNFIT as fault:
                    what = f"{swap.sell.text(swap.amount)} for {swap.buy.symbol}"
                    plan.skipped.append(f"{what}: {fault} ({fault.code})")
        return plan

    async def swap(self, quote: SwapQuote, progress: SwapProgress) -> Swap:
        """Carry out a quote of a plan."""
        return await self.routing.swap(quote, swap_id=_ID_PREFIX + token_hex(4), progress=progress)

    async def assets(self) -> list[PortfolioAsset]:
        """The balances and prices. Errors: `BalanceTooLow`, `NoLiquidity`."""
        routing, assets, deposits = self.routing, [], await self._deposits()
        balances = await routing.wallets.balances(self.targets, await routing.chain.head())
        for token, target in self.targets.items():
            if not (price := await routing.price(token, self.unit)):
                raise faults.NoLiquidity(
                    f"{token.symbol} has no price in {self.unit.symbol}; leave one of them out"
                )
            main, *others = (held.get(token, 0) for held in balances.values())
            main = max(0, main - self.gas_reserve) if token.address == COIN else main
            free, reserved = deposits.get(routing.tokens.pooled(token), (0, 0))
            held = main + sum(others) + free + reserved
            assets.append(PortfolioAsset(token, target, Fraction(price), held, main, free))
        if not any(one.held for one in assets):
            raise faults.BalanceTooLow(
                "the wallet has none of these tokens; name those that it has"
            )
        return assets

    async def _quote(self, assets: Sequence[PortfolioAsset], swap: PlannedSwap) -> SwapQuote:
        outside = tuple(name for name in self.routing.reader.venues if name != OUTCRY)
        intent = Intent(
            swap.sell.decimal(swap.amount),
            to_hex(swap.sell.address),
            to_hex(swap.buy.address),
            slippage_percent=self.slippage_percent,
            within_s=SWAP_S,
            venues={"any": (), "chain": outside, "outcry": (OUTCRY,)}[swap.place],
        )
        quote = await self.routing.quote(intent)
        if (amount := after_impact(assets, swap, quote.impact_ppm)) < swap.amount:
            quote = await self.routing.quote(replace(intent, amount=swap.sell.decimal(amount)))
        if quote.needs_approvals:  # it would trade the Safe's money, and never reach the target
            raise faults.LimitExceeded("it needs the Safe's approvals; make it with outcry swap")
        if (quote.gas_cost or 0) * 100 > quote.route.bought * GAS_PERCENT_MAX:
            raise faults.LimitExceeded(f"gas takes over {GAS_PERCENT_MAX}%; wait for lower fees")
        await self.routing.dry_run(quote)
        return quote

    def _contracts(self) -> dict[int, tuple[bytes, int]]:
        """The pooled address and the scale of each token of Outcry."""
        trader, wrapped = self.routing.trader, self.routing.tokens.wrapped
        return {
            number: (wrapped if one.address == COIN else one.address, one.scale)
            for number, one in (trader.known_tokens.contracts.items() if trader else ())
        }

    def _traded_on_outcry(self) -> list[ChainToken]:
        trader, contracts = self.routing.trader, self._contracts()
        markets = trader._known.spot_markets().values() if trader else ()
        traded = {contracts[number][0] for one in markets for number in (one.base, one.quote)}
        return [token for token in self.targets if self.routing.tokens.pooled(token) in traded]

    async def _deposits(self) -> dict[bytes, tuple[int, int]]:
        """The free and the reserved money on Outcry, in units of the chain.

        No proof shows that an account is missing, so the wallet remembers having seen it.
        Errors: `AccountUnproven`.
        """
        if (trader := self.routing.trader) is None:
            return {}
        records, seen = self.routing.records, f"accounts/{trader.network.hex()}"
        read = trader._proofs.existing if records.has(seen) else trader._proofs.account
        if (account := await read(trader.address)) is None:
            return {}
        if not records.has(seen):
            records.put(seen, record=True)
        found = {}
        for number, (address, scale) in self._contracts().items():
            free = sum(account.free[number : number + 1])
            found[address] = free * scale, (account.units(number) - free) * scale
        return found
