"""What the executing half of a node knows of the agreement without asking."""

from collections.abc import Sequence
from hashlib import sha256

import trio

from outcry.consensus import CheckpointCertificate, Committee, EpochStart, ValidatorSet
from outcry.consensus.checkpoint import HEIGHTS_KEPT_ITEMS_MAX
from outcry.node.agreement.interface import AgreementInterface, Epoch, Progress


class ReplicaView:
    """The replica's state as the agreement last told it; see `consensus.Replica`."""

    def __init__(self, committee: Committee) -> None:
        self.committee = committee
        self.sets: list[ValidatorSet] = []
        self.epoch_start: EpochStart | None = None
        self.height = 0
        self.progress = Progress()
        self._checkpoints: dict[int, CheckpointCertificate] = {}

    def is_linked(self, observation: bytes) -> bool:
        return self.progress.linked == sha256(observation).digest()

    def checkpoint(self, height: int) -> CheckpointCertificate | None:
        return self._checkpoints.get(height)

    @property
    def newest_checkpoint(self) -> CheckpointCertificate | None:
        return self.checkpoint(max(self._checkpoints, default=0))

    def begin(self, epoch: Epoch) -> None:
        """Take the epoch that has begun."""
        self.committee, self.sets, self.epoch_start = epoch.committee, epoch.sets, epoch.start

    def add_checkpoint(self, certificate: CheckpointCertificate) -> None:
        """Keep a certificate for as long as the replica does."""
        self._checkpoints[certificate.height] = certificate
        if len(self._checkpoints) > HEIGHTS_KEPT_ITEMS_MAX:
            del self._checkpoints[min(self._checkpoints)]


class JournalAccess:
    """The agreement's journal, for execution's worker threads; see `storage.Journal`."""

    def __init__(self, agreement: AgreementInterface) -> None:
        self._agreement = agreement

    def read(self, kind: str) -> dict[bytes, bytes]:
        return trio.from_thread.run(self._agreement.read_journal, kind)

    def write(self, entries: Sequence[tuple[str, bytes, bytes]]) -> None:
        trio.from_thread.run(self._agreement.write_journal, entries)
