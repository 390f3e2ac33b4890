"""The actions of a wallet, and what their proofs are made from.

    action = shield(viewing, token, units)
    made = draft(wallet, key, step, RelayBinding(network, relayer, last_valid))
    action = made.spend(proving_keys.prove(TRANSACTION, made.claim, made.secrets))

Every spending looks alike: two notes and a position become two notes and a position, and what is
not needed is empty. All randomness of one attempt follows from a new seed, so two attempts at one
step have only the nullifiers of their real notes in common. `entropy` gives the requested number of
secret bytes; only a test or a simulation replaces it.
"""

import os
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import Final, NamedTuple, TypeAlias

from msgspec.structs import asdict

from outcry.features.loans.types.actions import Deal
from outcry.features.notes.lib import boxes
from outcry.features.notes.lib.faults import NoteGone, NotEnough, NoTransfer
from outcry.features.notes.lib.keys import SpendingKey, ViewingKey, derive_scalar
from outcry.features.notes.lib.planning import (
    NOTES_PER_PROOF,
    Intent,
    Payment,
    Step,
    Withdrawal,
    check_transfer,
)
from outcry.features.notes.lib.records import GIVEN_UP, Note, common_origin
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.types.actions import Shield, Spend
from outcry.primitives.bn254.field import from_word, to_word
from outcry.primitives.notes.claims import TransactionClaim, operation_context, payment_context
from outcry.primitives.notes.entries import NO_NOTES, NO_RECIPIENT, USABLE_LEAVES_MAX
from outcry.primitives.notes.formulas import NO_ORIGIN, address_of, origin_of
from outcry.primitives.notes.operations import Change, Conversion, LoanOperation
from outcry.privacy.statements import (
    Blank,
    Loan,
    MadeNote,
    NoPosition,
    PositionChange,
    SpentNote,
    TransactionSecrets,
    transaction_claim,
)

Entropy: TypeAlias = Callable[[int], bytes]

_LEAVES_PER_PROOF: Final = 3
_EMPTY_NOTES: Final = ("empty note", "second empty note")


class RelayBinding(NamedTuple):
    """The network, the relayer and the last valid height to which a proof is bound."""

    network: bytes
    relayer: bytes
    last_valid: int


@dataclass(frozen=True)
class Draft:
    """A spending that lacks only the proof of its `claim`."""

    claim: TransactionClaim
    secrets: TransactionSecrets = field(repr=False)
    fee: int
    recipient: bytes
    last_valid: int
    box: bytes
    operation: LoanOperation | None = None

    @property
    def nullifiers(self) -> tuple[bytes, bytes, bytes]:
        """Those of its two notes, and of its position."""
        return _words(self.claim.nullifier_0, self.claim.nullifier_1, self.claim.position_nullifier)

    def spend(self, proof: bytes) -> Spend:
        """The action for the relayer."""
        claim = self.claim
        spend = Spend(
            root=to_word(claim.root),
            token=claim.token,
            out=claim.out,
            fee=self.fee,
            recipient=self.recipient,
            last_valid=self.last_valid,
            nullifiers=self.nullifiers,
            leaves=_words(claim.note_0, claim.note_1, claim.position),
            blank=to_word(claim.blank),
            told=to_word(claim.told),
            box=self.box,
            proof=proof,
        )
        return spend if self.operation is None else Deal(**asdict(spend), deed=self.operation)


def shield(
    viewing: ViewingKey, token: int, units: int, memo: str = "", entropy: Entropy = os.urandom
) -> Shield:
    """The action by which any account makes a note of this wallet.

    Errors: `NoTransfer`, `MemoTooLong`.
    """
    if units <= 0:
        raise NoTransfer(f"{units} units are nothing to shield")
    box, randomness = boxes.seal_shielding(viewing, entropy(boxes.SALT_BYTES), memo)
    return Shield(token, units, to_word(address_of(viewing.owner, randomness)), box)


def draft(
    wallet: Wallet,
    key: SpendingKey,
    step: Step,
    binding: RelayBinding,
    entropy: Entropy = os.urandom,
) -> Draft:
    """One attempt at a step. Errors: `NoteGone`, `NotEnough`, `NoTransfer`, `MemoTooLong`."""
    notes, transfer = _notes_of(wallet, step), step.transfer
    if isinstance(transfer, Intent):
        return _draft_operation(wallet, key, step, transfer, binding, entropy(boxes.SEED_BYTES))
    sent, covered = 0, sum(note.units for note in notes) - step.fee
    if transfer is not None:
        check_transfer(transfer)
        sent = transfer.units
    if covered < sent:
        raise NotEnough(sent, max(covered, 0))
    payment = transfer if isinstance(transfer, Payment) else Payment(step.token, 0, key.address)
    recipient = transfer.recipient if isinstance(transfer, Withdrawal) else NO_RECIPIENT

    seed = entropy(boxes.SEED_BYTES)
    stub = boxes.Stub(seed, payment.payee, covered - sent, common_origin(notes))
    box, randomness = boxes.seal_spending(key.viewing, stub, payment.units, payment.memo)
    if not (stub.change or payment.units) and wallet.leaves + _LEAVES_PER_PROOF > USABLE_LEAVES_MAX:
        box = NO_NOTES
    paid = MadeNote(payment.units, NO_ORIGIN, address_of(from_word(stub.payee.owner), randomness))
    secrets = _secrets(wallet, key, notes, paid, stub)

    network, relayer, last_valid = binding
    context = payment_context(network, relayer, recipient, step.fee, last_valid, box)
    out = step.fee + sent - payment.units
    claim = transaction_claim(secrets, root=wallet.root, token=step.token, out=out, context=context)
    return Draft(claim, secrets, step.fee, recipient, last_valid, box)


