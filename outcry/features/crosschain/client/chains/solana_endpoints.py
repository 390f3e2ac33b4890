"""Reads Solana from all its endpoints at once, and sends transactions to all of them.

Source: https://solana.com/docs/rpc/http
"""

from base64 import b64encode
from collections.abc import Sequence
from statistics import median_high
from typing import Annotated, Any, Final, Generic, Literal, TypeVar

import msgspec
import trio
from solders.hash import Hash
from solders.pubkey import Pubkey
from solders.transaction import Transaction

from outcry.client.evm.rpc import Rpc
from outcry.client.faults import ChainRefused, NodeMisbehaved
from outcry.features.crosschain.client.chains.base import ChainSettings
from outcry.features.crosschain.client.chains.endpoints import ChainEndpoints
from outcry.features.crosschain.client.chains.faults import InvalidChainSettings, SweepPending
from outcry.features.crosschain.client.chains.solana_faults import SolanaRefused

CONFIRMING_S_MAX: Final = 90.0  # a blockhash lasts no longer; then `SweepPending`
POLL_S: Final = 0.4
POLLS_PER_SEND: Final = 5  # leaders drop transactions, so they are sent again
SLOT_KEPT_S: Final = 60.0  # for so long, an endpoint must not go back behind a slot that it had

# Neither says that a transaction has failed: it may be in a block, or the endpoint may be behind.
_NO_REFUSALS: Final = ("already been processed", "Blockhash not found")

T = TypeVar("T")
_Count = Annotated[int, msgspec.Meta(ge=0)]


class _Context(msgspec.Struct):
    slot: _Count


class _AtSlot(msgspec.Struct, Generic[T]):
    context: _Context
    value: T


class _Blockhash(msgspec.Struct):
    blockhash: Pubkey  # has the same form


class _Fee(msgspec.Struct, rename="camel"):
    prioritization_fee: _Count


class _Status(msgspec.Struct, rename="camel"):
    slot: _Count
    err: Any
    confirmation_status: str | None = None


class SolanaAccount(msgspec.Struct):
    """An account, whose `owner` is a program."""

    lamports: _Count
    owner: Pubkey
    data: tuple[bytes, Literal["base64"]]


class _SolanaRpc(Rpc):
    """One endpoint. `Rpc` waits if it is rate-limited, unhealthy (-32005) or behind (-32016)."""

    _IDENTITY = "getGenesisHash"

    def __init__(self, url: str, chain: str) -> None:
        super().__init__([url], chain_id=0)
        self._chain = chain

    def _check_identity(self, answer: Any) -> None:
        if f"solana:{str(answer)[:32]}" != self._chain:
            raise InvalidChainSettings(f"its genesis hash is not that of {self._chain}")


class SolanaEndpoints(ChainEndpoints):
    """The endpoints of Solana."""

    def __init__(self, settings: ChainSettings) -> None:
        super().__init__(settings, lambda url: _SolanaRpc(url, settings.id))
        self._slots: dict[tuple[Rpc, str], tuple[int, float]] = {}

    async def accounts(
        self, rpc: Rpc, addresses: Sequence[Pubkey], commitment: str
    ) -> dict[Pubkey, SolanaAccount]:
        """Those of these accounts that exist, as one endpoint has them in one slot."""
        config = self._config(rpc, commitment) | {"encoding": "base64"}
        shape = _AtSlot[list[SolanaAccount | None]]
        found = await _call(rpc, shape, "getMultipleAccounts", [*map(str, addresses)], config)
        self._saw(rpc, commitment, found.context.slot)
        return {key: one for key, one in zip(addresses, found.value, strict=False) if one}

    async def blockhash(self) -> Hash:
        """The newest confirmed blockhash. With a false one, a transaction is never executed."""

        async def ask(rpc: Rpc) -> _AtSlot[_Blockhash]:
            config = self._config(rpc, "confirmed")
            return await _call(rpc, _AtSlot[_Blockhash], "getLatestBlockhash", config)

        newest = max(await self.each(ask), key=lambda answer: answer.context.slot)
        return Hash(bytes(newest.value.blockhash))

    async def unit_price(self, written: Sequence[Pubkey]) -> int:
        """The usual microlamports for a compute unit, in recent blocks that asked for any."""
        method, addresses = "getRecentPrioritizationFees", [*map(str, written)]
        answers = await self.each(lambda rpc: _call(rpc, list[_Fee], method, addresses))
        prices = [fee.prioritization_fee for fees in answers for fee in fees]
        return median_high([*filter(None, prices)] or [0])

    async def rent(self, size: int) -> int:
        """The lamports that a new account of so many bytes gets. Errors: `EndpointsDisagree`."""
        method = "getMinimumBalanceForRentExemption"
        return max(0, await self.agreed("the rent", lambda rpc: _call(rpc, int, method, size)))

    async def submit(self, raw: bytes) -> None:
        """Give all endpoints a transaction. Errors: `SolanaRefused`."""
        config = {"encoding": "base64", "preflightCommitment": "confirmed"}
        request = "sendTransaction", b64encode(raw).decode(), config
        answers, faults = await self._gather(lambda rpc: rpc.call(*request), enough=1)
        refusals = [one.sentence for one in faults.values() if isinstance(one, ChainRefused)]
        if not answers and not any(words in one for one in refusals for words in _NO_REFUSALS):
            raise SolanaRefused(refusals[0]) if refusals else self._too_few(faults)

    async def confirm(self, transaction: Transaction) -> None:
        """Send a sweep until two endpoints confirm it. Errors: `SolanaRefused`, `SweepPending`."""
        signature = str(transaction.signatures[0])
        with trio.move_on_after(CONFIRMING_S_MAX):
            while True:
                await self.submit(bytes(transaction))
                for _ in range(POLLS_PER_SEND):
                    outcomes = await self.each(lambda rpc: self._has_succeeded(rpc, signature))
                    if outcomes.count(True) >= 2:
                        return
                    if outcomes.count(False) >= 2:
                        raise SolanaRefused(f"transaction {signature} has failed in its block")
                    await trio.sleep(POLL_S)
        raise SweepPending(f"transaction {signature} on {self._settings.name} is not confirmed yet")

    async def _has_succeeded(self, rpc: Rpc, signature: str) -> bool | None:
        """Whether a confirmed transaction has succeeded; None until it is confirmed."""
        shape = _AtSlot[tuple[_Status | None]]
        (status,) = (await _call(rpc, shape, "getSignatureStatuses", [signature])).value
        if not status or status.confirmation_status not in ("confirmed", "finalized"):
            return None
        self._saw(rpc, "confirmed", status.slot)
        return status.err is None

    def _saw(self, rpc: Rpc, commitment: str, slot: int) -> None:
        """Keep a slot for this endpoint alone, so that a false one silences no other."""
        self._slots[rpc, commitment] = slot, trio.current_time() + SLOT_KEPT_S

    def _config(self, rpc: Rpc, commitment: str) -> dict[str, Any]:
        slot, until_s = self._slots.get((rpc, commitment), (0, 0.0))
        least = slot if trio.current_time() < until_s else 0
        return {"commitment": commitment, "minContextSlot": least}


async def _call(rpc: Rpc, shape: type[T], method: str, *params: Any) -> T:
    answer = await rpc.call(method, *params)
    try:
        return msgspec.convert(answer, shape, dec_hook=lambda _, text: Pubkey.from_string(text))
    except msgspec.ValidationError:
        raise NodeMisbehaved(rpc.urls[0], f"{method} in another form than Solana's") from None
