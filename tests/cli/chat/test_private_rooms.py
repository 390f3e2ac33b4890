"""`outcry chat` in rooms that only members can read, and `outcry chat group`, on a real node."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import trio

from outcry.cli.chat.terminal.commands import Commands
from outcry.cli.chat.terminal.conversation import Text, plain
from outcry.cli.chat.terminal.rooms import open_room
from outcry.cli.chat.terminal.session import Session
from outcry.client import Wallet
from tests.client.single_node import SingleNode

WAIT_S = 60
Do = Callable[..., Any]

pytestmark = [pytest.mark.usefixtures("_cheap_stamps"), pytest.mark.outcry(realtime=False)]


@pytest.fixture
def alice(trade: Do, make_wallet: Callable[[str], str]) -> tuple[str, str]:
    return somebody(trade, make_wallet, "alice")


@pytest.fixture
def bob(trade: Do, make_wallet: Callable[[str], str]) -> tuple[str, str]:
    return somebody(trade, make_wallet, "bob")


def somebody(trade: Do, make_wallet: Callable[[str], str], name: str) -> tuple[str, str]:
    """The options that make somebody act, who has a name and an account."""
    options = ("--wallet", make_wallet(name))
    trade("wallet", "deposit", "1", "USD", *options)
    return options


def address(options: tuple[str, str]) -> str:
    return Wallet.load(options[1], "secret").address


@pytest.mark.long
def test_a_group_is_founded_talked_in_and_left(
    trade: Do, alice: tuple[str, str], bob: tuple[str, str]
) -> None:
    founded = trade("chat", "group", "new", "friends", address(bob), *alice)
    assert "outcry chat join +friends" in founded.out
    assert "invites you" in trade("chat", "group", "list", *bob).out
    assert "you are in +friends" in trade("chat", "group", "accept", "+friends", *bob).out

    cid = trade("chat", "say", "+friends", "only for us", *alice, "--json")["cid"]
    told = trade("chat", "history", "+friends", *bob, "--json")
    assert [(item["cid"], item["text"]) for item in told["messages"]] == [(cid, "only for us")]
    assert "only for us" in trade("chat", "search", "+friends", "FOR US", *bob).out
    assert "contains 'us all'" in trade("chat", "search", "+friends", "us all", *bob).err

    trade("chat", "group", "backup", "rooms.backup", *alice)
    assert "exists" in trade("chat", "group", "backup", "rooms.backup", *alice, code=2).err
    restored = trade("chat", "group", "restore", "rooms.backup", *alice, "--json")
    assert restored == {"rooms": ["+friends"]}

    assert "E831" in trade("chat", "group", "invite", "+friends", address(alice), *bob, code=1).err
    assert "is removed" in trade("chat", "group", "remove", "+friends", address(bob), *alice).out
    [group] = trade("chat", "group", "list", *alice, "--json")["groups"]
    assert [who["account"] for who in group["members"]] == [address(alice).lower()]
    assert "you have left" in trade("chat", "group", "leave", "+friends", *alice).out
    assert "E459" in trade("chat", "say", "+friends", "anybody?", *alice, code=1).err


@pytest.mark.long
def test_a_copy_of_a_wallet_gets_a_key_of_its_own(outcry: Do) -> None:
    outcry("wallet", "new", "--light", "--wallet", "alice.json")
    before = Wallet.load("alice.json", "secret")
    assert outcry("wallet", "new-key", "--wallet", "alice.json").code == 0
    after = Wallet.load("alice.json", "secret")
    assert after.address == before.address
    assert after.trading.public != before.trading.public


class Typist:
    """A terminal at which a test types; what is shown stays on the `paper`."""

    typed = ""

    def __init__(self) -> None:
        self.paper: list[str] = []
        self.below: Callable[[], str]
        self.is_asked = trio.Event()
        self.keys, self._typed = trio.open_memory_channel[str | None](8)

    def show(self, text: Text) -> None:
        self.paper.append(plain(text))

    async def ask(self, _prompt: str) -> str | None:
        self.is_asked.set()
        return await self._typed.receive()

    async def wait(self, words: str) -> str:
        """The first line with these words."""
        with trio.fail_after(WAIT_S):
            while True:
                for line in self.paper:
                    if words in line:
                        return line
                await trio.sleep(0.02)


@pytest.mark.long
def test_a_talk_with_one_account_in_the_terminal(
    network: SingleNode, trade: Do, alice: tuple[str, str], bob: tuple[str, str]
) -> None:
    Path("plan.txt").write_text("buy low")

    async def sit(options: tuple[str, str], other: str, typist: Typist) -> None:
        wallet = Wallet.load(options[1], "secret")
        async with open_room(f"@{other}", network.url, wallet, Path(options[1])) as room:
            await room.enter()
            session = Session(room, None)
            typist.below = session.below
            await session.run(typist, Commands(session).obey)

    async def talk() -> str:
        ours, theirs = Typist(), Typist()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(sit, alice, address(bob), ours)
            with trio.fail_after(WAIT_S):  # who comes before the prompt is there is no news
                await ours.is_asked.wait()
            nursery.start_soon(sit, bob, address(alice), theirs)
            await ours.wait("has joined")
            await ours.keys.send("hello")
            await theirs.wait(": hello")
            with trio.fail_after(WAIT_S):
                while "read by 0x" not in ours.below():
                    await trio.sleep(0.02)
            await theirs.keys.send("/brief 1m psst")
            await ours.wait(": psst")
            await ours.keys.send("/who")
            assert address(bob).lower() in await ours.wait(", 0x")
            for strange in ("/file ~no-such-person/x", "/file \0", "/brief 9999999999999999d x"):
                await ours.keys.send(strange)
            await ours.wait("more than a thousand years")
            await ours.keys.send("/file plan.txt")
            shown = await theirs.wait("outcry file get")
            await ours.keys.send(None)
            await theirs.keys.send("/quit")
        return shown.split("outcry file get ")[1]

    words = trio.run(talk).split()
    assert words[1] == "--key"
    trade("file", "get", *words, "--output", "got")
    assert Path("got").read_text() == "buy low"
    assert "hex digits" in trade("file", "get", words[0], "--key", "0x12", code=2).err
