"""The pages of the manual, as the tests in this folder read them."""

import re

from scripts.reference import NAMES
from tests.test_tidy import FILES, ROOT

BLOCK = re.compile(r"^ *```.*?^ *```$", re.M | re.S)
COMMENT = re.compile(r"<!--.*?-->", re.S)
# Pages, and parts of pages, that a script writes from the program.
GENERATED = {f"docs/reference/{name}.md" for name in NAMES}
GENERATED_PART = re.compile(r"<!-- (\w+): made by .*?<!-- /\1 -->", re.S)

PAGES = {str(path): (ROOT / path).read_text() for path in FILES if path.suffix == ".md"}


def paragraphs(page: str) -> list[str]:
    """Return each paragraph, list item and table as one line, without code and generated text."""
    written = COMMENT.sub("", GENERATED_PART.sub("", BLOCK.sub("", page)))
    parts = re.split(r"\n\s*\n|\n(?=- |\d+\. )", written)
    return [" ".join(part.split()) for part in parts if part.strip()]


def prose(page: str) -> str:
    """Return all paragraphs of a page as one line."""
    return " ".join(paragraphs(page))
