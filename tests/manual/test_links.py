"""What the documentation links to is there: files, headings, and the tests that hold a promise."""

import re
from functools import cache
from pathlib import Path

import pytest

from tests.test_tidy import FILES, ROOT

PAGES = [path for path in FILES if path.suffix == ".md"]
LINK = re.compile(r"\[([^\]]*)\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]+))?\)")
CODE = re.compile(r"^ *```.*?^ *```$", re.M | re.S)


@cache
def read(path: Path) -> str:
    return path.read_text()


@cache
def headings(page: str) -> set[str]:
    """The anchors of a page, as GitHub names them."""
    found = re.findall(r"^#+ (.+)$", CODE.sub("", page), re.M)
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in found}


def broken(path: Path, page: str) -> list[str]:
    """The links of a page that lead nowhere."""
    found = []
    for name, file, anchor in LINK.findall(CODE.sub("", page)):
        target = path.parent / file if file else path
        text = read(target) if target.suffix in {".md", ".py"} and target.exists() else ""
        test = re.fullmatch(r"`(test_\w+)`", name)
        if (
            not target.exists()
            or (anchor and anchor not in headings(text))
            or (test and f"def {test[1]}(" not in text)
        ):
            found.append(f"[{name}]({file}{anchor and '#'}{anchor})")
    return found


@pytest.mark.parametrize("path", PAGES, ids=str)
def test_every_link_leads_somewhere(path):
    assert broken(ROOT / path, (ROOT / path).read_text()) == []


def test_the_contents_list_every_page():
    docs = ROOT / "docs"
    listed = {docs / file for _, file, _ in LINK.findall((docs / "README.md").read_text())}
    pages = {ROOT / path for path in PAGES if path.parts[0] == "docs"}
    assert pages - listed == {docs / "README.md", docs / "errors.md"}  # programs print the latter


@pytest.mark.parametrize(
    "link",
    [
        "[a](gone.md)",
        "[a](README.md#gone)",
        "[a](#gone)",
        "[`test_gone`](tests/manual/test_links.py)",
    ],
)
def test_a_link_that_leads_nowhere_is_found(link):
    assert broken(ROOT / "README.md", f"# Here\n\n[fine](README.md), {link}\n") == [link]
