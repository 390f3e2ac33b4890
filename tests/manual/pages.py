"""The pages of the manual, as the tests in this folder read them."""

import re

from tests.test_tidy import FILES, ROOT

BLOCK = re.compile(r"^ *```.*?^ *```$", re.M | re.S)
COMMENT = re.compile(r"<!--.*?-->", re.S)
# Pages, and parts of pages, that a script writes from the program.
GENERATED = {"docs/reference/errors.md", "docs/reference/sdk.md"}
GENERATED_PART = re.compile(r"<!-- (\w+): made by .*?<!-- /\1 -->", re.S)

PAGES = {str(path): (ROOT / path).read_text() for path in FILES if path.suffix == ".md"}


def prose(page: str) -> str:
    """What people wrote, without blocks of code and what a script makes; one space a gap."""
    return " ".join(COMMENT.sub("", GENERATED_PART.sub("", BLOCK.sub("", page))).split())
