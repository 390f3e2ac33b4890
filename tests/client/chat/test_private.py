"""People talk in private, through real nodes that keep their words and cannot read them."""

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

import pytest
import trio

from outcry.chat.bodies import Attach
from outcry.chat.faults import KeyNotAuthorized
from outcry.chat.private import Doubled, Joined, Left
from outcry.client import ChatView, DeviceInUse, NoSuchGroup, Trader, Wallet
from outcry.client.private_chat import Private
from outcry.testing import LocalNode, local_node
from tests.client.single_node import SingleNode, local_network, running_gateway
from tests.waiting import recorded_block, until

WAIT_S = 30

pytestmark = pytest.mark.usefixtures("_cheap_stamps")


class Person:
    """Somebody with an account, whose trading key may chat."""

    def __init__(self, url: str, wallet: Wallet, folder: Path) -> None:
        self.url = url
        self.wallet = wallet
        self.file = folder / f"{wallet.address}.private"

    @asynccontextmanager
    async def here(self) -> AsyncIterator[Private]:
        async with (
            Trader.connect(self.url, self.wallet) as trader,
            trader.private(self.file) as private,
        ):
            yield private


Meet = Callable[..., Awaitable[Person]]


@pytest.fixture(scope="module")
def node() -> Iterator[LocalNode]:
    with local_node() as started:
        yield started


@pytest.fixture
def meet(node: LocalNode, tmp_path: Path) -> Meet:
    """A maker of people, with new wallets unless told."""

    async def make(wallet: Wallet | None = None) -> Person:
        wallet = wallet or node.wallet(USD=1)
        async with Trader.connect(node.url, wallet) as trader:
            await trader.confirm(await trader.authorize())
        return Person(node.url, wallet, tmp_path)

    return make


async def new_wallet(network: SingleNode) -> Wallet:
    """One whose trading key may chat."""
    wallet = network.local.wallet(USD=1)
    async with Trader.connect(network.url, wallet) as trader:
        await trader.confirm(await trader.authorize())
    return wallet


def holding(words: str, *folders: Path) -> list[Path]:
    """The files that hold these words, or are called so."""
    files = [path for folder in folders for path in folder.rglob("*") if path.is_file()]
    return [path for path in files if words.encode() in bytes(path) + path.read_bytes()]


async def first(messages: AsyncIterator[ChatView], text: str) -> ChatView:
    """The next message with this text."""
    with trio.fail_after(WAIT_S):
        async for message in messages:
            if message.text == text:
                return message
    raise AssertionError("unreachable: streams do not end")


