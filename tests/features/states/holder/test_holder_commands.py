"""Two traders' commands with the real operator and real proofs, until the contract is empty."""

import json

import pytest

from outcry.client import Wallet
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.states.operator.test_run_command import running
from tests.features.states.world import DAY, FUNDS, USD, XOM
from tests.waiting import wait_until

pytestmark = pytest.mark.process
TERMS = """
fee_units = [1_000]
[[markets]]
symbol = "XOM-USD"
base = 1
quote = 0
lot_units = 1_000_000
tick_units = 10_000
maker_ppm = 0
taker_ppm = 1_000
minimum_units = 0
"""


def test_traders_trade_and_leave_when_the_operator_is_gone(world, outcry, tmp_path):  # noqa: F811
    def state(wallet, words, code=0):
        done = outcry("state", *words.split(), "--wallet", wallet, "--evm", world.url, "--json")
        assert done.code == code, done.err
        return json.loads(done.out) if done.out else done.err

    def steps(*given):
        return [step["kind"] for step in state(*given)["steps"]]

    for name, party in ("wallet", world.operator), ("alice", world.alice), ("bob", world.bob):
        Wallet(party.secret, bytes(32)).save(name, "secret", light=True)
    (tmp_path / "terms.toml").write_text(TERMS)
    first = f"--contract 0x{world.address.hex()} --state 1"
    assert state("alice", f"deposit 100 USD {first}")["account"] == 1
    assert state("bob", f"deposit 10 XOM {first}")["account"] == 2
    with running(world, tmp_path) as (_, client):
        at = f"--operator http://127.0.0.1:{client.base_url.port}"
        assert state("bob", f"status {at}")["markets"][0]["market"] == "XOM-USD"
        state("bob", f"order XOM-USD sell all 2 {at}")
        assert (
            state("alice", f"order XOM-USD buy 4 2 --lifetime fok {at}")["matched"] == "3.996 XOM"
        )
        state("bob", f"cancel 1 {at}")
        for is_repeated in False, True:
            assert state("alice", f"transfer 5 USD --to 2 {at}")["repeated"] is is_repeated
        usd = state("alice", f"balance {at}")["balances"][USD]
        assert (usd["final"], usd["deposited"], usd["operator_free"]) == ("0", "100", "86.999")
        world.advance(700)  # which cuts the block
        wait_until(lambda: client.get("status").json()["final"])
    assert [one["final"] for one in state("alice", "orders")] == ["3.996 XOM", "5 USD"]
    assert "E867" in state("alice", "withdraw 1 USD", 3)
    state("alice", "withdraw all USD --force")
    assert steps("alice", "exit", 3) == ["forced", "waiting"]
    world.advance(DAY + 60)
    assert "lists no token" in state("alice", "exit --token nonsense", 1)
    assert steps("alice", "exit --token xom") == ["closed", "exited", "skipped"]
    assert steps("alice", "exit") == ["exited"]
    assert steps("alice", "exit --all").count("exited") == 2
    assert state("bob", "status")["entry_due"] is None
    assert {one["in_contract"] for one in state("bob", "rebuild")["totals"]} == {"0"}
    assert world.units(world.bob.address, USD) == FUNDS + 13_000_000
    assert world.units(world.alice.address, XOM) == FUNDS + 3_996_000
