"""The emergency exit of a wallet's notes from the vault, for `outcry exit` and `exit-offer`."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from typing import Any, Final

from outcry.cli.exits.holdings import ExitRequest, Outcomes, PoolHoldings
from outcry.cli.exits.vault import KEYS_FILE, UNSENT, open_pool
from outcry.cli.output import counted, progress, say
from outcry.client import Wallet
from outcry.features.notes.client.spender import spending_key_of
from outcry.features.notes.lib import wallet as notes
from outcry.features.notes.lib.drafts import draft_exit
from outcry.features.notes.lib.planning import Step, exit_steps
from outcry.features.notes.lib.positions import OwnPosition
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.formulas import NO_ORIGIN
from outcry.privacy.cache import cache_folder
from outcry.privacy.keys import KeysUnusable, ProvingKeys
from outcry.privacy.statements import OPENING, TRANSACTION, OpeningSecrets, Ownership, opening_claim
from outcry.settlement.exits import NOTES, PPM, Payment
from outcry.settlement.faults import PoolKeysMissing
from outcry.settlement.loan_exit import Proved
from outcry.settlement.pool_exit import PoolExit

PROOFS_MAX: Final = 32  # in one command; the smaller notes are "not yet"
PAGE_ENTRIES: Final = 5_000  # between two steps of the progress bar


class NoteExit:
    """A wallet's emergency exit: the `steps` that take out the notes that the vault has not paid
    yet, and all `positions` of the wallet with this `account`, as of the last rollup block."""

    def __init__(self, way: PoolExit, owner: Wallet) -> None:
        """Scan the pool's log for the owner's notes.

        Errors: `PoolLogDiffers`, `KernelMissing`, and those of the chain.
        """
        self.way, self.account = way, owner.account
        self._key = spending_key_of(owner)
        self._wallet = notes.Wallet(self._key.viewing)
        entries = way.last.entries
        with counted("looking for private notes", len(entries)) as advance:
            for first in range(0, len(entries), PAGE_ENTRIES):
                self._wallet.read(entries[first : first + PAGE_ENTRIES])
                advance(self._wallet.entries)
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

    def skip(self, is_skipped: Callable[[Payment], bool]) -> list[Payment]:
        """Leave out the steps of some payments, and return those payments."""
        owed = self.owed()
        self.steps = [
            step for step, one in zip(self.steps, owed, strict=True) if not is_skipped(one)
        ]
        return list(filter(is_skipped, owed))

    def prove(self, keys: ProvingKeys, recipient: bytes, offered_ppm: int) -> list[Payment]:
        """The payments for the first steps, of which their sender gets the part that is offered.

        Errors: `PoolLogDiffers`.
        """
        steps, payments = self.steps[:PROOFS_MAX], []
        with counted("proving", len(steps)) as advance:
            for step in steps:
                fee = self._out(step) * offered_ppm // PPM
                context = self.way.context(recipient, fee)
                claim, secrets = draft_exit(self._wallet, self._key, step, context)
                proof = keys.prove(TRANSACTION, claim, secrets)
                payments.append(self.way.payment(keys.verifying, claim, proof, recipient, fee))
                advance(len(payments))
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


class NoteHoldings(PoolHoldings):
    """The private notes of a wallet in an emergency exit."""

    name = NOTES
    command = "outcry private withdraw"

    def __init__(self, request: ExitRequest, leaving: NoteExit) -> None:
        super().__init__(request)
        self.leaving, self._dust = leaving, leaving.skip(request.skips)
        self._owed = leaving.owed()
        self._done = Outcomes()

    def payments(self) -> list[tuple[Payment, dict[str, Any]]]:
        return [(item, self._done.get(item, UNSENT)) for item in self._owed]

    def planned(self) -> list[Payment]:
        return self._owed[:PROOFS_MAX]

    def take_out(self) -> None:
        if proven := self.offered(0):
            self._owed[: len(proven)] = proven
            if refusal := open_pool(self.leaving.way, self._request.send):
                self._done = dict.fromkeys(proven, refusal)
            else:
                self._done = self._request.pay(self.name, proven)

    def offered(self, ppm: int) -> list[Payment]:
        return self.leaving.prove(self.keys, self._request.recipient, ppm) if self._owed else []

    @cached_property
    def keys(self) -> ProvingKeys:
        """The vault's proving keys. Errors: those of `find_keys`."""
        with progress("loading the proving keys"):
            return find_keys(self.leaving.way, self._request.keys, self._request.kit / KEYS_FILE)


def find_notes(request: ExitRequest) -> Iterator[PoolHoldings]:
    """The wallet's notes, if the vault has a pool. Errors: those of `NoteExit`."""
    if request.pool:
        yield NoteHoldings(request, NoteExit(request.pool, request.wallet))


def keep_keys(way: PoolExit, file: Path | None, kit: Path) -> None:
    """Have the vault's proving keys in the `kit`, unless every machine can derive them.

    Errors: `PoolKeysMissing` and `KeysUnusable`, for a `file` that was named.
    """
    kept = kit / KEYS_FILE
    try:
        if file is not None or not (way.takes(development_keys()) or _first_taken(way, [kept])):
            find_keys(way, file).save(kept)
    except PoolKeysMissing:
        if file is not None:
            raise
        say("the kit has no proving keys, without which private notes cannot leave. If you have")
        say("notes, fetch the keys while a node runs, and repeat this: outcry private balance")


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
