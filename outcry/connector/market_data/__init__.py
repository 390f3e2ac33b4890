"""The public side of Binance's APIs: markets, books, trades, candles, tickers and funding."""

from outcry.connector.api import Api
from outcry.connector.market_data import books, exchange_info, futures, klines, tickers, trades

API = Api(books.API, exchange_info.API, futures.API, klines.API, tickers.API, trades.API)
