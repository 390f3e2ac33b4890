"""What people typed for a release means the same today, and the help does not show it."""

import io
import shlex
import sys

import pytest

from outcry.cli.parsing.spellings import EARLIER_ARGUMENTS
from tests.cli.parsing.grammar import COMMANDS, arguments

REQUIRED = {
    "liquidity reward": "--days 1",
    "settlement withdraw": f"--evm http://x --vault 0x{1:040}",
}


def read(path, words):
    """The values that a command would get."""
    typed = shlex.split(f"{words} {REQUIRED.get(path, '')}")
    return COMMANDS[path].make_context(path, typed).params


@pytest.mark.parametrize("path", EARLIER_ARGUMENTS)
def test_both_orders_of_arguments_mean_the_same(path):
    values = {"market": "XOM-USD", "token": "USD", "amount": "25", "max_fee": "25"}
    earlier = [values.get(name.partition("=")[0], "2") for name in EARLIER_ARGUMENTS[path].split()]
    today = [values[name] for name in arguments(COMMANDS[path])] + ["--to 2"] * ("2" in earlier)
    assert read(path, " ".join(earlier)) == read(path, " ".join(today))


@pytest.mark.parametrize("token", ["USD", "usd", "ALL", "1INCH", "#1", f"0x{1:040}"])
def test_no_token_is_taken_for_the_amount(token):
    for amount in "5", ".5", "0,5", "1 000", "1E3", "all", f"5 {token}":
        for words in [amount, "--json", token], [token, "--json", amount]:
            found = read("state deposit", shlex.join(words))
            assert (found["amount"], found["token"]) == (amount, token)


def test_two_numbers_keep_their_earlier_meaning_and_the_command_says_so(capsys):
    assert read("state deposit", "1 100")["token"] == "1"
    assert "this means: 100 of token 1\n" in capsys.readouterr().err
    assert read("proven transfer", "25 USD 2")["to"] == "25"
    assert "this means: 2 of token USD, to account 25\n" in capsys.readouterr().err


def test_that_warning_does_not_repeat_an_overlong_number(capsys):
    read("state deposit", f"1 {'9' * 3_000}")
    assert 0 < len(capsys.readouterr().err) < 200


@pytest.mark.parametrize("path", ["proven transfer", "state transfer"])
def test_a_transfer_that_fits_both_orders_asks_at_a_terminal(path, outcry, monkeypatch):
    monkeypatch.setattr(sys, "stdin", io.StringIO("\ny\n"))
    for stream in sys.stdin, sys.stderr:
        monkeypatch.setattr(stream, "isatty", lambda: True)
    declined = outcry(*path.split(), "25", "USD", "2")
    assert declined.code != 0
    assert "write: 25 USD --to 2\nPay 2 USD to account 25?" in declined.err
    assert "wallet" not in declined.err  # the command has not begun
    assert read(path, "25 USD 2") == read(path, "2 USD --to 25")
    assert read(path, f"0x{1:040} USD 2")["amount"] == "2"


@pytest.mark.parametrize(
    ("path", "earlier", "today"),
    [
        ("settlement withdraw", "USD", "all USD"),
        ("loan open", "--fee-max=1", "--max-fee 1"),
        ("vote pool", "--fee USD=1 keys --fee XOM=2", "--fee 1 USD keys --fee 2 XOM"),
    ],
)
def test_an_earlier_spelling_gives_the_same_values(path, earlier, today):
    assert read(path, earlier) == read(path, today)


@pytest.mark.parametrize(
    ("typed", "said"),
    [
        ("state withdraw USD", "give an amount or all"),
        ("state withdraw 5 USD --force", "takes only all"),
        ("state cancel all", "add --binding"),
        ("proven cancel", "number, or all"),
        ("proven order XOM-USD buy 1 1 --ioc --lifetime fok", "only one --lifetime"),
        ("account transfer 5 USD", "'--to'"),
        ("account transfer USD 5 1 --to 2", "only an amount and a token"),
        ("margin add 5 USD more", "extra argument"),
        ("margin status --subaccount !", "for '--account'"),
    ],
)
def test_a_refusal_names_todays_spelling(outcry, typed, said):
    done = outcry(*typed.split())
    assert (done.code, said in done.err, "--subaccount" in done.err) == (2, True, False), done.err


def test_the_help_shows_one_name_of_an_option(outcry):
    shown = outcry("private", "pay", "--help").out
    assert ("--max-fee" in shown, "--fee-max" in shown) == (True, False)
