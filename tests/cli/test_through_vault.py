"""What a command does can go through the chain, where no node can leave it out."""

from collections.abc import Callable
from typing import Any

import pytest

from outcry.cli.connect import speak_through_vault
from tests.client.single_node import SingleNode

Outcry = Callable[..., Any]

pytestmark = pytest.mark.outcry(realtime=False)


@pytest.fixture(autouse=True)
def _as_before():
    yield
    speak_through_vault("")


@pytest.mark.long
def test_an_owner_trades_without_any_key(
    trade: Outcry, make_wallet: Callable[[str], str], network: SingleNode
) -> None:
    wallet, through = make_wallet("eve"), ["--through-vault", network.bank.url]
    trade("wallet", "deposit", "100", "USD", "--no-wait", "--wallet", wallet)
    words = ["BTC-USD", "buy", "0.001", "100", "--wallet", wallet]
    told = trade(*through, "order", "place", *words, "--json")
    (order,) = told["orders"]
    assert (order["status"], told["last_valid"]) == ("open", 0)
    assert (
        "E203" in trade(*through, "order", "cancel", "BTC-USD", "9", "--wallet", wallet, code=1).err
    )
    assert "cancelled" in trade(*through, "order", "cancel-all", "--wallet", wallet).out
    keys = trade("account", "--wallet", wallet, "--json")["keys"]
    assert keys == []


@pytest.mark.long
def test_a_subaccount_cannot_speak_there(
    trade: Outcry, make_wallet: Callable[[str], str], network: SingleNode
) -> None:
    words = ["order", "cancel-all", "--account", "2", "--wallet", make_wallet("ida")]
    assert "main account" in trade("--through-vault", network.bank.url, *words, code=2).err


@pytest.mark.parametrize("line", ["order cancel-all", "withdraw 100 USD", "convert"])
def test_a_missing_endpoint_is_named(outcry: Outcry, line: str) -> None:
    done = outcry("--through-vault", *line.split())
    assert done.code == 2
    assert "URL of an EVM endpoint" in done.err
