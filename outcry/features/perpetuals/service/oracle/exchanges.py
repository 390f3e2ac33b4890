"""The exchanges that a validator can ask for prices in US dollars, all without a key.

source = EXCHANGES["kraken"](["BTC", "ETH"], now_ms)
"""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from datetime import datetime

import msgspec

from outcry.features.perpetuals.service.oracle.bulk import BulkTicker, Rows, RowsByPair
from outcry.features.perpetuals.service.oracle.tickers import Ticker, Top, Unusable, decoded

_ROWS = msgspec.json.Decoder(Rows)


class Bitfinex(BulkTicker):
    """Bitfinex's top of book, where asks have negative amounts, or all its tickers.

    The book allows 240 requests a minute, but the general rules say 90 at most, and block an
    address for a minute: https://docs.bitfinex.com/reference/rest-public-book,
    https://docs.bitfinex.com/docs/requirements-and-limitations
    Tickers allow 30: https://docs.bitfinex.com/reference/rest-public-tickers
    """

    name = "bitfinex"
    base_url = "https://api-pub.bitfinex.com"
    requests_per_minute = 90
    too_often = ("ERR_RATE_LIMIT", "ratelimit")
    blocked_ms = 60_000
    bulk_path = "/v2/tickers?symbols=ALL"
    bulk_requests_per_minute = 30
    symbols: Mapping[str, str] = {
        "ALGO": "ALG",
        "ATOM": "ATO",
        "BCH": "BCHN",
        "DASH": "DSH",
        "IOTA": "IOT",
        "MANA": "MNA",
        "QTUM": "QTM",
        "USDC": "UDC",
        "USDT": "UST",
    }

    def pair(self, asset: str) -> str:
        if asset in self.symbols.values():
            return ""  # here that symbol means another asset
        symbol = self.symbols.get(asset, asset)
        return f"t{symbol}USD" if len(symbol) == 3 else f"t{symbol}:USD"

    def tops(self, body: bytes, pairs: set[str]) -> Iterator[tuple[str, Top]]:
        for row in _ROWS.decode(body):
            match decoded(row):
                case [str(pair), bid, bought, ask, sold, *_] if pair in pairs:
                    yield pair, Top(bid, ask, (bought, sold))

    def path(self, asset: str) -> str:
        return f"/v2/book/{self.pair(asset)}/P0?len=1"

    def top(self, answer: object, _asset: str) -> Top | None:
        match answer:
            case [[bid, _, bought, *_], [ask, _, sold, *_]]:
                if str(sold).startswith("-") and not str(bought).startswith("-"):
                    return Top(bid, ask, (bought, sold))
        return None

    def refusal(self, answer: object) -> str:
        match answer:
            case ["error", _, str(said)] | {"error": str(said)}:
                return said
        return ""


class Bitstamp(BulkTicker):
    """Bitstamp's ticker, which has the second in which it was made, and no sizes.

    400 requests a second, and 10,000 in ten minutes: https://www.bitstamp.net/api/
    """

    name = "bitstamp"
    base_url = "https://www.bitstamp.net"
    requests_per_minute = bulk_requests_per_minute = 1_000
    too_often = ("400.002", "400.067", "400.068")
    bulk_path = "/api/v2/ticker/"

    def pair(self, asset: str) -> str:
        return f"{asset}/USD"

    def tops(self, body: bytes, pairs: set[str]) -> Iterator[tuple[str, Top]]:
        for row in _ROWS.decode(body):
            match ticker := decoded(row):
                case {"pair": str(pair)} | {"market": str(pair)} if pair in pairs:
                    if top := self.top(ticker, pair):
                        yield pair, top

    def path(self, asset: str) -> str:
        return f"/api/v2/ticker/{asset.lower()}usd/"

    def top(self, answer: object, _asset: str) -> Top | None:
        match answer:
            case {"bid": bid, "ask": ask, "timestamp": str(second), **rest}:
                with suppress(ValueError):
                    time_ms = int(second) * 1_000 + 999
                    return Top(bid, ask, time_ms=time_ms, volume=rest.get("volume"))
        return None

    def refusal(self, answer: object) -> str:
        match answer:
            case {"response_code": str(code), **rest}:
                return f"{code} {rest.get('response_explanation', '')}".strip()
            case {"status": "error", "reason": str(said)} | {"message": str(said)}:
                return said
        return ""


class Coinbase(Ticker):
    """The top of the book of Coinbase Exchange; its ticker has the time of the last trade.

    10 requests a second: https://docs.cdp.coinbase.com/exchange/rest-api/rate-limits
    """

    name = "coinbase"
    base_url = "https://api.exchange.coinbase.com"
    stablecoins = ("USDT",)
    requests_per_minute = 600

    def path(self, asset: str) -> str:
        return f"/products/{asset}-USD/book?level=1"

    def top(self, answer: object, asset: str) -> Top | None:
        match answer:
            case {"auction_mode": True}:
                raise Unusable(f"its book of {asset} is in an auction")
            case {"bids": [[bid, *bought], *_], "asks": [[ask, *sold], *_], "time": str(time)}:
                with suppress(ValueError):
                    time_ms = round(datetime.fromisoformat(time).timestamp() * 1_000)
                    return Top(bid, ask, (bought, sold), time_ms)
        return None

    def refusal(self, answer: object) -> str:
        match answer:
            case {"message": str(said)}:
                return said
        return ""


