"""The parts that many refusals share: near names, durations and shortened input."""

import re
from collections.abc import Iterable, Sequence
from difflib import get_close_matches
from itertools import islice
from typing import Final

COMPARED_ITEMS_MAX: Final = 256  # further names are not searched for near ones
NEAR_ITEMS_MAX: Final = 3  # further near names are left out
LISTED_ITEMS_MAX: Final = 12  # further choices are only counted
NAME_CHARS_MAX: Final = 40  # the rest of a wrong name is neither compared nor shown
WORD_CHARS_MAX: Final = 256  # a longer word in a refusal is cut off
_END_CHARS: Final = 8  # of a word that is cut off, with its closing quote
_LIKENESS: Final = 0.65
_SEPARATORS: Final = re.compile(r"[\W_]")
_LONG_WORD: Final = re.compile(rf"\S{{{WORD_CHARS_MAX + 1},}}")
_UNITS_MS: Final = {"day": 86_400_000, "hour": 3_600_000, "minute": 60_000, "second": 1_000}
_ROUNDED_UNITS_MIN: Final = 10  # fewer of a unit are written in the next smaller one, unless exact


def near_names(written: str, names: Iterable[str]) -> list[str]:
    """The names that `written` may have meant, the likeliest first."""
    wanted = _letters(written[:NAME_CHARS_MAX])
    known = {_letters(name): name for name in islice(names, COMPARED_ITEMS_MAX)}
    if wanted in known:
        return [known[wanted]]
    swapped = [name for name in known if sorted(name) == sorted(wanted)]
    begun = [name for name in known if wanted and name.startswith(wanted)]
    found = swapped or begun or get_close_matches(wanted, known, NEAR_ITEMS_MAX, _LIKENESS)
    return [known[name] for name in found[:NEAR_ITEMS_MAX]]


def _letters(name: str) -> str:
    return _SEPARATORS.sub("", name).lower()


def suggestion(written: str, names: Iterable[str]) -> str:
    """A remark such as ` (did you mean BTC-USD?)`; empty if no name is near."""
    near = near_names(written, names)
    return f" (did you mean {' or '.join(near)}?)" if near else ""


def listed(names: Sequence[str]) -> str:
    """The names with commas; of very many only the first."""
    first, more = ", ".join(names[:LISTED_ITEMS_MAX]), len(names) - LISTED_ITEMS_MAX
    return f"{first} and {more} more" if more > 0 else first


def quoted(written: object) -> str:
    """The beginning of what somebody wrote, in quotes."""
    text = str(written)
    return repr(text if len(text) <= NAME_CHARS_MAX else f"{text[:NAME_CHARS_MAX]}...")


def shortened(sentence: str) -> str:
    """A sentence that may repeat overlong input, with only the ends of that."""
    return _LONG_WORD.sub(
        lambda word: f"{word[0][:NAME_CHARS_MAX]}...{word[0][-_END_CHARS:]}", sentence
    )


def account_name(number: int) -> str:
    """One of an owner's accounts in words."""
    return f"subaccount {number}" if number else "the main account"


def duration_text(ms: int) -> str:
    """A duration such as "347 days", rounded down by less than a tenth."""
    for unit, unit_ms in _UNITS_MS.items():
        count, rest = divmod(ms, unit_ms)
        if count >= _ROUNDED_UNITS_MIN or (count > 0 and not rest):
            return f"{count} {unit}" if count == 1 else f"{count} {unit}s"
    return f"{ms / 1_000:g} seconds"
