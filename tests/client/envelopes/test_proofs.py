"""What keys an account has is proven: a node can neither add one nor show another account's."""

from collections.abc import AsyncIterator, Callable
from pathlib import Path
from typing import Any, TypeVar

import msgspec
import pytest
import trio

from outcry.client import AccountUnproven, Trader, Viewer, Wallet, synchronous
from outcry.client.envelopes.proofs import Proofs
from outcry.client.transport.http import Nodes
from outcry.exchange.envelope import Scope
from outcry.exchange.money.accounts import KeyRecord
from outcry.node.execution.executor import CHECKPOINT_HEIGHTS
from outcry.testing import LocalNode
from tests.node.api.api_served import Furnished, served

T = TypeVar("T")
Lie = Callable[[dict[str, Any]], None]


class Liar(Nodes):
    """A node behind which the truth is, which it changes by `lie`."""

    lie: Lie

    async def get(self, path: str, shape: type[T], **parameters: Any) -> T:
        told = await super().get(path, dict[str, Any], **parameters)
        self.lie(told)
        return msgspec.convert(told, shape)


@pytest.fixture(scope="module")
def api(tmp_path_factory: pytest.TempPathFactory) -> Any:
    with served(Path(tmp_path_factory.mktemp("proofs"))) as furnished:
        yield furnished


@pytest.fixture
async def keys(api: Furnished) -> AsyncIterator[Callable[..., Any]]:
    """`await keys(account, lie)`: what a client believes."""
    async with Viewer.connect(api.url) as viewer:

        async def ask(account: bytes, lie: Lie = lambda _: None) -> list[KeyRecord] | None:
            liar = Liar([api.url])
            liar.lie = lie
            try:
                return await Proofs(liar, viewer.genesis, viewer.validators_proven).keys(account)
            finally:
                await liar.aclose()

        yield ask


async def test_an_accounts_keys_are_proven(api: Furnished, keys: Callable[..., Any]) -> None:
    [key] = await keys(api.alice.address)
    assert key.key == api.alice.key.public
    assert key.scope & Scope.CHAT
    assert await keys(api.stranger.address) is None


def add_key(told: dict[str, Any]) -> None:
    content = msgspec.msgpack.decode(bytes.fromhex(told["proof"]["content"][2:]))
    content[8].append([b"k" * 32, 31, 2**62, 0, 0, 0, b"", 0, bytes(20)])
    told["proof"]["content"] = "0x" + msgspec.msgpack.encode(content).hex()


def have_no_signatures(told: dict[str, Any]) -> None:
    told["signatures"] = []


def be_another_state(told: dict[str, Any]) -> None:
    told["proof"]["history"] = "0x" + "ab" * 32


def be_no_hex(told: dict[str, Any]) -> None:
    told["proof"]["content"] = "0xno"


@pytest.mark.parametrize("lie", [add_key, have_no_signatures, be_another_state, be_no_hex])
async def test_a_node_cannot_change_them(
    api: Furnished, keys: Callable[..., Any], lie: Lie
) -> None:
    with pytest.raises(AccountUnproven, match="use another node"):
        await keys(api.alice.address, lie)


async def test_nor_show_those_of_somebody_else(api: Furnished, keys: Callable[..., Any]) -> None:
    others: dict[str, Any] = {}
    await keys(api.bob.address, others.update)
    with pytest.raises(AccountUnproven, match="another account"):
        await keys(api.alice.address, lambda told: told.update(others))


@pytest.mark.long
async def test_no_program_of_a_wallet_takes_an_older_proof_than_one_of_them_has_seen(
    outcry_node, tmp_path, monkeypatch
):
    outcry_node.wallet(USD=5).save(file := tmp_path / "wallet.json", "secret", light=True)
    get, seen = Nodes.get, []

    async def recording(nodes, path, shape, **parameters):
        found = await get(nodes, path, shape, **parameters)
        seen.extend([found] if path.endswith("/signed-proof") else [])
        return found

    async def replaying(nodes, path, shape, **parameters):
        is_proof = path.endswith("/signed-proof")
        return seen[0] if is_proof else await get(nodes, path, shape, **parameters)

    monkeypatch.setattr(Nodes, "get", recording)
    async with Trader.connect(outcry_node.url, Wallet.load(file, "secret")) as trader:
        before = await trader.proven_account(trader.address)
        await trader.confirm(await trader.authorize())
        after = await trader.proven_account(trader.address)
    assert (before.sequence, after.sequence, max(after.free)) == (-1, 0, 5_000_000)

    monkeypatch.setattr(Nodes, "get", replaying)
    async with Trader.connect(outcry_node.url, Wallet.load(file, "secret")) as trader:
        with pytest.raises(AccountUnproven, match="was proven before"):
            await trader.proven_account(trader.address)


@pytest.mark.long
def test_a_node_whose_clock_stands_proves_the_very_next_checkpoint(outcry_node: LocalNode) -> None:
    with synchronous.Viewer.connect(outcry_node.url) as viewer:
        for _ in range(4):
            outcry_node.advance(1)
            height = outcry_node.height
            viewer.proven_counter("none")
            outcry_node.advance(0)
            assert outcry_node.height < height + 3 * CHECKPOINT_HEIGHTS


async def test_an_idle_network_proves_an_account_without_further_blocks(outcry_node):
    account = outcry_node.wallet(USD=5).account
    async with Viewer.connect(outcry_node.url) as viewer:
        first = await viewer.proven_account(account)
        await trio.to_thread.run_sync(outcry_node.advance, 0)
        height = outcry_node.height
        assert await viewer.proven_account(account) == first
        assert outcry_node.height == height > first.height
        await trio.to_thread.run_sync(lambda: outcry_node.deposit(account, USD=1))
        assert max((await viewer.proven_account(account)).free) == 6_000_000
