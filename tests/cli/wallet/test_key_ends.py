"""Whoever sends something hears in time that his trading key ends, and what to do about it."""

import time
from types import SimpleNamespace

import pytest

from outcry.answers.accounts import KeyView
from outcry.cli.connect import announce_end
from outcry.client import Wallet

DAY_S = 86_400


def trader(days, *, acts_for_others=False, renewals=0):
    key = KeyView("0x" + "ab" * 32, 1, int((time.time() + days * DAY_S) * 1_000), 0)
    return SimpleNamespace(
        key=key, acts_for_others=acts_for_others, key_renewals=renewals, wallet=Wallet.create()
    )


def test_a_key_that_ends_soon_is_announced(capsys):
    announce_end(trader(days=2))
    told = capsys.readouterr()
    assert "expires at" in told.err
    assert "renews it" in told.err
    assert told.out == "", "programs read that"


def test_a_key_that_was_renewed_is_said_to_be(capsys):
    announce_end(trader(days=30, renewals=1))
    assert "had expired; it was renewed until" in capsys.readouterr().err


def test_a_broker_hears_what_the_owner_has_to_do(capsys):
    ending = trader(days=2, acts_for_others=True)
    announce_end(ending)
    assert (
        f"authorize --key 0x{'ab' * 32} --broker {ending.wallet.address}" in capsys.readouterr().err
    )


@pytest.mark.parametrize("quiet", [trader(days=20), SimpleNamespace(key=None)])
def test_nothing_is_said_about_a_key_that_lasts_or_is_not_known(capsys, quiet):
    announce_end(quiet)
    assert capsys.readouterr().err == ""
