"""One private payment, shown to somebody who has the pool's log and no key.

    text = disclose(viewing, index, entry).text()
    disclosure = Disclosure.parse(text)
    shown = disclosure.check(log[disclosure.entry])

It opens one letter. It does not tell who paid, what the payer kept, or when the payee spends the
note. Anyone with the text can pass it on, so it does not prove who shows it.
"""

from typing import NamedTuple, Self

from outcry.features.notes.lib import boxes, texts
from outcry.features.notes.lib.faults import FalseDisclosure, NothingToShow
from outcry.features.notes.lib.keys import PrivateAddress, ViewingKey
from outcry.primitives.bn254.field import is_scalar
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.notes.entries import PoolEntry, Spending


class Shown(NamedTuple):
    """A disclosed payment: a note of these `units` was made out to the `payee`.

    Only a disclosure `by_payer` also proves that the payee's wallet finds the note.
    """

    time_ms: int
    token: int
    units: int
    payee: PrivateAddress
    memo: str
    by_payer: bool


class Disclosure(Record):
    """The disclosure of a private payment: the `secret` of the letter in the log's `entry`.

    That of a payer is the ephemeral key; a payee knows only what that shares with its own.
    """

    entry: Unsigned
    payee: PrivateAddress
    by_payer: bool
    secret: Bytes32

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse a disclosure, or raise `Mistyped`."""
        return texts.DISCLOSURE.read(cls, text)

    def text(self) -> str:
        """The disclosure as text, for anyone who should see the payment."""
        return texts.DISCLOSURE.write(self)

    def check(self, entry: PoolEntry) -> Shown:
        """The payment that it shows in this entry. Errors: `FalseDisclosure`."""
        letter = self._letter(entry)
        if letter is None or not isinstance(entry, Spending):
            raise FalseDisclosure(f"entry {self.entry} of the pool's log is not this payment")
        payment = entry.time_ms, entry.token, letter.units, self.payee, letter.memo
        return Shown(*payment, self.by_payer)

    def _letter(self, entry: PoolEntry) -> boxes.Letter | None:
        if not isinstance(entry, Spending) or not is_scalar(self.payee.owner):
            return None
        ephemeral = boxes.ephemeral_key(entry.box)
        channel: boxes.Channel | None = boxes.Channel(self.secret, ephemeral, self.payee)
        if self.by_payer:
            channel = boxes.payers_channel(self.secret, self.payee)
        if channel is None or channel.ephemeral != ephemeral:
            return None
        letter = boxes.open_letter(channel, entry)
        return letter if letter and letter.units else None


def disclose(viewing: ViewingKey, index: int, entry: PoolEntry) -> Disclosure:
    """What shows entry `index` of the log, a payment from or to this wallet.

    Errors: `NothingToShow`.
    """
    found = _as_party(viewing, index, entry) if isinstance(entry, Spending) else None
    if found is None or found._letter(entry) is None:
        raise NothingToShow(
            f"entry {index} of the pool's log is not a payment from or to this wallet"
        )
    return found


def _as_party(viewing: ViewingKey, index: int, entry: Spending) -> Disclosure | None:
    if stub := boxes.open_stub(viewing, entry):
        return Disclosure(index, stub.payee, True, boxes.ephemeral_secret(stub.seed))
    channel = boxes.payees_channel(viewing, entry.box)
    return Disclosure(index, viewing.address, False, channel.shared) if channel else None
