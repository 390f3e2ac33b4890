"""Finds the notes and positions of a viewing key in the pool's log, and what became of them.

    wallet = Wallet(viewing)
    for movement in wallet.read(next_entries): ...
    wallet.balances()
    wallet = Wallet.from_bytes(viewing, wallet.to_bytes())

It tries every entry, so the node that serves them does not learn which ones are its own. It
believes what it is given: the caller compares `running` with what validators have signed.
Of the note tree it keeps only its own paths, so its size does not follow the length of the log.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Final, Self

from msgspec.structs import replace
from nacl.exceptions import CryptoError
from nacl.secret import Aead

from outcry.features.notes.lib import boxes
from outcry.features.notes.lib.faults import NoteGone, WalletUnreadable
from outcry.features.notes.lib.keys import PrivateAddress, ViewingKey
from outcry.features.notes.lib.positions import OwnPosition, OwnPositions, SavedPosition
from outcry.features.notes.lib.records import GIVEN_UP, Kind, Movement, Note, common_origin
from outcry.primitives import codec
from outcry.primitives.bn254.field import from_word, is_scalar, to_word
from outcry.primitives.notes.entries import (
    EMPTY_LOG,
    Dealing,
    FundTrade,
    PoolEntry,
    Round,
    Shielding,
    Spending,
    continued,
    decode_entry,
    leaves_of,
)
from outcry.primitives.notes.formulas import nullifier_of
from outcry.primitives.notes.operations import Change, Conversion
from outcry.primitives.notes.tree import PrunedTree, Siblings
from outcry.privacy.statements import Position

SAVED_BYTES_MIN: Final = 65_536  # a saved wallet is padded to this, or to the next power of two

_SAVING: Final = "saved wallet/4"
_END: Final = b"\x80"  # before the padding, as in ISO/IEC 7816-4


class _Saved(codec.Record):
    entries: int
    running: bytes
    leaves: int
    frontier: list[bytes]
    families: list[list[tuple[int, bytes]]]
    unspent: list[Note]
    history: list[Movement]
    positions: list[SavedPosition]


class Wallet:
    """A shielded wallet's state: what the first `entries` of the log hold for one key.

    They have the hash `running`.
    """

    def __init__(self, viewing: ViewingKey) -> None:
        self.viewing = viewing
        self.entries = 0
        self.running = EMPTY_LOG
        self.history: list[Movement] = []
        self._tree = PrunedTree()
        self._unspent: dict[bytes, Note] = {}
        self._positions = OwnPositions(viewing)

    @classmethod
    def from_bytes(cls, viewing: ViewingKey, data: bytes) -> Self:
        """The wallet that was saved with this key. Errors: `WalletUnreadable`."""
        try:
            plain = Aead(viewing.derive(_SAVING)).decrypt(data).rpartition(_END)[0]
        except (CryptoError, ValueError):
            raise WalletUnreadable("the saved notes are damaged, or another wallet's") from None
        saved = codec.decode(_Saved, plain, bytes_max=len(plain))
        wallet = cls(viewing)
        wallet.entries, wallet.running, wallet.history = saved.entries, saved.running, saved.history
        frontier = [from_word(node) for node in saved.frontier]
        wallet._tree = PrunedTree(saved.leaves, frontier, [dict(kept) for kept in saved.families])
        wallet._unspent = {note.nullifier: note for note in saved.unspent}
        wallet._positions = OwnPositions(viewing, saved.positions)
        return wallet

    def to_bytes(self) -> bytes:
        """All that it has read, encrypted for its viewing key.

        It is padded, because its exact length would tell something about the places of its notes.
        """
        frontier = [to_word(node) for node in self._tree.nodes]
        tree = self.leaves, frontier, [list(kept.items()) for kept in self._tree.families]
        held = self.notes(), self.history, self._positions.saved()
        plain = codec.encode(_Saved(self.entries, self.running, *tree, *held))
        padded = (plain + _END).ljust(max(SAVED_BYTES_MIN, 1 << len(plain).bit_length()), b"\0")
        return bytes(Aead(self.viewing.derive(_SAVING)).encrypt(padded))

    @property
    def address(self) -> PrivateAddress:
        """Where it is paid."""
        return self.viewing.address

    @property
    def root(self) -> int:
        """The root of the tree of everybody's notes."""
        return self._tree.root

    @property
    def leaves(self) -> int:
        """How many leaves that tree has."""
        return self._tree.size

    def notes(self, token: int | None = None) -> list[Note]:
        """Those that are not spent, of one token or of all, oldest first."""
        return [note for note in self._unspent.values() if token in (None, note.token)]

    def note(self, place: int) -> Note:
        """The unspent note at a place. Errors: `NoteGone`."""
        for note in self._unspent.values():
            if note.place == place:
                return note
        raise NoteGone(f"the wallet has no unspent note at place {place}")

    def positions(self) -> list[OwnPosition]:
        """All that it has opened, empty ones too, in the order of their numbers."""
        return self._positions.all()

    def position(self, place: int) -> OwnPosition:
        """The position whose present leaf is at a place. Errors: `NoteGone`."""
        for own in self.positions():
            if own.now.place == place:
                return own
        raise NoteGone(f"the wallet has no position at place {place}")

    def path(self, leaf: Note | Position) -> list[Siblings]:
        """The path from one of its unspent notes or present positions to the `root`."""
        return self._tree.path(leaf.place)

    def balances(self) -> dict[int, int]:
        """The units in unspent notes, for each token that has some."""
        held: Counter[int] = Counter()
        for note in self._unspent.values():
            held[note.token] += note.units
        return dict(sorted(held.items()))

    def spender(self, place: int) -> Movement | None:
        """The movement that has used the note or position at a place; None if none has."""
        return next((moved for moved in reversed(self.history) if place in moved.spent), None)

    def read(self, wires: Iterable[bytes]) -> list[Movement]:
        """Take the next entries of the log; returns what they add to the `history`.

        Errors: `Malformed`, `Oversized`; the entries before the bad one are read.
        """
        known, leaves = len(self.history), list[int]()
        try:
            for wire in wires:
                entry, place = decode_entry(wire), self._tree.size + len(leaves)
                leaves += _checked_leaves(entry)
                self.history += self._movements(entry, place)
                self.entries, self.running = self.entries + 1, continued(self.running, wire)
        finally:
            places = [note.place for note in self.notes()]
            self._tree.append_keeping(leaves, places + [own.now.place for own in self.positions()])
        return self.history[known:]

    def _movements(self, entry: PoolEntry, place: int) -> Iterator[Movement]:
        """What an entry means whose leaves begin at `place`."""
        changes = self._positions.read(entry, place)
        if isinstance(entry, Shielding | Spending):
            if isinstance(entry, Spending) and (changes or self._spends_notes(entry)):
                moved = self._expense(entry, place)
                if isinstance(entry, FundTrade):
                    yield from self._fund_trade(entry, place, replace(moved, account=b""))
                elif isinstance(entry, Dealing):
                    yield self._operation_movement(entry, place, moved, changes)
                else:
                    yield moved
            yield from self._income(entry, place)
        elif isinstance(entry, Round):
            for before, own in changes:
                yield from self._seizures(entry, before, own)

    def _spends_notes(self, entry: Spending) -> bool:
        return not self._unspent.keys().isdisjoint(entry.nullifiers)

    def _income(self, entry: Shielding | Spending, place: int) -> Iterator[Movement]:
        if isinstance(entry, Shielding):
            kind, origin = Kind.SHIELDED, entry.account
            letter = boxes.open_shielding(self.viewing, entry)
        else:
            kind, origin = Kind.RECEIVED, GIVEN_UP
            letter = boxes.open_letter(boxes.payees_channel(self.viewing, entry.box), entry)
        if letter is not None and letter.units:
            yield Movement(
                self.entries,
                entry.time_ms,
                kind,
                entry.token,
                letter.units,
                account=origin if kind is Kind.SHIELDED else b"",
                memo=letter.memo,
                origin=origin,
                made=self._keep(place, leaves_of(entry)[0], entry.token, letter, origin),
            )

    def _expense(self, entry: Spending, place: int) -> Movement:
        """Give up the notes that an entry spends, and keep its change."""
        spent = [self._unspent.pop(used) for used in entry.nullifiers if used in self._unspent]
        change, made, letter = 0, [], None
        if stub := boxes.open_stub(self.viewing, entry):
            change = stub.change
            kept = boxes.Letter(change, "", stub.change_randomness)
            made = self._keep(place + 1, leaves_of(entry)[1], entry.token, kept, stub.origin)
            channel = boxes.payers_channel(boxes.ephemeral_secret(stub.seed), stub.payee)
            letter = boxes.open_letter(channel, entry)
        left = sum(note.units for note in spent) - change - entry.fee
        kind = Kind.WITHDRAWN if entry.out > entry.fee else Kind.PAID if left else Kind.MERGED
        return Movement(
            self.entries,
            entry.time_ms,
            kind,
            entry.token,
            left or change,
            entry.fee,
            account=entry.recipient if kind is Kind.WITHDRAWN else b"",
            payee=stub.payee if stub and letter and letter.units else None,
            memo=letter.memo if letter else "",
            origin=common_origin(spent),
            spent=[note.place for note in spent],
            made=made,
        )

    def _operation_movement(
        self,
        entry: Dealing,
        place: int,
        moved: Movement,
        changes: Sequence[tuple[Position, OwnPosition]],
    ) -> Movement:
        """Classify a loan operation by what its notes `moved`; keep what lenders gave for it."""
        operation = entry.deed
        if isinstance(operation, Conversion):
            return self._conversion(entry, operation, place, moved)
        if not isinstance(operation, Change):
            return replace(moved, kind=Kind.OPENED, units=0)
        for before, own in changes:
            deposit = sum(own.now.pledges) - sum(before.pledges)
            kinds = (
                (Kind.BORROWED, Kind.REPAID) if operation.debt else (Kind.PLEDGED, Kind.TAKEN_OUT)
            )
            units, spent = operation.lent or deposit, [*moved.spent, before.place]
            moved = replace(moved, kind=kinds[units < 0], units=abs(units), spent=spent)
            moved = replace(moved, shares=abs(operation.debt), position=own.number)
        return moved

    def _conversion(
        self, entry: Dealing, operation: Conversion, place: int, moved: Movement
    ) -> Movement:
        """A movement of the lent token, whichever way it went."""
        made, (*_, leaf) = moved.made, leaves_of(entry)
        if (stub := boxes.open_stub(self.viewing, entry)) and stub.has_blank(self.viewing, entry):
            given = boxes.Letter(entry.proceeds, "", stub.blank_randomness)
            made += self._keep(place + len(entry.leaves), leaf, operation.into, given, stub.origin)
        if entry.token == entry.fee_token:
            kind, units, shares = Kind.LENT, entry.out - entry.fee, entry.proceeds
        else:
            kind, units, shares = Kind.REDEEMED, entry.proceeds + entry.fee, entry.out
        movement = replace(moved, kind=kind, token=entry.fee_token, units=units, shares=shares)
        return replace(movement, account=b"", made=made)

    def _fund_trade(self, entry: FundTrade, place: int, moved: Movement) -> Iterator[Movement]:
        """Classify a trade with a fund by what its notes `moved`, and keep its proceeds."""
        proceeds = list(self._proceeds(entry, place))
        if entry.token == entry.fund:
            yield replace(moved, kind=Kind.REDEEMED, units=entry.out, fee=0)
            for received in proceeds:
                fee = entry.fee if received.token == entry.fee_token else 0
                yield replace(received, units=received.units + fee, fee=fee)
            return
        offer = replace(moved, kind=Kind.INVESTED, units=entry.out - entry.fee)
        if not proceeds:
            yield offer
            return
        base_change, quote_change, shares = proceeds
        before = self.history[-1]  # only this entry tells what the base token's offer has paid
        if (before.entry, before.kind) == (self.entries - 1, Kind.INVESTED):
            self.history[-1] = _less_change(before, base_change)
        yield _less_change(offer, quote_change)
        yield replace(shares, kind=Kind.BOUGHT)

    def _proceeds(self, entry: FundTrade, place: int) -> Iterator[Movement]:
        """Keep the notes that a fund has put on the blank, if that is this wallet's."""
        if blank := boxes.open_blank(self.viewing, entry):
            (origin, randomness), leaves = blank, leaves_of(entry)
            for index, (token, units) in enumerate(entry.proceeds, len(entry.leaves)):
                letter = boxes.Letter(units, "", randomness)
                made = self._keep(place + index, leaves[index], token, letter, origin)
                fields = self.entries, entry.time_ms, Kind.DIVESTED, token, units
                yield Movement(*fields, origin=origin, made=made)

    def _seizures(self, entry: Round, before: Position, own: OwnPosition) -> list[Movement]:
        """The first one has the debt."""
        slots = zip(entry.tokens, before.pledges, own.now.pledges, strict=False)
        taken = [(token, old - new) for token, old, new in slots if old != new]
        fields = self.entries, entry.time_ms, Kind.LIQUIDATED
        first, *others = (
            Movement(*fields, token, units, spent=[before.place], position=own.number)
            for token, units in taken or [(entry.tokens[0], 0)]
        )
        return [replace(first, shares=before.debt), *others]

    def _keep(
        self, place: int, leaf: int, token: int, letter: boxes.Letter, origin: bytes
    ) -> list[int]:
        """Hold a new note unless it is empty; returns the places of what is held."""
        if not letter.units:
            return []
        nullifier = to_word(nullifier_of(self.viewing.reading, leaf, place))
        self._unspent[nullifier] = Note(
            place, token, letter.units, origin, to_word(letter.randomness), nullifier, self.entries
        )
        return [place]


def _checked_leaves(entry: PoolEntry) -> list[int]:
    """The leaves of an entry. Errors: `Malformed` for an entry that no exchange makes."""
    if isinstance(entry, Shielding):
        _check_scalars([entry.address])
    elif isinstance(entry, Dealing | FundTrade):
        _check_scalars([entry.blank])
    leaves = leaves_of(entry)
    _check_scalars(map(to_word, leaves))
    return leaves


def _check_scalars(words: Iterable[bytes]) -> None:
    if not all(map(is_scalar, words)):
        raise codec.Malformed("an entry of the pool's log has a number that is too large")


def _less_change(offer: Movement, change: Movement) -> Movement:
    return replace(offer, units=offer.units - change.units, made=offer.made + change.made)
