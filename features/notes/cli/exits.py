"""The emergency exit of a wallet's notes from the vault, for `outcry exit` and `exit-offer`."""

from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Final

from outcry.cli._output import counted, progress
from outcry.cli.exits.vault import KEYS_FILE, KIT_DEFAULT
from outcry.client import Wallet
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.formulas import NO_ORIGIN
from outcry.privacy.cache import cache_folder
from outcry.privacy.keys import KeysUnusable, ProvingKeys
from outcry.privacy.statements import OPENING, TRANSACTION, OpeningSecrets, Ownership, opening_claim
from outcry.privacy.wallet import wallet as notes
from outcry.privacy.wallet.drafts import draft_exit
from outcry.privacy.wallet.keys import SpendingKey
from outcry.privacy.wallet.planning import Step, exit_steps
from outcry.privacy.wallet.positions import OwnPosition
from outcry.settlement.exits import NOTES, PPM, Payment
from outcry.settlement.faults import PoolKeysMissing
from outcry.settlement.loan_exit import Proved
from outcry.settlement.pool_exit import PoolExit

PROOFS_MAX: Final = 32  # in one command; the smaller notes are "not yet"
PAGE_ENTRIES: Final = 5_000  # between two steps of the progress bar


class Leaving:
    """The notes that the vault has not paid yet, as the `steps` that take them out; and all
    `positions` of the wallet with this `account`, as the last rollup block has them."""

    def __init__(self, way: PoolExit, owner: Wallet) -> None:
        """Errors: `PoolLogDiffers`, `KernelMissing`, and those of the chain."""
        self.way, self.account = way, owner.account
        self._keys: ProvingKeys | None = None
        self._key = SpendingKey.of(owner.evm.secret)
        self._wallet = notes.Wallet(self._key.viewing)
        entries = way.last.entries
        with counted("looking for private notes", len(entries)) as tell:
            for first in range(0, len(entries), PAGE_ENTRIES):
                self._wallet.read(entries[first : first + PAGE_ENTRIES])
                tell(self._wallet.entries)
        way.check_tree(self._wallet.root)
        held = self._wallet.notes()
        # Not sooner: a question shows the endpoint a nullifier, and whose payment it will be.
        if held and way.pool.is_open():
            held = [note for note in held if not way.pool.is_spent(note.nullifier)]
        self.steps, self.positions = exit_steps(held), self._wallet.positions()
        self._units = {note.place: note.units for note in held}

    def owed(self) -> list[Payment]:
        """What each step would pay. Without a proof there is nothing to send yet."""
        return [Payment("notes", NOTES, step.token, self._out(step), b"") for step in self.steps]

    def keys(self, file: Path | None, kit: Path = KIT_DEFAULT) -> ProvingKeys:
        """Those of the vault, loaded once. Errors: those of `find_keys`."""
        if self._keys is None:
            with progress("loading the proving keys"):
                self._keys = find_keys(self.way, file, kit / KEYS_FILE)
        return self._keys

    def prove(
        self, file: Path | None, recipient: bytes, offered_ppm: int = 0, kit: Path = KIT_DEFAULT
    ) -> list[Payment]:
        """The payments for the first steps, of which their sender gets the part that is offered.

        Errors: `PoolKeysMissing`, `KeysUnusable`, `PoolLogDiffers`.
        """
        keys = self.keys(file, kit)
        steps, payments = self.steps[:PROOFS_MAX], []
        with counted("proving", len(steps)) as tell:
            for step in steps:
                fee = self._out(step) * offered_ppm // PPM
                context = self.way.context(recipient, fee)
                claim, secrets = draft_exit(self._wallet, self._key, step, context)
                proof = keys.prove(TRANSACTION, claim, secrets)
                payments.append(self.way.payment(keys.verifying, claim, proof, recipient, fee))
                tell(len(payments))
        return payments

    def prove_position(self, own: OwnPosition, keys: ProvingKeys, recipient: bytes) -> Proved:
        """What it holds, and that its owner wants `recipient` to have that."""
        position, key = replace(own.now, path=self._wallet.path(own.now)), self._key
        ownership = Ownership(key.spending, key.viewing.reading, NO_ORIGIN, own.randomness)
        secrets = OpeningSecrets(position, ownership)
        claim = opening_claim(secrets, context=self.way.context(recipient, 0))
        return Proved(keys.verifying, claim, keys.prove(OPENING, claim, secrets))

    def _out(self, step: Step) -> int:
        return sum(self._units[place] for place in step.places)


def keep_keys(way: PoolExit, file: Path | None, kept: Path) -> None:
    """Have the vault's proving keys at `kept`, unless every machine can derive them.

    Errors: those of `find_keys`.
    """
    if file is not None or not (way.takes(development_keys()) or _first_taken(way, [kept])):
        find_keys(way, file).save(kept)


def find_keys(way: PoolExit, file: Path | None, *spare: Path) -> ProvingKeys:
    """The vault's proving keys: from the `file` if one is named, else from anywhere.

    Errors: `PoolKeysMissing`; `KeysUnusable` for the `file`.
    """
    if file is not None:
        keys = ProvingKeys.load(file)
        if not way.takes(keys.verifying):
            raise PoolKeysMissing(f"{file} has other proving keys than this vault's")
        return keys
    if way.takes(development_keys()):
        return ProvingKeys.development()
    if found := _first_taken(way, [*sorted(cache_folder().glob("*.keys")), *spare]):
        return found
    raise PoolKeysMissing("this machine does not have the proving keys for this vault")


def _first_taken(way: PoolExit, files: list[Path]) -> ProvingKeys | None:
    for file in files:
        with suppress(KeysUnusable):
            if way.takes((keys := ProvingKeys.load(file)).verifying):
                return keys
    return None
