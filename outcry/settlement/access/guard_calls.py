"""Reads the third vault and its guard, and builds the disputes that the guard takes.

    state = await chain.guard_state()
    final = await state.last_final_by(state.head.time_s)

Votes are built without a chain, in `settlement.access.votes`.
"""

from collections.abc import Sequence
from functools import partial
from typing import Any, Final, NamedTuple

from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.evm.guard import GRACE_NOT_BEGUN, VoteKind
from outcry.settlement import artifacts
from outcry.settlement.access.connection import Connection
from outcry.settlement.faults import ChainContradiction
from outcry.settlement.inbox import VAULT_HEAD
from outcry.settlement.reading import BlockId, read_block, view
from outcry.settlement.rollups import LAST_ROLLUP, RollupStatement, Signer, VaultRollup

WAITING_ENTRIES_MAX: Final = 64  # later entries of the inbox are not searched for an announcement
_WORD_BITS: Final = 256


class Guard(NamedTuple):
    """The address of a vault's guard, and the times that were fixed at the founding."""

    address: bytes
    window_s: int
    extension_s: int
    deadline_s: int
    grace_s: int


class GuardCalls(Connection):
    """The calls of a `Chain` for a vault that has a guard."""

    _guard: Guard | None = None

    async def guard(self) -> Guard:
        """The vault's guard. The chain is asked only once."""
        if self._guard is None:
            address = bytes.fromhex((await self._ask("guard()(address)"))[2:])
            self._guard = Guard(
                address,
                await self._ask("window_s()(uint256)"),
                await self.view(address, "extension_s()(uint256)"),
                await self._ask("deadline_s()(uint256)"),
                await self._ask("grace_s()(uint256)"),
            )
        return self._guard

    async def view(self, contract: bytes, function: str, *values: Any, at: Any = "latest") -> Any:
        """What a view of any contract answers."""
        address = "0x" + contract.hex()
        return await self._run(partial(view, self._web3, address, function, *values, at=at))

    async def guard_state(self) -> "GuardState":
        """Vault and guard in the chain's newest block."""
        return GuardState(self, await self.guard(), await self._run(lambda: read_block(self._web3)))

    async def has_block(self, block: BlockId) -> bool:
        """Whether the chain still has this block under its number."""
        return await self._run(partial(read_block, self._web3, hex(block.number))) == block

    async def content(self, number: int) -> bytes:
        """What was signed of the vault's rollup block `number`.

        Errors: `ChainContradiction` if the endpoint has none, perhaps because it lags.
        """
        if not any(content := await self._ask("contents(uint256)(bytes32)", number)):
            raise ChainContradiction(f"rollup block {number} is missing")
        return bytes(content)

    def guard_dispute_data(
        self,
        before: RollupStatement,
        content: bytes,
        signers: Sequence[Signer],
        absent: int,
        signature: bytes,
    ) -> bytes:
        """The call of the guard that ends the exchange at the rollup block `before`, because a
        second content was signed under the next number."""
        signed = anchors.signers_table(signers), absent, bls.evm_signature(signature)
        guard = artifacts.load("Guard")
        return guard.calldata("dispute", before.number + 1, before.encode(), content, *signed)


