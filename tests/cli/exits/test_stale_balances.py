"""A node keeps serving its last balances after the vault has stopped."""

import pytest

from outcry.node.settlement.anchor import Anchor


@pytest.mark.long
def test_the_balance_warns_that_it_no_longer_counts(outcry, make_wallet, monkeypatch):
    command = "wallet", "balance", "--wallet", make_wallet("carol")
    assert "outcry exit" not in outcry(*command).err
    stopped = property(lambda _: True, lambda *_: None)
    monkeypatch.setattr(Anchor, "is_stopped", stopped, raising=False)
    assert "outcry exit --dry-run" in outcry(*command).err
