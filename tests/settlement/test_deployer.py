"""A vault is deployed once, however often it is interrupted, and never where it could not work."""

import msgspec
import pytest

from outcry.primitives.evm.anchors import signers_hash, word
from outcry.settlement import (
    Deployer,
    Gift,
    Order,
    Prepared,
    TokenPlan,
    artifacts,
    dev_key,
    inspect,
)
from outcry.settlement.faults import ChainUnfit, GasMoneyMissing, PreparedUnusable, TokenUnfit
from outcry.settlement.sender import Sender
from tests.settlement.conftest import BTC, USD

SOMEBODY = b"\x11" * 20
WEI = 3 * 10**18


@pytest.fixture
def deployer(evm):
    with Deployer(evm.url, dev_key(3)) as made:
        yield made


@pytest.fixture
def order(make_bench):
    bench = make_bench()
    gifts = [Gift(SOMEBODY, WEI), Gift(SOMEBODY, 700, 1)]
    return Order(bench.signers, [USD, BTC], silence_s=77, deadline_s=88, gifts=gifts, version=2)


def test_an_interrupted_deployment_goes_on_and_nothing_happens_twice(deployer, order, monkeypatch):
    before = deployer._sender.next_nonce()
    owned = deployer._web3.eth.get_balance("0x" + SOMEBODY.hex())
    saved = msgspec.json.encode(deployer.prepare(order))
    sent = []
    send = Sender.send

    def interrupted(self, one):
        if len(sent) == 2:
            raise KeyboardInterrupt
        sent.append(one)
        return send(self, one)

    with monkeypatch.context() as patched:
        patched.setattr(Sender, "send", interrupted)
        with pytest.raises(KeyboardInterrupt):
            deployer.carry_out(msgspec.json.decode(saved, type=Prepared))
    deployment = deployer.carry_out(msgspec.json.decode(saved, type=Prepared))
    assert deployer.carry_out(msgspec.json.decode(saved, type=Prepared)) == deployment
    assert deployer._sender.next_nonce() == before + 5
    assert deployer._web3.eth.get_balance("0x" + SOMEBODY.hex()) == owned + WEI


@pytest.mark.long
def test_the_vault_is_where_it_was_to_be_and_what_it_was_to_be(evm, deployer, order):
    deployment = deployer.carry_out(deployer.prepare(order))
    found = inspect([evm.url], deployment.vault_bytes, order.signers)
    assert found.is_genuine
    assert (found.silence_s, found.deadline_s, found.rollup) == (77, 88, 0)
    assert found.deployment.block == deployment.block
    assert [item.address for item in found.deployment.tokens] == [
        item.address for item in deployment.tokens
    ]


@pytest.mark.long
@pytest.mark.parametrize("version", [1, 2])
def test_both_versions_of_the_vault_are_known(evm, deployer, order, version):
    deployment = deployer.deploy(order.signers, order.tokens, version=version)
    found = inspect([evm.url], deployment.vault_bytes, order.signers)
    assert (found.version, found.is_genuine) == (version, True)


@pytest.mark.long
def test_a_vault_with_another_pool_is_found_out(shared, vault_artifact):
    tokens = shared.deployment.tokens
    told = signers_hash(shared.signers), [one.address for one in tokens], [1, 1], 60, 60, 0
    for pool, is_genuine in (("Pool", True), ("Trial", False)):
        vault = shared.create(vault_artifact, *told, artifacts.load(pool).bytecode)
        address = bytes.fromhex(vault.address[2:])
        assert inspect([shared.endpoints.current], address, shared.signers).is_genuine == is_genuine


@pytest.mark.long
def test_a_vault_that_thieves_signed_for_before_its_founders_is_found_out(make_bench, order):
    """It has the right code and the right signers by now, and owes somebody all that comes."""
    bench = make_bench([1])
    bench.commit(bench.statement(signers_hash=signers_hash(order.signers)))
    vault, url = bench.deployment.vault_bytes, bench.endpoints.current
    assert inspect([url], vault, bench.signers).is_genuine
    found = inspect([url], vault, order.signers)
    assert (found.signers_hash, found.is_genuine) == (signers_hash(order.signers), False)


@pytest.mark.long
def test_a_vault_whose_storage_was_not_empty_is_found_out(make_bench):
    bench = make_bench()
    code = bytes(bench.web3.eth.get_code(bench.vault.address))
    receipt = bench.mined(bench.sender.submit(None, _planting(code, {9: 1, 10: 2})))
    found = inspect([bench.endpoints.current], receipt.contract, bench.signers)
    assert (found.deployment.block, found.is_genuine) == (receipt.block, False)


def _planting(code: bytes, planted: dict[int, int]) -> bytes:
    """What makes a contract with this code, whose last word is its block, and something in it."""

    def push(value: int) -> bytes:
        return b"\x7f" + word(value)

    stored = b"".join(push(value) + push(slot) + b"\x55" for slot, value in planted.items())
    size = push(len(code))
    returned = b"\x43" + push(len(code) - 32) + b"\x52" + size + push(0) + b"\xf3"
    start = len(stored) + 3 * len(size) + 1 + len(returned)
    return stored + size + push(start) + push(0) + b"\x39" + returned + code


def test_a_key_that_was_used_meanwhile_ends_what_it_had_prepared(deployer, order):
    prepared = deployer.prepare(order)
    deployer.send_gas([SOMEBODY], 1)
    with pytest.raises(PreparedUnusable, match="other transactions"):
        deployer.carry_out(prepared)


def test_another_chain_takes_nothing_that_was_prepared_for_this_one(deployer, order):
    prepared = deployer.prepare(order)
    elsewhere = msgspec.structs.replace(prepared.deployment, chain_id=1)
    with pytest.raises(PreparedUnusable, match="chain 1"):
        deployer.carry_out(msgspec.structs.replace(prepared, deployment=elsewhere))


def test_a_chain_without_bls_is_refused_before_anything_is_paid(make_relay, order):
    relay = make_relay()

    def old(call, forward):
        if call["method"] == "eth_call":  # no code there: nothing comes back
            return msgspec.json.encode({"jsonrpc": "2.0", "id": call["id"], "result": "0x"})
        return forward(msgspec.json.encode(call))

    relay.twist = old
    with Deployer(relay.url, dev_key(3)) as deployer, pytest.raises(ChainUnfit):
        deployer.quote(deployer.prepare(order)).check()


def test_the_price_is_known_before_it_is_paid(evm, order):
    with Deployer(evm.url, b"\x42" * 32) as poor:
        quote = poor.quote(poor.prepare(order))
        assert quote.cost_wei_max > quote.cost_wei > WEI
        assert quote.owned_wei == 0
        with pytest.raises(GasMoneyMissing, match="send it"):
            quote.check()


def test_a_token_needs_the_decimals_that_the_exchange_counts(deployer, order):
    token = deployer.deploy(
        order.signers, [TokenPlan("USD", "Test dollar", 6, 1)], version=2
    ).tokens[0]
    found = deployer.existing("USD", token.address_bytes, 4)
    assert (found.address, found.scale) == (token.address, 100)
    assert deployer.existing("ETH", bytes(20), 8).scale == 10**10
    with pytest.raises(TokenUnfit, match="has 6 decimals"):
        deployer.existing("USD", token.address_bytes, 8)
