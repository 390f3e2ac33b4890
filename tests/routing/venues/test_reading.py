"""Finding and reading pools, also among contracts that misbehave."""

import runpy

import pytest
from msgspec.structs import replace

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.routing.chain import ContractCall, from_hex, to_hex
from outcry.routing.intent import Intent
from outcry.routing.multicall import call_many, to_word, view
from outcry.routing.venues import balancer_discovery
from outcry.routing.venues.faults import DiscoveryUnfinished, InvalidTokenList, UnexpectedFactory
from outcry.routing.venues.template import ExampleVenue
from tests.conftest import EXTRAS, ROOT
from tests.routing.real import BALANCER, FACTORIES, artifact, creation
from tests.routing.world import compiled
from tests.sizes import sized

pytestmark = pytest.mark.extras("anvil", "venues")
DOLLARS = {"USD": 1_000_000, "DAI": 1_000_000}
REVERTS, BURNS_GAS = (0, 0), (0, 65)


def hostile(world, word, count):
    return world.deploy(compiled("Hostile"), "uint256,uint256", word, count)


@pytest.fixture(scope="module")
def script():
    return runpy.run_path(ROOT / "scripts" / "deployments.py")


async def test_a_bad_answer_spoils_no_other(world):
    good = ContractCall(world.tokens["USD"], calldata("decimals()"))
    bad = [view(hostile(world, *how), "any()") for how in (REVERTS, BURNS_GAS, (7, 64))]
    async with world.reader() as chain:
        found = await call_many(chain, await chain.head(), [*bad, good] * 80 + [bad[1]] * 256)
    assert found == [None, None, to_word(7) * 22, to_word(6)] * 80 + [None] * 256


async def test_hostile_pools_and_tokens_do_not_stop_a_quote(real):
    world = real.world
    pools = [real.pair(**DOLLARS), real.concentrated(500, [100], **DOLLARS)]
    pools += [real.weighted([50, 50], "1", **DOLLARS), real.stable(200, **DOLLARS)]
    real.managed(500, [100], **DOLLARS)
    odd = [(word, count) for word in (2**256 - 1, 0, 1, 32, 2**100) for count in (64, 1, 3)]
    async with world.routing(venues=world.settings.venues + real.venues, via=("DAI",)) as routing:
        for how in [REVERTS, BURNS_GAS, *sized(odd[:1], odd)]:
            code = world.rpc("eth_getCode", to_hex(hostile(world, *how)), "latest")
            for spoiled in [world.tokens["DAI"]], pools:
                before = world.rpc("evm_snapshot")
                for address in spoiled:
                    world.rpc("anvil_setCode", to_hex(address), code)
                world.mine(len(spoiled))
                quote = await routing.quote(Intent(100, "USD", "ETH"))
                assert (quote.skipped, quote.route.sold) == ({}, 100 * 10**6)
                world.rpc("evm_revert", before)


async def test_a_pair_with_less_than_its_reserves_is_left_out(real):
    world, pool = real.world, to_hex(real.pair(**DOLLARS))
    loss = ContractCall(world.tokens["DAI"], calldata("transfer(address,uint256)", real.me, 1))
    world.rpc("anvil_setBalance", pool, hex(10**18))
    world.rpc("eth_sendUnsignedTransaction", loss.request(from_hex(pool)))
    async with real.opened(*DOLLARS) as seen:
        assert await seen.pools() == []


async def test_a_factory_with_other_code_is_not_used(world):
    wrong = replace(world.venues["beta"], code_hash="0x" + "11" * 32)
    async with world.routing(venues=(world.venues["alpha"], wrong)) as routing:
        quote = await routing.quote(Intent(100, "USD", "ETH"))
    assert "unexpected code hash" in quote.skipped["beta"]
    async with world.routing(venues=(replace(wrong, factory=world.alice.address),)) as routing:
        with pytest.raises(UnexpectedFactory, match="has no code"):
            await routing.quote(Intent(100, "USD", "ETH"))


async def test_wrong_decimals_in_a_list_are_refused(world):
    world.add_token("ODD", 18, hostile(world, 6, 1))
    async with world.routing() as routing:
        tokens, head = routing.tokens, await routing.chain.head()
        await tokens.verify(routing.chain, head, tokens.find("USD"), tokens.find("GAS"))
        with pytest.raises(InvalidTokenList, match="18 decimals, but its contract says 6"):
            await tokens.verify(routing.chain, head, tokens.find("ODD"))


