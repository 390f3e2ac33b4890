"""Fixtures for the tests of a wallet's addresses."""

import pytest

from outcry.features.notes.client import cache, keys
from tests.cli.conftest import outcry  # noqa: F401
from tests.client.notes.pool_network import Forger


@pytest.fixture(autouse=True)
def _own_cache(monkeypatch, tmp_path):
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "cache")


@pytest.fixture
def quick_proofs(monkeypatch):
    """Proofs from the secrets of the development keys, which nodes check as usual."""
    monkeypatch.setattr(keys, "kept_keys", lambda _: Forger())
