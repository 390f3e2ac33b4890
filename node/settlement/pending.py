"""A rollup block that waits for the chain, with the signatures that are known of it."""

from dataclasses import dataclass, field

from outcry.exchange import SignedRollup
from outcry.exchange.governance.quorum import is_quorum
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.settlement.signers import Signers
from outcry.primitives.evm import anchors
from outcry.settlement import RollupStatement
from outcry.storage import RollupRow


@dataclass(eq=False)
class PendingRollup:
    """A rollup block that may not be on the EVM chain yet.

    `signers` are those whose signatures count, `signatures` those that were checked, by position
    among them, and `others` what they signed that says something else. It is complete, since
    `complete_s`, when `row` has the signature of all together.
    """

    row: RollupRow
    statement: RollupStatement
    signers: Signers
    signatures: dict[int, bytes] = field(default_factory=dict)
    others: dict[int, SignedRollup] = field(default_factory=dict)
    refused: set[int] = field(default_factory=set)
    is_considered: bool = False
    complete_s: float | None = None

    def __post_init__(self) -> None:
        self.content, self.digest = self.statement.content(), self.statement.digest()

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
    )
