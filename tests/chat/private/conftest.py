"""What holds for all tests of private groups."""

from functools import partial

import pytest

from outcry.primitives import keystore


@pytest.fixture(autouse=True)
def _backups_are_locked_lightly(monkeypatch: pytest.MonkeyPatch) -> None:
    """Stretching a passphrase in earnest takes half a second."""
    monkeypatch.setattr(keystore, "lock", partial(keystore.lock, scrypt_n=16))
