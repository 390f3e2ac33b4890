"""A complete config.json with which freqtrade trades live, and contacts only the connector."""

import json
from statistics import mode

from outcry.connector.bots import ccxt
from outcry.connector.bots.target import Target

STAKE_TOKENS = 50  # of each trade, until the user chooses another amount

_PRICING = {"price_side": "other", "use_order_book": True, "order_book_top": 1}


def settings(target: Target) -> str:
    grids = [symbol.grid for symbol in target.symbols]
    stake = mode(grid.quote.symbol for grid in grids)
    quote = f"{stake}:{stake}" if target.is_futures else stake
    pairs = [f"{grid.base.symbol}/{quote}" for grid in grids if grid.quote.symbol == stake]
    config = {
        "dry_run": False,
        "initial_state": "running",
        **({"trading_mode": "futures", "margin_mode": "cross"} if target.is_futures else {}),
        "stake_currency": stake,
        "stake_amount": STAKE_TOKENS,
        "max_open_trades": 1,
        "fee": (target.futures_fees if target.is_futures else target.spot_fees)["taker"],
        "entry_pricing": _PRICING,
        "exit_pricing": _PRICING,
        "unfilledtimeout": {"entry": 1, "exit": 1, "unit": "minutes"},
        "pairlists": [{"method": "StaticPairList"}],
        "exchange": {
            "name": "binance",
            "key": target.credentials.api_key,
            "secret": target.credentials.secret,
            "pair_whitelist": pairs,
            "only_from_ccxt": True,  # or candles would come from Binance's archives
            "ccxt_config": ccxt.configuration(target),
        },
    }
    return json.dumps(config, indent=2)
