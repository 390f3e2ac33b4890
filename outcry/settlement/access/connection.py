"""Runs web3's calls and one key's transactions for trio.

web3 runs in at most `THREADS_MAX` threads. Every call has a deadline; a call that is cancelled
leaves its thread to end by itself.
"""

import math
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, TypeVar

import structlog
import trio
from web3.exceptions import ContractLogicError, Web3Exception, Web3RPCError

from outcry.settlement import artifacts
from outcry.settlement.deployment import Deployment
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.faults import (
    ChainContradiction,
    ChainFault,
    ChainUnreachable,
    ReadOnlyChain,
    TransactionReverted,
)
from outcry.settlement.reading import view
from outcry.settlement.sender import Call, Receipt, Sender, Sent, reason_of
from outcry.settlement.signing import TransactionKey

log = structlog.get_logger(__name__)

THREADS_MAX = 4  # further calls wait for a free one
CALL_DEADLINE_S = 30.0

# What web3's formatters and decoders raise for answers of a wrong shape.
_ANSWER_FAULTS = (
    Web3Exception,
    ValueError,
    TypeError,
    LookupError,
    AttributeError,
    ArithmeticError,
)

T = TypeVar("T")
_Threads = trio.CapacityLimiter | None


class Connection:
    """The endpoints of one deployment, and the sender of one key."""

    def __init__(
        self,
        endpoints: Sequence[str],
        deployment: Deployment,
        *,
        key: bytes | TransactionKey | None,
        is_sole_sender: bool,
    ) -> None:
        self.deployment = deployment
        self._endpoints = Endpoints(endpoints, deployment.chain_id, deployment.vault)
        self._web3 = self._endpoints.web3()
        self._sender = (
            Sender(self._endpoints, key, deployment.chain_id, is_sole_sender=is_sole_sender)
            if key
            else None
        )
        self._vault = artifacts.load("Vault")
        self._threads = trio.CapacityLimiter(THREADS_MAX)
        self._sending = trio.Lock()
        self._nonsense = 0

    @property
    def address(self) -> bytes:
        """The 20-byte address that sends. Errors: `ReadOnlyChain`."""
        return self.sender.address

    def close(self) -> None:
        """Close the connections; calls in flight fail."""
        self._endpoints.close()

    @property
    def sender(self) -> Sender:
        """What keeps the key's nonces in order. Errors: `ReadOnlyChain`."""
        if self._sender is None:
            raise ReadOnlyChain
        return self._sender

    async def _transact_vault(self, name: str, *arguments: Any) -> Receipt:
        data = self._vault.calldata(name, *arguments)
        return await self._transact(self.deployment.vault_bytes, data)

    async def _transact(
        self, to: bytes | None, data: bytes, value: int = 0, gas: int = 0
    ) -> Receipt:
        sent = await self._submit(Call(to, data, value, gas))
        return await self.sender.outcome(sent, self._run, self._sending)

    async def _transact_together(self, calls: Sequence[Call]) -> int:
        """Send calls in order until the endpoint refuses one, then wait for all; how many it took.

        Each is followed to its own end, so that every stuck one is replaced or given up.
        Errors: that of the first call if none was sent, or of the first that has failed.
        """
        taken = [await self._submit(calls[0])]
        try:
            for call in calls[1:]:
                taken += [await self._submit(call)]
        except ChainFault as fault:  # the pool may be full, or the account may not cover all fees
            log.info("transactions_deferred", sent=len(taken), fault=fault.sentence)
        faults: dict[int, ChainFault] = {}

        async def follow(place: int, sent: Sent) -> None:
            try:
                await self.sender.outcome(sent, self._run, self._sending)
            except ChainFault as failure:
                faults[place] = failure

        async with trio.open_nursery() as nursery:
            for place, sent in enumerate(taken):
                nursery.start_soon(follow, place, sent)
        if faults:
            raise faults[min(faults)]
        return len(taken)

    async def _submit(self, call: Call) -> Sent:
        submit = partial(self.sender.submit, call.to, call.data, call.value, call.gas)
        async with self._sending:
            # Whatever it takes: to leave it halfway would be not to know whether it was sent.
            return await self._run(submit, math.inf)

    async def _run(
        self, work: Callable[[], T], deadline_s: float = CALL_DEADLINE_S, threads: _Threads = None
    ) -> T:
        """Run `work` in a thread; whatever web3 makes of an answer becomes one of our faults."""
        try:
            with trio.fail_after(deadline_s):
                return await trio.to_thread.run_sync(  # type: ignore[call-arg]
                    work, limiter=threads or self._threads, abandon_on_cancel=True
                )
        except trio.TooSlowError:
            raise ChainUnreachable(f"no answer within {deadline_s:.0f} s") from None
        except ChainContradiction:
            self._nonsense += 1
            raise
        except ContractLogicError as error:
            raise TransactionReverted(reason_of(error)) from None
        except Web3RPCError as error:
            self._nonsense += 1
            raise ChainContradiction(f"the endpoint refused: {error.message}") from None
        except _ANSWER_FAULTS as error:
            self._nonsense += 1
            log.warning("answer_unusable", fault=repr(error))
            raise ChainContradiction(
                f"it has another form than expected ({type(error).__name__})"
            ) from None

    async def _ask(self, function: str, *arguments: Any, at: str = "latest") -> Any:
        """What a view of the vault answers."""
        vault = self.deployment.vault
        return await self._run(partial(view, self._web3, vault, function, *arguments, at=at))
