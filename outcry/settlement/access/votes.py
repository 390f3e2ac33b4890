"""Alarms and confirmations as calls of the guard. Nothing here needs a chain.

motion = Motion(VoteKind.ALARM, number)
signature = key.sign_data(motion.message(chain_id, vault, content))
data = motion.calldata(votes_of(tree, [index], signature))
motion, votes = read_votes(data)
"""

from collections.abc import Container, Iterable, Sequence
from typing import Any, Final, NamedTuple

from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.eip712 import vault_separator
from outcry.primitives.evm.guard import ValidatorTree, VoteKind
from outcry.settlement.faults import VoteFileInvalid

LEAVES_ITEMS_MAX: Final = 4  # that one signer votes for: anybody can register another's EVM address

_VOTES: Final = "((uint256,address,address,uint256,uint256),bytes32[],bytes)[]"
_FUNCTIONS: Final = {
    VoteKind.ALARM: f"alarm(uint256,{_VOTES})",
    VoteKind.CONFIRMATION: f"confirm(uint256,bytes,{_VOTES})",
}


class Vote(NamedTuple):
    """A validator's leaf, its proof, and a signature, which is empty if the signer sends it."""

    leaf: tuple[Any, ...]
    proof: Sequence[bytes]
    signature: bytes

    @property
    def place(self) -> int:
        """The validator's index in the tree."""
        return int(self.leaf[0])


class Motion(NamedTuple):
    """What validators vote for. A confirmation needs the statement `before` block `number`."""

    kind: VoteKind
    number: int
    before: bytes = b""

    def message(self, chain_id: int, vault: bytes, content: bytes) -> bytes:
        """The bytes whose hash is signed, if the vault has this `content` under the number."""
        return self.kind.message().encode(vault_separator(chain_id, vault), self.number, content)

    def calldata(self, votes: Sequence[Vote]) -> bytes:
        """The call that has the guard count these votes."""
        before = [self.before] if self.kind is VoteKind.CONFIRMATION else []
        return calldata(_FUNCTIONS[self.kind], self.number, *before, votes)


def places_of(tree: ValidatorTree, kind: VoteKind, signers: Container[bytes]) -> list[int]:
    """The indexes of the validators for which these addresses can vote, the largest first."""
    found = [
        index
        for index, one in enumerate(tree.stakers)
        if one.operator in signers or (kind is VoteKind.ALARM and one.alarm_key in signers)
    ]
    return sorted(found, key=lambda index: -tree.stakers[index].stake)[:LEAVES_ITEMS_MAX]


def votes_of(tree: ValidatorTree, places: Iterable[int], signature: bytes) -> list[Vote]:
    """The votes of one signer for the validators with these indexes."""
    return [Vote(tree.fields(index), tree.proof(index), signature) for index in places]


def read_votes(data: bytes) -> tuple[Motion, list[Vote]]:
    """The signed votes in somebody else's call of the guard. Errors: `VoteFileInvalid`."""
    from outcry.settlement.calls import arguments  # slow to import

    for kind, function in _FUNCTIONS.items():
        if (given := arguments(function, data)) is not None:
            votes = [Vote(*one) for one in given[-1]]
            if not votes or not all(one.signature for one in votes):
                raise VoteFileInvalid("it is unsigned, and would count as the sender's own vote")
            return Motion(kind, *given[:-1]), votes
    raise VoteFileInvalid("it is neither an alarm nor a confirmation")
