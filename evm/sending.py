"""Nonces, fees, refusals and replacement of EVM transactions, for nodes and for the SDK.

An endpoint may take a transaction and answer with an error, or not at all. So once one may have
been sent, only its receipt decides, or another one that was mined with its nonce. All versions of a
transaction have one nonce, so the chain takes one of them at most.
"""

import math
import re
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any

import trio

from outcry.evm import refusals
from outcry.primitives.faults import Fault

FEE_WEI_MAX = 2_000 * 10**9  # per gas; a dearer chain is refused rather than emptying the account
REPLACEMENT_PERCENT = 125  # endpoints ask for 10% more; this leaves the market some room
NONCE_ATTEMPTS_MAX = 4  # another program with the same key took the nonce each time: refused
RECEIPT_DEADLINE_S = 120.0  # then the transaction counts as not mined, though it may be later
RECEIPT_POLL_S_MIN = 0.05
RECEIPT_POLL_S_MAX = 2.0

TIP, FEE = "maxPriorityFeePerGas", "maxFeePerGas"
_QUANTITY = re.compile(r"0x0*[0-9a-fA-F]{1,15}")
_RECEIPT = ("blockNumber", "status", "gasUsed")

Request = tuple[Any, ...]  # a method of JSON-RPC, then its parameters
Mined = tuple[bytes, dict[str, Any]]  # a transaction's hash and receipt


class NonceTaken(Exception):
    """Raised when another transaction has this nonce, and no endpoint has ours."""


def outbid(earlier: Mapping[str, Any], fees: Mapping[str, int]) -> dict[str, int]:
    """`fees`, raised so that endpoints drop the transaction with the fields `earlier` for them."""
    return {
        name: min(max(fee, earlier[name] * REPLACEMENT_PERCENT // 100 + 1), FEE_WEI_MAX)
        for name, fee in fees.items()
    }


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

    async def raise_if_unsent(
        self, refusal: Fault, hashes: Sequence[bytes], *, may_have_arrived: bool
    ) -> None:
        """Judge an error in sending a transaction: return if it may be mined all the same.

        Errors: `NonceTaken`, or `refusal` itself.
        """
        if may_have_arrived or refusals.is_known(refusal.sentence) or await self.is_known(hashes):
            return
        if refusals.is_nonce_taken(refusal.sentence):
            raise NonceTaken from None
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
        """Wait until the transaction is mined; None after `RECEIPT_DEADLINE_S`.

        While its nonce is unused, `resend` is called every `resend_s`, and may add a version.
        Errors: `NonceTaken`, if the nonce has been used for `replaced_s`, and not by any version.
        """
        started, pause_s = trio.current_time(), RECEIPT_POLL_S_MIN
        resend_at, replaced_at = started + resend_s, math.inf
        while trio.current_time() < started + RECEIPT_DEADLINE_S:
            if (found := await self.mined(hashes())) is not None:
                return found
            if (now := trio.current_time()) > resend_at:
                resend_at = now + resend_s
                if await self.mined_count() <= nonce:
                    replaced_at = math.inf
                    await resend()
                elif now < replaced_at:
                    replaced_at = min(replaced_at, now + replaced_s)
                elif await self._is_replaced(nonce, hashes()):
                    raise NonceTaken
            await trio.sleep(pause_s)
            pause_s = min(2 * pause_s, RECEIPT_POLL_S_MAX)
        return None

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
