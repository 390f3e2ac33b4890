"""What the documentation tells people to type is there: commands, options, the SDK's names."""

import re
from collections.abc import Iterator

import pytest
from typer.main import get_command

import outcry
from outcry.cli.chat.terminal.commands import COMMANDS as CHAT_COMMANDS
from outcry.cli.main import app
from outcry.routing.protection import LEVELS
from tests.test_tidy import FILES, ROOT

PAGES = {str(path): (ROOT / path).read_text() for path in FILES if path.suffix == ".md"}
BLOCK = re.compile(r"^ *```.*?^ *```$", re.M | re.S)
COMMAND = re.compile(r"^ *(?:\$ )?outcry (.+?)(?:\s+#.*)?$", re.M)
SPAN = re.compile(r"`outcry ([^`]+)`")
CLI = get_command(app)
NAMES = {"trader": outcry.Trader, "viewer": outcry.Viewer}


def commands(page: str) -> Iterator[list[str]]:
    """The words after `outcry`; `account list | close` is two commands."""
    blocks = "\n".join(BLOCK.findall(page))
    for typed in COMMAND.findall(blocks) + SPAN.findall(BLOCK.sub("", page)):
        first, *others = typed.split(" | ")
        yield first.split()
        yield from ([first.split()[0], *other.split()] for other in others)


def missing(words: list[str]) -> str:
    """The first word that is no command where it stands, or no option of its command."""
    command, rest = CLI, list(words)
    if rest[0] == "--allow-unrecorded":  # a flag of `outcry` itself
        del rest[0]
    if rest[0] == "--through-vault":  # an option of `outcry` itself, with its value
        del rest[:2]
    if rest[0] == "help":
        del rest[: 2 if rest[1:] == ["all"] else 1]
    while hasattr(command, "get_command") and rest and rest[0] not in ("…", "--help"):
        if command.name == "account" and rest[0] not in command.commands:
            rest.insert(0, "show")  # which may be left out
        if command.name == "swap" and (rest[0][0].isdigit() or rest[0] == "all"):
            rest.insert(0, "start")  # likewise
        word = rest.pop(0)
        command = command.get_command(None, word)
        if command is None:
            return word
    known = {name for one in command.params for name in (*one.opts, *one.secondary_opts)}
    known.add("--help")
    return next((word for word in rest if word.startswith("--") and word not in known), "")


@pytest.mark.parametrize("page", PAGES)
def test_every_command_can_be_typed(page):
    assert [words for words in commands(PAGES[page]) if missing(words)] == []


@pytest.mark.parametrize("page", PAGES)
def test_every_name_of_the_sdk_is_there(page):
    python = re.sub(r"^```js$.*?^```$", "", PAGES[page], flags=re.M | re.S)
    used = re.findall(r"\b(trader|viewer)\.(?!py\b)(\w+)", python)
    assert [name for who, name in used if not has(NAMES[who], name)] == []


def test_every_command_of_the_chat_is_on_its_page():
    assert [name for name in CHAT_COMMANDS if f"`{name}" not in PAGES["docs/trading/chat.md"]] == []


def test_the_levels_of_protection_promise_what_the_command_prints():
    page = PAGES["docs/internals/routing/protection.md"]
    for level in LEVELS.values():
        assert f"{level.hides} | {level.from_whom} | {level.shows} | {level.cost}" in page


def has(kind: type, name: str) -> bool:
    """Whether objects of a class have it: a method, or an attribute that is set when they begin."""
    return hasattr(kind, name) or any(
        name in vars(one).get("__annotations__", ()) for one in kind.__mro__
    )


def test_what_is_gone_is_found():
    page = "`outcry order gone`, `outcry order list | gone`, `outcry book XOM-USD --gone`"
    assert [missing(words) for words in commands(page)] == ["gone", "", "gone", "--gone"]
