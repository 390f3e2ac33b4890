"""The command line, and ways to save the time of proofs that are not the subject of a test."""

from unittest.mock import AsyncMock

import pytest

from outcry.features.loans.service.service import LoansService
from outcry.features.notes.client import cache
from outcry.privacy.keys import ProvingKeys
from tests.client.notes.pool_network import Forger


@pytest.fixture
def command(checked):
    """The `checked` command, given as one line."""
    return lambda line, code=0: checked(*line.split(), code=code)


@pytest.fixture
def _forged_proofs(monkeypatch, tmp_path):
    """Proofs pass the real checks but cost nothing, and wallets begin with an empty cache."""
    monkeypatch.setattr(ProvingKeys, "prove", Forger.prove)
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "cache")


@pytest.fixture
def _no_liquidations(monkeypatch):
    """A validator in this process starts no provers."""
    monkeypatch.setattr(LoansService, "_prove_for", AsyncMock())
