"""Reads, commits and disputes the vault's rollup blocks."""

from bisect import bisect_left
from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from itertools import islice

import msgspec
import trio

from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement._posted import COMMITTED, TERMS_CHANGED, read_with_terms
from outcry.settlement.access.connection import Connection
from outcry.settlement.faults import (
    BadRollupSignature,
    ChainContradiction,
    PublicationInvalid,
    TransactionReverted,
)
from outcry.settlement.inbox import VAULT_HEAD
from outcry.settlement.reading import Log, LogReader, read_block, view
from outcry.settlement.rebuild import Rebuild
from outcry.settlement.rollups import LAST_ROLLUP, RollupStatement, Signer, VaultRollup
from outcry.settlement.sender import INHERITED_ITEMS_MAX, Call, Receipt

SEARCH_DEADLINE_S = 300.0  # for the logs of a rollup block that may be days old
RECENT_BLOCKS_MAX = 256  # of the chain, in which `recent_content` looks for a log
# Further parts wait until these are mined. Pools keep 16 transactions of an account, and as many
# are outbid after a restart; one place is left for the account's other calls.
PARTS_IN_FLIGHT_ITEMS_MAX = INHERITED_ITEMS_MAX - 1
_REASONS_IF_COMMITTED = "final", "disputed", "the same"  # the later checks of the vault's `dispute`


