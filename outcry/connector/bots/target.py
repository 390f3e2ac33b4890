"""The facts about a connector and its network from which a bot's settings are written."""

from dataclasses import dataclass
from urllib.parse import urlsplit

from outcry.client.faults import ClientFault
from outcry.client.trader import Trader
from outcry.connector.credentials import Credentials
from outcry.connector.symbols import Symbol, Symbols
from outcry.exchange.types.genesis import PPM


class NoMarkets(ClientFault, code="E079"):
    """The network has no open market of the kind for which a bot's settings were requested."""

    advice = "add or leave out --futures, or see the markets in outcry market list"


@dataclass(frozen=True)
class Target:
    """A connector at `address`, which is a host and a port, and the `symbols` that a bot can trade.

    Bots have one "maker" and one "taker" rate for all markets of a kind, so the fees are the
    highest that the account pays. They are empty if there is no such market.
    """

    address: str
    credentials: Credentials
    is_futures: bool
    symbols: list[Symbol]
    spot_fees: dict[str, float]
    futures_fees: dict[str, float]


async def read_target(
    trader: Trader, url: str, credentials: Credentials, *, is_futures: bool
) -> Target:
    """Read the open markets and the account's fee tier. Errors: `NoMarkets`."""
    open_markets = {market.symbol for market in await trader.markets()}
    open_markets |= {view.symbol for view in await trader.perpetuals() if view.state != "ended"}
    spot, futures = (
        [symbol for symbol in Symbols(trader, is_futures=kind) if symbol.market in open_markets]
        for kind in (False, True)
    )
    if not (symbols := futures if is_futures else spot):
        raise NoMarkets(f"this network has no open {'perpetual' if is_futures else 'spot'} market")
    standing = (await trader.account(trader.address)).fees
    fees = _fees(trader, spot, standing.tier if standing else 0), _fees(trader, futures, 0)
    return Target(urlsplit(url).netloc, credentials, is_futures, symbols, *fees)


def _fees(trader: Trader, symbols: list[Symbol], tier: int) -> dict[str, float]:
    if not (rates := [trader.rates(symbol.market)[tier] for symbol in symbols]):
        return {}
    return {
        "maker": max(rate.maker_ppm for rate in rates) / PPM,
        "taker": max(rate.taker_ppm for rate in rates) / PPM,
    }
