"""What is public of private payments is in the export."""

import json

import pytest

from outcry.primitives.secp256k1 import checksum_address
from tests.client.notes.shared import _net, _shared_pool  # noqa: F401

SHOWN = ("type", "received", "sent", "fee", "reference")


@pytest.mark.long
def test_shielding_unshielding_and_a_carriers_fee_have_lines(net, outcry, monkeypatch):
    def exported(address):
        done = outcry("export", address, "--json")
        assert done.code == 0, done.err
        lines = map(json.loads, done.out.splitlines())
        return [[line[name] for name in SHOWN] for line in lines if line["type"] != "deposit"]

    monkeypatch.setenv("OUTCRY_NODE", net.urls[0])
    wallet, first = net.trader(), net.entries
    wallet.save("outcry-wallet.json", "secret", light=True)
    assert exported(wallet.address) == []
    for words in ("shield 100 USD", "withdraw 30 USD --to me --yes"):
        assert outcry("private", *words.split()).code == 0
    assert exported(wallet.address) == [
        ["unshielding", "30", "", "", f"pool entry {first + 1}"],
        ["shielding", "", "100.01", "0.01", f"pool entry {first}"],
    ]
    earned = ["carrier fee", "0.01", "", "", f"pool entry {first + 1}"]
    assert exported(checksum_address(net.carrier))[0] == earned
