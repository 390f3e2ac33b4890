"""Finds commands and files in the manual's pages, wherever on its page each one stands."""

import re
import textwrap
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from tests.rehearsal.checks import Failure

ROOT = Path(__file__).resolve().parents[2]
_FENCED = re.compile(r"^ *```\w*\n(.*?)^ *```$", re.M | re.S)
_INLINE = re.compile(r"`([^`]+)`")
_COMMENT = re.compile(r"\s+# .*")


@dataclass(frozen=True)
class Block:
    """The first block of code on a page below docs/ that matches; `…` stands for any text."""

    page: str
    pattern: str

    def text(self) -> str:
        return self.find((ROOT / "docs" / self.page).read_text())

    def find(self, markdown: str) -> str:
        wanted = re.compile(".*".join(map(re.escape, self.pattern.split("…"))), re.S)
        for candidate in self._candidates(markdown):
            if wanted.fullmatch(candidate):
                return candidate
        raise Failure(
            f"docs/{self.page} has lost `{self.pattern}`; "
            "put it back, or adapt tests/rehearsal/manual.py"
        )

    def _candidates(self, markdown: str) -> Iterator[str]:
        return map(textwrap.dedent, _FENCED.findall(markdown))


class Command(Block):
    """The first command that matches: in a block of code, or otherwise within a sentence."""

    def _candidates(self, markdown: str) -> Iterator[str]:
        blocks = "".join(super()._candidates(markdown)).replace("\\\n", "")
        for line in [*blocks.splitlines(), *_INLINE.findall(_FENCED.sub("", markdown))]:
            yield " ".join(_COMMENT.sub("", line).removeprefix("$ ").split())


def fill_in(text: str, values: Mapping[str, str]) -> str:
    """Replace whole words that match the keys, which are regular expressions, in a single pass."""
    patterns = "|".join(f"({pattern})" for pattern in values)
    replacements = list(values.values())
    return re.sub(
        rf"(?<!\w)(?:{patterns})(?!\w)", lambda found: replacements[found.lastindex - 1], text
    )