@pytest.mark.usefixtures("_limited")
@pytest.mark.parametrize("by", ["nonces", "events"])
async def test_discovery_is_bounded_and_goes_on_after_a_restart(real, monkeypatch, by):
    real.factory(name := "balancer-stable")
    first = int(real.world.rpc("eth_blockNumber"), 16) if by == "events" else 0
    real.settings[name] = replace(real.settings[name], first_block=first)
    made = {real.stable(200, **DOLLARS), real.stable(100, **DOLLARS)}
    limits = {"STEPS_ITEMS_MAX": 1, "STEP_NONCES": 3, "STEP_BLOCKS": 8}
    for limit, value in (limits | {"UNSAFE_NONCES": 1, "UNSAFE_BLOCKS": 1}).items():
        monkeypatch.setattr(balancer_discovery, limit, value)
    async with real.opened(*DOLLARS) as seen:
        with pytest.raises(DiscoveryUnfinished):
            await seen.pools()
    monkeypatch.setattr(balancer_discovery, "STEP_BLOCKS", 12)
    async with real.opened(*DOLLARS) as seen:
        assert {pool.address for pool in await seen.pools()} == made


@pytest.mark.usefixtures("_limited")
async def test_discovery_follows_new_pools_and_reorganisations(real):
    real.stable(200, **DOLLARS)
    async with real.opened(*DOLLARS, "XOM") as seen:
        real.supply(real.world.tokens["XOM"], 0, real.vault)
        before = real.world.rpc("evm_snapshot")
        real.stable(200, **DOLLARS)
        assert len(await seen.pools()) == 2
        real.world.rpc("evm_revert", before)
        assert len(await seen.pools()) == 1
        real.stable(200, **DOLLARS, XOM=5)
        assert len(await seen.pools()) == 4


@pytest.mark.usefixtures("_limited")
async def test_the_template_trades_and_counts_its_volume(real):
    world, pair = real.world, real.pair(**DOLLARS)
    async with world.routing() as routing:
        routing.add_venue(venue := ExampleVenue("mine", routing.chain, pair))
        quote = await routing.quote(Intent(100, "USD", "DAI"))
        await routing.swap(quote)
        assert world.balance(world.alice, "DAI") == quote.route.bought
        pools, head = [quote.route.hops[0].pool], await routing.chain.head()
        assert await venue.volume(pools, world.tokens["USD"], 0, head) == 100 * 10**6


def test_the_known_chains_are_what_the_packages_give(script):
    assert script["text"]() == script["TARGET"].read_text(), "run scripts/deployments.py"


async def test_a_derived_hash_is_that_of_the_deployed_factory(real, script):
    for name, file in FACTORIES.items():
        address, arguments = (
            to_hex(real.factory(name)),
            [*real.arguments(name)[:2], "other", "texts"],
        )
        if arguments[0] == real.me:  # a governor, which the script does not know
            arguments[0] = address
        found = script["identity"](EXTRAS["venues"] / f"{file}.json", address, arguments)
        real.settings[name] = replace(real.settings[name], **found)
    async with real.opened() as seen:
        assert await seen.pools() == []


def test_the_tested_pools_of_forks_have_the_code_that_their_sdks_name(real):
    def is_named(code_hash, sdk):
        return to_hex(code_hash) in (EXTRAS["venues"] / sdk).read_text()

    sushi = "sushi/_esm/evm/config/features/sushiswap"
    pair = real.world.read(real.factory("sushiswap-v2"), "pairCodeHash()", returns="bytes32")
    assert is_named(pair, f"{sushi}-v2.js")
    for venue, sdk in (
        ("sushiswap-v3", f"{sushi}-v3.js"),
        ("pancakeswap-v3", "@pancakeswap/v3-sdk/dist/index.mjs"),
    ):
        assert is_named(keccak(creation(FACTORIES[venue].replace("Factory", "Pool"))), sdk)


def test_a_nonce_gives_the_address_of_a_pool_on_ethereum():
    from eth._utils.address import generate_contract_address

    published = artifact(f"{BALANCER}/20230206-weighted-pool-v3/output/mainnet")
    factory = from_hex(published["WeightedPoolFactory"])
    assert balancer_discovery.created_at(factory, 3) == from_hex(published["MockWeightedPool"])
    for n in 1, 127, 128, 255, 256, 70_000:
        assert balancer_discovery.created_at(factory, n) == generate_contract_address(factory, n)
