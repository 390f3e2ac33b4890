"""The proof that a withdrawal's money was shielded by one of the accounts on a list, not by which.

    accounts = AssociationSet.parse(text)                      # anybody can publish one
    claim, secrets = draft_association(viewing, network, entry, accounts)
    proof = proving_keys.prove(ASSOCIATION, claim, secrets)
    Association(index, to_word(accounts.root), proof).check(network, entry, accounts, keys)

It is shown on request; the exchange does not know of it. Only money that has kept its origin
has one: not what was received as a payment, or merged with money of another origin. A purchase or
a redemption of a fund's shares has one like a withdrawal.
"""

import re
from collections.abc import Iterable
from typing import Final, Self, TypeGuard

from outcry.features.funds.lib.disclosure import is_trade
from outcry.features.notes.lib import boxes, texts
from outcry.features.notes.lib.faults import FalseDisclosure, ListUnusable, NotAssociated
from outcry.features.notes.lib.keys import ViewingKey
from outcry.features.notes.lib.records import GIVEN_UP
from outcry.primitives import groth16
from outcry.primitives.bn254.field import ORDER, from_word, to_word
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.notes.claims import AssociationClaim, Proof
from outcry.primitives.notes.entries import NO_RECIPIENT, PoolEntry, Shielding, Spending
from outcry.primitives.notes.formulas import address_of, origin_of
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.notes.tree import CHILDREN, NoteTree
from outcry.primitives.secp256k1 import checksum_address
from outcry.privacy.statements import ASSOCIATION_DEPTH, AssociationSecrets, association_claim

ACCOUNTS_MAX: Final[int] = CHILDREN**ASSOCIATION_DEPTH  # more: refused with E177

_CONTEXT: Final = "outcry/notes/association/1"
_BETWEEN: Final = re.compile(r"""[\s,;"'\[\]{}\ufeff]+""")
_ADDRESS: Final = re.compile(r"(?:0x)?([0-9a-f]{40})", re.IGNORECASE)


class AssociationSet:
    """An association set of `accounts`, ascending; input order and repeats do not change `root`."""

    def __init__(self, accounts: Iterable[bytes]) -> None:
        """Build the Merkle tree of a set of accounts.

        Errors: `ListUnusable`.
        """
        self.accounts = sorted(set(accounts) - {GIVEN_UP})
        if not 0 < len(self.accounts) <= ACCOUNTS_MAX:
            raise ListUnusable(f"a list has 1 to {ACCOUNTS_MAX} accounts, not {len(self.accounts)}")
        self._tree = NoteTree(ASSOCIATION_DEPTH)
        self._tree.append([origin_of(account) for account in self.accounts])

    @classmethod
    def parse(cls, text: str) -> Self:
        """The addresses in lines, a spreadsheet or a JSON array; # begins a remark.

        What stands beside an address, such as a name, is left out, and so is a first line of
        headings. Errors: `ListUnusable`.
        """
        lines = enumerate((_cells(line) for line in text.splitlines()), 1)
        filled = [(number, cells) for number, cells in lines if cells]
        accounts: list[bytes] = []
        for number, cells in filled:
            found = [match[1] for cell in cells if (match := _ADDRESS.fullmatch(cell))]
            is_cut = any(
                cell[:2].lower() == "0x" and not _ADDRESS.fullmatch(cell) for cell in cells
            )
            if is_cut or not (found or number == filled[0][0]):
                raise ListUnusable(
                    f"line {number} needs an address of 40 digits and letters a to f"
                )
            accounts += map(bytes.fromhex, found)
        return cls(accounts)

    @property
    def root(self) -> int:
        """What names the set in a proof."""
        return self._tree.root

    def secrets(self, account: bytes, address: int) -> AssociationSecrets:
        """What shows that a blank at `address` has a member's origin. Errors: `NotAssociated`."""
        if account not in self.accounts:
            raise NotAssociated(
                f"{checksum_address(account)} shielded the money, and is not on the list"
            )
        place = self.accounts.index(account)
        return AssociationSecrets(origin_of(account), address, place, self._tree.path(place))


class Association(Record):
    """A proof that the withdrawal in log `entry` comes from the association set with `root`."""

    entry: Unsigned
    root: Bytes32
    proof: Proof

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse an association proof, or raise `Mistyped`."""
        return texts.ASSOCIATION.read(cls, text)

    def text(self) -> str:
        """The proof as text, for anyone who asks where the money came from."""
        return texts.ASSOCIATION.write(self)

    def check(
        self, network: bytes, entry: PoolEntry, accounts: AssociationSet, keys: VerifyingKeys
    ) -> None:
        """Raise `FalseDisclosure` unless the proof is valid for this entry and these accounts."""
        if self.root != to_word(accounts.root):
            raise FalseDisclosure("this proof is for another list of accounts; ask for that list")
        if not _shows_origin(entry):
            raise FalseDisclosure(f"entry {self.entry} of the pool's log is not a withdrawal")
        claim = AssociationClaim(accounts.root, boxes.blank_in(entry), _context(network, entry))
        if not groth16.verify(keys.association, self.proof, claim):
            raise FalseDisclosure(f"this proof does not hold for entry {self.entry}")


def draft_association(
    viewing: ViewingKey, network: bytes, entry: PoolEntry, accounts: AssociationSet
) -> tuple[AssociationClaim, AssociationSecrets]:
    """What the proof for one of a wallet's withdrawals is made from. Errors: `NotAssociated`."""
    if not _shows_origin(entry) or (blank := boxes.open_blank(viewing, entry)) is None:
        raise NotAssociated("this is not a withdrawal of this wallet; take one from its history")
    origin, randomness = blank
    if origin == GIVEN_UP:
        raise NotAssociated(
            "this money was received as a payment or mixed with other money, and has no origin; "
            "show the payments instead"
        )
    secrets = accounts.secrets(origin, address_of(viewing.owner, randomness))
    return association_claim(secrets, context=_context(network, entry)), secrets


def _shows_origin(entry: PoolEntry) -> TypeGuard[Shielding | Spending]:
    return is_trade(entry) or (isinstance(entry, Spending) and entry.recipient != NO_RECIPIENT)


def _cells(line: str) -> list[str]:
    return [cell for cell in _BETWEEN.split(line.partition("#")[0]) if cell]


def _context(network: bytes, entry: PoolEntry) -> int:
    used = entry.nullifiers if isinstance(entry, Spending) else ()
    return from_word(digest(_CONTEXT, network, *used)) % ORDER
