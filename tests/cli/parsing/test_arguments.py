"""Amounts with their tokens, and refusals that say how to write a command."""

import pytest

from tests.cli.parsing.grammar import COMMANDS


def test_an_option_with_an_amount_and_a_token_can_be_repeated():
    words = ["--fee", "1", "USD", "keys", "--fee", "2", "XOM"]
    values = COMMANDS["vote pool"].make_context("vote pool", words).params
    assert list(values["fee"]) == ["USD=1", "XOM=2"]


@pytest.mark.parametrize(
    ("typed", "said"),
    [
        ("state withdraw 5 USD --force", "takes only all"),
        ("state cancel all", "add --binding"),
        ("proven cancel some", "number, or all"),
        ("account transfer 5 USD", "'--to'"),
        ("margin add 5 USD more", "extra argument"),
        ("margin status --account !", "for '--account'"),
    ],
)
def test_a_refusal_says_what_to_write(outcry, typed, said):
    done = outcry(*typed.split())
    assert (done.code, said in done.err) == (2, True), done.err
