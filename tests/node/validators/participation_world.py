"""Blocks of a simulated network, for accounts of participation alone.

    history = live(seed=3)
    account = history.account()
    for step in history.steps:
        follows = history.execute(account, step)

The blocks are real ones. The simulation leaves seeds, leased files, sealed envelopes and prices
out, so chance adds what blocks would say of these; nobody here checks it again.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from random import Random
from typing import Any

import pytest
from msgspec import structs

from outcry.consensus import Block, Committee
from outcry.devnet.lab.participation import short_cast
from outcry.devnet.lab.participation.run import BLOCKS_MIN
from outcry.devnet.lab.participation.world import World
from outcry.exchange import Registration
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.leases.rules import Leases
from outcry.features.leases.types import Lease
from outcry.node.validators.challenges import Answer
from outcry.node.validators.participation import Participation
from outcry.node.validators.remembered import ParticipationRecord
from outcry.primitives import codec
from outcry.primitives.ipfs.pieces import PIECE_BYTES
from outcry.primitives.prices import Price, PriceReport
from outcry.primitives.sealing import KEY_BYTES, Opening, Sealed
from tests.exchange.lease_world import LeaseWorld, file
from tests.node.files.keeping_world import pieces_of, root_of

EPOCHS = 20  # all that the short cast does: enter, contradict, fall silent, come back from jail
CONTENTS = [
    b"".join(b"%8d" % (seed + number) for number in range(4_000))
    for seed in range(1, 60_001, 5_000)
]


@dataclass(frozen=True)
class Step:
    """A block, and who was registered after it if an epoch began with it."""

    block: Block
    roster: tuple[Registration, ...]
    answers: int
    """A seed for the answers that validators give with this block."""


@dataclass(frozen=True)
class History:
    genesis: NetworkGenesis
    committee: Committee
    leases: Leases
    steps: list[Step]

    def account(self) -> Participation:
        """One that has seen nothing."""
        return Participation(self.genesis, self.committee)

    def restored(self, record: ParticipationRecord) -> Participation:
        return Participation.restored(self.genesis, self.committee, record)

    def execute(self, account: Participation, step: Step) -> Any:
        """All that execution hears of an account with the next block."""
        begun = account.before(step.block)
        for place, wire in self._answers(account, Random(step.answers)):
            account.challenges.take(place, wire)
        due = account.due
        keys = {seed.context: Opening(b"", seed.context[:KEY_BYTES]) for seed in due[1:]}
        account.mix_beacon(keys, self.leases, step.block.time_ms)
        if begun:
            account.after(step.roster)
        return begun, due, account.next_set

    def _answers(self, account: Participation, dice: Random) -> Iterator[tuple[int, bytes]]:
        """Some of the right answers that are still wanted."""
        for number, asked in enumerate(account.challenges.questions):
            if dice.random() < 0.4:
                content = CONTENTS[asked.lease - 1]
                piece = content[asked.index * PIECE_BYTES :][:PIECE_BYTES]
                proof = pieces_of(content).proof(asked.index)
                yield asked.place, codec.encode(Answer(number, piece, proof))


def live(seed: int, epochs: int = EPOCHS) -> History:
    """Let a network live for some epochs."""
    rosters: dict[int, tuple[Registration, ...]] = {}
    after = Participation.after
    world = World(short_cast(), blocks=BLOCKS_MIN, seed=seed)
    first = world.members[0]

    def listening(self: Participation, roster: Any, *rest: Any) -> bytes:
        known = tuple(roster)
        rosters.setdefault(self.epoch, known)
        return after(self, known, *rest)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Participation, "after", listening)
        for _ in world.run(epochs):
            pass
    dice, steps, epoch = Random(seed), [], 1
    for block in first.decoded_blocks():
        begins = block.epoch > epoch
        epoch = block.epoch
        steps.append(
            Step(_told(block, dice), rosters[epoch] if begins else (), dice.getrandbits(32))
        )
    genesis, agreement = first._foundation.genesis, first._foundation.agreement()
    return History(genesis, agreement.committee, _leased(), steps)


def _told(block: Block, dice: Random) -> Block:
    """The block with a seed, and links that tell of shares and of prices."""
    links = tuple(
        structs.replace(
            link,
            gave=dice.getrandbits(5),
            withheld=1 << dice.randrange(5),
            answer=codec.encode(PriceReport([Price(1, 100 + dice.randrange(6), 0, 3)])),
        )
        for link in block.links
    )
    sealed = Sealed(dice.randbytes(32), b"", b"", b"")
    return replace(block, links=links, seed=codec.encode(sealed) if dice.random() < 0.5 else None)


def _leased() -> Leases:
    """Files that members have to keep."""
    world = LeaseWorld()
    for number, content in enumerate(CONTENTS):
        asked = Lease(file(number), len(content), root_of(content), 100)
        world.run(world.envelope(world.outsiders[0], asked))
    world.leases.give_keys(bytes(32))
    return world.leases