@pytest.mark.process
async def test_two_people_talk_through_two_nodes_that_learn_nothing(
    tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    words, name = "the quick brown fox buys", "conspirators"
    with (
        local_network(tmp_path_factory.mktemp("network")) as network,
        running_gateway(network, tmp_path) as gateway,
    ):
        alice = Person(network.url, await new_wallet(network), tmp_path)
        bob = Person(gateway, await new_wallet(network), tmp_path)
        recorded_block(gateway, network.local.height)
        async with alice.here() as ours, bob.here() as theirs:
            room = await ours.found(name)
            await ours.invite(room, bob.wallet.address)
            await until(lambda: theirs.invitations)
            with ours.events() as events:
                await theirs.join(room)
                with trio.fail_after(WAIT_S):
                    assert (await anext(events)).event == Joined(
                        ours._keeper.device.groups[0].id, bob.wallet.account
                    )
            async with theirs.listen(room) as messages:
                cid = await ours.say(room, words)
                heard = await first(messages, words)
            assert (heard.cid, heard.account) == (cid, "0x" + alice.wallet.account.hex())
            assert [one.text for one in await ours.history(room)] == [words]
            assert [one.cid for one in await theirs.search(room, "BROWN FOX")] == [cid]
    assert holding(words, network.config.parent, tmp_path) == []  # also the people's own files
    assert holding(name, network.config.parent, tmp_path) == []
    assert holding(alice.wallet.address, network.config.parent, tmp_path) != []


@pytest.mark.long
async def test_a_device_goes_on_where_it_stopped(meet: Meet) -> None:
    alice, bob = await meet(), await meet()
    async with alice.here() as ours, bob.here() as theirs:
        room = await ours.direct(bob.wallet.address)
        await until(lambda: theirs.invitations)
        async with ours.listen(room) as messages:
            await theirs.say(alice.wallet.address, "lasting")
            await first(messages, "lasting")
            await theirs.say(alice.wallet.address, "brief", lasts_s=600)
            await first(messages, "brief")
        with pytest.raises(DeviceInUse, match="only one program at a time"):
            async with alice.here():
                pass
    async with alice.here() as ours:
        assert [one.text for one in await ours.history(room)] == ["lasting", "brief"]
        [brief] = await ours.history(room, limit=1)
        assert [one.text for one in await ours.history(room, before=brief.cid)] == ["lasting"]
        await ours.leave(room)
        assert ours.groups == []
        with pytest.raises(NoSuchGroup, match="group list"):
            await ours.history("+nowhere")


@pytest.mark.long
async def test_two_who_are_never_there_together_read_each_other(meet: Meet) -> None:
    alice, bob = await meet(), await meet()
    async with alice.here() as ours:
        await ours.say(bob.wallet.address, "are you there?")
    async with bob.here() as theirs:
        assert [one.text for one in await theirs.history(alice.wallet.address)] == [
            "are you there?"
        ]
        await theirs.say(alice.wallet.address, "now I am")
    async with alice.here() as ours:
        assert [one.text for one in await ours.history(bob.wallet.address)] == [
            "are you there?",
            "now I am",
        ]


@pytest.mark.long
async def test_who_have_the_idea_to_talk_at_once_hear_each_other(meet: Meet) -> None:
    alice, bob = await meet(), await meet()
    async with AsyncExitStack() as stack:
        ours, theirs = [await stack.enter_async_context(one.here()) for one in (alice, bob)]
        async with trio.open_nursery() as nursery:
            nursery.start_soon(ours.direct, bob.wallet.address)
            nursery.start_soon(theirs.direct, alice.wallet.address)
        await until(lambda: len(ours.groups) == len(theirs.groups) == 2)
        assert ours.invitations == theirs.invitations == []
        async with theirs.listen(alice.wallet.address) as messages:
            await ours.say(bob.wallet.address, "you first")
            await first(messages, "you first")


@pytest.mark.long
async def test_what_is_said_before_a_subscription_reaches_the_node_is_heard(
    meet: Meet, monkeypatch: pytest.MonkeyPatch
) -> None:
    alice, bob, under_way = await meet(), await meet(), list[object]()

    async def delay(asked: object) -> None:
        under_way.append(asked)

    async with alice.here() as ours, ours.listen(bob.wallet.address) as messages:
        await until(lambda: ours._keeper._traffic._followed)
        socket = ours._keeper._traffic._socket
        with monkeypatch.context() as patch:
            patch.setattr(socket, "send", delay)
            await ours.direct(bob.wallet.address)
        async with bob.here() as theirs:
            await theirs.say(alice.wallet.address, "at once")
        (asked,) = under_way
        await socket.send(asked)
        await first(messages, "at once")


@pytest.mark.long
async def test_a_room_that_was_read_before_it_was_followed_is_followed(
    meet: Meet, monkeypatch: pytest.MonkeyPatch
) -> None:
    alice, bob = await meet(), await meet()
    async with alice.here() as ours, ours.listen(bob.wallet.address) as messages:
        keeper, send = ours._keeper, ours._keeper._traffic.send

        async def send_slowly(*what: object) -> None:
            await keeper.catch_up(keeper.device.rooms)  # as a new connection does meanwhile
            await send(*what)

        await until(lambda: keeper._traffic._followed)
        with monkeypatch.context() as patch:
            patch.setattr(keeper._traffic, "send", send_slowly)
            await ours.direct(bob.wallet.address)
        async with bob.here() as theirs:
            await theirs.say(alice.wallet.address, "do you hear me")
        await first(messages, "do you hear me")


@pytest.mark.long
async def test_a_backup_and_a_file_reach_another_device(
    node: LocalNode, meet: Meet, tmp_path: Path
) -> None:
    alice = await meet()
    (tmp_path / "plan.txt").write_text("buy low")
    async with alice.here() as ours:
        room = await ours.found("notes")
        await ours.say(room, await ours.attach(tmp_path / "plan.txt"))
        backup = await ours.backup("secret")
    laptop = await meet(wallet=alice.wallet.with_new_trading_key())
    laptop.file = tmp_path / "laptop"
    async with laptop.here() as theirs:
        await theirs.restore(backup, "secret")
        [shared] = await theirs.history(room)
    assert isinstance(shared.body, Attach)
    async with Trader.connect(node.url, alice.wallet) as trader:
        [file] = (await trader.files()).files
        assert "plan" not in file.name
        assert await trader.get_file(file.cid, tmp_path / "got", key=shared.body.key) == 7
    assert (tmp_path / "got").read_text() == "buy low"


@pytest.mark.long
async def test_a_wallet_on_two_machines_is_noticed(meet: Meet, tmp_path: Path) -> None:
    alice, bob = await meet(), await meet()
    copied = await meet(wallet=bob.wallet)
    copied.file = tmp_path / "copied"
    async with alice.here() as ours, bob.here() as theirs:
        room = await ours.found("friends")
        await ours.invite(room, bob.wallet.address)
        await until(lambda: theirs.invitations)
        await theirs.join(room)
        with theirs.events() as events:
            async with copied.here() as again:
                await again.join(room)
            with trio.fail_after(WAIT_S):
                async for where, event in events:
                    if isinstance(event, Doubled):
                        assert where == room
                        break
        with ours.events() as events:
            await theirs.leave(room)
            with trio.fail_after(WAIT_S):
                async for _, event in events:
                    if isinstance(event, Left):
                        break


async def test_without_a_key_that_may_chat_nobody_is_there(node: LocalNode, tmp_path: Path) -> None:
    stranger = Person(node.url, Wallet.create(), tmp_path)
    with pytest.raises(KeyNotAuthorized, match="outcry wallet authorize"):
        async with stranger.here():
            pass
