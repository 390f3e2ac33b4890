"""`outcry state` finds a devnet by itself, and has all powers of an owner."""

import json
from functools import cache
from unittest.mock import patch

import pytest

from outcry.cli.devnet.cluster import UP_DIRECTORY
from outcry.client.store import RecordStore
from outcry.devnet.layout import ClusterState, Layout
from outcry.features.states.settlement.deployment import verify_states
from outcry.primitives.secp256k1 import checksum_address
from tests.cli.conftest import outcry as outcry
from tests.features.states.world import DAY, USD, XOM
from tests.wallet_records import damaged, full_disk

pytestmark = pytest.mark.long


def test_a_devnet_needs_no_options(world, outcry, monkeypatch):
    def state(line):
        done = outcry("state", *line.split(), "--json")
        return done.err if done.code else json.loads(done.out)

    verified = cache(lambda address: verify_states(world.chain, address))
    monkeypatch.setattr(
        "outcry.features.states.settlement.chain.verify_states", lambda _, at: verified(at)
    )
    assert "outcry devnet up" in state("deploy")
    usd, xom = (checksum_address(world.tokens[token]) for token in (USD, XOM))
    UP_DIRECTORY.mkdir(parents=True)
    unused = {"network": "", "vault": "", "evm_kind": "", "nodes": [], "traders": []}
    tokens = {"XOM": xom, "USD": usd}
    Layout(UP_DIRECTORY).save(ClusterState(chain_id=31_337, tokens=tokens, evm=world.url, **unused))
    assert "outcry state deploy" in state("check")
    for wrong in ("-1", "nan", "1e-19", "x"):
        assert "not an amount" in state(f"deploy --bond={wrong}")
    assert "too large" in state("deploy --bond=1e999999999")
    assert "too long" in state("deploy --grace-blocks 7201")

    deployed = state("deploy")
    assert (deployed["version"], deployed["grace_seconds"]) == (2, 0)
    assert (deployed["state"], deployed["development_keys"]) == (1, True)
    assert state("deploy") == deployed
    assert state("check")["states"] == 2
    assert state("operators").items() >= {"admitted_now": True, "bond": "1000"}.items()
    assert not state("operators --remove")["admitted_now"]
    assert state("bond --withdraw")["bond"] == "0"
    assert state("fee 0.00005 --collect")["fee"] == "0.00005"
    assert "E765" in state("share 2")
    register, records = "register --operators stake --yes", "?" * 64 + ".json"
    with full_disk(UP_DIRECTORY):
        assert "E766" in state(register)
        assert outcry("--allow-unrecorded", "state", "fee", "0.00005").code == 0
    with patch.object(RecordStore, "remove", side_effect=KeyboardInterrupt):
        state(register)
    with damaged(UP_DIRECTORY, records):
        assert "E766" in state(register)
    assert state(register)["state"] == 2
    check_unrecorded_transactions(outcry, records)
    assert state("share 2") == {"consents": True, "other_consents": False}
    assert state("stake 2 --state 2")["seats"] == 2
    assert "--yes" in state("token add coin")
    assert state("token add coin --yes") == {"token": 2, "id": 3, "decimals": 8, "tier": 3}
    assert state(f"token add {usd} --state 0 --yes")["token"] == 0
    assert state(f"token upgrade {usd} 3 --yes") == {"tier": 3}
    world.mint(verified(bytes.fromhex(deployed["contract"][2:])).address("Burner"), USD, 10**7)
    assert state(f"burner {usd} --start")["lot"] == "10"
    world.advance(DAY)
    assert state(f"burner {usd} --buy 1 --yes")["held"] == "0"
    assert "closed: yes" in outcry("state", "close", "--yes").out


def check_unrecorded_transactions(outcry, pattern):
    """`--allow-unrecorded` still records what it can, and passes over any damaged record."""
    words = "--allow-unrecorded", "state", "fee", "0.00005"
    with patch.object(RecordStore, "remove", side_effect=KeyboardInterrupt):
        outcry(*words[1:])
    (file,) = UP_DIRECTORY.rglob(pattern)
    for damage in json.dumps(json.loads(file.read_text()) | {"hashes": []}), "{}", "{":
        file.write_text(damage)
        assert "E766" in outcry(*words[1:]).err
        assert outcry(*words).code == 0
    with patch.object(RecordStore, "remove", side_effect=KeyboardInterrupt):
        outcry(*words)
    assert "continuing" in outcry(*words).err
