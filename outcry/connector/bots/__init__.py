"""Settings that point a bot at the connector instead of Binance, with the account's real fees."""

from outcry.client.trader import Trader
from outcry.connector.bots import ccxt, freqtrade, hummingbot, nautilus
from outcry.connector.bots.target import read_target
from outcry.connector.credentials import Credentials

BOTS = {
    "ccxt": ccxt.settings,
    "freqtrade": freqtrade.settings,
    "hummingbot": hummingbot.launcher,
    "nautilus": nautilus.settings,
}


async def settings(
    bot: str, trader: Trader, url: str, credentials: Credentials, *, is_futures: bool
) -> str:
    """Return the file with which one of `BOTS` trades through the connector at `url`.

    Errors: `NoMarkets`.
    """
    return BOTS[bot](await read_target(trader, url, credentials, is_futures=is_futures))
