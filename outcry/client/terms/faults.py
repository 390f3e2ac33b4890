"""Why nothing is signed with a term sheet."""

from outcry.client.faults import ClientFault
from outcry.client.queries.term_sheets import PAYOUT_FEE, TermSheet


class TermsUnconfirmed(ClientFault, code="E555"):
    """Only one node has told the terms of a later market, token or offer, so nothing is signed.

    `sheet` has these terms.
    """

    advice = "name a second node in --node, or accept the terms with: outcry terms accept"

    def __init__(self, sheet: TermSheet) -> None:
        super().__init__(f"only one node vouches for the terms of {sheet.subject}")
        self.sheet = sheet
        for one in sheet.flattened():
            self.add_note(one.line)
        given = f"{sheet.subject} {sheet.fingerprint}"
        own_fee = "give a fee of your own, or " if sheet.subject.startswith(PAYOUT_FEE) else ""
        self.advice = (
            f"{own_fee}name a second node in --node, or check these terms and accept them once: "
            f"outcry terms accept {given} (in a program: trader.accept_terms)"
        )


class TermsContradicted(ClientFault, code="E556"):
    """A node tells other terms than the wallet has stored, or than the chain or a node shows."""

    advice = "use another node"
