"""The sequence in which every EVM transaction is signed, recorded, sent and replaced.

    transaction = Transaction(sign, record, broadcast)
    await transaction.submit(draft, discard)
    outcome = await follow(finality, resend, first_s=20, resend_s=20)

An endpoint may accept a transaction and still answer with an error, or not at all. So each version
is recorded before an endpoint sees it, and all versions have one nonce: the chain takes at most one
of them. The caller chooses the format of the record, the fees, and the `Finality`.
"""

import math
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any, Generic, Protocol, TypeVar

import trio

from outcry.primitives.secp256k1 import checksum_address

FEE_WEI_MAX = 2_000 * 10**9  # per gas; a dearer chain is refused rather than emptying the account
REPLACEMENT_PERCENT = 125  # endpoints ask for 10% more; this leaves the market some room
SIGNED_ITEMS_MAX = 8  # versions of a transaction, by default; then the last one is sent again
NONCE_ATTEMPTS_MAX = 4  # another program with the same key took the nonce each time: refused
RECEIPT_DEADLINE_S = 120.0  # then the transaction counts as not mined, though it may be later
RECEIPT_POLL_S_MIN = 0.05
RECEIPT_POLL_S_MAX = 2.0

TIP, FEE = "maxPriorityFeePerGas", "maxFeePerGas"
_LEGACY = ("nonce", "gasPrice", "gas", "to", "value", "data")
_TYPE_2 = ("chainId", "nonce", TIP, FEE, "gas", "to", "value", "data")


class Versions(Protocol):
    """The record of all that was signed for one transaction."""

    @property
    def raw(self) -> bytes:
        """The signed bytes of the newest version."""

    @property
    def hashes(self) -> Sequence[bytes]:
        """The hashes of all versions."""


class Pending(Enum):
    """What may be done about a transaction that has no final outcome yet."""

    RESEND = auto()  # its nonce is unused
    WAIT = auto()


class NonceTaken(Exception):
    """Raised when another transaction has this nonce, and no endpoint has ours."""


V = TypeVar("V", bound=Versions)
T = TypeVar("T")
Fields = dict[str, Any]  # of a transaction, as eth-account takes them
# Returns the outcome once its block is deep enough, and enough endpoints agree on it. It is told
# whether a resend is due, so that it can save requests in between.
Finality = Callable[[bool], Awaitable[T | Pending]]


@dataclass
class Transaction(Generic[V]):
    """One transaction with its replacements. It needs an event loop only if its steps do.

    `record` stores the earlier versions together with a new one, and returns the result. If it
    raises, that version is never sent. `broadcast` gives the newest version to the endpoints, and
    returns False if its nonce is taken. To continue after a restart, pass what was `recorded`.
    """

    sign: Callable[[Fields], Awaitable[bytes]]
    record: Callable[[V | None, bytes], V]
    broadcast: Callable[[V], Awaitable[bool]]
    recorded: V | None = None

    @property
    def versions(self) -> V:
        """The record of a transaction that has been signed."""
        if self.recorded is None:
            raise RuntimeError("the transaction has not been signed")
        return self.recorded

    async def add_version(self, fields: Fields) -> V:
        """Sign and record a version, without sending it. A replacement always keeps the nonce."""
        if self.recorded is not None:
            fields = fields | {"nonce": fields_of(self.recorded.raw)["nonce"]}
        raw = await self.sign(fields)
        self.recorded = self.record(self.recorded, raw)
        return self.recorded

    async def send(self, fields: Fields) -> bool:
        """Sign, record and broadcast a version. Return False if its nonce is taken."""
        return await self.broadcast(await self.add_version(fields))

    async def submit(
        self, draft: Callable[[int], Awaitable[Fields]], discard: Callable[[V], None]
    ) -> V:
        """Send the transaction, and start again with a new nonce if another program has taken it.

        `draft` gets the number of the attempt, and `discard` the record of one that has failed.
        Use this only if `broadcast` returns False just when the transaction has surely not arrived.
        Errors: `NonceTaken` after `NONCE_ATTEMPTS_MAX` attempts.
        """
        for attempt in range(NONCE_ATTEMPTS_MAX):
            fields = await draft(attempt)
            has_earlier = self.recorded is not None  # which may itself have taken the nonce
            if await self.send(fields) or has_earlier:
                return self.versions
            discard(self.versions)
            self.recorded = None
        raise NonceTaken

    async def resend(
        self, revise: Callable[[Fields], Awaitable[Fields]], versions_max: int = SIGNED_ITEMS_MAX
    ) -> bool:
        """Send a replacement, or the newest version again. Return False if the nonce is taken.

        `revise` gets the newest version's fields, and returns those to change, if any.
        """
        if len(self.versions.hashes) < versions_max:
            newest = fields_of(self.versions.raw)
            if changes := await revise(newest):
                await self.add_version(newest | changes)
        return await self.broadcast(self.versions)


async def follow(
    finality: Finality[T],
    resend: Callable[[], Awaitable[None]],
    *,
    first_s: float,
    resend_s: float,
    deadline_s: float = math.inf,
    on_wait: Callable[[], None] = lambda: None,
) -> T | None:
    """Poll `finality` until it returns an outcome. Return None after `deadline_s`.

    While `finality` allows it, `resend` is called after `first_s`, and then every `resend_s`.
    """
    started, pause_s = trio.current_time(), RECEIPT_POLL_S_MIN
    resend_at = started + first_s
    while (now := trio.current_time()) < started + deadline_s:
        outcome = await finality(now >= resend_at)
        if not isinstance(outcome, Pending):
            return outcome
        if outcome is Pending.RESEND and now >= resend_at:
            resend_at = trio.current_time() + resend_s
            await resend()
        on_wait()
        await trio.sleep(pause_s)
        pause_s = min(2 * pause_s, RECEIPT_POLL_S_MAX, resend_s)
    return None


def replacement_fee(earlier_wei: int) -> int:
    """Return the lowest fee or tip that a replacement offers, given that of the earlier version."""
    return earlier_wei * REPLACEMENT_PERCENT // 100 + 1


def outbid(earlier: Mapping[str, Any], fees: Mapping[str, int]) -> dict[str, int]:
    """Raise `fees` far enough to replace the transaction with the fields `earlier`."""
    return {
        name: min(max(fee, replacement_fee(earlier[name])), FEE_WEI_MAX)
        for name, fee in fees.items()
    }


def fields_of(raw: bytes) -> Fields:
    """Decode a legacy or EIP-1559 transaction, without its access list and signature."""
    import rlp  # type: ignore[import-untyped]

    names, body = (_TYPE_2, raw[1:]) if raw[0] == 2 else (_LEGACY, raw)
    values = dict(zip(names, rlp.decode(body), strict=False))
    fields: Fields = {"data": "0x" + values.pop("data").hex()}
    if to := values.pop("to"):  # empty if it creates a contract
        fields["to"] = checksum_address(to)
    return fields | {name: int.from_bytes(value) for name, value in values.items()}


async def sign_fields(key: bytes, fields: Fields) -> bytes:
    """Sign a transaction in a thread, because the library takes half a second to import."""

    def sign() -> bytes:
        from eth_account import Account

        return bytes(Account.sign_transaction(fields, key).raw_transaction)

    return await trio.to_thread.run_sync(sign)
