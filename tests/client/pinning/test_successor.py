"""Only a final rollup block in the vault names a successor."""

import pytest
from msgspec.structs import astuple, replace

from outcry.answers.settlement import RootPartsView
from outcry.client import NetworkUnnamed, Trader, Wallet, moving
from outcry.client.envelopes.proofs import state_root
from outcry.client.pinning import records
from outcry.exchange.types.successor import MOVED, Moving
from outcry.primitives import codec
from outcry.testing import local_node
from tests.client.pinning.posing import showing
from tests.lying.messages import answer
from tests.lying.proxy import LyingNode
from tests.settlement.conftest import Bench, evm_here
from tests.settlement.guard.bench import GuardedBench

pytestmark = pytest.mark.long

WINDOW_S = 100_000
TRUE = Moving(b"n" * 32, b"v" * 20, "http://new", 1)
FALSE = Moving(b"t" * 32, b"w" * 20, "http://thief", 1)


def parts_naming(named):
    counters = codec.encode([] if named is None else [(MOVED, *astuple(named))])
    return RootPartsView("0x" + "01" * 32, "0x" + "02" * 32, "0x" + counters.hex())


class Network:
    """A vault with a window, and a node that shows the `parts` of its rollup blocks."""

    def __init__(self, liar, evm, version):
        bench = GuardedBench if version == 3 else Bench
        self.bench, self.parts = bench(evm, [1], window_s=WINDOW_S), {}
        own, vault = liar.node.genesis, self.bench.deployment
        exchange = replace(own.exchange, vault_version=version)
        genesis = replace(own, vault=vault.vault_bytes, vault_block=vault.block, exchange=exchange)
        self.id, self.wallet, self._show = genesis.network_id(), Wallet.create(), showing(genesis)
        self._url, self._evm, liar.script = liar.url, evm, self._script

    def _script(self, request):
        if request.path.endswith("/root-parts"):
            return answer(self.parts[int(request.path.split("/")[-2])])
        return self._show(request)

    def commit(self, named, *, is_final=False):
        statement = self.bench.statement(state_root=state_root(self.id, parts_naming(named)))
        self.parts[statement.number] = parts_naming(named)
        self.bench.commit(statement)
        self.bench.advance(WINDOW_S if is_final else 1)

    async def successor(self):
        async with Trader.connect(self._url, self.wallet, evm=self._evm) as trader:
            return await moving.successor(trader)


@pytest.fixture(scope="module")
def stage(tmp_path_factory):
    with evm_here(tmp_path_factory) as evm, local_node() as node, LyingNode(node) as liar:
        yield liar, evm.url


@pytest.fixture(params=[3, 2], ids=["vault 3", "vault 2"])
def old(stage, request):
    return Network(*stage, request.param)


async def test_a_successor_counts_once_a_rollup_block_that_names_it_is_final(old):
    assert await old.successor() is None
    old.commit(None, is_final=True)
    old.commit(TRUE)
    assert await old.successor() is None
    old.bench.advance(WINDOW_S)
    assert await old.successor() == TRUE
    for _ in range(3):
        old.commit(TRUE)
    assert await old.successor() == TRUE
    assert records.is_pinned(old.wallet, old.id)
    assert records.is_pinned(old.wallet, TRUE.network)


async def test_a_node_cannot_put_a_successor_into_a_rollup_block(old):
    old.commit(None, is_final=True)
    old.parts[1] = parts_naming(FALSE)
    with pytest.raises(moving.NoSuccessor, match="another state"):
        await old.successor()


async def test_nobody_moves_while_a_later_rollup_block_names_another_successor(old):
    old.commit(FALSE, is_final=True)
    old.commit(TRUE)
    with pytest.raises(moving.NoSuccessor, match="not final yet"):
        await old.successor()
    old.bench.advance(WINDOW_S)
    assert await old.successor() == TRUE


async def test_a_network_that_only_a_node_has_named_pins_no_successor(stage, monkeypatch):
    old = Network(*stage, 2)
    old.commit(FALSE, is_final=True)
    monkeypatch.setattr(records, "DEVELOPMENT_CHAINS", frozenset())
    with pytest.raises(NetworkUnnamed):
        await old.successor()
    assert not records.is_pinned(old.wallet, FALSE.network)
