"""Converts prices, sizes, answers and targets as people write them, exactly or not at all.

Errors: `AmountOffGrid`.
"""

import re
from fractions import Fraction
from typing import Final

from outcry.client.amounts import Amount, number
from outcry.client.faults import AmountOffGrid
from outcry.features.feeds.types.records import VALUE_UNITS_MAX
from outcry.features.feeds.types.responses import FeedView
from outcry.features.outcomes.types.actions import (
    CONTRACT_TICKS,
    ORDER_CONTRACTS_MAX,
    OutcomeAnswer,
)
from outcry.primitives.text.human_text import composed
from outcry.primitives.text.wording import quoted

_MINUS: Final = ("-", "\N{MINUS SIGN}")


def answer_of(written: str) -> OutcomeAnswer:
    """Yes or No, in capitals or not."""
    answer = str(written).strip().lower()
    if answer not in ("yes", "no"):
        raise AmountOffGrid(f"{quoted(written)} is not an answer; write yes or no")
    return "yes" if answer == "yes" else "no"


def price_ticks(price: Amount) -> int:
    """The hundredths in a price such as "0.40"."""
    ticks = Fraction(number(price, "price")) * CONTRACT_TICKS
    if ticks.denominator > 1 or ticks >= CONTRACT_TICKS:
        raise AmountOffGrid(
            f"a contract cannot cost {quoted(price)}; give 0.01 to 0.99, in steps of 0.01"
        )
    return int(ticks)


def contracts_of(size: Amount) -> int:
    """The size of an order."""
    count = Fraction(number(size, "size"))
    if count.denominator > 1 or count > ORDER_CONTRACTS_MAX:
        raise AmountOffGrid(
            f"the size cannot be {quoted(size)}; give 1 to {ORDER_CONTRACTS_MAX} whole contracts"
        )
    return int(count)


def target_of(feed: FeedView, written: Amount) -> int:
    """The position of a feed's choice, or the steps in a threshold, which may be 0 or less."""
    text = composed(str(written).strip())
    if feed.choices:
        return _choice(feed, text)
    sign, digits = (-1, text[1:]) if text.startswith(_MINUS) else (1, text)
    if re.fullmatch(r"0+([.,]0*)?\s*", digits.removesuffix(feed.unit)):
        return 0
    value = number(written if isinstance(written, float) else digits, "threshold", feed.unit)
    steps = Fraction(value) / Fraction(number(feed.step, "step"))
    if steps > VALUE_UNITS_MAX:
        raise AmountOffGrid(f"no feed can reach {quoted(text)}; give a threshold nearer to 0")
    if steps.denominator > 1:
        raise AmountOffGrid(f"the threshold cannot be {text}; give a multiple of {feed.step}")
    return sign * int(steps)


def _choice(feed: FeedView, name: str) -> int:
    alike = [one for one in feed.choices if one.casefold() == name.casefold()]
    if name not in alike and len(alike) != 1:
        choices = " or ".join(map(quoted, feed.choices))
        raise AmountOffGrid(f"feed {feed.feed} has no choice {quoted(name)}; write {choices}")
    return feed.choices.index(name if name in alike else alike[0])
