"""The methods with which a trader confirms terms ahead of its orders."""

from outcry.client.queries.term_sheets import TermSheet
from outcry.client.terms.faults import TermsContradicted
from outcry.client.terms.guard import TermsGuard
from outcry.client.viewer import Viewer


class AcceptingTerms(Viewer):
    """The methods of `Trader` for the subjects of `term_sheet`."""

    _terms: TermsGuard

    async def check_terms(self, subject: str) -> None:
        """Confirm the terms of a subject now, as the first order or payment with it would.

        Errors: `TermsUnconfirmed`, `TermsContradicted`.
        """
        await self._terms.require(await self.term_sheet(subject))

    async def accept_terms(self, subject: str, fingerprint: str | None = None) -> TermSheet | None:
        """Accept the terms of a subject, store them beside the wallet, and return them.

        Take the `fingerprint` from a `term_sheet` that you have checked, or from a node that you
        trust. Without one, you take this node's word.

        Errors: `TermsContradicted` if the node tells other terms than the fingerprint, the wallet
        or the chain.
        """
        if (sheet := await self.term_sheet(subject)) is None:
            return None
        if fingerprint is not None and fingerprint.strip().lower() != sheet.fingerprint:
            fault = TermsContradicted(f"the node tells another fingerprint of {sheet.subject}")
            fault.advice = "copy the fingerprint again, or use another node"
            raise fault
        await self._terms.accept(sheet)
        return sheet

    def forget_terms(self, subject: str) -> bool:
        """Delete the stored terms of a subject, and return whether there were any."""
        return self._terms.forget(subject.strip())
