"""The actions of the shielded pool, and its counters in the state root.

`features.notes.rules` has the rules; `primitives.notes` says what the numbers mean.
"""

from outcry.exchange.types.actions import Action, GenesisTokenId
from outcry.exchange.types.genesis import Units
from outcry.exchange.types.scopes import Scope
from outcry.primitives.bn254.field import from_word
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.notes.claims import Proof, TransactionClaim, payment_context
from outcry.primitives.notes.entries import Box, ShieldBox, Spending, Three


class Shield(Action, tag=60):
    """Turn free `units` of `token` into a note at `address`. The network's fee comes on top."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 30

    token: GenesisTokenId
    units: Units
    address: Bytes32
    box: ShieldBox


class Spend(Action, tag=61):
    """Relay a proof that notes became other notes, and `out` public units.

    Of these the network and the relayer get `fee`, and the account `recipient` the rest; if nothing
    is left, there is `NO_RECIPIENT`. The proof holds for one relayer, up to height `last_valid`.
    """

    scope = Scope.TRANSFER
    weight = 80

    root: Bytes32
    token: GenesisTokenId
    out: Unsigned
    fee: Unsigned
    recipient: Bytes20
    last_valid: Unsigned
    nullifiers: Three
    leaves: Three
    blank: Bytes32
    told: Bytes32
    box: Box
    proof: Proof

    def claim(self, network: bytes, carrier: bytes) -> TransactionClaim:
        """What the proof must show, if this account brings it."""
        bound = self.recipient, self.fee, self.last_valid, self.box
        made = map(from_word, (*self.nullifiers, *self.leaves, self.blank, self.told))
        context = payment_context(network, carrier, *bound)
        return TransactionClaim._make(
            (from_word(self.root), self.token, self.out, *made, context, *_WITHOUT_POSITION)
        )

    def entry(self, time_ms: int, carrier: bytes) -> Spending:
        """What the log keeps of it."""
        public = time_ms, self.token, self.out, self.fee, self.recipient
        made = self.nullifiers, self.leaves, self.blank, self.told, self.box
        return Spending(*public, *made, carrier)


class PoolCounters(Record, tag="notes"):
    """An open pool's part of the state root: one item of its counters, which begins "notes".

    entries  how many its log has, and their `running` hash
    root     of the tree of notes
    hidden   by token, the units in all notes together
    keys     the digest of the verifying keys
    fees     by token, the units that the network takes for a proof
    """

    entries: Unsigned
    running: Bytes32
    root: Bytes32
    hidden: list[Unsigned]
    keys: Bytes32
    fees: list[Unsigned]


_WITHOUT_POSITION = tuple(TransactionClaim._field_defaults.values())
