"""The manual still has the names that the newest release showed, and the pages that it prints."""

import json
import re

import pytest

from tests.manual.pages import PAGES
from tests.released.stored_network import HERE, RELEASES
from tests.test_tidy import ROOT

pytestmark = pytest.mark.lint

RELEASE = HERE / RELEASES[-1]
SURFACE = json.loads((RELEASE / "surface.json").read_text())
EXAMPLES = [path.read_text() for path in (ROOT / "docs/examples").glob("*.py")]
MANUAL = [text for path, text in PAGES.items() if path == "README.md" or path.startswith("docs/")]


@pytest.mark.parametrize("kind", ["sdk", "namespaces", "imports"])
def test_every_name_that_the_release_showed_is_in_the_manual(kind):
    words = set(re.findall(r"\w+", "\n".join([*MANUAL, *EXAMPLES])))
    missing = [
        f"{name}: {part}"
        for name, parts in SURFACE[kind].items()
        for part in (name.split(".")[-1], *parts)
        if part not in words
    ]
    assert missing == []


def test_every_command_and_option_that_the_release_showed_is_in_the_reference():
    first, *parts = re.split(r"^#+ `(outcry [^`]+)`$", PAGES["docs/reference/cli.md"], flags=re.M)
    entries = {"outcry": first, **dict(zip(parts[::2], parts[1::2], strict=True))}
    assert SURFACE["commands"].keys() - entries.keys() == set()
    missing = [
        f"{command} {option}"
        for command, options in SURFACE["commands"].items()
        for option in options
        if not re.search(rf"{option.replace('--no-wait', '--wait')}(?![\w-])", entries[command])
    ]
    assert missing == []


@pytest.mark.parametrize("printed", (RELEASE / "pages.txt").read_text().splitlines())
def test_a_page_that_the_release_prints_is_there_with_its_heading(printed):
    page, _, heading = printed.partition(", ")
    assert page in PAGES
    assert not heading or heading in re.findall(r"^#+ (.+)$", PAGES[page], re.M)
