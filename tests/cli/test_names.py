"""Names of people, and rooms of communities, on the command line, against a real validator."""

from collections.abc import Callable
from typing import Any

import pytest
import trio

from outcry.chat import Ban
from outcry.client import Trader, Wallet
from tests.client.single_node import SingleNode

Outcry = Callable[..., Any]

pytestmark = pytest.mark.outcry(realtime=False)


def test_a_name_is_taken_or_given_up(outcry: Outcry) -> None:
    done = outcry("account", "name", "alice", "--give-up")
    assert (done.code, "exclude each other" in done.err) == (2, True)


@pytest.mark.long
def test_people_are_called_by_their_names(trade: Outcry, make_wallet: Callable[[str], str]) -> None:
    alice, bob = (("--wallet", make_wallet(name)) for name in ("named", "unnamed"))
    for who in (alice, bob):
        trade("wallet", "deposit", "1", "BTC", *who)
    assert "take one with: outcry account name" in trade("account", "name", *alice).out
    assert "your name is alice" in trade("account", "name", "alice", *alice).out
    assert "called alice" in trade("account", *alice).out
    own = trade("account", "--json", *alice)
    assert trade("account", "alice", "--json")["address"] == own["address"]
    assert "E474" in trade("account", "nobody", code=1).err
    taken = trade("account", "name", "alice", *bob, code=1).err
    assert "E282" in taken
    assert "next: choose another name" in taken
    assert "3 to 20 lowercase letters" in trade("account", "name", "Alice", *bob, code=1).err
    trade("account", "name", "lissy", *alice)
    told = trade("account", "name", *alice, "--json")
    assert (told["name"], [item["name"] for item in told["kept"]]) == ("lissy", ["alice"])
    third = trade("account", "name", "ali", *alice, code=1).err
    assert "E283" in third
    assert "UTC" in third
    trade("account", "name", "--give-up", *alice)
    assert trade("account", "--json", *alice)["name"] == ""


@pytest.mark.long
def test_money_goes_to_a_name_and_all_of_it_if_wanted(
    trade: Outcry, make_wallet: Callable[[str], str]
) -> None:
    payer, payee = (("--wallet", make_wallet(name)) for name in ("payer", "payee"))
    for who in (payer, payee):
        trade("wallet", "deposit", "1", "BTC", *who)
    trade("account", "name", "penny", *payee)
    address = trade("account", "penny", "--json")["address"]
    assert trade("account", "list", "@penny", "--json")["accounts"][0]["address"] == address
    paid = trade("account", "transfer", "0.25", "BTC", "--to", "penny", *payer)
    assert f"penny is {address}".lower() in paid.err.lower()
    trade("account", "transfer", "ALL", "btc", "--to", "penny", *payer)
    assert trade("account", "penny", "--json")["balances"][1]["free"] == "2"
    assert "has no free BTC" in trade("withdraw", "all", "BTC", *payer, code=2).err
    assert trade("withdraw", "all", "BTC", *payee, "--json")["amount"] == "2"
    owned = trade("wallet", "balance", *payer, "--json")["tokens"][0]["chain"]
    assert trade("wallet", "deposit", "all", "USD", *payer, "--json")["amount"] == owned


@pytest.mark.long
def test_a_community_has_a_room(
    trade: Outcry, make_wallet: Callable[[str], str], network: SingleNode
) -> None:
    carol, dave = (("--wallet", make_wallet(name)) for name in ("carol", "dave"))
    assert "E108" in trade("room", "open", "lounge", *carol, code=1).err
    for who in (carol, dave):
        trade("wallet", "deposit", "1", "BTC", *who)
    trade("account", "name", "dave", *dave)
    dave_address = trade("account", "--json", *dave)["address"]
    words = "--about", "All are welcome", "--slow", "5s", "--keep", "30d", "--moderator", "dave"
    assert "#lounge is open" in trade("room", "open", "lounge", *words, *carol).out
    assert trade("account", "--json", *carol)["balances"][1]["reserved"] == "0.1"

    def lounge() -> dict[str, Any]:
        rooms = trade("room", "list", "--json")["rooms"]
        found: dict[str, Any] = next(item for item in rooms if item["room"] == "#lounge")
        return found

    assert lounge()["moderators"] == [{"account": dave_address, "name": "dave"}]
    assert (lounge()["slow_s"], lounge()["bond"]) == (5, "0.1 BTC")
    assert "already exists" in trade("room", "open", "lounge", *dave, code=2).err
    assert "E285" in trade("room", "change", "lounge", "--about", "mine", *dave, code=1).err
    assert "E474" in trade("room", "change", "lounge", "--add", "nobody", *carol, code=1).err
    trade("room", "change", "#lounge", "--remove", "dave", "--about", "Quiet", *carol)
    assert (lounge()["moderators"], lounge()["about"], lounge()["slow_s"]) == ([], "Quiet", 5)
    assert "whole hours" in trade("room", "change", "lounge", "--keep", "5s", *carol, code=2).err
    table = trade("room", "list").out
    assert lounge()["keep_hours"] == 30 * 24
    assert "30 days" in table
    assert "BTC-USD" in table
    assert "Quiet" in table
    room, spammer = "#lounge", bytes.fromhex(dave_address[2:])

    async def ban() -> None:
        async with Trader.connect(network.url, Wallet.load(carol[1], "secret")) as owner:
            await owner.say(room, Ban(spammer, 2**62, "spam"))

    trio.run(ban)
    trade("chat", "say", room, "buy my coin", *dave)
    assert "buy my coin" not in trade("chat", "history", room, "--limit", "1").out

    assert "E285" in trade("room", "close", "lounge", *dave, code=1).err
    trade("room", "close", "lounge", *carol)
    assert trade("account", "--json", *carol)["balances"][1]["reserved"] == "0"
