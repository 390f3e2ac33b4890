"""A rollup block that waits for the chain, with the signatures that are known of it."""

from collections.abc import Container

import trio

from outcry.exchange import SignedRollup
from outcry.exchange.governance.quorum import is_quorum
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.settlement.signers import Signers, first_signers
from outcry.node.sync.wire import RollupSignature
from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.settlement import RollupStatement
from outcry.storage import RollupRow


class Tally:
    """The checked `signatures` of one digest, by position among the `signers` who count."""

    def __init__(self, signers: Signers, digest: bytes) -> None:
        self.signers = signers
        self.digest = digest
        self.signatures: dict[int, bytes] = {}

    def place_of(self, keys: Container[bytes]) -> int | None:
        """The position of the first signer that has one of these anchor keys."""
        return next((place for place, (key, _) in enumerate(self.signers) if key in keys), None)

    async def is_signed(self, signed: RollupSignature, digest: bytes) -> bool:
        """Whether this is a signature of `digest` by the signer that it names."""
        if signed.signer >= len(self.signers):
            return False
        key, _ = self.signers[signed.signer]
        return await trio.to_thread.run_sync(bls.verify, key, digest, signed.signature)

    def put(self, place: int, signature: bytes) -> None:
        """Count a signature that was checked, for all who have this key."""
        key, _ = self.signers[place]
        for other, (theirs, _) in enumerate(self.signers):
            if theirs == key:
                self.signatures[other] = signature

    @property
    def has_quorum(self) -> bool:
        """Whether more than two thirds of the power have signed."""
        power = sum(self.signers[place][1] for place in self.signatures)
        return is_quorum(power, sum(power for _, power in self.signers))

    async def aggregate(self) -> tuple[int, bytes]:
        """A bit for each signer that is absent, and the signature of all others together."""
        places = range(len(self.signers))
        absent = sum(1 << place for place in places if place not in self.signatures)
        return absent, await trio.to_thread.run_sync(bls.aggregate, list(self.signatures.values()))


class PendingRollup(Tally):
    """A rollup block that may not be on the EVM chain yet.

    `others` is what its signers signed that says something else. It is complete, since
    `complete_s`, when `row` has the signature of all together.
    """

    def __init__(self, row: RollupRow, statement: RollupStatement, signers: Signers) -> None:
        super().__init__(signers, statement.digest())
        self.row = row
        self.statement = statement
        self.content = statement.content()
        self.others: dict[int, SignedRollup] = {}
        self.refused: set[int] = set()
        self.is_considered = False
        self.complete_s: float | None = None


def rollup_statement(
    genesis: NetworkGenesis, row: RollupRow, following: Signers
) -> RollupStatement:
    """Return what is signed of a rollup block; `following` are the signers of the next one."""
    return RollupStatement(
        genesis.exchange.chain_id,
        genesis.vault,
        row.number,
        row.height,
        row.root,
        row.balance_root,
        row.withdrawal_root,
        row.entries,
        row.accumulator,
        row.data_hash,
        anchors.signers_hash(following),
        row.terms,
    )


def founding_statement(genesis: NetworkGenesis) -> RollupStatement:
    """Return what the third vault has in the place of rollup block 0."""
    zero = bytes(anchors.WORD_BYTES)
    row = RollupRow(0, 0, zero, zero, zero, 0, zero, zero, b"")
    return rollup_statement(genesis, row, first_signers(genesis))
