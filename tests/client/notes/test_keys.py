"""How a purse comes by the proving keys of a ceremony."""

import pytest

from outcry.client import Scope
from outcry.client.synchronous import Trader
from outcry.features.notes.client import faults, keys
from outcry.features.notes.client.progress import PROVING
from outcry.features.notes.service import service
from outcry.features.notes.service.key_file import KeyFile
from outcry.privacy import keys as proving_keys
from outcry.privacy.keys import ProvingKeys, kept_at
from tests.client.notes.pool_network import USD
from tests.client.notes.shared import _net, _payee, _shared_pool, _viewer, held  # noqa: F401
from tests.client.terms.trusting import accept_any
from tests.features.funds.local_fund import open_fund

KEPT_KEYS = keys.kept_keys


def as_after_a_ceremony(monkeypatch):
    for module in (keys, proving_keys, service):
        monkeypatch.setattr(module, "development_keys", lambda: None)


@pytest.mark.long
async def test_keys_are_fetched_checked_kept_and_prove(
    net, viewer, payee, monkeypatch, tmp_path
) -> None:
    right, wrong = tmp_path / "right.keys", tmp_path / "wrong.keys"
    ProvingKeys.development().save(right)
    wrong.write_bytes(b"other keys")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(keys, "kept_keys", KEPT_KEYS)
    verifying = keys.development_keys()
    as_after_a_ceremony(monkeypatch)
    stages = []
    purse = viewer.notes.wallet(net.owner(10), progress=lambda *told: stages.append(told))

    net.nodes[0].pool.key_file = lambda: KeyFile.read(wrong)
    with pytest.raises(faults.NoProvingKeys):
        await purse.pay("USD", "1", payee.address)
    assert not kept_at(verifying).exists()

    net.nodes[1].pool.key_file = lambda: KeyFile.read(right)
    await purse.pay("USD", "1", payee.address)
    assert await held(payee) == USD
    assert any(stage == PROVING and 0 < done == total for stage, done, total in stages)
    assert KEPT_KEYS(verifying).verifying == verifying


async def test_keys_are_kept_before_they_are_needed(
    net, viewer, monkeypatch, tmp_path, caplog
) -> None:
    """Also by a wallet without notes, or the question would tell the node that it has some."""
    ProvingKeys.development().save(file := tmp_path / "right.keys")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(keys, "kept_keys", KEPT_KEYS)
    kept = kept_at(keys.development_keys())
    as_after_a_ceremony(monkeypatch)
    assert await held(viewer.notes.wallet(net.owner(1))) == USD
    assert "proving_keys_missing" in caplog.text

    net.nodes[1].pool.key_file = lambda: KeyFile.read(file)
    await viewer.notes.wallet(net.newcomer()).balances()
    assert kept.read_bytes() == file.read_bytes()


@pytest.mark.long
def test_a_ticket_needs_saved_keys_and_a_shielding_saves_them(
    outcry_node, monkeypatch, tmp_path
) -> None:
    fund, kept = open_fund(outcry_node), tmp_path / "cache" / "proving.keys"
    monkeypatch.setattr(keys, "development_keys", lambda: None)
    monkeypatch.setattr(keys, "kept_keys", lambda _: None)
    monkeypatch.setattr(keys, "kept_at", lambda _: kept)
    kept.parent.write_text("a file where the folder should be")
    with Trader.connect(
        outcry_node.url, outcry_node.wallet(XOM=2_000, USD=2_000), approve_terms=accept_any
    ) as trader:
        trader.confirm(trader.authorize(~Scope(0)))
        before = trader.balances()
        with pytest.raises(faults.KeysNotSaved):
            trader.funds.join(fund, 1_000, 10, token="USD")
        assert trader.balances() == before
        kept.parent.unlink()
        trader.confirm(trader.notes.shield("USD", 1))
    assert kept.exists()
