"""Decides from confirmed blocks what has become of a signed transaction."""

from typing import Any, Literal

import msgspec

from outcry.client.evm.rpc import integer
from outcry.client.faults import ChainRefused
from outcry.evm.sending import FEE, TIP, fields_of
from outcry.primitives.evm.anchors import keccak
from outcry.routing.chain import ChainReader, EvmBlock, EvmLog, field, from_hex, items, to_hex

SEARCHED_BLOCKS_MAX = 4_096  # for a transaction without a receipt; before them the index counts


class TransactionOutcome(msgspec.Struct, frozen=True):
    """The end of a transaction. If it is replaced, another program's has used its nonce."""

    state: Literal["succeeded", "reverted", "replaced", "expired"]
    tx: bytes
    time_s: int
    gas_wei: int = 0
    logs: tuple[EvmLog, ...] = ()

    def describe(self) -> str:
        """The outcome in words."""
        verb = "was" if self.state == "replaced" else "has"
        return f"transaction {to_hex(self.tx)} {verb} {self.state}"


class SignedTransaction(msgspec.Struct, frozen=True):
    """The versions of one transaction, with the newest one's fees and the latest deadline."""

    sender: bytes
    nonce: int
    since_block: int
    is_private: bool
    expires_s: int | None
    versions: tuple[bytes, ...] = ()
    tip: int = 0
    fee: int = 0
    outcome: TransactionOutcome | None = None

    @property
    def raw(self) -> bytes:
        """The signed bytes of its newest version."""
        return self.versions[-1]

    @property
    def hashes(self) -> list[bytes]:
        """The hashes of its versions."""
        return [keccak(raw) for raw in self.versions]

    def has_expired(self, time_s: float) -> bool:
        """Whether no version has an effect at this time or later."""
        return self.expires_s is not None and time_s > self.expires_s

    def with_version(self, raw: bytes, expires_s: int | None) -> "SignedTransaction":
        """The transaction with one more version."""
        latest = self.expires_s and expires_s and max(self.expires_s, expires_s)
        versions, fields = (*self.versions, raw), fields_of(raw)
        tip, fee = fields[TIP], fields[FEE]
        return msgspec.structs.replace(self, versions=versions, tip=tip, fee=fee, expires_s=latest)


class Finality:
    """A chain up to its newest confirmed block."""

    def __init__(self, chain: ChainReader, confirmations: int) -> None:
        self._chain, self._depth = chain, confirmations - 1

    async def confirmed(self, head: EvmBlock) -> EvmBlock:
        """The newest block that no reorganisation is expected to replace."""
        return await self._chain.block(max(0, head.number - self._depth)) if self._depth else head

    async def outcome(self, signed: SignedTransaction, head: EvmBlock) -> TransactionOutcome | None:
        """None while the transaction is open. Errors: `ChainRefused` if the endpoints lag."""
        block = await self.confirmed(head)
        if await self._chain.nonce(block, signed.sender) > signed.nonce:
            outcome = await self._use_of_nonce(signed, block)
            self._chain.require(block.number)
            return outcome
        if signed.has_expired(block.time_s):
            return TransactionOutcome("expired", signed.hashes[-1], block.time_s)
        return None

    async def _use_of_nonce(self, signed: SignedTransaction, block: EvmBlock) -> TransactionOutcome:
        """Only endpoints that have `block` are heard. Blocks are searched, too, because an index
        of receipts may lag behind them.
        """
        has_block = "eth_getTransactionCount", to_hex(signed.sender), block.tag
        requests = [("eth_getTransactionReceipt", to_hex(tx)) for tx in signed.hashes]
        answers = await self._chain.rpc.ask_each([has_block, *requests])
        for _, *receipts in answers:
            for tx, receipt in zip(signed.hashes, receipts, strict=True):
                if receipt and (outcome := await self._mined(tx, receipt)):
                    return outcome
        if not answers or await self._is_in_blocks(signed, block):
            raise ChainRefused("no endpoint has its receipt yet")
        return TransactionOutcome("replaced", signed.hashes[-1], block.time_s)

    async def _mined(self, tx: bytes, receipt: Any) -> TransactionOutcome | None:
        """None if the receipt is from a block that was replaced."""
        block = await self._chain.block(integer(field(receipt, "blockNumber")))
        if block.hash != from_hex(field(receipt, "blockHash")):
            return None
        gas_wei = integer(field(receipt, "gasUsed")) * integer(field(receipt, "effectiveGasPrice"))
        return TransactionOutcome(
            "succeeded" if integer(field(receipt, "status")) else "reverted",
            tx,
            block.time_s,
            gas_wei + integer(receipt.get("l1Fee") or "0x0"),
            tuple(map(EvmLog.parse, items(field(receipt, "logs")))),
        )

    async def _is_in_blocks(self, signed: SignedTransaction, block: EvmBlock) -> bool:
        """Whether it was mined in time to have an effect."""
        last = await self._chain.first_after(signed.expires_s or block.time_s, block) - 1
        first = max(0, signed.since_block - self._depth, last - SEARCHED_BLOCKS_MAX)
        for number in range(first, last + 1):
            if not (await self._chain.block(number)).transactions.isdisjoint(signed.hashes):
                return True
        return False
