"""Fixtures for the tests of a wallet's addresses."""

import pytest

from outcry.features.notes.client import cache, keys
from outcry.routing.wallets import shielded
from tests.cli.conftest import outcry  # noqa: F401
from tests.client.notes.pool_network import Forger
from tests.waiting import WAIT_S


@pytest.fixture(autouse=True)
def _own_cache(monkeypatch, tmp_path):
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "cache")


@pytest.fixture(autouse=True)
def _short_patience(monkeypatch):
    monkeypatch.setattr(shielded, "PAYOUT_S_MAX", WAIT_S)


@pytest.fixture
def quick_proofs(monkeypatch):
    """Proofs from the secrets of the development keys, which nodes check as usual."""
    monkeypatch.setattr(keys, "kept_keys", lambda _: Forger())
