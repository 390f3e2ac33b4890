"""Limits of docs/trading/markets.md."""

import msgspec

from outcry.devnet.creation import STAKE_MIN_UNITS, TOKENS
from outcry.exchange.matching.halts import FOLLOW_MS, OPEN_RATIO
from outcry.exchange.types.actions import MARKETS_EVER_ITEMS_MAX
from outcry.exchange.types.genesis import (
    AUCTION_MS_MAX,
    AUCTION_RATIO,
    BAND_PPM_MAX,
    HALT_MS_MAX,
    MARKETS_ITEMS_MAX,
    REVEAL_MS_MAX,
    REVEAL_MS_MIN,
    TOKENS_ITEMS_MAX,
    ExchangeGenesis,
    Market,
)
from outcry.features.listings.types import UNITS_MAX
from outcry.node.chat.speakers import MARKET_ROOMS_ITEMS_MAX

SPANS = {86_400_000: "a day", 3_600_000: "an hour"}
PARTS = {2: "half"}
FIELDS = {field.name: field.type for field in msgspec.structs.fields(Market)}
TOKENS_TYPE = next(
    field.type for field in msgspec.structs.fields(ExchangeGenesis) if field.name == "tokens"
)


def bound(kind: object, name: str) -> int:
    """A limit that the type of a field says, such as `le`."""
    return next(
        value for meta in kind.__metadata__ if (value := getattr(meta, name, None)) is not None
    )


FEE_PPM_MAX = bound(FIELDS["maker_ppm"], "le")
assert bound(FIELDS["taker_ppm"], "le") == FEE_PPM_MAX
assert bound(FIELDS["lot_units"], "le") == bound(FIELDS["tick_units"], "le") == UNITS_MAX

FIGURES = [
    f"units of the base token | at most 10^{len(str(UNITS_MAX)) - 1} |",
    f"units of the quote token for one lot | at most 10^{len(str(UNITS_MAX)) - 1} |",
    f"at most {FEE_PPM_MAX:,} ({FEE_PPM_MAX // 10_000}%)",
    f"0 for continuous trading | at most {SPANS[AUCTION_MS_MAX]} |",
    f"at most {SPANS[AUCTION_MS_MAX]}; not with `auction_ms`",
    f"{REVEAL_MS_MIN:,} to {REVEAL_MS_MAX:,}, and at most {PARTS[AUCTION_RATIO]} of `auction_ms`",
    f"at most {BAND_PPM_MAX:,} ({BAND_PPM_MAX // 10_000}%)",
    f"at most {SPANS[HALT_MS_MAX]}; needs a band",
    f"at most {MARKETS_ITEMS_MAX} markets, and "
    f"{bound(TOKENS_TYPE, 'min_length')} to {TOKENS_ITEMS_MAX} tokens",
    f"can have {MARKETS_EVER_ITEMS_MAX:,} markets in all",
    f"The first {MARKET_ROOMS_ITEMS_MAX} have a room",
    f"at most the width of the band in {FOLLOW_MS // 60_000} minutes",
    f"stays open for {OPEN_RATIO} times `halt_ms`",
    f"{STAKE_MIN_UNITS // 10 ** TOKENS[0].decimals:,} {TOKENS[0].symbol} on a devnet",
]
