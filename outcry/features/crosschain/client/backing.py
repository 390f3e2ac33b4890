"""Checks, before a payer pays, that the vault can be expected to honour a lock."""

from outcry.client.views import Status
from outcry.features.crosschain.client.faults import LockUnbacked
from outcry.primitives.text.human_text import harmless


def check_backing(status: Status, token: int) -> None:
    """Check that settlement works, and that the vault pays a token. Errors: `LockUnbacked`."""
    evm = status.evm
    troubles = [evm.trouble, *(one.trouble for one in evm.unpayable if one.token == token)]
    if trouble := "it has stopped" if evm.stopped else next(filter(None, troubles), ""):
        what, _, _ = harmless(trouble).partition("; ")
        raise LockUnbacked(f"the vault may never honour a lock: {what}")
