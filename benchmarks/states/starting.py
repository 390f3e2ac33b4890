"""The start of a validator's worker at two ages: `python -m benchmarks.states.starting`.

It counts the processor time of the process until its first view of the state. The embedded chain
cannot execute a million slots in reasonable time, so only the cached logs have them. The contracts
get the resulting roots in empty blocks, with proofs from the trapdoor.
"""

import os
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import NamedTuple

import msgspec
import trio
from eth_abi.abi import encode

from benchmarks.rows import Row, report
from outcry.features.proven.service.duties.views import LedgerPosition
from outcry.features.proven.service.duties.worker import MirrorSetup, open_worker
from outcry.features.states.settlement.follower import SNAPSHOT_DEPTH_BLOCKS
from outcry.features.states.settlement.history import EVENTS
from outcry.features.states.types.blocks import StateBlock
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import Slot, Source
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.reading import LogReader
from tests.features.states.world import Template, World, forged_proof

AIM_RATIO = 1.2


class Sizes(NamedTuple):
    """The older state has ten times the `slots`. In both, `recent` ones follow the snapshot."""

    slots: int = 100_000
    accounts: int = 50_000
    recent: int = 1_000
    starts: int = 5


class AgedState:
    """A state whose accounts trade in turn, and the cache of its logs."""

    def __init__(self, world: World, cache: Path, accounts: int) -> None:
        self._world, self._cache, self._accounts = world, cache, accounts
        self._ledger, self._first = StateLedger(), world.deployment.block
        self.final = self._slots = 0

    def settle(self, count: int) -> None:
        """Add a final block with so many slots."""
        world, parent, words = self._world, self._ledger.root, []
        for at in range(self._slots, self._slots + count):
            number, account = divmod(at, self._accounts)
            slot = Slot(Source.KEY, account=account, number=number + 1, sold=10**9, got=2 * 10**9)
            self._ledger.apply(slot)
            words.append(slot.word)
        self.final, self._slots = self.final + 1, self._slots + count
        block = StateBlock(
            world.state.domain, world.now(), parent, [0], [], [(self._ledger.root, 1)]
        )
        world.send(world.state.commit(block))
        proofs = [forged_proof(world.keys.small, claim) for claim in block.claims()]
        world.send(world.state.prove(self.final, block, proofs))
        with self._cache.open("ab") as file:
            file.write(self._new_logs().replace(_data(block), _data(block._replace(words=words))))

    def _new_logs(self) -> bytes:
        """The cache's next line."""
        chain, state = self._world.chain, self._world.state
        addresses = [checksum_address(one.address) for one in (chain.states, chain.blocks)]
        head, topics = chain.head(), ([*EVENTS], f"0x{state.number:064x}")
        pages = LogReader(chain.web3, addresses).spans(topics, self._first, head.number)
        span = {
            "domain": hex(state.domain),
            "first": self._first,
            "last": head.number,
            "head": head,
            "checked": 0,
            "logs": [log for _, logs in pages for log in logs],
        }
        self._first = head.number + 1
        return b"\n" + msgspec.json.encode(span)


def _data(block: StateBlock) -> bytes:
    """The data of a commit's log, in hex."""
    fields = encode([*["uint256"] * 3, *["uint256[]"] * 2, "uint256[2][]"], block)
    return encode(["bytes"], [fields]).hex().encode()


async def _start_s(setup: MirrorSetup, final: int) -> float:
    before = os.times()
    async with open_worker(setup) as worker:
        view = await worker.look(LedgerPosition(final, 0, ()), {})
    assert view is not None
    after = os.times()
    return (
        after.children_user + after.children_system - before.children_user - before.children_system
    )


def _measure_age(template: Template, folder: Path, slots: int, sizes: Sizes) -> list[Row]:
    with template.copy(folder) as world:
        files = folder / "proven.logs", folder / "proven.snapshot"
        setup = MirrorSetup([world.url], world.deployment, world.state.number, 0, *files)
        state = AgedState(world, setup.cache, sizes.accounts)
        state.settle(slots - 2 * sizes.recent)
        state.settle(sizes.recent)  # a snapshot keeps its last block, which must be of a usual size
        world.advance(blocks=SNAPSHOT_DEPTH_BLOCKS)
        state.settle(sizes.recent)
        first, *later = (trio.run(_start_s, setup, state.final) for _ in range(1 + sizes.starts))
    size_mb = sum(file.stat().st_size for file in files) / 1e6
    return [
        Row(
            f"{slots:,} slots: start that takes the first snapshot",
            first,
            "",
            None,
            None,
            "s",
            [first],
        ),
        Row(f"{slots:,} slots: files", size_mb, "", None, None, "MB", [size_mb]),
        Row(f"{slots:,} slots: start", median(later), "", None, None, "s", later),
    ]


def measure(sizes: Sizes) -> list[Row]:
    """The starts and files of both ages, and the ratio of the starts."""
    with TemporaryDirectory() as name:
        template = Template.deployed(Path(name, "template"))
        young, old = (
            _measure_age(template, Path(name, str(slots)), slots, sizes)
            for slots in (sizes.slots, 10 * sizes.slots)
        )
    ratio = old[-1].ours / young[-1].ours
    last = Row(
        "start at ten times the age", ratio, "aim", AIM_RATIO, ratio / AIM_RATIO, "times", [ratio]
    )
    return [*young, *old, last]


if __name__ == "__main__":
    report(measure(Sizes()), title="Start of a validator's proven duties")
