"""A node does not start with settings or a machine on which private payments would fail later."""

import pytest
from msgspec.structs import replace

from outcry.features.notes.cli.doctor import check_pool
from outcry.features.notes.service.service import Pool, relayer_fees
from outcry.features.notes.service.settings import PoolSection
from outcry.node.config import Config, EvmSection, NodeSection
from outcry.node.faults import ConfigInvalid
from outcry.node.genesis.document import save_genesis
from outcry.node.keys import create_keys
from outcry.node.opening import open_node
from outcry.primitives.bn254 import building, kernel
from outcry.primitives.bn254.kernel import KernelMissing
from tests.node.api.api_world import make_genesis
from tests.node.pool_world import open_pool_world, pool_genesis

KEYS = [create_keys()]
GENESIS = make_genesis(KEYS, staked=False)
TOKENS = GENESIS.exchange.tokens
WITH_FIRST_VAULT = replace(GENESIS, exchange=replace(GENESIS.exchange, vault_version=1))


@pytest.fixture
def no_compiler(monkeypatch):
    def fail(_flavour):
        raise building.BuildFailed("there is no compiler")

    monkeypatch.setattr(building, "build", fail)
    monkeypatch.setattr(kernel, "library", kernel.library.__wrapped__)


@pytest.mark.usefixtures("no_compiler")
async def test_a_node_whose_network_may_have_notes_needs_the_kernel_before_it_writes_anything(
    tmp_path,
):
    genesis = pool_genesis(KEYS)
    not_open_yet = replace(genesis, exchange=replace(genesis.exchange, pool=None))
    save_genesis(tmp_path / "genesis.json", not_open_yet)
    evm = EvmSection(["http://127.0.0.1:1"])
    with pytest.raises(KernelMissing):
        async with open_node(Config(NodeSection("solo"), evm, directory=str(tmp_path)), KEYS[0]):
            pass
    assert not (tmp_path / "data").exists()


@pytest.mark.usefixtures("no_compiler")
def test_a_node_of_a_network_with_the_first_vault_needs_no_kernel():
    Pool.check_machine(WITH_FIRST_VAULT.exchange)


def test_fees_are_whole_tokens_by_symbol_in_any_case():
    assert relayer_fees({"usd": "0.02", "ETH": 1}, TOKENS) == {0: 20_000, 2: 10**8}


@pytest.mark.parametrize("fees", [{"DOGE": 1}, {"USD": "0,02"}, {"USD": "1e-7"}, {"USD": -1}])
def test_a_fee_that_cannot_be_is_refused(fees):
    with pytest.raises(ConfigInvalid, match=r"fees under \[pool\]"):
        relayer_fees(fees, TOKENS)


async def test_a_key_file_that_is_missing_or_of_another_network_is_refused(tmp_path):
    (tmp_path / "other").write_bytes(b"other keys")
    async with open_pool_world(tmp_path) as world:
        node = world.node
        for name, said in (("missing", "cannot read"), ("other", "does not hold")):
            node.config = replace(node.config, pool=PoolSection(keys=str(tmp_path / name)))
            with pytest.raises(ConfigInvalid, match=said):
                await Pool(node).prepare()


def states_by_doctor(directory, genesis, **pool):
    node, evm = NodeSection("solo"), EvmSection(["http://127.0.0.1:1"])
    config = Config(node, evm, pool=PoolSection(**pool), directory=str(directory))
    return [finding.state for finding in check_pool(config, genesis)]


def test_the_doctor_finds_the_settings_that_would_stop_a_node(tmp_path):
    (tmp_path / "other").write_bytes(b"other keys")
    genesis = pool_genesis(KEYS)
    assert states_by_doctor(tmp_path, WITH_FIRST_VAULT) == []
    assert states_by_doctor(tmp_path, genesis) == ["ok"]
    assert states_by_doctor(tmp_path, genesis, fees={"DOGE": 1}) == ["fail"]
    assert states_by_doctor(tmp_path, genesis, keys="other") == ["fail"]


@pytest.mark.usefixtures("no_compiler")
def test_the_doctor_misses_the_kernel(tmp_path):
    assert states_by_doctor(tmp_path, pool_genesis(KEYS)) == ["fail"]
