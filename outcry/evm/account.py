"""What endpoints report about an account that sends transactions: fees, nonces and receipts."""

import math
import re
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Sequence
from typing import Any

import trio

from outcry.evm import refusals, sending
from outcry.evm.sending import FEE, FEE_WEI_MAX, TIP, NonceTaken, Pending
from outcry.primitives.faults import Fault

_QUANTITY = re.compile(r"0x0*[0-9a-fA-F]{1,15}")
_RECEIPT = ("blockNumber", "status", "gasUsed")

Request = tuple[Any, ...]  # a method of JSON-RPC, then its parameters
Mined = tuple[bytes, dict[str, Any]]  # a transaction's hash and receipt


class SendingAccount(ABC):
    """An account that sends transactions. A subclass supplies the endpoints and its own errors.

    `hashes` are those of all versions of one transaction. Only `wait` needs an event loop itself.
    """

    def __init__(self, address: str) -> None:
        self._address = address

    @abstractmethod
    async def _call(self, method: str, *params: Any) -> Any:
        """The result from the first endpoint that has one."""

    @abstractmethod
    async def _call_each(self, *requests: Request) -> list[list[Any]]:
        """The results from each endpoint that answers all requests now; raises nothing."""

    @abstractmethod
    def _integer(self, value: Any) -> int:
        """Read a quantity, or raise the error for an endpoint's nonsense."""

    @abstractmethod
    def _too_dear(self, wei: int) -> Fault:
        """The error for a price of gas above `FEE_WEI_MAX`."""

    async def fees(self, tip_wei_max: int | None = None) -> dict[str, int]:
        """The fields `TIP` and `FEE` at the present price of gas."""
        tip = self._integer(await self._call("eth_maxPriorityFeePerGas"))
        if tip_wei_max is not None:
            tip = min(tip, tip_wei_max)
        block = await self._call("eth_getBlockByNumber", "latest", False)
        base = self._integer(block.get("baseFeePerGas") if isinstance(block, dict) else None)
        if base + tip > FEE_WEI_MAX:
            raise self._too_dear(base + tip)
        return {TIP: tip, FEE: min(2 * base + tip, FEE_WEI_MAX)}

    async def pending_count(self) -> int:
        """How many of the account's transactions the preferred endpoint knows, mined or not."""
        return self._integer(await self._call(*self._count("pending")))

    async def free_nonce(self) -> int:
        """The first nonce for which no endpoint knows a transaction, mined or not."""
        counts = _counts(await self._call_each(self._count("pending")))
        return max(counts) if counts else await self.pending_count()

    async def mined_count(self) -> int:
        """How many of the account's transactions were mined; 0 if no endpoint answers."""
        return max(_counts(await self._call_each(self._count("latest"))), default=0)

    async def is_known(self, hashes: Sequence[bytes]) -> bool:
        """Whether an endpoint has the transaction, mined or not."""
        for tx in hashes:
            if any(found for [found] in await self._call_each(_by_hash(tx))):
                return True
        return False

    async def may_be_mined(
        self, refusal: Fault, hashes: Sequence[bytes], *, may_have_arrived: bool
    ) -> bool:
        """Decide whether a transaction may be mined although sending it gave an error.

        Return False if another transaction has its nonce. Raise `refusal` if it has certainly not
        arrived for any other reason.
        """
        if may_have_arrived or refusals.is_known(refusal.sentence) or await self.is_known(hashes):
            return True
        if refusals.is_nonce_taken(refusal.sentence):
            return False
        raise refusal from None

    async def mined(self, hashes: Sequence[bytes]) -> Mined | None:
        """The version that was mined; None as long as no endpoint has a receipt."""
        for tx in hashes:
            for [found] in await self._call_each(("eth_getTransactionReceipt", "0x" + tx.hex())):
                if isinstance(found, dict) and all(map(_is_quantity, map(found.get, _RECEIPT))):
                    return tx, found
        return None

    async def wait(
        self,
        nonce: int,
        hashes: Callable[[], Sequence[bytes]],
        resend: Callable[[], Awaitable[None]],
        *,
        resend_s: float,
        replaced_s: float,
    ) -> Mined | None:
        """Follow a transaction until any endpoint has its receipt; None after the deadline.

        While its nonce is unused, `resend` is called every `resend_s`, and may add a version.
        Errors: `NonceTaken`, if the nonce has been used for `replaced_s`, and not by any version.
        """
        ask_at, replaced_at = -math.inf, math.inf

        async def first_receipt(is_resend_due: bool) -> Mined | Pending:
            nonlocal ask_at, replaced_at
            if (found := await self.mined(hashes())) is not None:
                return found
            if not is_resend_due or (now := trio.current_time()) < ask_at:
                return Pending.WAIT
            if await self.mined_count() <= nonce:
                replaced_at = math.inf
                return Pending.RESEND
            if now >= replaced_at and await self._is_replaced(nonce, hashes()):
                raise NonceTaken
            ask_at, replaced_at = now + resend_s, min(replaced_at, now + replaced_s)
            return Pending.WAIT

        return await sending.follow(
            first_receipt,
            resend,
            first_s=resend_s,
            resend_s=resend_s,
            deadline_s=sending.RECEIPT_DEADLINE_S,
        )

    async def _is_replaced(self, nonce: int, hashes: Sequence[bytes]) -> bool:
        """Whether an endpoint says both that the nonce is used, and that it has no version.

        One that tells nothing of transactions, as while it makes its index, says neither.
        """
        results = await self._call_each(self._count("latest"), *map(_by_hash, hashes))
        if any(any(found) for _, *found in results):
            return False
        return max(_counts(results), default=0) > nonce

    def _count(self, block: str) -> Request:
        return "eth_getTransactionCount", self._address, block


def _by_hash(tx: bytes) -> Request:
    return "eth_getTransactionByHash", "0x" + tx.hex()


def _counts(results: list[list[Any]]) -> list[int]:
    """Each endpoint's first result as a number; nonsense is left out."""
    return [int(count, 16) for count, *_ in results if _is_quantity(count)]


def _is_quantity(value: object) -> bool:
    return isinstance(value, str) and _QUANTITY.fullmatch(value) is not None
