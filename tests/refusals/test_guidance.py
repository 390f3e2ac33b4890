"""Wrong commands lead to right ones, and neither help nor a defect shows Python."""

import re
import tempfile

import pytest
import typer

from outcry.cli import main
from outcry.cli.parsing.group import OTHER_NAMES
from tests.cli.test_commands import ALL, ROOT_GROUP


@pytest.fixture(autouse=True)
def _loaded_once(monkeypatch):
    monkeypatch.setattr(main, "app", ROOT_GROUP)


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("deposit USD 5", "wallet deposit"),
        ("balance", "wallet balance"),
        ("borrow 100", "loan borrow"),
        ("buy", "order place"),
        ("positions", "position list"),
        ("cancel", "order cancel"),
        ("faucet", "devnet faucet"),
        ("walet", "wallet"),
        ("depsoit", "wallet deposit"),
        ("order cancle", "order cancel"),
        ("margin deposit", "margin add"),
        ("wallet withdraw", "withdraw"),
        ("account deposit USD 5", "wallet deposit"),
        ("lend withdraw", "lend redeem"),
        ("chat group invte", "chat group invite"),
        ("devnet stauts", "devnet status"),
    ],
)
def test_a_word_that_is_no_command_leads_to_the_one_that_was_meant(outcry, typed, meant):
    done = outcry(*typed.split())
    first = re.search(r"may mean:\W+outcry ([\w -]+)", done.err)
    assert (done.code, first and first[1].strip()) == (2, meant)


def test_other_names_lead_to_commands_that_exist():
    assert OTHER_NAMES.keys() - {" ".join(words) for words in ALL} == {"--version"}


@pytest.mark.parametrize("typed", ["help lend add", "lend help add"])
def test_help_is_a_command_too(outcry, typed):
    done = outcry(*typed.split())
    assert (done.code, done.out.split()[:4]) == (0, ["Usage:", "outcry", "lend", "add"])
    assert "<" not in done.out


def test_no_parameter_shows_a_type_of_python():
    for words in [(), *ALL]:
        command = ROOT_GROUP
        for word in words:
            command = command.get_command(typer.Context(command), word)
        context = typer.Context(command)
        shown = [one.display_type_rich(ctx=context) for one in command.get_params(context)]
        assert "<" not in str(shown), words


def test_a_negative_number_is_not_taken_for_an_option(outcry, monkeypatch):
    monkeypatch.setattr(ROOT_GROUP.commands["withdraw"], "callback", None)
    assert "cannot be negative" in outcry("withdraw", "USD", "-5").err


def test_a_path_that_the_system_refuses_is_named_with_the_cause(outcry):
    refusal = outcry("wallet", "show", "--wallet", "x" * 5_000).err
    assert re.match(r"error E760: [x.]{,60} cannot be used: file name too long", refusal)


def test_the_traceback_of_a_defect_goes_into_a_file(outcry, monkeypatch, tmp_path):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    monkeypatch.setattr(ROOT_GROUP.commands["status"], "callback", lambda **_: 1 / 0)
    done = outcry("status")
    (log,) = tmp_path.glob("outcry-*.log")
    assert (done.code, done.err[:10]) == (1, "error E761")
    assert str(log) in done.err
    assert "ZeroDivisionError" in log.read_text()
