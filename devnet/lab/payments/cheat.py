"""A validator whose account brings wrong proofs, each of which would pay it money from the pool.

    async with cheating(cluster, "v4", token) as cheat:
        await cheat.bring()
        lost = await cheat.losses()

All else about its spends is right, so every node has to check each proof. They go through its own
node, sealed: nobody can turn them away before they have their places.
"""

from collections import Counter
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from secrets import randbelow, token_bytes
from typing import Final

import trio

from outcry.answers.account_events import ForfeitedView
from outcry.client import Trader
from outcry.client.stream import Stream
from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import operator
from outcry.features.notes.types.actions import Spend
from outcry.primitives import groth16
from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.notes.claims import PROOF_BYTES
from outcry.primitives.notes.entries import BOX_BYTES

LOOT_UNITS: Final = 1_000  # that each spend would withdraw
VALID_HEIGHTS: Final = 1_000
HEARD_S_MAX: Final = 10.0  # a loss that its stream tells later than this is not counted
EXECUTED: Final = "executed"
_POLL_S: Final = 0.05


class Cheat:
    """A validator's account that submits spends with invalid proofs.

    `outcomes` counts what became of its spends: `EXECUTED`, or the code of their refusal.
    """

    def __init__(self, trader: Trader, token: int) -> None:
        self._trader = trader
        self._token = token
        self._brought = 0
        self._forfeits: list[ForfeitedView] = []
        self.outcomes: Counter[str] = Counter()

    async def bring(self) -> None:
        """Send one more, and wait for its turn. Errors: those of `client`."""
        self._brought += 1
        proof = _points() if self._brought % 2 else token_bytes(PROOF_BYTES)
        sent = await self._trader.batch([await self._spend(proof)])
        done = await self._trader.wait_executed(sent.id)
        self.outcomes[dict(done.rejections).get(0, EXECUTED)] += 1

    async def losses(self) -> list[ForfeitedView]:
        """The bonds that its proofs have cost."""
        with trio.move_on_after(HEARD_S_MAX):
            while len(self._forfeits) < self._brought:
                await trio.sleep(_POLL_S)
        return self._forfeits

    async def listen(self, updates: Stream) -> None:
        """Note what the stream of its account tells, until cancelled."""
        async for update in updates:
            forfeits = (event for event in update.events if isinstance(event, ForfeitedView))
            self._forfeits += [event for event in forfeits if event.reason == "proof"]

    async def _spend(self, proof: bytes) -> Spend:
        pool = await self._trader.notes.pool()
        fee = pool.tokens[self._token].fee
        return Spend(
            root=bytes.fromhex(pool.root.removeprefix("0x")),
            token=self._token,
            out=fee + LOOT_UNITS,
            fee=fee,
            recipient=self._trader.address,
            last_valid=pool.height + VALID_HEIGHTS,
            nullifiers=(_scalar(), _scalar(), _scalar()),
            leaves=(_scalar(), _scalar(), _scalar()),
            blank=_scalar(),
            told=_scalar(),
            box=token_bytes(BOX_BYTES),
            proof=proof,
        )


@asynccontextmanager
async def cheating(cluster: Cluster, name: str, token: int) -> AsyncIterator[Cheat]:
    """The validator of this name, after `token`. Errors: those of `client`."""
    async with operator(cluster, name, cluster.node(name).api) as trader:
        await trader.confirm(await trader.authorize(Spend.scope))
        cheat = Cheat(trader, token)
        async with (
            trader.stream("account", account="0x" + trader.address.hex()) as updates,
            trio.open_nursery() as nursery,
        ):
            await anext(updates)  # the snapshot: from here on nothing is missed
            nursery.start_soon(cheat.listen, updates)
            yield cheat
            nursery.cancel_scope.cancel()


def _scalar() -> bytes:
    return to_word(randbelow(ORDER))


def _points() -> bytes:
    """A proof that is well formed, and so costs a node the whole check."""
    groups = G1, G2, G1
    points = (group.multiply(group.generator, 1 + randbelow(ORDER - 1)) for group in groups)
    return groth16.compress(b"".join(points))
