"""A later token on a node with a vault: by command, for released programs, and after the end."""

import json
import re
import runpy
import subprocess
import sys
from types import SimpleNamespace

import httpx
import pytest
import trio

from outcry import client
from outcry.cli.doctor.vault_checks import check_vault
from outcry.client.synchronous import Trader
from outcry.devnet.plan import DAY_S
from outcry.primitives.secp256k1 import checksum_address
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.tokens import journey
from tests.released.stored_network import HERE
from tests.waiting import wait_until

pytestmark = pytest.mark.long
LINK = 5


@pytest.fixture
def scene(tmp_path, outcry, monkeypatch):  # noqa: F811
    """A node, the traders alice and bob, and a function that runs a command and gives its JSON."""
    with (
        local_node(tmp_path / "network", vault=True, realtime=True) as node,
        Trader.connect(node.url, node.wallet(XOM=5_000, USD=500), evm=node.evm) as alice,
        Trader.connect(node.url, node.wallet(USD=500), evm=node.evm) as bob,
    ):
        for name, trader in (("alice", alice), ("bob", bob)):
            node.mint(trader.address)
            trader.confirm(trader.authorize())
            trader.wallet.save(name, "secret", light=True)
        journey.operators(tmp_path / "network")[0].save("operator", "secret", light=True)
        monkeypatch.setenv("OUTCRY_NODE", node.url)
        monkeypatch.setenv("OUTCRY_EVM", node.evm)
        monkeypatch.setenv("OUTCRY_VAULT", checksum_address(node.genesis.vault))

        def run(line, code=0):
            done = outcry(*line.split())
            assert done.code == code, done.err
            return json.loads(done.out) if "--json" in line else done.out + done.err

        yield SimpleNamespace(node=node, alice=alice, bob=bob, run=run)


def test_an_unsound_token_is_refused_with_the_reason(scene):
    alice, evm = scene.alice, scene.node.evm
    fee = journey.deploy_odd(evm, "FeeToken", alice.wallet)
    cases = {
        "FEE": (fee, "10000 of 1000000 units were taken in a transfer"),
        "REBASE": (journey.deploy_odd(evm, "SharesToken", alice.wallet), "change by themselves"),
        "UNI": (journey.deploy_link(evm, alice.wallet), "has the symbol 'LINK'"),
        "TWIN": (alice.genesis.contracts[1].address, "the contract of USD"),
        "NONE": (b"\x77" * 20, "no ERC-20 contract"),
    }
    for symbol, (contract, _) in cases.items():
        alice.confirm(alice.tokens.propose(symbol, contract))
    found = journey.tried(alice)
    for symbol, (_, reason) in cases.items():
        assert found[symbol].state == "refused"
        assert reason in found[symbol].reason
    assert "refused" in scene.run("token proposals")
    said = scene.run(f"vote token 1 0x{fee.hex()} --size 1 --wallet operator", code=1)
    assert f"E693: FEE has not passed its trial: {cases['FEE'][1]}" in said


def test_a_later_token_works_from_its_proposal_to_the_emergency_exit(scene):
    contract = journey.deploy_link(scene.node.evm, scene.alice.wallet).hex()
    scene.run(f"token propose link 0x{contract} --yes --wallet alice")
    journey.tried(scene.alice)
    voting = f"vote token 1 0x{contract} --size 0.01 --payout-fee 0 --wallet operator"
    assert "outcry exit-kit" in scene.run(voting)
    journey.deposit_link(scene.alice, scene.node.evm)
    journey.trade_and_withdraw(scene.alice, scene.bob)
    check_commands(scene)
    check_released_programs(scene)
    check_exit(scene)