class GuardState:
    """Vault and guard in the block `head`. All answers fit together, and none is fetched twice."""

    def __init__(self, chain: GuardCalls, guard: Guard, head: BlockId) -> None:
        self._chain = chain
        self._answers: dict[tuple[Any, ...], Any] = {}
        self.guard = guard
        self.head = head

    async def last(self) -> VaultRollup:
        """The newest rollup block that was not dropped."""
        return VaultRollup(*await self._of_vault(LAST_ROLLUP))

    async def content(self, number: int) -> bytes:
        """What was signed of a rollup block."""
        return bytes(await self._of_vault("contents(uint256)(bytes32)", number))

    async def committed_s(self, number: int) -> int:
        """When a rollup block was committed."""
        return int(await self._of_vault("committed_at(uint256)(uint256)", number))

    async def final_s(self, number: int) -> int:
        """When a rollup block becomes final. Until then this can grow."""
        return int(await self._of_vault("payable_from(uint256)(uint256)", number))

    async def is_open(self, number: int) -> bool:
        """Whether the guard takes votes against a rollup block."""
        is_there = 0 < number <= (await self.last()).number
        return is_there and await self.final_s(number) > self.head.time_s

    async def last_final_by(self, time_s: float, known: int = 0) -> int:
        """The newest rollup block that is final by this time; the one numbered `known` is."""
        low, high = known, (await self.last()).number
        middle = low + 1  # most often nothing has changed
        while low < high:
            is_final = await self.final_s(middle) <= time_s
            low, high = (middle, high) if is_final else (low, middle - 1)
            middle = (low + high + 1) // 2
        return low

    async def is_extended(self, number: int) -> bool:
        """Whether a tenth of the stake has raised the alarm against this very rollup block."""
        return bool(await self._of_guard("is_extended(uint256)(bool)", number))

    async def gain_s(self, number: int) -> int:
        """How much later an open rollup block would be final if its window were extended now."""
        if await self.is_extended(number):
            return 0
        final_s = await self.final_s(number)
        if final_s == self.head.time_s + 1:  # it waits only for blocks, which does not count
            return self.guard.extension_s - self.guard.window_s
        return await self.committed_s(number) + self.guard.extension_s - final_s

    async def extended(self, final: int, count: int) -> list[int]:
        """The newest `count` rollup blocks after `final` whose extensions hold back later ones."""
        found: list[int] = []
        last = (await self.last()).number
        until_s = await self._of_vault("extended_until()(uint256)") if final < last else 0
        while len(found) < count and until_s > self.head.time_s:
            number = await self.last_final_by(until_s - 1, final) + 1
            if number <= last:  # else it was dropped
                if not await self.is_extended(number):
                    break
                found.append(number)
            until_s = await self.final_s(number - 1)
        return found

    async def tree_at(self, time_s: int) -> bytes:
        """The root of the tree of validators for a rollup block that is committed at this time."""
        return bytes(await self._of_guard("tree_at(uint256)(bytes32)", time_s))

    async def tree_of(self, number: int) -> bytes:
        """The root of the tree of validators that can vote against a rollup block."""
        return await self.tree_at(await self.committed_s(number))

    async def stake(self, kind: VoteKind, number: int) -> int:
        """The stake that has voted against a rollup block."""
        return int(await self._of_guard("stake(uint256,uint256)(uint256)", kind, number))

    async def has_voted(self, kind: VoteKind, number: int, index: int) -> bool:
        """Whether the vote of the validator with this index in the tree was counted."""
        word, bit = divmod(index, _WORD_BITS)
        bits = await self._of_guard("voted(uint256,uint256,uint256)(uint256)", kind, number, word)
        return bool(bits >> bit & 1)

    async def entry_count(self) -> int:
        """How many entries the inbox has."""
        return int((await self._of_vault(VAULT_HEAD))[0])

    async def stoppable_s(self, entries: int) -> int:
        """The end of the grace period if silence, or a request among the first `entries`, was
        announced; otherwise 0."""
        first = (await self.last()).entries
        late = [first]  # any entry shows an announced silence
        for entry in range(first, min(entries, first + WAITING_ENTRIES_MAX)):
            if requested_s := await self._of_vault("request_time(uint256)(uint256)", entry):
                if requested_s + self.guard.deadline_s >= self.head.time_s:
                    break
                late.append(entry)
        ends = [await self._of_vault("stoppable_from(uint256)(uint256)", entry) for entry in late]
        return min(set(ends) - {GRACE_NOT_BEGUN}, default=0)

    async def _of_vault(self, function: str, *values: int) -> Any:
        return await self._view(self._chain.deployment.vault_bytes, function, *values)

    async def _of_guard(self, function: str, *values: int) -> Any:
        return await self._view(self.guard.address, function, *values)

    async def _view(self, *question: Any) -> Any:
        if question not in self._answers:
            self._answers[question] = await self._chain.view(*question, at=self.head.exactly)
        return self._answers[question]