class RollupCalls(Connection):
    """The calls of a `Chain` for rollup blocks."""

    async def last_rollup(self) -> VaultRollup:
        """What the vault knows of the newest rollup block."""
        return VaultRollup(*await self._ask(LAST_ROLLUP))

    async def posted_rollup(self, number: int) -> tuple[VaultRollup, bytes]:
        """What the vault kept of rollup block `number`, and the content that was signed.

        Errors: `ChainContradiction` when the chain has none.
        """
        return await self._run(partial(self._find_posted, number))

    async def posted_statement(
        self, number: int
    ) -> tuple[RollupStatement, Callable[[int], Awaitable[list[bytes]]]]:
        """What was signed of a rollup block, and a reader of the parts that it has published.

        The reader takes a limit, and raises `PublicationInvalid` if there are more parts.
        """
        logs = await self._run(partial(self._logs_of, number), SEARCH_DEADLINE_S)
        found, vault = read_with_terms(logs), self.deployment

        def read_parts(limit: int) -> list[bytes]:
            earlier = Rebuild(self._web3, vault).parts(found.before, logs[0].block)
            parts = [found.data, *islice(earlier, limit)]
            if len(parts) > limit:
                raise PublicationInvalid(f"more than {limit} parts")
            return parts[::-1]

        statement = RollupStatement(
            vault.chain_id,
            vault.vault_bytes,
            number,
            found.height,
            found.state_root,
            found.balance_root,
            found.withdrawal_root,
            found.entries,
            found.accumulator,
            anchors.data_hash([found.data], found.before),
            found.signers_hash,
            found.terms,
        )
        return statement, lambda limit: self._run(partial(read_parts, limit), SEARCH_DEADLINE_S)

    async def recent_content(self, number: int) -> bytes:
        """The content that was signed of a rollup block that has just been committed.

        Errors: `ChainContradiction` when the newest blocks have no log of it.
        """
        find = partial(self._logs_of, number, RECENT_BLOCKS_MAX)
        return await self._run(lambda: read_with_terms(find()).content)

    def _logs_of(self, number: int, blocks: int | None = None) -> list[Log]:
        """The logs of a rollup block, in so many of the newest blocks, or in all."""
        topics = [[COMMITTED.topic, TERMS_CHANGED.topic], "0x" + anchors.word(number).hex()]
        vault, head = self.deployment.vault, read_block(self._web3).number
        return LogReader(self._web3, vault).newest_logs(
            topics,
            max(self.deployment.block, 0 if blocks is None else head - blocks),
            head,
            lambda block: view(self._web3, vault, VAULT_HEAD, at=block)[2] >= number,
        )

    def _find_posted(self, number: int) -> tuple[VaultRollup, bytes]:
        logs = self._logs_of(number)
        found, time_s = read_with_terms(logs), read_block(self._web3, hex(logs[0].block)).time_s
        kept = number, found.height, found.state_root, found.balance_root, found.entries
        return VaultRollup(*kept, found.signers_hash, time_s), found.content

    async def confirms_rollup(self, before: RollupStatement, statement: RollupStatement) -> bool:
        """Whether the vault's present state shows that `statement` was committed after `before`.

        A vault with a window keeps a hash of each such pair. It has no view of that, but `dispute`
        checks it first, so the reason for refusing a simulated dispute tells. False proves nothing.
        """
        kept, content = msgspec.structs.astuple(await self._kept(before)), statement.content()
        data = self._vault.calldata("dispute", kept, content, content, b"", 0, b"")
        vault = checksum_address(self.deployment.vault_bytes)
        try:
            await self._run(lambda: self._web3.eth.call({"to": vault, "data": data}))
        except TransactionReverted as fault:
            return fault.reason in _REASONS_IF_COMMITTED
        except ChainContradiction:  # the endpoint reports reverts in a form of its own
            return False
        return False

    async def _kept(self, statement: RollupStatement) -> VaultRollup:
        """What a vault with a window kept of a rollup block, if it has committed this one."""
        return VaultRollup(
            statement.number,
            statement.height,
            statement.state_root,
            statement.balance_root,
            statement.entries,
            statement.signers_hash,
            max(0, await self.payable_from(statement.number) - await self.window_s()),
        )

    async def disputed(self) -> int:
        """The number of the first rollup block that a dispute has removed, or 0."""
        return int(await self._ask("disputed()(uint256)"))

    async def payable_from(self, number: int) -> int:
        """From when on rollup block `number` is final and pays, in seconds since 1970."""
        return int(await self._ask("payable_from(uint256)(uint256)", number))

    async def window_s(self) -> int:
        """For how many seconds a rollup block can be disputed."""
        return int(await self._ask("window_s()(uint256)"))

    async def publish_table(self, parts: Sequence[bytes]) -> None:
        """Publish the parts of a balance table that the vault lacks.

        They go one at a time, so that a rollup block of this account waits behind one at most.
        Errors: those of `post_rollup`.
        """
        running = anchors.EMPTY_ACCUMULATOR
        for part in parts:
            before, running = running, anchors.data_hash([part], running)
            if not await self._ask("is_published(bytes32)(bool)", running):
                await self._transact_vault("publish", before, part)

    async def post_rollup(
        self,
        statement: RollupStatement,
        parts: Sequence[bytes],
        signers: Sequence[Signer],
        absent: int,
        signature: bytes,
    ) -> Receipt:
        """Send a rollup block to the vault; all but the last part of what it publishes goes ahead.

        `signers` are those that the rollup block before named, `absent` has a bit for each that
        did not sign, from the lowest, and `signature` is the 96-byte aggregate of the others.
        Errors: `BadRollupSignature`, `ReadOnlyChain`, `TransactionReverted` with the vault's
        reason ("wrong number" when somebody else was first), `TransactionRefused`,
        `TransactionUnmined`.
        """
        try:
            point = bls.evm_signature(signature)
        except ValueError:
            raise BadRollupSignature from None
        before = await self._publish(parts[:-1])
        vault = artifacts.load("Vault3") if statement.terms else self._vault
        data = vault.calldata(
            "commit",
            statement.number,
            statement.height,
            statement.state_root,
            statement.balance_root,
            statement.withdrawal_root,
            statement.entries,
            statement.accumulator,
            before,
            parts[-1],
            statement.signers_hash,
            anchors.signers_table(signers),
            absent,
            point,
            *([statement.terms] if statement.terms else []),
        )
        return await self._transact(self.deployment.vault_bytes, data)

    async def published(self, parts: Sequence[bytes]) -> int:
        """How many of these parts the vault has; it takes them only in order."""

        def lacks(running: bytes) -> bool:
            return not view(
                self._web3, self.deployment.vault, "is_published(bytes32)(bool)", running
            )

        return await self._run(lambda: bisect_left(_running_hashes(parts)[1:], True, key=lacks))

    async def _publish(self, parts: Sequence[bytes]) -> bytes:
        """Send the parts that the vault lacks, several at a time; the running hash of all.

        Only the vault records the progress, so anybody can continue after any failure.
        """
        hashes, done = await trio.to_thread.run_sync(_running_hashes, parts), 0
        while done < len(parts) and (done := max(done, await self.published(parts))) < len(parts):
            # What was sent before a restart may be these parts: wait behind it with only one.
            count = 1 if await self._run(self.sender.has_inherited) else PARTS_IN_FLIGHT_ITEMS_MAX
            calls = [
                await self._run(partial(self._publish_call, hashes[place], parts[place]))
                for place in range(done, min(done + count, len(parts)))
            ]
            done += await self._transact_together(calls)
        return hashes[-1]

    def _publish_call(self, before: bytes, part: bytes) -> Call:
        """A part's call. It is estimated as a first part, because it would revert at present."""
        vault, encode = self.deployment.vault_bytes, partial(self._vault.calldata, "publish")
        gas = self.sender.gas_of(Call(vault, encode(anchors.EMPTY_ACCUMULATOR, part)))
        return Call(vault, encode(before, part), gas=gas)

    async def dispute_data(
        self,
        number: int,
        content: bytes,
        signers: Sequence[Signer],
        absent: int,
        signature: bytes,
        previous: RollupStatement | None = None,
    ) -> bytes:
        """The call that ends the exchange before the vault's rollup block `number`, because this
        content was signed, too. Anybody may `send` it.

        The rollup block before it is searched in the logs, unless it is given as `previous`.
        """
        if previous is not None:
            before = await self._kept(previous)
        elif number > 1:
            before, _ = await self.posted_rollup(number - 1)
        else:  # the vault as it was made
            made = await self._run(partial(read_block, self._web3, hex(self.deployment.block)))
            nothing = 0, 0, bytes(32), bytes(32), 0
            before = VaultRollup(*nothing, anchors.signers_hash(signers), made.time_s)
        _, committed = await self.posted_rollup(number)
        return self._vault.calldata(
            "dispute",
            msgspec.structs.astuple(before),
            committed,
            content,
            anchors.signers_table(signers),
            absent,
            bls.evm_signature(signature),
        )


def _running_hashes(parts: Sequence[bytes]) -> list[bytes]:
    """The running hash before each part, and then that of all."""
    hashes = [anchors.EMPTY_ACCUMULATOR]
    for part in parts:
        hashes.append(anchors.data_hash([part], hashes[-1]))
    return hashes
