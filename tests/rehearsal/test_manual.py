"""The manual has everything that the rehearsal takes from it."""

import re

import pytest

from tests.rehearsal import manual
from tests.rehearsal.checks import Failure
from tests.rehearsal.excerpts import Block, Command

EXCERPTS = {name: item for name, item in vars(manual).items() if isinstance(item, Block)}
PAGE = """
Use `outcry node run --help`, or `outcry
status`.

1. Start it:

   ```sh
   $ outcry node run \\
       --config eve/node.toml   # a comment
   ```
"""


@pytest.mark.parametrize("name", EXCERPTS)
def test_its_page_has_the_excerpt(name):
    assert EXCERPTS[name].text()


def test_each_placeholder_occurs_in_an_excerpt():
    text = "\n".join(item.text() for item in EXCERPTS.values())
    unused = [name for name in manual.PLACEHOLDERS if manual.filled(text, **{name: "?"}) == text]
    assert unused == []


def test_a_command_in_a_block_is_preferred_and_loses_its_layout():
    assert Command("", "outcry node run …").find(PAGE) == "outcry node run --config eve/node.toml"


def test_a_command_may_stand_in_a_sentence():
    assert Command("", "outcry status").find(PAGE) == "outcry status"


def test_a_lost_command_is_named_with_its_page():
    with pytest.raises(Failure, match=re.escape("docs/node.md has lost `outcry node`")):
        Command("node.md", "outcry node").find(PAGE)


def test_only_whole_words_are_replaced_and_only_once():
    text = manual.filled("NODE_URL eve/keys.json never", node_url="https://ann.org", name="fay")
    assert text == "https://ann.org fay/keys.json never"