class _CryptoComResult(msgspec.Struct):
    data: Rows


class _CryptoComTickers(msgspec.Struct):
    result: _CryptoComResult


class CryptoCom(BulkTicker):
    """The top of the book of Crypto.com Exchange, or all its tickers, which have no sizes.

    100 requests a second:
    https://exchange-developer.crypto.com/exchange/v1/docs/api/rest-common-api-reference
    """

    name = "cryptocom"
    base_url = "https://api.crypto.com"
    stablecoins = ("USDT",)
    requests_per_minute = bulk_requests_per_minute = 6_000
    bulk_path = "/exchange/v1/public/get-tickers"

    def pair(self, asset: str) -> str:
        return f"{asset}_USD"

    def tops(self, body: bytes, pairs: set[str]) -> Iterator[tuple[str, Top]]:
        for row in msgspec.json.decode(body, type=_CryptoComTickers).result.data:
            match decoded(row):
                case {"i": str(pair), "b": bid, "k": ask, "t": time, "v": volume} if pair in pairs:
                    with suppress(ValueError):
                        yield pair, Top(bid, ask, time_ms=int(str(time)), volume=volume)

    def path(self, asset: str) -> str:
        return f"/exchange/v1/public/get-book?instrument_name={asset}_USD&depth=1"

    def top(self, answer: object, _asset: str) -> Top | None:
        match answer:
            case {"result": {"data": [book]}}:
                match book:
                    case {"bids": [[bid, *bought], *_], "asks": [[ask, *sold], *_], **rest}:
                        with suppress(ValueError):
                            time_ms = int(str(rest["t"])) if "t" in rest else None
                            return Top(bid, ask, (bought, sold), time_ms)
        return None

    def refusal(self, answer: object) -> str:
        match answer:
            case {"code": int(code) | str(code), **rest} if str(code) != "0":
                return f"{code} {rest.get('message', '')}".strip()
        return ""


class Gemini(Ticker):
    """The top of Gemini's book, whose timestamps are documented as dummy values.

    120 requests a minute: https://developer.gemini.com/rate-limit. With the 60 that it recommends,
    the quotes of two assets would often be too old.
    """

    name = "gemini"
    base_url = "https://api.gemini.com"
    requests_per_minute = 120

    def path(self, asset: str) -> str:
        return f"/v1/book/{asset.lower()}usd?limit_bids=1&limit_asks=1"

    def top(self, answer: object, _asset: str) -> Top | None:
        match answer:
            case {"bids": [{"price": bid, **bought}, *_], "asks": [{"price": ask, **sold}, *_]}:
                return Top(bid, ask, (bought.get("amount"), sold.get("amount")))
        return None

    def refusal(self, answer: object) -> str:
        match answer:
            case {"result": "error", "reason": str(said)}:
                return said
        return ""


class _KrakenTickers(msgspec.Struct):
    result: RowsByPair


class Kraken(BulkTicker):
    """Kraken's tickers of all assets in one request. Errors come with status 200.

    1 request a second: https://support.kraken.com/articles/206548367-what-are-the-api-rate-limits-
    """

    name = "kraken"
    base_url = "https://api.kraken.com"
    requests_per_minute = bulk_requests_per_minute = 60
    bulk_path = "/0/public/Ticker"
    too_often = ("Too many requests", "Rate limit exceeded", "Throttled")
    pairs: Mapping[str, str] = {
        "BTC": "XXBTZUSD",
        "DOGE": "XDGUSD",
        "USDT": "USDTZUSD",
        **{old: f"X{old}ZUSD" for old in ("ETC", "ETH", "LTC", "MLN", "XLM", "XMR", "XRP", "ZEC")},
    }

    def pair(self, asset: str) -> str:
        return self.pairs.get(asset, f"{asset}USD")

    def tops(self, body: bytes, pairs: set[str]) -> Iterator[tuple[str, Top]]:
        rows = msgspec.json.decode(body, type=_KrakenTickers).result
        for pair in pairs & rows.keys():
            if top := self._top_of(decoded(rows[pair])):
                yield pair, top

    def path(self, asset: str) -> str:
        # One unknown pair fails the whole request, and stablecoins get delisted.
        together = [asset] if asset in self.stablecoins else self.assets
        return "/0/public/Ticker?pair=" + ",".join(map(self.pair, together))

    def top(self, answer: object, asset: str) -> Top | None:
        match answer:
            case {"result": dict(tickers)}:
                return self._top_of(tickers.get(self.pair(asset)))
        return None

    def _top_of(self, ticker: object) -> Top | None:
        match ticker:
            case {"b": [bid, *bought], "a": [ask, *sold]}:
                return Top(bid, ask, (bought, sold))
        return None

    def refusal(self, answer: object) -> str:
        match answer:
            case {"error": [str(said), *_]} if not said.startswith("W"):  # that is a warning
                return said
        return ""


EXCHANGES: Mapping[str, type[Ticker]] = {
    kind.name: kind for kind in (Bitfinex, Bitstamp, Coinbase, CryptoCom, Gemini, Kraken)
}
