"""All commands follow docs/reference/commands.md."""

import re

import pytest

from outcry.cli.registry import all_commands
from tests.cli.parsing.grammar import COMMANDS, SHOWN, arguments, options


def test_the_help_fits_one_screen_and_names_every_command(outcry, monkeypatch):
    monkeypatch.setattr("typer.rich_utils.MAX_WIDTH", 80)
    monkeypatch.setattr("outcry.cli.registry._load", pytest.fail)
    shown = outcry("--help").out
    assert len(shown.splitlines()) <= 50
    assert max(map(len, shown.splitlines())) <= 80
    assert all_commands().keys() <= set(re.findall(r"[\w-]+", shown))
    assert shown.index("portfolio") < shown.index("order") < shown.index("outcry help all")


def test_an_amount_stands_before_its_token_and_its_receiver_is_an_option():
    for path, command in COMMANDS.items():
        if "amount" in (names := arguments(command)):
            assert names[names.index("amount") + 1 :] in (["token"], ["give", "get"]), path


def test_every_amount_that_comes_from_a_balance_can_be_all():
    lacking = {
        path
        for path, command in COMMANDS.items()
        for one in command.params
        if one.opts == ["amount"] and not re.search(r"\ball\b", one.help)
    }
    assert lacking == {"liquidity cover", "loan bid", "loan borrow", "solver bond"}


def test_an_order_is_a_market_a_side_a_size_and_a_price():
    for path, command in COMMANDS.items():
        names = " ".join(arguments(command))
        if {"size", "price"} <= set(names.split()) or "side" in names:
            form = r"market (happens trigger )?(side|order) size (price.*|first last|distance)"
            assert re.fullmatch(form, names), path


@pytest.mark.parametrize("path", ["order place", "proven order", "state order"])
def test_orders_of_all_ledgers_have_the_same_options_for_their_time(path):
    assert {"--lifetime", "--good-for"} <= options(COMMANDS[path])


def test_a_bound_begins_with_max_or_min():
    assert [name for name in SHOWN if re.search(r"\w-(max|min)\b|imum", name)] == []


def test_each_option_has_one_name_and_the_help_shows_it():
    for path, command in COMMANDS.items():
        assert [one.opts for one in command.params if one.hidden or len(one.opts) > 1] == [], path


def test_no_command_has_a_name_that_others_have_given_up():
    names = (
        "again directory expires fee-max fok ioc limit-price out post-only preview rpc subaccount"
    )
    assert SHOWN.isdisjoint(f"--{name}" for name in names.split())
