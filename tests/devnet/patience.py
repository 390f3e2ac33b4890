"""Keeps what happens to a disturbed network independent of the speed of the machine."""

from contextlib import contextmanager

import pytest

from outcry.devnet.lab.chaos import audit, injection, orders, run, watching
from tests.waiting import PATIENCE_S

# In short epochs a validator that is slow to restart is jailed, and does not vote again.
ENDLESS_EPOCH_MS = 3_600_000
DEADLINES = (
    (audit, "AGREE_S_MAX"),
    (audit, "CHECKPOINT_S_MAX"),
    (audit, "DRAIN_S_MAX"),
    (injection, "RETURN_S_MAX"),
    (orders, "SETTLE_S_MAX"),
    (run, "HEAL_S_MAX"),
    (run, "REQUEST_TIMEOUT_S"),
    (run, "RETURN_S_MAX"),
    (watching, "LOOK_TIMEOUT_S"),
)


@contextmanager
def patient_chaos():
    """Extend the deadlines of a run, so that only a node that never comes back misses them."""
    with pytest.MonkeyPatch.context() as patch:
        for module, name in DEADLINES:
            patch.setattr(module, name, PATIENCE_S)
        yield
