"""The markets of a new network, as people write them.

    read_markets(["XOM-USD:auction=1000", "SWIFT:cancels-first"])

There is always one called XOM-USD, and it comes first. Others trade the same tokens by rules of
their own: so one network can show what a rule does.
"""

from collections.abc import Sequence

import msgspec

from outcry.devnet.faults import MarketUnreadable
from outcry.exchange.types.genesis import MARKETS_ITEMS_MAX, FeeRules, FeeTier, Market
from outcry.primitives.secp256k1 import EvmKey
from outcry.primitives.text.mismatch import mismatch

STANDARD = Market("XOM-USD", 0, 1, 10**6, 1, 1_000, 2_000)
FEE_SECRET = b"outcry devnet fee account secret"
FUND_SECRET = b"outcry devnet development secret"
FEES = FeeRules(
    volume_token=1,
    tiers=[  # 10,000 USD, 100,000 and 1,000,000: within reach of those who try it
        FeeTier(10_000 * 10**6, 200_000, 100_000),
        FeeTier(100_000 * 10**6, 500_000, 250_000),
        FeeTier(1_000_000 * 10**6, 1_000_000, 500_000, rebate_ppm=100_000),
    ],
    referral_ppm=100_000,
    referred_ppm=50_000,
    fund=EvmKey(FUND_SECRET).address,
    fund_ppm=100_000,
)
_RULES = ("auction", "cancels-first", "reveal", "bond", "band", "halt", "opening")
# These are the fields of `MarketRules`, in order.
_PERCENT_PPM = 10_000


def read_markets(texts: Sequence[str] = ()) -> list[Market]:
    """XOM-USD and the markets that `texts` name, each as NAME or NAME:RULE,RULE.

    Rules are auction=MS, cancels-first, reveal=MS, bond=UNITS, band=PERCENT, halt=MS and
    opening=MS. Errors: `MarketUnreadable`.
    """
    found = {STANDARD.symbol: STANDARD} | {item.symbol: item for item in map(_read, texts)}
    if len(found) > MARKETS_ITEMS_MAX:
        raise MarketUnreadable(
            f"{len(found)} markets are too many; give {MARKETS_ITEMS_MAX} at most"
        )
    return list(found.values())


def _read(text: str) -> Market:
    """Parse a `--market` value of the form NAME:RULE,RULE.

    Errors: `MarketUnreadable`.
    """
    symbol, _, spec = text.partition(":")
    parts = [rule.partition("=") for rule in spec.split(",") if rule]
    given = {name: value or "true" for name, _, value in parts}
    percent = given.get("band", "").removesuffix("%")
    if percent.isdecimal():
        given["band"] = str(int(percent) * _PERCENT_PPM)
    rules = [given.pop(name, "0") for name in _RULES]
    try:
        market = msgspec.convert(
            [symbol, *msgspec.structs.astuple(STANDARD)[1:-1], rules], Market, strict=False
        )
    except msgspec.ValidationError as error:
        why = mismatch(error, Market).sentence
        raise MarketUnreadable(f"{text!r} is not a valid market ({why})") from None
    if given:
        raise MarketUnreadable(
            f"{', '.join(given)} is not a rule of markets; choose from {', '.join(_RULES)}"
        )
    if market.rules.contradiction:
        raise MarketUnreadable(
            f"a market {market.rules.contradiction}; change the rules of {market.symbol}"
        )
    return market
