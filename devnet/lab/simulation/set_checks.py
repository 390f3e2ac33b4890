"""The checks of changes of the set of validators, by name.

They judge by what honest validators committed and by their own counting, not by the functions
of consensus that made it so.
"""

from collections.abc import Callable, Iterator, Mapping

from outcry.consensus import Block, Slot, ValidatorSet, decode_block
from outcry.consensus.evidence import statement
from outcry.consensus.handover import decode_handover
from outcry.devnet.lab.simulation.facts import Facts, Quiet
from outcry.devnet.lab.simulation.node import History
from outcry.primitives.hashing import digest
from outcry.primitives.validator_set import SetCertificate

Verify = Callable[[bytes, bytes, bytes], bool]
"""(public key, message, signature): whether the signature is good."""


class SameSet(Quiet):
    """The check that honest nodes have the same set in force in each epoch, restarts included."""

    name = "same-set"

    def __init__(self) -> None:
        self._sets: dict[int, ValidatorSet] = {}

    def audit(self, facts: Facts, histories: Mapping[int, History]) -> Iterator[str]:
        del facts
        for validator, history in histories.items():
            for epoch, found in history.sets.items():
                if self._sets.setdefault(epoch, found) != found:
                    yield f"v{validator} has another set in epoch {epoch} than others"


class SameComputation(Quiet):
    """The check that all nodes that executed an epoch's first block computed the same scores and
    the same next set, and compute them again after a restart."""

    name = "same-computation"

    def __init__(self) -> None:
        self._computed: dict[int, bytes] = {}

    def audit(self, facts: Facts, histories: Mapping[int, History]) -> Iterator[str]:
        del facts
        for validator, history in histories.items():
            for epoch, found in history.computed.items():
                if self._computed.setdefault(epoch, found) != found:
                    yield f"v{validator} computed other scores or sets in epoch {epoch}"


class _Chain(Quiet):
    """Looks at each committed block once, with the set of its epoch at hand."""

    def __init__(self, network: bytes, verify: Verify) -> None:
        self.network = network
        self.verify = verify
        self.sets: dict[int, ValidatorSet] = {}
        self.epoch = 0  # of the newest block that was checked
        self._height = 0

    def audit(self, facts: Facts, histories: Mapping[int, History]) -> Iterator[str]:
        del facts
        for history in histories.values():
            for epoch, found in history.sets.items():
                self.sets.setdefault(epoch, found)
            for wire in history.wires[self._height :]:
                block = decode_block(wire, self.network)
                if block.epoch not in self.sets:
                    break  # nobody who began this epoch was checked yet
                self._height += 1
                self.epoch = block.epoch
                yield from self.block(block)
        yield from self.finish()

    def block(self, block: Block) -> Iterator[str]:
        """The next committed block."""
        del block
        return iter(())

    def finish(self) -> Iterator[str]:
        """After all blocks that are there."""
        return iter(())


class CertifiedSet(_Chain):
    """The check that a set in force was certified in a committed block of the epoch before, by more
    than two thirds of its power; without such a block the set stays as it is."""

    name = "certified-set"

    def __init__(self, network: bytes, verify: Verify) -> None:
        super().__init__(network, verify)
        self._changes: dict[int, ValidatorSet] = {}
        self._judged: set[int] = set()

    def block(self, block: Block) -> Iterator[str]:
        if block.change is None:
            return
        if block.epoch in self._changes:
            yield f"block {block.height} is the second of epoch {block.epoch} that changes the set"
            return
        self._changes[block.epoch] = block.change.following()
        if wrong := self._wrong(block.change, block.epoch):
            yield f"the next set in block {block.height} {wrong}"

    def _wrong(self, change: SetCertificate, epoch: int) -> str:
        """Why a certificate of the set after `epoch` is none; empty when it is one."""
        decides, following = self.sets[epoch], change.following()
        if change.epoch != epoch or following.epoch != epoch + 1:
            return f"is for another epoch than {epoch + 1}"
        content = following.digest(self.network)
        message = digest(Slot.SET.domain, self.network, statement(epoch, epoch + 1, content))
        signed = 0
        for voter in {item.voter: item for item in change.signatures}.values():
            member = decides.at(voter.voter)
            if member is None or not self.verify(member.consensus, message, voter.signature):
                return f"was not signed by v{voter.voter}"
            signed += member.power
        return "" if 3 * signed > 2 * sum(decides.powers()) else "has no quorum"

    def finish(self) -> Iterator[str]:
        for epoch, found in sorted(self.sets.items()):
            before = self.sets.get(epoch - 1)
            if before is None or epoch in self._judged or epoch > self.epoch:
                continue  # or not all blocks of the epoch before were checked
            self._judged.add(epoch)
            wanted = self._changes.get(epoch - 1, before.succeeded(epoch))
            if found != wanted:
                yield f"the set of epoch {epoch} is not what blocks of the one before agreed on"


class MembersOnly(_Chain):
    """The check that only members of an epoch sign what its committed blocks carry."""

    name = "members-only"

    def block(self, block: Block) -> Iterator[str]:
        signers = {"propose": {block.author}}
        signers["vote"] = {item.voter for item in block.qc.signatures}
        signers["vote late"] = {item.voter for item in block.late}
        signers["report"] = {link.author for link in block.links}
        if block.tc is not None:
            signers["give a round up"] = {item.voter for item in block.tc.signatures}
        if block.change is not None:
            signers["choose a set"] = {item.voter for item in block.change.signatures}
        yield from self._strangers(block, block.epoch, signers)
        if block.checkpoint is not None:
            found = {item.voter for item in block.checkpoint.signatures}
            yield from self._strangers(block, block.checkpoint.epoch, {"certify a root": found})
        if block.handover is not None:
            proof = decode_handover(block.handover)
            found = {item.voter for item in proof.qc.signatures}
            yield from self._strangers(block, block.epoch - 1, {"end an epoch": found})

    def _strangers(
        self, block: Block, epoch: int, signers: Mapping[str, set[int]]
    ) -> Iterator[str]:
        decides = self.sets.get(epoch)
        members = set() if decides is None else {item.place for item in decides.members}
        for what, found in signers.items():
            for voter in sorted(found - members):
                who = f"v{voter}, not in the set of epoch {epoch},"
                yield f"{who} helps to {what} in block {block.height}"


def set_checks(network: bytes, verify: Verify) -> list[Quiet]:
    """A fresh one of each."""
    return [
        SameSet(),
        CertifiedSet(network, verify),
        MembersOnly(network, verify),
        SameComputation(),
    ]