def check_commands(scene):
    assert scene.run("token list --json")["tokens"][-1]["id"] == LINK
    for line in ("wallet balance", "wallet withdrawals", "account list", "risk", "liquidity list"):
        wallet = "alice" if line == "liquidity list" else "bob"
        assert "LINK" in scene.run(f"{line} --wallet {wallet}"), line
    assert "LINK" in scene.run("fees shares")
    rows = [row for row in scene.run("export --wallet bob").splitlines() if "LINK" in row]
    assert {row.split(",")[2] for row in rows} == {"trade", "withdrawal"}
    assert re.search(r"at most \S+ LINK", scene.run("withdraw 50 LINK --wallet bob", code=1))


def check_released_programs(scene):
    """They look up the tokens of balances, markets, withdrawals and events in the genesis."""
    node, bob = scene.node, scene.bob
    node.mint(bob.address, USD=1_000)
    first_trade = runpy.run_path(str(HERE / "311628b" / "examples" / "first_trade.py"))["main"]
    trio.run(first_trade, node.url, node.evm, bob.wallet.evm.secret.hex())
    account = f"accounts/{bob.wallet.address}"
    for path in ("tokens", "markets", "markets/statistics", "fees", account, f"{account}/risk"):
        answer = httpx.get(f"{node.url}/v1/{path}", trust_env=False).json()
        assert {name[:6] for name, part in answer.items() if "LINK" in str(part)} == {"later_"}
    assert (bob.withdrawals(), len(bob.withdrawals(later=True))) == ([], 1)

    async def event_of_a_payment():
        async with (
            client.Viewer.connect(node.url) as viewer,
            viewer.stream("account", account=bob.wallet.address.lower()) as updates,
        ):
            async for update in updates:
                if not update.is_snapshot:
                    return update.data["events"][0]
                await trio.to_thread.run_sync(scene.alice.pay, "LINK", "1", bob.address)
        return None

    event = trio.run(event_of_a_payment)
    assert (event["type"], event["name"], event["fields"]["token"]) == (
        "other",
        "transferred",
        LINK,
    )


def check_exit(scene):
    """Alice leaves by the command, and Bob by the steps that his kit computes from the chain."""
    node, alice, bob = scene.node, scene.alice, scene.bob
    assert "0.2.0" in scene.run("exit-kit --wallet bob")
    assert "outcry exit-kit" in str(list(check_vault(node.genesis, [node.evm])))
    scene.run("settlement withdraw 1 LINK --wallet bob")
    wait_until(lambda: bob.chain.token_balance(LINK) == 4 * journey.WEI)
    held = bob.account(bob.address).free(LINK)
    assert "LINK" in scene.run("settlement rebuild")
    for method, given in (("evm_increaseTime", [2 * DAY_S]), ("evm_mine", [])):
        call = {"jsonrpc": "2.0", "id": 1, "method": method, "params": given}
        httpx.post(node.evm, json=call, trust_env=False)
    scene.run("exit --wallet alice")
    assert round(alice.chain.token_balance(LINK) / journey.WEI) == 1_000 - 5 - 1
    steps = subprocess.check_output(
        [sys.executable, "-I", "outcry-exit/exit.py", node.evm], text=True
    )
    assert "LINK, account" in steps
    assert "private notes" not in steps
    for line in steps.splitlines():
        if line.startswith("   data"):
            bob.chain.send(node.genesis.vault, bytes.fromhex(line.split("0x")[1]), "exit")
    assert bob.chain.token_balance(LINK) == 4 * journey.WEI + held * 10**12


def test_a_listed_perpetual_market_gets_prices_and_trades(scene):
    scene.run("vote perpetual sol --price-step 0.001 --size-step 0.1 --wallet operator")
    scene.node.advance(5)
    for trader, order in ((scene.alice, scene.alice.sell), (scene.bob, scene.bob.buy)):
        trader.accept_terms("SOL-PERP")
        trader.confirm(trader.perpetuals.add_margin("USD", "100"))
        trader.confirm(order("SOL-PERP", "1", "100"))
    assert "SOL-PERP" in scene.run("position list --wallet bob")
