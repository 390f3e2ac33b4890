"""Swaps of SOL for USD, whose cost is counted against the trader's price."""

from functools import partial
from pathlib import Path

import pytest
from msgspec.structs import replace

from outcry.features.crosschain.client.chains.settings import write_chains

pytestmark = pytest.mark.long
DEPOSIT = "wallet deposit 2 SOL --from-chain solana --dry-run"
WITHDRAW = "withdraw 101 USD --to-chain solana"
AT_200 = {"asset": "", "payment_max": str(25 * 10**9)}


@pytest.fixture
def sol(desk):
    """The user's settings swap SOL for USD."""
    coin, usdc = desk.dev.settings.assets
    listed = replace(desk.dev.settings, assets=(replace(coin, token="USD"), usdc))
    write_chains(Path("chains.toml"), [listed])


@pytest.mark.usefixtures("sol")
def test_cost_and_bound_follow_the_given_price(desk):
    desk.enter(desk.maker.answering(**AT_200))
    for line, code in (DEPOSIT, "E075"), (f"{DEPOSIT} --price 20", "E075"), (WITHDRAW, "E075"):
        said = desk(line, 1).err
        assert code in said
        assert "--price" in said
    assert "E066" in desk(f"{DEPOSIT} --price 210", 1).err
    assert "price 0" in desk(f"{DEPOSIT} --price 0", 2).err
    assert "3 USD (0.75%) if 1 SOL is worth 201 USD" in desk(f"{DEPOSIT} --price 201").out
    quote = desk(f"{WITHDRAW} --price 200 --yes --json")["quote"]
    assert (quote["price"], quote["cost_percent"]) == ("200", "0.99")
    assert desk.exported() == [("cross-chain withdrawal", "", "101", "")]
    listed = desk("crosschain quotes --json")["quotes"][0]
    assert (listed["price"], listed["spread_percent"]) == ("200", None)
    assert "None" not in desk("crosschain quotes").out


@pytest.mark.usefixtures("sol")
def test_a_quote_of_one_for_one_does_not_win_for_lack_of_a_price(desk):
    desk.call(partial(desk.maker.publish, asset="", payment_max=str(5_000 * 10**9), fee=0))
    assert "E075" in desk(DEPOSIT, 1).err
