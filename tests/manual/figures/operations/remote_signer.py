"""Limits in docs/operations/remote-signer.md."""

from outcry.node.exits import Exit, exit_of
from outcry.node.signing.faults import SignerUnusable
from outcry.node.signing.remote import RETRY_S
from outcry.node.signing.service import CONNECTIONS_MAX, PROOF_S_MAX

assert exit_of([SignerUnusable("")]) == Exit.WRONG_USE

FIGURES = [
    f"ends a silent connection after {PROOF_S_MAX:.0f} seconds",
    f"accepts {CONNECTIONS_MAX} connections",
    f"looks for the signer every {RETRY_S:.0f} seconds",
    f"exits with {SignerUnusable.code} and code {Exit.WRONG_USE:d}",
]
