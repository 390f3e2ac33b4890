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
    """The settings of all strategies, of which `strategy` names one by its tag.

    market          a spot market
    size            the largest order
    position_max    the most that the bot has bought or sold on Outcry, on balance
    loss_max        the loss at which it ends: with fees and gas, and its position at the price
    interval_s      the time between two rounds
    start_price     stands for the last trade until there is one
    buy_price_max   takes the place of the limit above a signed price
    sell_price_min  takes the place of the limit below it

    The price is the middle of the book without the bot's orders. If the spread is over 2%, it is
    the price within the spread that is nearest to the last trade.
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
    """A post-only bid and ask, `spread_percent` apart.

    At the position limit both have fallen by `skew_percent`, or risen if the position is short.
    """

    spread_percent: Percentage = 0.4
    skew_percent: Percentage = 0.2


class TrendSettings(BotSettings, frozen=True, tag="trend"):
    """The crossover of two exponential moving averages, over `fast` and `slow` rounds.

    The bot buys up to its limit while the fast one is above the slow one, and sells that again
    while it is below. It holds if they are closer than `threshold_percent`. No order is further
    than `slippage_percent` from the price. With `short`, it also sells tokens that the account had
    before.
    """

    fast: Span = 10
    slow: Span = 40
    threshold_percent: Percentage = 0.1
    slippage_percent: Percentage = 0.5
    short: bool = False

    def __post_init__(self) -> None:
        if self.fast >= self.slow:
            raise ValueError(f"fast is {self.fast} and slow {self.slow}; make fast the smaller one")


class ArbitrageSettings(BotSettings, frozen=True, tag="arbitrage"):
    """Opposite trades on Outcry and on the chain that gain `profit_percent` after all costs.

    `slippage_percent` is that of a hedge. Until a position is hedged, the bot begins nothing new.
    If a swap fails for a lasting reason, it trades back on Outcry and stops with E963.
    """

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
