"""Reads the open alarms from a node's files and the chain. The node need not run."""

from collections.abc import Awaitable, Callable
from contextlib import closing, suppress
from pathlib import Path
from typing import Final, TypeVar

import msgspec

from outcry.cli.operating.alarms.differences import Difference, differences, paid, stated
from outcry.cli.operating.alarms.files import VoteRequest
from outcry.cli.operating.stored_node import load_node
from outcry.cli.output import instant, progress
from outcry.cli.running import run
from outcry.node.alarms.comparison import Comparison
from outcry.node.alarms.records import Records
from outcry.node.alarms.watchdog import EXTENDED_ITEMS_MAX
from outcry.node.genesis.document import deployment_of
from outcry.primitives.evm.guard import VoteKind
from outcry.settlement import Chain, ChainFault, publication
from outcry.settlement.access.guard_calls import GuardState
from outcry.settlement.faults import NoGuard, PublicationInvalid, RollupNotOpen, VoteDataMissing
from outcry.storage import QUERY_ROWS_MAX

DIFFERENCES_ITEMS_MAX: Final = 32  # of terms, and of withdrawals; further ones are only counted
PARTS_ITEMS_MAX: Final = 64  # the withdrawals of a larger rollup block are not read

T = TypeVar("T")


class Alarm(msgspec.Struct, frozen=True):
    """An open rollup block, and the votes against it. Stakes are in the units of the tree."""

    number: int
    content: str
    verdict: str
    is_extended: bool
    is_declined: bool
    deadline: str
    alarm_stake: int
    confirmed_stake: int
    total_stake: int | None
    differences: list[Difference]
    remarks: list[str]


def with_review(
    path: Path, work: "Callable[[Review], Awaitable[T]]", key: bytes | None = None
) -> T:
    """The result of `work` for the node with this configuration; `key` pays for what it sends.

    Errors: `NoGuard`, and those of configuration, genesis and chain.
    """
    config, genesis = load_node(path)
    if not genesis.exchange.has_guard:
        raise NoGuard
    records = Records(genesis, config.index_path, config.path(config.node.data))
    chain = Chain(config.evm.endpoints, deployment_of(genesis), key=key)
    with closing(chain), progress("waiting for the chain"):
        return run(lambda: work(Review(chain, records)))


class Review:
    """The vault's open rollup blocks beside those of one node."""

    def __init__(self, chain: Chain, records: Records) -> None:
        self.chain = chain
        self._records = records
        self._comparison = Comparison(chain, records)

    async def numbers(self) -> list[int]:
        """This node's first suspect, and the rollup blocks whose windows were extended."""
        state, suspect = await self._comparison.advance()
        final = self._comparison.final
        found = set(await state.extended(final, EXTENDED_ITEMS_MAX))
        if await state.is_open(final + 1) and await state.is_extended(final + 1):
            found.add(final + 1)  # near its end it holds back no later one
        return sorted(found | {suspect.number} if suspect else found)

    async def alarm(self, number: int) -> Alarm:
        """All that is known about an open rollup block. Errors: `RollupNotOpen`."""
        state = await self._state_with(number)
        content, tree = (
            await state.content(number),
            await self._records.tree(await state.tree_of(number)),
        )
        alarm = Alarm(
            number=number,
            content="0x" + content.hex(),
            verdict=await self._comparison.verdict(state, number),
            is_extended=await state.is_extended(number),
            is_declined=self._records.is_declined(number, content),
            deadline=instant(1_000 * await state.final_s(number)),
            alarm_stake=await state.stake(VoteKind.ALARM, number),
            confirmed_stake=await state.stake(VoteKind.CONFIRMATION, number),
            total_stake=None if tree is None else tree.total,
            differences=[],
            remarks=[],
        )
        if await self._comparison.is_postdated(state, number):
            alarm.remarks.append("its block time is in the future, which pays rewards in advance")
        try:
            if alarm.verdict != "same":
                await self._explain(alarm)
        except (ChainFault, PublicationInvalid) as fault:
            alarm.remarks.append(f"its data cannot be read: {fault.sentence.partition(';')[0]}")
        return alarm

    async def _explain(self, alarm: Alarm) -> None:
        """Add the differences, as far as the chain's logs show them."""
        number, tokens = alarm.number, self.chain.deployment.tokens
        there, read_parts = await self.chain.posted_statement(number)
        own = await self._records.statement(number)
        _add(alarm, differences(stated(there, tokens), stated(own, tokens)))
        withdrawals = publication.read(await read_parts(PARTS_ITEMS_MAX)).withdrawals
        if publication.withdrawal_tree(number, withdrawals).root != there.withdrawal_root:
            alarm.remarks.append("it can pay other withdrawals than it has published")
        rows = await self._records.read(
            lambda index: index.rollup_withdrawals(number, QUERY_ROWS_MAX)
        )
        _add(alarm, differences(paid(withdrawals, tokens), paid(rows or [], tokens)))

    async def request(self, number: int) -> VoteRequest:
        """What a wallet needs to vote. Errors: `RollupNotOpen`, `VoteDataMissing`."""
        state = await self._state_with(number)
        if (tree := await self._records.tree(await state.tree_of(number))) is None:
            raise VoteDataMissing(f"the node lacks the validators of rollup block {number}")
        return VoteRequest(
            self.chain.deployment.chain_id,
            self.chain.deployment.vault_bytes,
            state.guard.address,
            number,
            await state.content(number),
            await self._comparison.verdict(state, number),
            await self._statement(state, number - 1),
            list(tree.stakers),
        )

    async def _statement(self, state: GuardState, number: int) -> bytes:
        """What the vault has under a number; empty if that may be a forgery that can be dropped."""
        own = await self._records.statement(number)
        if own is not None and own.content() == await state.content(number):
            return own.encode()
        if not await state.is_open(number):
            with suppress(ChainFault):  # an alarm does not need it
                return (await self.chain.posted_statement(number))[0].encode()
        return b""

    async def decline(self, number: int) -> str:
        """End the node's alert for a rollup block; its verdict. Errors: `RollupNotOpen`."""
        state = await self._state_with(number)
        self._records.decline(number, await state.content(number))
        return await self._comparison.verdict(state, number)

    async def _state_with(self, number: int) -> GuardState:
        state = await self.chain.guard_state()
        if not await state.is_open(number):
            raise RollupNotOpen(number)
        return state


def _add(alarm: Alarm, found: list[Difference]) -> None:
    alarm.differences.extend(found[:DIFFERENCES_ITEMS_MAX])
    if more := found[DIFFERENCES_ITEMS_MAX:]:
        alarm.remarks.append(f"{len(more)} further differences are not shown")
