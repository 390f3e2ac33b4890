"""Subaccounts, brokers and transfers on the command line, against a real validator."""

from collections.abc import Callable
from typing import Any

import pytest

from outcry.cli.options import SUBACCOUNTS_ITEMS_MAX
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX

Outcry = Callable[..., Any]

pytestmark = pytest.mark.outcry(realtime=False)


def test_the_command_line_knows_as_many_numbers_as_the_exchange() -> None:
    assert SUBACCOUNTS_ITEMS_MAX == SUBACCOUNTS_PER_OWNER_MAX


@pytest.mark.parametrize("account", ["17", "-1", "Two"])
def test_what_is_no_account_is_wrong_use(outcry: Outcry, account: str) -> None:
    done = outcry("order", "list", "--account", account)
    assert done.code == 2
    assert "0 to 16" in done.err


@pytest.mark.long
def test_an_owner_looks_after_his_accounts(
    trade: Outcry, make_wallet: Callable[[str], str]
) -> None:
    alice = "--wallet", make_wallet("owner")
    trade("wallet", "deposit", "1000", "USD", *alice)
    moved = trade("account", "transfer", "300", "USD", "--to", "2", *alice).out
    assert "300 USD moved to your account 2" in moved
    second = "--account", "2"
    trade("wallet", "deposit", "50", "USD", *second, *alice)
    main, hedge = trade("account", "list", *alice, "--json")["accounts"]
    assert [main["subaccount"], hedge["subaccount"]] == [0, 2]
    assert [told["balances"][0]["free"] for told in (main, hedge)] == ["700", "350"]
    assert f"subaccount 2 of {main['address'].lower()}" in trade("account", *second, *alice).out
    assert hedge["address"] in trade("account", hedge["address"]).out

    words = "BTC-USD", "buy", "0.001", "10000"
    assert trade("order", "place", *words, *second, *alice, "--json")["orders"]
    assert trade("order", "list", *alice, "--json")["orders"] == []
    assert len(trade("order", "list", *second, *alice, "--json")["orders"]) == 1
    assert "E251" in trade("account", "close", *alice, code=1).err
    trade("account", "close", *second, *alice)
    assert trade("wallet", "balance", *alice, "--json")["tokens"][0]["free"] == "1050"
    assert trade("wallet", "balance", *second, *alice, "--json")["tokens"][0]["free"] == "0"


@pytest.mark.long
def test_a_broker_trades_for_an_owner(trade: Outcry, make_wallet: Callable[[str], str]) -> None:
    alice = "--wallet", make_wallet("client")
    trade("wallet", "new", "--light", "--wallet", "broker.json")
    broker = trade("wallet", "show", "--wallet", "broker.json", "--json")
    trade("wallet", "deposit", "1000", "USD", *alice)
    trade("account", "transfer", "300", "USD", "--to", "1", *alice)
    words = "--key", broker["trading_key"], "--broker", broker["address"], "--account", "1"
    assert "may trade, chat" in trade("wallet", "authorize", *words, *alice).out
    more = trade("wallet", "authorize", *words, "--scope", "withdraw", *alice, code=1)
    assert "E250" in more.err

    (managed,) = (
        told["address"]
        for told in trade("account", "list", *alice, "--json")["accounts"]
        if told["subaccount"]
    )
    acting = "--account", managed, "--wallet", "broker.json"
    order = trade("order", "place", "BTC-USD", "buy", "0.001", "10000", *acting, "--json")
    assert order["orders"][0]["status"] == "open"
    assert "E109" in trade("withdraw", "1", "USD", *acting, code=1).err
    (key,) = (key for key in trade("account", managed, "--json")["keys"] if key["broker"])
    assert (key["scope"], key["for"]) == ("trade,chat", "subaccount 1")
    trade("wallet", "revoke", broker["trading_key"], *alice)
    assert "E109" in trade("order", "cancel-all", *acting, code=1).err


def test_an_api_key_lies_in_a_file_of_its_own(outcry: Outcry) -> None:
    outcry("wallet", "new", "--light", "--wallet", "own.json")
    done = outcry("wallet", "api-key", "own.json", "--wallet", "own.json")
    assert (done.code, "own.json is your wallet" in done.err) == (2, True)


@pytest.mark.long
def test_an_api_key_trades_and_never_withdraws(
    trade: Outcry, make_wallet: Callable[[str], str]
) -> None:
    owner = "--wallet", make_wallet("apikeys")
    trade("wallet", "deposit", "1000", "USD", *owner)
    made = trade("wallet", "api-key", "bot.json", "--light", "--json", *owner)
    program = "--wallet", "bot.json", "--account", made["account"]
    placed = trade("order", "place", "btc/usd", "BUY", "0.01", "200", "--json", *program)
    assert placed["orders"][0]["status"] == "open"
    for words in (["withdraw", "1", "USD"], ["account", "transfer", "1", "USD", "--to", "0"]):
        assert "E109" in trade(*words, *program, code=1).err
    again = trade("wallet", "api-key", "bot.json", "--json", *owner)
    assert again["key"] == made["key"]
    trade("wallet", "revoke", made["key"], *owner)
    assert "E109" in trade("order", "cancel-all", *program, code=1).err
