"""Decides against which rollup block a validator raises the alarm, and when it pays for that.

The guard adds up alarms by number, and an extension holds back only later numbers. If voters feed
each node up to another height, no number gets a tenth of the stake. So nodes go on with the binary
prefixes of the newest number that is about to be final, which is a joint bisection: each extension
lowers that number, until less than a tenth of the stake lacks it.
"""

import math
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

import structlog
import trio

from outcry.answers.node import GuardTransaction
from outcry.node.alarms.comparison import Suspect
from outcry.node.alarms.records import Records
from outcry.primitives.evm.guard import ValidatorTree, VoteKind
from outcry.settlement.access.votes import Motion, places_of, votes_of

if TYPE_CHECKING:
    from outcry.settlement import Chain
    from outcry.settlement.access.guard_calls import GuardState
    from outcry.settlement.signing import TransactionKey

log = structlog.get_logger(__name__)

TURNS: Final = 8  # so the stake of any one turn is enough
TURN_S_MAX: Final = 30
TURNS_LEFT_MIN: Final = 64  # turns get shorter if fewer would fit before the deadline
CATCH_UP_TURNS: Final = 2  # before an alarm for missing data: the node may have just started
BISECTIONS_PER_WINDOW: Final = 8  # how often newly overdue rollup blocks are taken in


def prefixes(number: int) -> list[int]:
    """The numbers that a bisection passes on its way up to this one: 8, 12 and 13 for 13."""
    return sorted({number >> bits << bits for bits in range(number.bit_length())})


def turn_of(tree: ValidatorTree, place: int, content: bytes) -> int:
    """A validator's turn, from 0. Each has an equal part of the stake, and the first one varies."""
    ahead = sum(one.stake for one in tree.stakers[:place]) + int.from_bytes(content, "big")
    return TURNS * (ahead % tree.total) // tree.total if tree.total else 0


class Alarms:
    """One validator's alarms, signed with the first of its `keys` that the vault knows."""

    def __init__(self, chain: "Chain", records: Records, keys: Sequence["TransactionKey"]) -> None:
        self._chain = chain
        self._records = records
        self._keys = keys
        self._due_s: float | None = None  # since when some alarm has been due
        self._sent_s = -math.inf
        self._unlisted = b""
        self.signed: GuardTransaction | None = None
        """The alarm that is due, until the chain has counted it."""
        self.takes_turns = True
        self.sent = 0

    def rest(self) -> None:
        """Note that no alarm is due."""
        self._due_s = self.signed = None

    def key_in(self, tree: ValidatorTree) -> "TransactionKey | None":
        """The key with which this validator can vote in a tree."""
        listed = (key for key in self._keys if places_of(tree, VoteKind.ALARM, [key.address]))
        return next(listed, None)

    async def step(
        self, state: "GuardState", suspect: Suspect, now_s: float, *, is_in_step: bool
    ) -> None:
        """Sign the next alarm that is due, and send it in this validator's turn.

        Errors: `ChainFault`.
        """
        for number in await self._targets(state, suspect, now_s, is_in_step=is_in_step):
            is_proven = (number, "differs") == suspect
            may_send = is_in_step or await state.stake(VoteKind.ALARM, number)
            if not may_send or (ready := await self._sign(state, number)) is None:
                continue
            data, turn = ready
            self._due_s = self._due_s or now_s
            left_s = max(0, await state.final_s(suspect.number) - now_s)
            turns = turn if is_proven else turn + CATCH_UP_TURNS
            wait_s = int(turns * min(TURN_S_MAX, left_s / TURNS_LEFT_MIN))
            if now_s >= self._due_s + wait_s or not self.takes_turns:
                await self._send(state, number, data, now_s)
            return
        self.rest()

    async def _targets(
        self, state: "GuardState", suspect: Suspect, now_s: float, *, is_in_step: bool
    ) -> list[int]:
        """The rollup blocks against which an alarm would help now, the most important first."""
        window_s, extension_s, first = state.guard.window_s, state.guard.extension_s, suspect.number
        found = (
            [first] if suspect.verdict == "differs" and not await state.is_extended(first) else []
        )
        if await state.final_s(first) > now_s + window_s / 2:
            return found
        # A slow feed moves the first one all the time, and must not starve the bisection.
        own = [first] if is_in_step and now_s > self._sent_s + window_s / 2 else []
        begun_s = now_s - now_s % (max(1, window_s) / BISECTIONS_PER_WINDOW)
        newest = await state.last_final_by(begun_s + window_s / 2, first - 1)
        for number in own + [one for one in prefixes(newest) if one >= first]:
            if await state.gain_s(number) > min(window_s, extension_s - window_s) / 2:
                found.append(number)
        return found

    async def _sign(self, state: "GuardState", number: int) -> tuple[bytes, int] | None:
        """This validator's call and turn; None if it has voted, or cannot."""
        root = await state.tree_of(number)
        if (tree := await self._records.tree(root)) is None or (key := self.key_in(tree)) is None:
            if self._keys and root != self._unlisted:
                self._unlisted = root
                log.error("alarm_impossible", number=number, next="outcry settlement raise-alarm")
            return None
        places = places_of(tree, VoteKind.ALARM, [key.address])
        places = [one for one in places if not await state.has_voted(VoteKind.ALARM, number, one)]
        if not places:
            return None
        motion, vault = Motion(VoteKind.ALARM, number), self._chain.deployment
        content = await state.content(number)
        message = motion.message(vault.chain_id, vault.vault_bytes, content)
        signature = await trio.to_thread.run_sync(key.sign_data, message)
        data = motion.calldata(votes_of(tree, places, signature))
        signed = GuardTransaction.of(vault.chain_id, state.guard.address, data)
        if signed != self.signed:
            self.signed = signed
            await trio.to_thread.run_sync(self._records.store_alarm, signed)
            log.error("alarm_ready", number=number, to=signed.to, data=signed.data)
        return data, turn_of(tree, places[0], content)

    async def _send(self, state: "GuardState", number: int, data: bytes, now_s: float) -> None:
        receipt = await self._chain.send(data, state.guard.address)
        self.rest()
        self._sent_s = now_s
        self.sent += 1
        log.error("alarm_sent", number=number, tx="0x" + receipt.tx.hex(), gas=receipt.gas)
