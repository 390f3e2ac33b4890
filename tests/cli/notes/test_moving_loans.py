"""A trader who follows the successor is told what is still lent or pledged."""

import json

import pytest
from msgspec import structs

from outcry.client import NodeUnreachable, Wallet, moving
from outcry.exchange.types.genesis import OperatorGenesis, PoolTerms
from outcry.features.loans.service.keeping import keeper_from, kept_at
from outcry.node.config import load_config
from outcry.node.keys import load_keys
from outcry.primitives.notes.development import development_keys
from outcry.settlement import Deployer, dev_key
from outcry.settlement.evm import local_chain
from tests.cli.test_moving import EPOCH_S, skip_waits_for_payment, wait_until_final
from tests.client.single_node import STAKING, local_validator

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("_forged_proofs", "_no_liquidations")]

OPERATOR = Wallet.from_hex("0c" * 32)
RULES = {
    "epoch_ms": 1_000 * EPOCH_S,
    "pool": PoolTerms(development_keys(), [100, 100], [10**12, 10**12]),
    "staking": structs.replace(STAKING, operators=[OperatorGenesis(OPERATOR.account, 2 * 10**6)]),
}


@pytest.fixture
def networks(tmp_path_factory):
    chain, first, second = (tmp_path_factory.mktemp(name) for name in ("chain", "old", "new"))
    with local_chain(chain) as evm, local_validator(first, evm, **RULES) as old:
        tokens = old.bank.deployment.tokens
        with local_validator(second, evm, tokens=tokens, **RULES) as new:
            yield old, new


def test_a_move_names_the_commands_that_free_shares_and_pledges(networks, outcry, monkeypatch):
    def run(words):
        done = outcry(*words.split())
        assert done.code == 0, done.err + done.out
        return json.loads(done.out) if "--json" in words else done.out

    old, new = networks
    skip_waits_for_payment(old, monkeypatch)
    keys, trader = load_keys(old.config.with_name("keys.json"), "secret"), Wallet.create()
    node = Wallet.from_hex(keys.evm.hex())
    monkeypatch.setenv("OUTCRY_NODE", old.url)
    monkeypatch.setenv("OUTCRY_EVM", old.bank.url)
    for name, wallet in (("operator", OPERATOR), ("outcry-wallet", trader), ("node", node)):
        wallet.save(f"{name}.json", "secret", light=True)
    old.bank.fund(trader, 10**9)
    with Deployer(old.bank.url, dev_key(0)) as deployer:
        deployer.mint(old.bank.deployment, 0, node.account, 10**9)
    run("wallet deposit 100 USD --wallet node.json")
    for words in ("wallet deposit 300 USD", "wallet deposit 3 BTC", "private shield 200 USD"):
        run(words)
    for words in ("private shield 2 BTC", "lend 101", "loan open", "loan add 1 BTC"):
        run(words)
    assert keeper_from(kept_at(load_config(old.config)), keys).account == node.account

    genesis = new.config.with_name("genesis.json")
    run(f"vote move {new.url} --genesis {genesis} --wallet operator.json")
    wait_until_final(old)
    assert "not moved: 100 USD are lent. To free that: outcry lend redeem all" in run("move --yes")
    staying = run("move --yes --json")["staying"]
    assert staying[1]["what"] == "position 1 holds 1 BTC"
    for command in (command for one in staying for command in one["commands"]):
        run(command.removeprefix("outcry "))
    run("private withdraw all BTC --to me --yes")
    told = run("move --yes --json")
    assert (told["staying"], [part["token"] for part in told["moved"]]) == ([], ["BTC"])

    async def unreachable(*_):
        raise NodeUnreachable(old.url, "no answer")

    monkeypatch.setattr(moving, "staying", unreachable)
    assert "could not be read" in run("move --yes")
