"""A world whose set of validators changes: each computes the next one by the same plan."""

from outcry import consensus
from outcry.consensus import Member as SetMember
from outcry.primitives import codec
from tests.consensus.world import GENESIS_CID, NETWORK, SET_SEED, START_MS, World

POLL_MS = 200


def member_of(keys, index, power=100, since=1):
    """The validator with key number `index`, at the place of that number."""
    return SetMember(bytes([index + 1]) * 20, index, keys[index].public, power, since, b"")


def begins(block):
    """Whether it is the first of its epoch."""
    return block.handover is not None or block.height == 1


class SetWorld(World):
    """`plan(epoch)` says who is in the set of an epoch; the others observe, and poll for blocks.

    Messages go to who is in the sender's present set, as over the streams between validators.
    """

    def __init__(self, count, plan, *, epoch_ms=3_000, **options):
        self.plan = plan
        self.computes = lambda _index, _epoch: True
        super().__init__(count, epoch_ms=epoch_ms, **options)

    def start(self, index, voice=consensus.Voice.SPEAKING, from_epoch=True):
        if self.genesis.committee.set is None:
            first = consensus.ValidatorSet(1, self.plan(self.keys, 1), SET_SEED)
            committee = consensus.Committee.of(NETWORK, first)
            self.genesis = consensus.Genesis(
                GENESIS_CID, START_MS, committee, self.genesis.epoch_ms
            )
        super().start(index, voice, from_epoch)
        self._later(POLL_MS, index, ("poll",))

    def _deliver(self, index, event):
        member = self.members[index]
        if event != ("poll",):
            super()._deliver(index, event)
        elif member.replica is not None:
            if member.replica.place is None:
                peer = next(m.place for m in member.replica.committee.set.members)
                self._carry_out(member, [consensus.FetchChain(peer, member.replica.height)])
            self._later(POLL_MS, index, ("poll",))

    def _carry_out(self, member, effects):
        super()._carry_out(member, effects)
        for effect in effects:
            if isinstance(effect, consensus.Finalized) and begins(effect.block):
                self.compute(member, effect.block.epoch)

    def compute(self, member, epoch):
        """Execution reaches the first block of `epoch`."""
        if self.computes(member.index, epoch):
            following = consensus.ValidatorSet(epoch + 1, self.plan(self.keys, epoch + 1), SET_SEED)
            self._later(5, member.index, consensus.SetComputed(codec.encode(following)))

    def send(self, sender, to, kind, payload):
        replica = self.members[sender].replica
        if to < len(replica.committee) and replica.committee.validators[to].power:
            super().send(sender, to, kind, payload)

    def epochs(self):
        return [member.replica.statistics().epoch for member in self.alive()]
