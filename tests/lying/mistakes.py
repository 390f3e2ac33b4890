"""Mistakes that are planted in the SDK, one at a time, and that the search has to find.

python -m tests.lying --plant unproved-name --only 'pay (by name)' --calls 100
"""

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass
from typing import Any

from outcry.client.envelopes.expiry import bounded_time_ms
from outcry.client.envelopes.proofs import Proofs
from outcry.client.envelopes.submission import Submitter
from outcry.client.orders.keys import Keys
from outcry.client.orders.payments import Payments
from outcry.client.orders.renewal import Renewing
from outcry.client.pinning.records import is_pinned
from outcry.client.prices.limits import Limits
from outcry.client.terms.guard import TermsGuard
from outcry.features.names.client.viewer import NamesViewer


@dataclass(frozen=True)
class Mistake:
    """`new` text for the `old` in a function, and the `check` that catches it in a `scenario`."""

    scenario: str
    check: str
    function: Callable[..., Any]
    old: str
    new: str

    def planted(self) -> AbstractContextManager[None]:
        from tests.mutants.perpetuals import rewritten  # it loads the simulations

        return rewritten((self.function, self.old, self.new))


MISTAKES = {
    "new-nonce-after-e104": Mistake(
        "buy", "once", Submitter._leave_nonce, " or not only_cancels", ""
    ),
    "new-nonce-with-each-signature": Mistake(
        "buy", "once", Submitter._sign_for, "if intent.nonce is None:", "if True:"
    ),
    "repeated-payment-not-resumed": Mistake(
        "pay", "once", Payments._begin_or_resume, "notes.left(wanted, another=another)", "None"
    ),
    "rejection-on-the-nodes-word": Mistake(
        "pay", "once", Payments._end_if_rejected, "shown.cover(note.record.actions)", "True"
    ),
    "later-terms-trusted": Mistake(
        "buy (later market)",
        "meaning",
        TermsGuard.require,
        "sheet is None or self.is_stored(sheet)",
        "True",
    ),
    "market-order-without-limit": Mistake(
        "buy (from the thief)",
        "loss",
        Limits._limited,
        "await self._limit(grid, order.side, trusted)",
        "0",
    ),
    "unsigned-marks": Mistake(
        "buy (from the thief)",
        "loss",
        Proofs.state,
        "_check_signed(view, known, self._network)",
        "pass",
    ),
    "unproved-name": Mistake(
        "pay (by name)", "receiver", NamesViewer._prove, " and proven.name == name", ""
    ),
    "unpinned-network": Mistake("buy", "network", is_pinned, "_read_pin(wallet)", "None"),
    "scope-from-the-node-at-renewal": Mistake(
        "buy (with an expired key)",
        "rights",
        Renewing._renew,
        "public, held,",
        "public, held._replace(scope=Scope(listed.scope)),",
    ),
    "expiry-by-the-nodes-clock": Mistake(
        "authorize", "rights", bounded_time_ms, "in DEVELOPMENT_CHAINS", "> 0"
    ),
    "revocation-on-the-nodes-word": Mistake(
        "authorize (revoking)", "told", Keys.authorize, "intent.is_shown_by = is_shown_by", "pass"
    ),
}
