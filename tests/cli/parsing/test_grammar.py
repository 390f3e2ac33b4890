"""All commands, their hints and the manual follow docs/reference/commands.md."""

import ast
import re

import pytest

from outcry.cli.registry import all_commands
from tests.cli.parsing.grammar import COMMANDS, RETIRED, SHOWN, arguments, flaws, options
from tests.test_tidy import FILES, ROOT

VISIBLE = {path: command for path, command in COMMANDS.items() if not command.hidden}
# These tell of earlier releases, or have the options of other programs.
EXEMPT = ("tests/", "benchmarks/", "scripts/", "CHANGELOG.md", "outcry/cli/parsing/spellings.py")
EXEMPT += ("docs/reference/commands.md", "docs/internals/soak.md")


def test_the_help_fits_one_screen_and_names_every_command(outcry, monkeypatch):
    monkeypatch.setattr("typer.rich_utils.MAX_WIDTH", 80)
    monkeypatch.setattr("outcry.cli.registry._load", pytest.fail)
    shown = outcry("--help").out
    assert len(shown.splitlines()) <= 50
    assert max(map(len, shown.splitlines())) <= 80
    assert all_commands().keys() <= set(re.findall(r"[\w-]+", shown))
    assert shown.index("portfolio") < shown.index("order") < shown.index("outcry help all")


def test_an_amount_stands_before_its_token_and_its_receiver_is_an_option():
    for path, command in VISIBLE.items():
        if "amount" in (names := arguments(command)):
            assert names[names.index("amount") + 1 :] in (["token"], ["give", "get"]), path


def test_every_amount_that_comes_from_a_balance_can_be_all():
    lacking = {
        path
        for path, command in VISIBLE.items()
        for one in command.params
        if one.opts == ["amount"] and not re.search(r"\ball\b", one.help)
    }
    assert lacking == {"liquidity cover", "loan bid", "loan borrow", "solver bond"}


def test_an_order_is_a_market_a_side_a_size_and_a_price():
    for path, command in VISIBLE.items():
        names = " ".join(arguments(command))
        if {"size", "price"} <= set(names.split()) or "side" in names:
            form = r"market (happens trigger )?(side|order) size (price.*|first last|distance)"
            assert re.fullmatch(form, names), path


@pytest.mark.parametrize("path", ["order place", "proven order", "state order"])
def test_orders_of_all_ledgers_have_the_same_options_for_their_time(path):
    assert {"--lifetime", "--good-for"} <= options(COMMANDS[path])


def test_a_bound_begins_with_max_or_min():
    assert [name for name in SHOWN if re.search(r"\w-(max|min)\b|imum", name)] == []


def test_no_command_shows_a_name_that_others_have_given_up():
    names = (
        "again directory expires fee-max fok ioc limit-price out post-only preview rpc subaccount"
    )
    assert {f"--{name}" for name in names.split()} <= RETIRED


def test_helps_and_examples_have_only_todays_spellings():
    for path, command in VISIBLE.items():
        texts = command.help, command.epilog, *(one.help or "" for one in command.params)
        assert [flaw for text in texts for flaw in flaws(text)] == [], path


def sentences(path):
    """The texts of a file. A formatted value is written by its last name, as in {symbol}."""
    text = (ROOT / path).read_text()
    if path.suffix != ".py":
        yield text
    elif re.search(r"outcry (?!import)|--\w", text):
        for node in ast.walk(ast.parse(text)):
            if isinstance(node, ast.JoinedStr):
                yield "".join(map(part_text, node.values))
            elif isinstance(node, ast.Constant) and " " in str(node.value):
                yield str(node.value)


def part_text(part):
    if isinstance(part, ast.Constant):
        return part.value
    name = re.search(r"(\w*)('\])?(\.upper\(\))?$", ast.unparse(part.value))[1]
    return f"{{{name}}}"


@pytest.mark.lint
def test_the_manual_and_all_messages_have_only_todays_spellings():
    found = [
        f"{path}: {flaw}"
        for path in FILES
        if str(path).endswith((".md", ".py", ".tsx", "texts.json"))
        and not str(path).startswith(EXEMPT)
        for text in sentences(path)
        for flaw in flaws(text)
    ]
    assert not found, "\n".join(found)


@pytest.mark.parametrize(
    "text",
    [
        "outcry withdraw USD 100",
        "outcry margin add {symbol} {amount}",
        "outcry state transfer 2 USD 25",
        "outcry proven buy XOM-USD 5 1",
        "outcry file get CID --to FILE",
        "outcry vote pool keys --fee USD=1",
        "allow more with --fee-max.",
    ],
)
def test_an_earlier_spelling_is_found(text):
    assert list(flaws(text))