def _draft_operation(
    wallet: Wallet, key: SpendingKey, step: Step, intent: Intent, binding: RelayBinding, seed: bytes
) -> Draft:
    """It pays nobody, and keeps one note. What passes a position has no origin."""
    notes, operation = _notes_of(wallet, step), intent.deed
    held = sum(note.units for note in notes)
    if held < step.due:
        raise NotEnough(intent.units, max(0, intent.units + held - step.due))
    origin = common_origin(notes) if intent.position is None else GIVEN_UP
    stub = boxes.Stub(seed, key.address, held - step.due, origin)
    box, nothing = _without_payee(key.viewing, stub)
    secrets, loan = _secrets(wallet, key, notes, nothing, stub), Loan()
    if isinstance(operation, Change) and intent.position is not None:
        own = wallet.position(intent.position)
        before, deposit = replace(own.now, path=wallet.path(own.now)), intent.units + operation.lent
        change = PositionChange(before, NO_ORIGIN, own.randomness, deposit)
        secrets = replace(secrets, position=change)
        loan = Loan(
            int(operation.gains),
            operation.lent,
            operation.debt,
            operation.limit,
            operation.slots,
            operation.prices,
        )

    network, relayer, last_valid = binding
    payment = payment_context(network, relayer, NO_RECIPIENT, step.fee, last_valid, box)
    context = operation_context(payment, operation)
    out = step.due if isinstance(operation, Conversion) else step.fee
    claim = transaction_claim(
        secrets, root=wallet.root, token=step.token, out=out, context=context, loan=loan
    )
    return Draft(claim, secrets, step.fee, NO_RECIPIENT, last_valid, box, operation)


def draft_public(
    wallet: Wallet, key: SpendingKey, step: Step, out: int, binding: RelayBinding, entropy: Entropy
) -> Draft:
    """Draft a step that makes `out` units public for no recipient; the caller narrows its context.

    Errors: `NoteGone`, `NotEnough`.
    """
    notes = _notes_of(wallet, step)
    if (held := sum(note.units for note in notes)) < out:
        raise NotEnough(out, held)
    stub = boxes.Stub(entropy(boxes.SEED_BYTES), key.address, held - out, common_origin(notes))
    box, nothing = _without_payee(key.viewing, stub)
    secrets = _secrets(wallet, key, notes, nothing, stub)
    network, relayer, last_valid = binding
    context = payment_context(network, relayer, NO_RECIPIENT, step.fee, last_valid, box)
    claim = transaction_claim(secrets, root=wallet.root, token=step.token, out=out, context=context)
    return Draft(claim, secrets, step.fee, NO_RECIPIENT, last_valid, box)


def draft_exit(
    wallet: Wallet, key: SpendingKey, step: Step, context: int, entropy: Entropy = os.urandom
) -> tuple[TransactionClaim, TransactionSecrets]:
    """What has the vault pay the notes of a step whole, after the end. Errors: `NoteGone`."""
    notes = _notes_of(wallet, step)
    stub = boxes.Stub(entropy(boxes.SEED_BYTES), key.address, 0, GIVEN_UP)
    nothing = MadeNote(0, NO_ORIGIN, derive_scalar(stub.seed, "nobody"))
    secrets = _secrets(wallet, key, notes, nothing, stub)
    out = sum(note.units for note in notes)
    claim = transaction_claim(secrets, root=wallet.root, token=step.token, out=out, context=context)
    return claim, secrets


def _without_payee(viewing: ViewingKey, stub: boxes.Stub) -> tuple[bytes, MadeNote]:
    """The box of a spending that pays nobody, and its empty first note."""
    box, randomness = boxes.seal_spending(viewing, stub, 0, "")
    return box, MadeNote(0, NO_ORIGIN, address_of(viewing.owner, randomness))


def _notes_of(wallet: Wallet, step: Step) -> list[Note]:
    if not 0 < len(set(step.leaves)) == len(step.leaves) <= NOTES_PER_PROOF:
        raise ValueError(f"a step spends one leaf or two different ones, not {step.leaves}")
    notes = [wallet.note(place) for place in step.places]
    if any(note.token != step.token for note in notes):
        raise NoteGone(f"the notes at {step.places} do not hold token {step.token}")
    return notes


def _secrets(
    wallet: Wallet, key: SpendingKey, notes: Sequence[Note], paid: MadeNote, stub: boxes.Stub
) -> TransactionSecrets:
    if key.address != wallet.address:
        raise NoteGone("these notes belong to another key")
    owner, origin = key.viewing.owner, origin_of(stub.origin)
    spent = [_spent(wallet, note) for note in notes]
    spent += [SpentNote.empty(derive_scalar(stub.seed, name)) for name in _EMPTY_NOTES]
    return TransactionSecrets(
        spending=key.spending,
        reading=key.viewing.reading,
        spent=(spent[0], spent[1]),
        made=(paid, MadeNote(stub.change, origin, address_of(owner, stub.change_randomness))),
        blank=Blank(origin, address_of(owner, stub.blank_randomness)),
        position=NoPosition(derive_scalar(stub.seed, "no position")),
    )


def _spent(wallet: Wallet, note: Note) -> SpentNote:
    origin, randomness = origin_of(note.origin), from_word(note.randomness)
    return SpentNote(note.units, origin, randomness, note.place, wallet.path(note))


def _words(first: int, second: int, third: int) -> tuple[bytes, bytes, bytes]:
    return to_word(first), to_word(second), to_word(third)
