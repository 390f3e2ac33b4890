"""Compare the figures of a page with the program's, however its sentences are worded.

A *figure* is a number with its unit, in digits or in words, or a name such as `--fee` or USD. A
*fact* is a short text with figures from the program, such as "at most 32 keys". A page states a
fact if one paragraph, list item or table has all of its figures. The fact's other words need not
be on the page: they only help to tell equal numbers apart.

One mistake can pass: a figure that is wrong in a reworded sentence, while the right value stands
elsewhere on the page without a fact of its own. After "at most" and the like, that fails too.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from tests.manual.pages import paragraphs

_COUNTING = (
    "zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen "
    "sixteen seventeen eighteen nineteen twenty"
)
NUMBERS = {word: str(number) for number, word in enumerate(_COUNTING.split())}
NUMBERS |= {"thirty": "30", "forty": "40", "fifty": "50", "sixty": "60"}
NUMBERS |= {"once": "1", "twice": "2", "doubles": "2"}
ABBREVIATIONS = {"s": "second", "ms": "millisecond", "min": "minute", "h": "hour", "%": "percent"}
FRACTION = (
    "half|third|quarter|fourth|fifth|sixth|seventh|eighth|ninth|tenth|twelfth|sixteenth|twentieth"
    "|hundredth|thousandth|millionth"
)
MEASURE = (
    f"{FRACTION}|millisecond|second|minute|hour|day|week|month|year|hundred|thousand|million"
    "|billion|cent|dollar"
)
UNIT = rf"%|(?:(?:{MEASURE}|percent|byte|bit|block|round|epoch)s?|[KMGT]i?B|[mµ]?s|min|h)\b"
FIGURE = re.compile(
    rf"(?P<number>[\u2212-]?(?<!\w[\u2212-])\d+(?:[.,/]\d+)*[⁰¹²³⁴-⁹]*"
    rf"|\b(?i:{'|'.join(NUMBERS)})\b)"
    rf"(?: ?(?P<unit>{UNIT}))?"
    rf"|\b(?P<measure>(?i:{MEASURE}))\b"
    r"|`(?P<code>[^`\s\d](?:[^`]*[^`\s])?)`(?!\w)|(?P<name>\b[A-Z][A-Z\d]+\b|\?)"
)
# The words before a number that make it a limit or a default.
LIMIT = re.compile(
    r"(?:\b(?:at most|at least|up to|no more than|no fewer than|fewer than|by default|default:?"
    r"|maximum(?: of)?|minimum(?: of)?|limit(?: of)?)\b|≤|≥)"
    r"[ `]{1,2}(?:(?:the|a|an|is|are) )?(?=\d)",
    re.IGNORECASE,
)
CONTEXT_CHARACTERS = 60


class Figure(NamedTuple):
    """A figure in its normal form, such as "10 second" for "ten seconds", and its position."""

    value: str
    start: int
    end: int


def figures(text: str) -> Iterator[Figure]:
    """Find the figures of a text."""
    for match in FIGURE.finditer(text):
        number = (match["number"] or "1").lower().replace(",", "")
        unit = match["unit"] or (match["measure"] or "").lower()
        unit = ABBREVIATIONS.get(unit, unit.removesuffix("s"))
        value = match["code"] or match["name"] or f"{NUMBERS.get(number, number)} {unit}".strip()
        yield Figure(value, *match.span())


def _words(text: str) -> set[str]:
    return set(re.findall(r"[a-z]{2,}", FIGURE.sub(" ", text).lower()))


def _agree(expected: Figure, found: Figure) -> bool:
    """Whether two figures are equal. A fact may leave out the unit."""
    return expected.value in (found.value, found.value.partition(" ")[0])


class Comparison:
    """The result of comparing a page with its facts; `missing` has those that it does not state."""

    def __init__(self, page: str, facts: list[str]) -> None:
        self._text = "\n".join(paragraphs(page))
        self._checked: set[int] = set()  # positions in the text that a fact accounts for
        reworded = [fact for fact in facts if not self._find_literally(fact)]
        reworded.sort(key=lambda fact: -len(list(figures(fact))))
        absent = {fact for fact in reworded if not self._find_figures(fact)}
        self.missing = [fact for fact in reworded if fact in absent or self._contradicts(fact)]

    def unchecked_limits(self) -> list[str]:
        """Return the limits and defaults of the page for which there is no fact."""
        limits = (match.end() for match in LIMIT.finditer(self._text))
        return [self._around(position) for position in limits if position not in self._checked]

    def _around(self, position: int) -> str:
        return self._text[max(0, position - CONTEXT_CHARACTERS) : position + CONTEXT_CHARACTERS]

    def _find_literally(self, fact: str) -> bool:
        before = r"(?<!\d)(?<!\d[.,])" if fact[0].isdigit() else ""
        after = r"(?![.,]?\d)" if fact[-1].isdigit() else ""
        matches = list(re.finditer(before + re.escape(fact) + after, self._text.replace("\n", " ")))
        for match in matches:
            self._checked.update(range(*match.span()))
        return bool(matches)

    def _find_figures(self, fact: str) -> bool:
        """Account for the fact's figures in the paragraph that resembles it most."""
        expected, words = list(figures(fact)), _words(fact)
        by_paragraph: dict[int, list[Figure]] = {}
        for found in figures(self._text):
            if found.start not in self._checked and any(_agree(one, found) for one in expected):
                by_paragraph.setdefault(self._text.count("\n", 0, found.start), []).append(found)

        def resemblance(*some: Figure) -> int:
            return sum(len(words & _words(self._around(found.start))) for found in some)

        candidates = []
        for available in by_paragraph.values():
            chosen: list[Figure] = []
            for one in expected:
                equal = [found for found in available if _agree(one, found) and found not in chosen]
                chosen += sorted(equal, key=resemblance, reverse=True)[:1]
            if len(chosen) == len(expected):
                candidates.append(chosen)
        for found in max(candidates, key=lambda chosen: resemblance(*chosen), default=[]):
            self._checked.update(range(found.start, found.end))
        return bool(candidates)

    def _contradicts(self, fact: str) -> bool:
        """Whether the page has the fact's own words with other figures, or with swapped ones."""
        expected = list(figures(fact))
        if not _words(fact) and len(expected) == 1:
            return False  # a bare figure would resemble every other one
        present = list(figures(self._text))
        masked = FIGURE.sub("\0", self._text)
        for match in re.finditer(re.escape(FIGURE.sub("\0", fact)), masked):
            first = masked.count("\0", 0, match.start())
            pairs = list(zip(expected, present[first:], strict=False))
            if any(fact[one.start] == "`" and not _agree(one, found) for one, found in pairs):
                continue  # about another option or setting
            for one, found in pairs:
                is_swapped = any(_agree(other, found) for other in expected)
                if not _agree(one, found) and (is_swapped or found.start not in self._checked):
                    return True
        return False
