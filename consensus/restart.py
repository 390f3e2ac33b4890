"""The certificate of a joint restart, which takes the place of a handover.

Source: docs/internals/consensus.md, Joint restart.

Validators that were restored from backups may have signed anything in the epochs since. So the
epoch that a restart begins is later than all that the network can have reached, and the epochs in
between have no blocks.
"""

from collections.abc import Sequence
from itertools import pairwise
from typing import Annotated, Final

import msgspec

from outcry.consensus.block import HANDOVER_BYTES_MAX, Block
from outcry.consensus.certificate import BlockId, QuorumCertificate, check_quorum
from outcry.consensus.committee import VALIDATORS_ITEMS_MAX, Committee
from outcry.consensus.faults import BadRestart, RestartLacksQuorum
from outcry.consensus.handover import check_handover, decode_handover
from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Bytes64, Record, Unsigned
from outcry.primitives.validator_set import LEGACY_VALIDATORS_MAX

RESTART_DOMAIN: Final = "outcry/restart/1"
RESTART_SIGNERS_ITEMS_MAX: Final = 2 * VALIDATORS_ITEMS_MAX  # of two sets; more: E001
EPOCHS_AHEAD_MIN: Final = 2  # evidence counts for the next epoch too; fewer: E354
_ARRAY_OF_SIX: Final = b"\x96"  # a handover is an array of four


class RestartSignature(Record):
    """A signature by the consensus key `key`; the two sets that sign differ in their places."""

    key: Bytes32
    signature: Bytes64


class Restart(Record):
    """The certificate of a joint restart.

    The signers end `epoch` with its block `end` of `height`, and go on in epoch `begins`.

    The first three fields are those of a `Handover`, without a block.
    """

    epoch: Unsigned
    end: BlockId
    block: None
    height: Unsigned
    begins: Unsigned
    signatures: Annotated[
        list[RestartSignature], msgspec.Meta(max_length=RESTART_SIGNERS_ITEMS_MAX)
    ]

    def body(self) -> bytes:
        """What is signed under `RESTART_DOMAIN`."""
        return codec.encode([self.epoch, self.end, self.height, self.begins])


def restart_in(handover: bytes | None) -> Restart | None:
    """The restart that these bytes hold, or None. Errors: `Malformed`, `Oversized`."""
    if handover is None or not handover.startswith(_ARRAY_OF_SIX):
        return None
    return codec.decode(Restart, handover, bytes_max=HANDOVER_BYTES_MAX)


def signed_power(restart: Restart, committee: Committee) -> int:
    """The power in `committee` of the signers. Errors: `BadRestart`, `BadVoteSignature`."""
    if any(a.key >= b.key for a, b in pairwise(restart.signatures)):
        raise BadRestart("the signers of the restart are not distinct and in ascending order")
    power = 0
    for item in restart.signatures:
        place = committee.place_of(item.key)
        if place is not None:
            committee.check(place, RESTART_DOMAIN, restart.body(), item.signature)
            power += committee.power(place)
    return power


def check_restart(restart: Restart, end: bytes, begins: int, sets: Sequence[Committee]) -> None:
    """Check that epoch `begins` may start on the block `end`.

    `sets` are the validators of that block's epoch and those that follow them. A quorum of each
    has to sign: either could have made a later block final.
    Errors: `BadRestart`, `RestartLacksQuorum`, `BadVoteSignature`.
    """
    if (restart.epoch, restart.end, restart.begins) != (sets[0].epoch, end, begins):
        raise BadRestart("the restart names another block or epoch")
    if begins < restart.epoch + EPOCHS_AHEAD_MIN:
        raise BadRestart("the restart skips no epoch")
    if not sets[-1].is_by_ballots and len(restart.signatures) > 2 * LEGACY_VALIDATORS_MAX:
        raise BadRestart("the restart has more signers than two sets have members")
    for committee in sets:
        power = signed_power(restart, committee)
        if not committee.is_quorum(power):
            raise RestartLacksQuorum(
                f"the signers have {power:,} of the {committee.total:,} units of power in epoch "
                f"{committee.epoch}, and a restart needs {committee.quorum:,}"
            )


def check_certified(block: Block, above: Block | QuorumCertificate, committee: Committee) -> None:
    """Check that a quorum of `committee` has voted for `block`, by its child or a certificate.

    If the block ends its epoch, its child proves that by a handover or a further restart.
    Errors: those of `check_quorum`, `check_handover` and `check_restart`.
    """
    if isinstance(above, QuorumCertificate) or above.handover is None:
        qc = above if isinstance(above, QuorumCertificate) else above.qc
        check_quorum(qc, committee, b"", _is_known)  # that of round 0 names another block
    elif (restart := restart_in(above.handover)) is not None:
        check_restart(restart, block.cid, above.epoch, [committee])
    else:
        check_handover(decode_handover(above.handover), block.cid, committee, _is_known)


def _is_known(_round: int, _block: bytes, _voter: int, _signature: bytes) -> bool:
    """No signature was checked before."""
    return False
