"""Turns texts into tokens without case and accents, and search terms into queries of FTS5.

In scripts without spaces each sign is a token, and a term is the phrase of its signs.
"""

import re
from functools import lru_cache
from typing import Final
from unicodedata import category, normalize

from outcry.features.marketplace.service.plurals import Stemmer, other_forms
from outcry.features.marketplace.types.documents import DOCUMENT_BYTES_MAX

TERMS_ITEMS_MAX: Final = 12  # further terms of a search are ignored
PREFIX_CHARS_MIN: Final = 3  # a shorter term must be a whole word
SIGNS_ITEMS_MAX: Final = 16_384  # whose token is remembered

# Of Latin, Greek, Cyrillic, Hebrew and Arabic, and variation selectors. Other marks make letters.
_ACCENTS: Final = re.compile(
    "[\u0300-\u036f\u0591-\u05bd\u05bf-\u05c7\u0640\u064b-\u065f\ufe00-\ufe0f]"
)
# Thai, Lao, Tibetan, Burmese, Khmer, Chinese, Japanese and Korean.
_UNSPACED: Final = re.compile("[\u0e00-\u109f\u1780-\u17ff\u2e80-\ud7ff\U00020000-\U0003ffff]")
_PLAIN: Final = {"ø": "o", "ł": "l", "đ": "d", "ħ": "h", "\u0131": "i", "æ": "ae", "œ": "oe"}


def tokenized(text: str) -> str:
    """A text for FTS5's tokenizer `ascii`, which takes all that is not ASCII for letters."""
    if text.isascii():
        return text
    bare = _ACCENTS.sub("", normalize("NFKD", text)[:DOCUMENT_BYTES_MAX]).casefold()
    return "".join(map(_token, normalize("NFC", bare)))


@lru_cache(SIGNS_ITEMS_MAX)
def _token(sign: str) -> str:
    kind = category(sign)
    if kind[0] not in "LMN" and kind != "So":
        return "" if kind == "Cf" else " "
    return f" {sign} " if kind == "So" or _UNSPACED.match(sign) else _PLAIN.get(sign, sign)


def match_all(words: str, stem: Stemmer) -> str:
    """The query for texts that have all these terms. No sign of theirs is an operator."""
    terms = ("".join(map(_token, tokenized(term))).lower() for term in dict.fromkeys(words.split()))
    phrases = list(filter(None, map(str.split, terms)))[:TERMS_ITEMS_MAX]
    return " AND ".join(_match_term(tokens, stem) for tokens in phrases) or '""'


def _match_term(tokens: list[str], stem: Stemmer) -> str:
    """The query for a phrase whose last token is a prefix, or a word in its other number."""
    *first, last = tokens
    star = "*" if len(last) >= PREFIX_CHARS_MIN else ""
    forms = sorted(form for form in other_forms(last, stem) if not (star and form.startswith(last)))
    typed, *others = (f'"{" ".join([*first, form])}"' for form in (last, *forms))
    return f"({' OR '.join([typed + star, *others])})"
