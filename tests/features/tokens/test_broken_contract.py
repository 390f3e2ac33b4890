"""A later token whose contract breaks after its admission keeps no other money in."""

from types import SimpleNamespace

import pytest

from outcry.cli.exits.vault import pay
from outcry.primitives.evm.calldata import calldata
from outcry.settlement.exits import Payment
from outcry.settlement.faults import TransactionRefused
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.tokens import journey
from tests.features.tokens.test_network import scene as scene
from tests.waiting import wait_until

pytestmark = pytest.mark.long
USD = 1
SOUND, REVERTS, BURNS_GAS = 0, 2, 3  # modes of BreakingToken.vy


def admit(scene, symbol, mode):
    """Admit a token, let Alice deposit some, and then set its mode."""
    alice, evm = scene.alice, scene.node.evm
    contract = journey.deploy_odd(evm, "BreakingToken", alice.wallet)
    alice.confirm(alice.tokens.propose(symbol, contract))
    number = journey.tried(alice)[symbol].number
    scene.run(f"vote token {number} 0x{contract.hex()} --size 0.01 --wallet operator")
    alice.accept_terms(symbol)  # its contract tells no symbol, so the chain cannot confirm it
    journey.deposit_link(alice, evm, "50", symbol)
    alice.chain.send(contract, calldata("behave(uint256)", mode), "behave")


def test_an_owner_claims_and_sees_the_other_tokens(scene):
    alice, modes = scene.alice, {"LINK": REVERTS, "AAVE": BURNS_GAS, "UNI": SOUND}
    for symbol, mode in modes.items():
        admit(scene, symbol, mode)
    for command, code, owned in (("wallet claim", 1, 55), ("exit", 0, 60)):
        count = count_final(alice) + len(modes)
        alice.confirm(alice.batch([alice.withdrawal(token, "5") for token in reversed(modes)]))
        wait_until(lambda count=count: count_final(alice) == count)
        scene.run(f"{command} --wallet alice", code=code)
        assert alice.chain.token_balance(alice.known_tokens.find("UNI")[0]) == owned * 10**6
    rows = scene.run("wallet balance --wallet alice --json")["tokens"]
    assert [row["chain"] for row in rows[-3:]] == [None, None, "60"]


def count_final(trader):
    return sum(one.state in ("payable", "paid") for one in trader.withdrawals(later=True))


async def test_an_exit_goes_on_if_the_endpoint_calls_burnt_gas_no_revert():
    async def send(data, *_):
        if data == b"burns":
            raise TransactionRefused("gas required exceeds allowance (30000000)")
        return SimpleNamespace(tx=b"\x01")

    chain = SimpleNamespace(send=send, deployment=SimpleNamespace(tokens=["XOM", "USD"]))
    payments = [Payment("exit", "", 3, 1, b"burns"), Payment("claim", "", USD, 1, b"")]
    assert [one["tx"] for one in (await pay(chain, payments)).values()] == [None, "0x01"]
