"""A bot's file. Sizes are in base tokens, prices and losses in quote tokens."""

from pathlib import Path
from typing import Annotated

import msgspec
from msgspec import Meta

from outcry.primitives.text.mismatch import mismatch
from outcry.primitives.text.text_files import TextUnreadable, parse_toml, read_text
from outcry.routing.bots.faults import InvalidBotFile

FILE_BYTES_MAX = 65_536  # a larger file is refused

Quantity = Annotated[int | str, Meta(description="a number above 0")]
Percentage = Annotated[float, Meta(ge=0, le=20, description="a number from 0 to 20, without %")]
Interval = Annotated[float, Meta(ge=0.1, le=3_600, description="a number from 0.1 to 3600")]
Span = Annotated[int, Meta(ge=1, le=100_000)]


class BotSettings(
    msgspec.Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, tag_field="strategy"
):
    """The settings of all strategies. `start_price` counts until the market has one.

    `buy_price_max` and `sell_price_min` take the place of the limits around a signed price.
    """

    market: str
    size: Quantity
    position_max: Quantity
    loss_max: Quantity
    interval_s: Interval = 2.0
    start_price: Quantity = ""
    buy_price_max: Quantity = ""
    sell_price_min: Quantity = ""


class MakerSettings(BotSettings, frozen=True, tag="market-making"):
    """A bid and an ask. At the position limit both have moved by `skew_percent`."""

    spread_percent: Percentage = 0.4
    skew_percent: Percentage = 0.2


class TrendSettings(BotSettings, frozen=True, tag="trend"):
    """The crossover of two exponential moving averages, over `fast` and `slow` rounds."""

    fast: Span = 10
    slow: Span = 40
    threshold_percent: Percentage = 0.1
    slippage_percent: Percentage = 0.5
    short: bool = False

    def __post_init__(self) -> None:
        if self.fast >= self.slow:
            raise ValueError(f"fast is {self.fast} and slow {self.slow}; make fast the smaller one")


class ArbitrageSettings(BotSettings, frozen=True, tag="arbitrage"):
    """Opposite trades on Outcry and on the chain that gain `profit_percent` after all costs."""

    profit_percent: Percentage = 0.1
    slippage_percent: Percentage = 0.5


StrategySettings = MakerSettings | TrendSettings | ArbitrageSettings


def load_bot(path: Path) -> StrategySettings:
    """Read a bot's file. Errors: `InvalidBotFile`."""
    try:
        text = read_text(path, bytes_max=FILE_BYTES_MAX, fallback="cp1252")
        found: StrategySettings = msgspec.convert(parse_toml(text), StrategySettings, strict=False)
    except OSError as error:
        raise InvalidBotFile(f"{path}: {error.strerror}; name a bot's TOML file") from None
    except TextUnreadable as error:
        raise InvalidBotFile(f"{path}: {error}") from None
    except msgspec.ValidationError as error:
        named = parse_toml(text).get("strategy")
        kinds = (one for one in BotSettings.__subclasses__() if one.__struct_config__.tag == named)
        wrong = mismatch(error, next(kinds, StrategySettings))
        raise InvalidBotFile(f"{path}: {wrong.at(text)}{wrong.sentence}") from None
    return found
