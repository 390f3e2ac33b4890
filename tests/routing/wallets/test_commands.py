"""The commands for a wallet's addresses."""

import json

import pytest

from outcry.routing.wallets.keys import DerivedKeys
from tests.routing.wallets.network import node_on

pytestmark = pytest.mark.extras("anvil")


@pytest.fixture
def wallet(world, outcry, monkeypatch, tmp_path):
    world.alice.save(tmp_path / "alice.json", "secret", light=True)
    monkeypatch.setenv("OUTCRY_WALLET", "alice.json")
    monkeypatch.setenv("OUTCRY_ROUTING", str(world.file))
    world.file.write_text(world.file.read_text() + "[wallets]\naddresses = 2\n")

    def run(line, code=0):
        done = outcry("wallet", *line.split())
        assert done.code == code, done.err
        return json.loads(done.out) if "--json" in line else done.out + done.err

    return run


def dollars(wallet):
    rows = wallet("addresses --json")["addresses"]
    return [one["amount"] for row in rows for one in row["balances"] if one["token"] == "USD"]


def test_money_is_spread_levelled_and_collected(wallet):
    assert "nothing was signed" in wallet("rebalance USD --each 100 --dry-run")
    assert "--yes" in wallet("rebalance USD --each 100", code=2)
    first, _ = wallet("rebalance USD --each 100 --yes --json")["transfers"]
    wallet("rebalance GAS --each 1 --yes")
    assert "sent 20 USD" in wallet(f"send 20 USD --to {first['to']} --yes")
    assert "within the threshold" in wallet("rebalance USD")
    wallet("rebalance USD --threshold 5 --yes")
    assert dollars(wallet) == ["999780", "110", "110"]
    wallet("rebalance USD --each 0 --yes")
    assert len(wallet("rebalance GAS --each 0 --yes --json")["transfers"]) == 2
    assert dollars(wallet) == ["1000000"]


def test_an_address_shields_its_tokens_and_its_coin(world, wallet, monkeypatch):
    keys = DerivedKeys(world.alice.evm.secret, world.chain_id)
    world.fund(owner := keys.rotating(0).address, USD=5, GAS=1)
    with node_on(world) as node:
        monkeypatch.setenv("OUTCRY_NODE", node.url)
        assert "1 GAS, 5 USD" in wallet("addresses")
        assert "would shield 5 USD" in wallet(f"shield USD 0x{owner.hex()} --dry-run")
        assert "shielded 4.99 USD" in wallet(f"shield USD 0x{owner.hex()} --yes")
        assert float(wallet(f"shield GAS 0x{owner.hex()} --yes --json")["amount"]) > 0.99
        assert "E786" in wallet(f"shield USD {world.alice.address} --yes", code=1)


def test_the_stealth_key_is_shown_only_after_a_confirmation(world, wallet):
    viewing = DerivedKeys(world.alice.evm.secret, world.chain_id).viewing.secret.hex()
    assert viewing not in wallet("stealth-key", code=2)
    assert viewing in wallet("stealth-key --yes")
