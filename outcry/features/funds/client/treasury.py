"""The treasury's allocations and proposals to rebalance, and their transactions for signers."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise
from math import log, sqrt
from typing import TYPE_CHECKING, Final

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import AmountOffGrid
from outcry.exchange.types.actions import Action, Lifetime, Place, SelfTrade, Side
from outcry.features.amm.client.viewer import SLIPPAGE_PPM_MAX
from outcry.features.funds.client.faults import NoRebalancing
from outcry.features.funds.client.sizes import read_standard
from outcry.features.funds.types.actions import Allocate
from outcry.features.funds.types.errors import NotTreasury
from outcry.primitives.liquidity.arithmetic import PPM, ceil_div

if TYPE_CHECKING:
    from outcry.answers.markets import CandleView
    from outcry.client.viewer import Viewer
    from outcry.exchange.types.genesis import Market
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.features.funds.types.responses import TreasuryView

WEEK_HOURS: Final = 168  # so many hourly candles give the volatility
BAND_DEVIATIONS: Final = 2  # of a week's price, which the ratio may follow without an order
BAND_PPM_MIN: Final = 20_000  # to either side of the target, however calm the market is
BAND_PPM_MAX: Final = 200_000

_WEEK_MS: Final = WEEK_HOURS * 3_600_000


@dataclass(frozen=True)
class VaultTransaction:
    """An unsigned call of the vault, without value."""

    chain_id: int
    to: str
    data: str


@dataclass(frozen=True)
class RebalanceProposal:
    """The stake token's part of the treasury's value, and an `order` if that is outside its band.

    `volatility_ppm` is the standard deviation of the market's price over a week.
    """

    market: str
    ratio_ppm: int
    low_ppm: int
    high_ppm: int
    volatility_ppm: int
    order: Place | None


def vault_transaction(genesis: NetworkGenesis, actions: Sequence[Action]) -> VaultTransaction:
    """The call by which its sender's account does these actions."""
    from outcry.client.evm.chain import ACT
    from outcry.client.money import encode_for_vault
    from outcry.primitives.evm.calldata import calldata
    from outcry.primitives.secp256k1 import checksum_address

    data = "0x" + calldata(ACT, encode_for_vault(genesis, actions)).hex()
    return VaultTransaction(genesis.exchange.chain_id, checksum_address(genesis.vault), data)


async def allocation(
    viewer: Viewer, fund: int, shares: Amount, stake: Amount, dollars: Amount
) -> Allocate:
    """The action that reserves these amounts for a queue."""

    def units(amount: Amount, token: int | None) -> int:
        if str(amount).strip() == "0":
            return 0
        if token is None:
            raise AmountOffGrid("this network has no dollar token; allocate stake tokens only")
        return amounts.units(amount, viewer.known_tokens[token])

    held, queue = await viewer.funds.treasury(), (fund, read_standard(shares))
    if held.address is None:
        raise NotTreasury("operators have appointed no treasury")
    return Allocate(*queue, units(stake, held.stake_token), units(dollars, held.dollar_token))


def volatility_ppm(candles: Sequence[CandleView]) -> int:
    """The realized volatility of closing prices, scaled to a week; 0 without two of them."""
    closes = {one.start_ms: log(one.close) for one in candles if one.close > 0}
    variance = sum((after - before) ** 2 for before, after in pairwise(closes.values()))
    return round(PPM * sqrt(variance * _WEEK_MS / (max(closes) - min(closes)))) if variance else 0


def band_around(target_ppm: int, volatility: int) -> tuple[int, int]:
    """The band of the ratio. A price change by x moves a ratio r by about r (1 - r) x."""
    usual = BAND_DEVIATIONS * volatility * target_ppm * (PPM - target_ppm) // PPM**2
    width = min(max(usual, BAND_PPM_MIN), BAND_PPM_MAX)
    return max(0, target_ppm - width), min(PPM, target_ppm + width)


async def propose_rebalance(viewer: Viewer, target: Amount, slippage: Amount) -> RebalanceProposal:
    """Value the treasury with its allocations at the mid price; an order uses only what is free."""
    target_ppm = amounts.ppm_or_zero(target, PPM)
    slippage_ppm = amounts.ppm_or_zero(slippage, SLIPPAGE_PPM_MAX)
    held = await viewer.funds.treasury()
    number, market, bid, ask = await _market_of(viewer, held)
    volatility = volatility_ppm(await viewer.candles(market.symbol, "1h", limit=WEEK_HOURS))
    low, high = band_around(target_ppm, volatility)
    lot_worth = (bid + ask) * market.tick_units // 2
    stake_units = held.stake_units + sum(one.stake_units for one in held.allocations)
    stake = stake_units * lot_worth // market.lot_units
    total = stake + held.dollar_units + sum(one.dollar_units for one in held.allocations)
    ratio = stake * PPM // total if total else target_ppm
    if ratio > target_ppm:
        side, price = Side.SELL, ceil_div(bid * (PPM - slippage_ppm), PPM)
        free_lots = held.stake_units // market.lot_units
    else:
        side, price = Side.BUY, ask * (PPM + slippage_ppm) // PPM
        free_lots = held.dollar_units // (price * market.tick_units)
    lots, order = min(free_lots, abs(stake - total * target_ppm // PPM) // lot_worth), None
    if lots and not low <= ratio <= high:
        order = Place(number, side, price, lots, Lifetime.IOC, SelfTrade.CANCEL_RESTING, "")
    return RebalanceProposal(market.symbol, ratio, low, high, volatility, order)


async def _market_of(viewer: Viewer, held: TreasuryView) -> tuple[int, Market, int, int]:
    """The first market of the treasury's tokens: its number, itself, its bid and its ask."""
    if held.address is None:
        raise NoRebalancing("operators have appointed no treasury")
    founded = range(len(viewer.genesis.exchange.markets))  # a later one's terms are a node's word
    for pool in await viewer.liquidity.pools():
        number, market = viewer._known.find(pool.market)
        is_pair = (market.base, market.quote) == (held.stake_token, held.dollar_token)
        if is_pair and number in founded and pool.bid and pool.ask and not pool.halted:
            return number, market, pool.bid, pool.ask
    raise NoRebalancing("no market of the genesis has a bid and an ask for the stake token")
