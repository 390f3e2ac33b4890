"""Values in any JSON, found by a JSON Pointer (RFC 6901).

The value is a number, also in quotes, or the exact text of a choice; null counts as missing. The
time at `begins` is in ISO 8601 or Unix time. An argument for a placeholder has only letters,
digits, `_`, `-` and single points between them, so that it stays in its part of the address.
"""

import re
from typing import Final

from outcry.features.feeds.lib.reader import (
    AnswerMalformed,
    FeedReader,
    ValueMissing,
    exact,
    time_ms,
)

PLACEHOLDER: Final = re.compile(r"\{([a-z][a-z0-9_-]*)\}")

_POINTER: Final = r"(/([^/~]|~[01])*)*", "a JSON Pointer such as /data/0/value"
_WORD: Final = r"[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*", "letters, digits, _, - and inner points"
_POSITION: Final = re.compile("0|[1-9][0-9]*")


class PointerReader(FeedReader):
    """The number or choice at `pointer`. Other arguments fill the placeholders of the address.

    They have no character with a meaning in a URL, so each stays within its segment or parameter.
    """

    def _take_arguments(self) -> None:
        self._pointer = self._take("pointer", *_POINTER)
        self._begins = self._take("begins", *_POINTER, "")
        self._finished = self._take("finished", *_POINTER, "")
        self._words = {name: self._take(name, *_WORD) for name in list(self._unused)}

    def filled(self, address: str) -> str:
        names = sorted(self._words.keys() ^ set(PLACEHOLDER.findall(address)))
        self._require(not names, f"and the address of its kind differ in: {', '.join(names)}")
        return PLACEHOLDER.sub(lambda found: self._words[found[1]], address)

    def value(self, answer: object, /) -> int:
        if self._begins:
            self._check_beginning(time_ms(resolve(answer, self._begins)))
        if self._finished and resolve(answer, self._finished) is not True:
            raise ValueMissing(f"{self._finished} is not true")
        found = resolve(answer, self._pointer)
        if not self.terms.choices:
            return self._units(exact(found))
        text = str(found).lower() if isinstance(found, int) else found
        if text not in self.terms.choices:
            raise AnswerMalformed("its value is none of the feed's choices")
        return self.terms.choices.index(text)


def resolve(document: object, pointer: str) -> object:
    """The value at a valid pointer. Errors: `ValueMissing` if it is absent or null."""
    for token in pointer.split("/")[1:]:
        if isinstance(document, dict):
            document = document.get(token.replace("~1", "/").replace("~0", "~"))
        elif isinstance(document, list) and _POSITION.fullmatch(token):
            document = document[int(token)] if int(token) < len(document) else None
        else:
            document = None
    if document is None:
        raise ValueMissing(f"its answer has nothing at {pointer}")
    return document
