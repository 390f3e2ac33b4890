"""The term sheets that a wallet has confirmed, in its store `networks`.

Each sheet is kept under its subject and under its number, so a node can change neither alone.
"""

from dataclasses import replace
from hashlib import blake2b

from outcry.client.queries.term_sheets import TermSheet
from outcry.client.store import RecordStore
from outcry.client.terms.faults import TermsContradicted
from outcry.client.terms.witnesses import contradiction
from outcry.client.wallet import Wallet


class TermRecords:
    """The confirmed sheets of one network. Each method takes a sheet without parts.

    Errors: `RecordUnusable`.
    """

    def __init__(self, wallet: Wallet, network: bytes) -> None:
        self._wallet = wallet
        self._network = network

    def get(self, name: str) -> TermSheet | None:
        """The sheet with this subject or number."""
        return self._store.get(self._key(name), TermSheet)

    def has(self, sheet: TermSheet) -> bool:
        """Whether this very sheet is stored. Errors: `TermsContradicted`."""
        stored = [self.get(name) for name in _names(sheet)]
        for one in stored:
            if one is not None and one != sheet and not one.can_change:
                raise _against_wallet(sheet, one)
        return all(one == sheet for one in stored)

    def check_number(self, sheet: TermSheet) -> None:
        """Raise `TermsContradicted` if the subject is stored with another number, or vice versa."""
        for one in map(self.get, _names(sheet)):
            if one is not None and _names(one) != _names(sheet):
                raise _against_wallet(sheet, one)

    def put(self, sheet: TermSheet) -> None:
        """Store a sheet."""
        for name in _names(sheet):
            self._store.put(self._key(name), sheet)

    def note(self, sheet: TermSheet) -> None:
        """Store a sheet, or else warn and keep it for as long as the program runs."""
        for name in _names(sheet):
            self._lenient.put(self._key(name), sheet)

    def remove(self, subject: str) -> bool:
        """Delete the sheet of a subject; whether there was one."""
        sheet = self.get(subject)
        for name in reversed(_names(sheet)) if sheet else ():
            self._store.remove(self._key(name))
        return sheet is not None

    def expect(self, sheet: TermSheet) -> None:
        """Note the sheet of a market that the wallet is about to open."""
        self._lenient.put(self._key(f"opened {sheet.subject}"), sheet)

    def is_expected(self, sheet: TermSheet) -> bool:
        """Whether `expect` has noted this sheet."""
        return self.get(f"opened {sheet.subject}") == sheet

    @property
    def _store(self) -> RecordStore:
        return self._wallet.store("networks")  # it changes when the wallet is saved

    @property
    def _lenient(self) -> RecordStore:
        return replace(self._store, allow_unrecorded=True)

    def _key(self, name: str) -> str:
        """A node chooses the names, so they are not fit for files."""
        hashed = blake2b(name.lower().encode(errors="replace"), digest_size=16).hexdigest()
        return f"{self._network.hex()}/terms/{hashed}"


def _names(sheet: TermSheet) -> list[str]:
    return list(filter(None, (sheet.subject, sheet.number)))


def _against_wallet(told: TermSheet, stored: TermSheet) -> TermsContradicted:
    fault = contradiction(told, stored, "your wallet")
    fault.advice = (
        "use another node. If the stored terms are the false ones, delete them: "
        f"outcry terms forget {stored.subject}"
    )
    return fault
