"""The singular of an English plural, and the plural of a singular.

Only search terms are expanded. An index of stems would break prefixes ("runn" for "running"), and
would join unrelated words, such as "organ" and "organic".
"""

from collections.abc import Callable, Iterator
from typing import Final

Stemmer = Callable[[str], object]

_REGULAR: Final = ("s", "es")
_IRREGULAR: Final = {  # endings that Porter's algorithm does not always relate
    "y": "ies",
    "knife": "knives",
    "wife": "wives",
    "life": "lives",
    "lf": "lves",
    "af": "aves",
    "arf": "arves",
    "hoof": "hooves",
    "thief": "thieves",
    "man": "men",
    "child": "children",
    "foot": "feet",
    "tooth": "teeth",
    "goose": "geese",
    "mouse": "mice",
    "cactus": "cacti",
    "quiz": "quizzes",
    **{word: f"{word}es" for word in ("atlas", "bus", "canvas", "gas", "iris", "lens", "thermos")},
}


def other_forms(word: str, stem: Stemmer) -> set[str]:
    """The other number of a word in lower case.

    The stem decides where an ending begins: "boxes" is a form of "box", but "wines" not of "win".
    """
    if not (word.isascii() and word.isalpha()):
        return set()
    regular = {form for end in _REGULAR for form in (word + end, word.removesuffix(end)) if form}
    return {*(form for form in regular if stem(form) == stem(word)), *_irregular(word)} - {word}


def _irregular(word: str) -> Iterator[str]:
    for singular, plural in _IRREGULAR.items():
        for end, other in (singular, plural), (plural, singular):
            if word.endswith(end):
                yield word.removesuffix(end) + other
