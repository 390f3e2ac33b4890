"""Words and names in any language: shown harmless, kept as they were written.

    print(harmless(name))               # no sign in it moves the cursor, or turns words around
    wanted = composed(typed)            # one spelling of what looks the same
    say(pasted(text))                   # lines and columns from elsewhere

Persian has joiners that nobody sees, emoji of families hold together by them, and a Mac puts a
narrow space into the names of its screenshots: those stay. Signs that steer a terminal or the
direction of writing are left out, so the words around them stay whole, and stand in their order.
"""

import re
import unicodedata
from typing import Final

TAB_COLUMNS: Final = 8  # from one stop to the next
_LINE_ENDS = re.compile("\r\n|[\r\x0b\x0c\x85\u2028\u2029]")
# Controls but tab and line feed; marks, embeddings, overrides and isolates of a direction; what
# Unicode has deprecated or keeps for programs.
_STEERING = re.compile(
    "[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u202a-\u202e\u2066-\u206f\ufeff\ufff9-\ufffb]"
)
# Letters that nobody sees, but in the flags of regions.
_TAGS = re.compile("(\U0001f3f4[\U000e0030-\U000e007a]{2,6}\U000e007f)|[\U000e0000-\U000e007f]")
_SURROGATE = re.compile("[\ud800-\udfff]")


def harmless(text: str) -> str:
    """A stranger's text for people, as it was written, but for what could mislead them."""
    text = _STEERING.sub("", _LINE_ENDS.sub("\n", text))
    return _SURROGATE.sub("\ufffd", _TAGS.sub(lambda found: found[1] or "", text))


def escaped(json: str) -> str:
    """The same JSON value, written so that no sign in it steers a terminal."""
    return _STEERING.sub(lambda found: f"\\u{ord(found[0]):04x}", json)


def is_harmless(name: str) -> bool:
    """Whether a name of one line is shown as it is."""
    return harmless(name) == name and not {"\n", "\t"} & set(name)


def composed(text: str) -> str:
    """The spelling in which letters and their accents are one sign; Macs write the other one."""
    return unicodedata.normalize("NFC", text)


def decomposed(text: str) -> str:
    """The other spelling."""
    return unicodedata.normalize("NFD", text)


def same_words(text: str) -> str:
    """What two texts have in common that say the same in capitals or another spelling."""
    return composed(text).casefold()


def pasted(text: str) -> str:
    """A text from a spreadsheet or a page, for where line feeds are the only control signs.

    Its columns stay below each other.
    """
    lines = _LINE_ENDS.sub("\n", text).expandtabs(TAB_COLUMNS)
    return "".join(sign for sign in lines if sign == "\n" or unicodedata.category(sign) != "Cc")
