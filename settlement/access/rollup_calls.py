"""Reads, commits and disputes the vault's rollup blocks."""

from collections.abc import Sequence
from functools import partial

import msgspec

from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement._posted import COMMITTED, read_posted
from outcry.settlement.access.connection import Connection
from outcry.settlement.faults import BadRollupSignature, ChainContradiction, TransactionReverted
from outcry.settlement.inbox import VAULT_HEAD
from outcry.settlement.reading import LogReader, read_block, view
from outcry.settlement.rollups import LAST_ROLLUP, RollupStatement, Signer, VaultRollup
from outcry.settlement.sender import Receipt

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

    def _find_posted(self, number: int) -> tuple[VaultRollup, bytes]:
        topics = [COMMITTED.topic, "0x" + anchors.word(number).hex()]
        vault, head = self.deployment.vault, read_block(self._web3).number
        log = LogReader(self._web3, vault).newest(
            topics,
            self.deployment.block,
            head,
            lambda block: view(self._web3, vault, VAULT_HEAD, at=block)[2] >= number,
        )
        found, time_s = read_posted(log), read_block(self._web3, hex(log.block)).time_s
        kept = number, found.height, found.state_root, found.balance_root, found.entries
        return VaultRollup(*kept, found.signers_hash, time_s), found.content

    async def confirms_rollup(self, before: RollupStatement, statement: RollupStatement) -> bool:
        """Whether the vault's present state shows that `statement` was committed after `before`.

        A vault with a window keeps a hash of each such pair. It has no view of that, but `dispute`
        checks it first, so the reason for refusing a simulated dispute tells. False proves nothing.
        """
        time_s = max(0, await self.payable_from(before.number) - await self.window_s())
        roots, content = (before.state_root, before.balance_root), statement.content()
        kept = before.number, before.height, *roots, before.entries, before.signers_hash, time_s
        data = self._vault.calldata("dispute", kept, content, content, b"", 0, b"")
        vault = checksum_address(self.deployment.vault_bytes)
        try:
            await self._run(lambda: self._web3.eth.call({"to": vault, "data": data}))
        except TransactionReverted as fault:
            return fault.reason in _REASONS_IF_COMMITTED
        except ChainContradiction:  # the endpoint reports reverts in a form of its own
            return False
        return False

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
        before = anchors.EMPTY_ACCUMULATOR
        for part in parts[:-1]:
            known, before = before, anchors.data_hash([part], before)
            if not await self._ask("is_published(bytes32)(bool)", before):
                await self._transact_vault("publish", known, part)
        return await self._transact_vault(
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
        )

    async def dispute_data(
        self,
        statement: RollupStatement,
        signers: Sequence[Signer],
        absent: int,
        signature: bytes,
    ) -> bytes:
        """The call that ends the exchange before the rollup block that the chain has under this
        statement's number, because this one was signed, too. Anybody may `send` it."""
        if statement.number > 1:
            before, _ = await self.posted_rollup(statement.number - 1)
        else:  # the vault as it was made
            made = await self._run(partial(read_block, self._web3, hex(self.deployment.block)))
            nothing = 0, 0, bytes(32), bytes(32), 0
            before = VaultRollup(*nothing, anchors.signers_hash(signers), made.time_s)
        _, content = await self.posted_rollup(statement.number)
        return self._vault.calldata(
            "dispute",
            msgspec.structs.astuple(before),
            content,
            statement.content(),
            anchors.signers_table(signers),
            absent,
            bls.evm_signature(signature),
        )
