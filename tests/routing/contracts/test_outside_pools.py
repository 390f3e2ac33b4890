"""The pools and the settings that a devnet gets."""

import pytest

from outcry.devnet.faults import OutsidePoolsFailed
from outcry.devnet.outside.pools import PRICES_USD, open_pools
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.evm.calldata import calldata
from outcry.routing.chain import ContractCall, EvmLog
from outcry.routing.settings_file import load_settings

pytestmark = pytest.mark.extras("anvil")


async def test_all_tokens_and_gas_have_the_markets_prices(world):
    async with world.routing() as routing:
        for symbol, dollars in PRICES_USD.items():
            price = await routing.price(*map(routing.tokens.find, (symbol, "USD")))
            assert price * world.units(1, symbol) / 10**6 == pytest.approx(dollars, rel=0.01)


def test_a_restart_sends_nothing_keeps_a_traders_limits_and_follows_the_port(world):
    text = world.file.read_text().replace(world.url, "http://127.0.0.1:1")
    world.file.write_text(text + "[limits]\nfailures_max = 7\n")
    head = world.rpc("eth_blockNumber")
    open_pools(world, world.tokens, world.file)
    settings = load_settings(world.file)
    assert settings.endpoints == settings.private_endpoints == (world.url,)
    assert (settings.limits.failures_max, world.rpc("eth_blockNumber")) == (7, head)


def test_no_settings_are_written_if_the_pools_fail(world, tmp_path):
    with pytest.raises(OutsidePoolsFailed, match="reverted"):
        open_pools(world, world.tokens | {"BTC": world.aggregator}, tmp_path / "routing.toml")
    assert not (tmp_path / "routing.toml").exists()


@pytest.mark.parametrize("venue", ["alpha", "beta"])
def test_a_pair_pays_no_unit_beyond_its_fee(world, venue):
    pair, bought = world.pair(venue, "USD", "ETH"), world.pays(venue, 10**9, "USD", "ETH")
    world.mint(pair, "USD", 10**9)
    outputs = (0, bought + 1)[:: 1 if world.tokens["USD"] < world.tokens["ETH"] else -1]
    data = calldata("swap(uint256,uint256,address,bytes)", *outputs, world.alice.account, b"")
    assert world.refusal(ContractCall(pair, data), world.alice) == "input too small"


def test_a_pair_is_made_once(world):
    pair, tokens = world.pair("alpha", "USD", "ETH"), (world.tokens["USD"], world.tokens["ETH"])
    factory = bytes.fromhex(world.venues["alpha"].factory[2:])
    for to, data, reason in (
        (factory, calldata("createPair(address,address)", *tokens), "not a new pair"),
        (pair, calldata("initialize(address,address,uint256)", *tokens, 0), "initialized"),
    ):
        assert world.refusal(ContractCall(to, data), world.alice) == reason


def test_the_announcer_has_the_event_of_erc_5564(world):
    announcer, stealth = bytes.fromhex(world.settings.announcer[2:]), world.alice.account
    sent = world.send(announcer, "announce(uint256,address,bytes,bytes)", 1, stealth, b"k", b"m")
    event = keccak(b"Announcement(uint256,address,address,bytes,bytes)")
    topics = event, word(1), word(stealth), word(world.minter.address)
    assert EvmLog.parse(sent["logs"][0]).topics == topics
