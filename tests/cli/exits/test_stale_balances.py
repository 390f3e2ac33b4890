"""A node keeps serving its last balances after the vault has stopped."""

import re

import pytest

from outcry.node.settlement.anchor import Anchor


@pytest.mark.long
def test_the_balance_warns_that_it_no_longer_counts(outcry, make_wallet, monkeypatch):
    command = "wallet", "balance", "--wallet", make_wallet("carol")
    assert "outcry exit" not in outcry(*command).out
    monkeypatch.delenv("OUTCRY_EVM")  # the chain would contradict the node
    stopped = property(lambda _: True, lambda *_: None)
    monkeypatch.setattr(Anchor, "is_stopped", stopped, raising=False)
    assert re.search("outcry exit --dry-run --evm URL --vault 0x[0-9a-f]{40}", outcry(*command).out)
