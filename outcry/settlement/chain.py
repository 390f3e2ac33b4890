"""The exchange's contracts on an EVM chain, behind one object for trio.

    chain = Chain(["http://127.0.0.1:8545"], deployment, key=secret, confirmations="finalized")
    view = await chain.entries_view(from_index=0, limit=100)
    receipt = await chain.post_rollup(statement, parts, signers, absent, signature)

Everything here may raise `ChainUnreachable`, `ChainMismatch` and `ChainContradiction`; see
`settlement.faults`. The calls for rollup blocks and payouts are in `settlement.access`.
"""

import math
from collections.abc import Callable, Collection, Sequence
from functools import partial
from pathlib import Path
from typing import TypeVar

import msgspec
import trio
from web3 import Web3

from outcry.evm import needs
from outcry.evm.faults import EndpointUnfit
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement._claimed import CLAIMED_THREADS_MAX, read_claimed
from outcry.settlement.access.guard_calls import GuardCalls
from outcry.settlement.access.payout_calls import PayoutCalls
from outcry.settlement.access.rollup_calls import RollupCalls
from outcry.settlement.deployment import Deployment
from outcry.settlement.faults import ChainContradiction
from outcry.settlement.inbox import ChainView, Confirmations, InboxLedger
from outcry.settlement.reading import BlockId, decoded, view
from outcry.settlement.sender import Call, Receipt
from outcry.settlement.signing import TransactionKey

UNTRUSTED_THREADS_MAX = 2  # for calls to contracts that anybody can choose; further ones wait
CONFIRMATIONS_MAX = 1_000

T = TypeVar("T")


class ChainStatistics(msgspec.Struct, frozen=True):
    """What a chain object did since it was made. `head` is None before the first view."""

    endpoint: str
    calls: int
    failures: int
    failovers: int
    nonsense: int
    head: int | None
    entries: int
    refreshes: int
    resets: int
    sent: int
    resyncs: int
    replaced: int
    threads: int


class Chain(RollupCalls, GuardCalls, PayoutCalls):
    """One deployment, read through several endpoints, and written with one key."""

    def __init__(
        self,
        endpoints: Sequence[str],
        deployment: Deployment,
        *,
        key: bytes | TransactionKey | None = None,
        confirmations: Confirmations = 0,
        is_thrifty: bool = False,
        is_sole_sender: bool = False,
        hint_file: Path | None = None,
    ) -> None:
        """`key` is a 32-byte secret, a `Web3Signer`, or None for reading only. What the chain holds
        counts when so many blocks follow, or when it is final by the chain's own rules. Nothing is
        asked before a call, and less is if it `is_thrifty`: then `entries_view` is to be called
        every `pause_s`. If it `is_sole_sender`, it may replace any stuck transaction of `key`.
        A `hint_file` keeps the block at which to look for the next entry after a restart."""
        if confirmations != "finalized" and not 0 <= confirmations <= CONFIRMATIONS_MAX:
            raise ValueError(f"{confirmations} confirmations; 0 to {CONFIRMATIONS_MAX}")
        super().__init__(endpoints, deployment, key=key, is_sole_sender=is_sole_sender)
        self.confirmations = confirmations
        self._ledger = InboxLedger(
            self._web3,
            deployment.vault,
            deployment.block,
            confirmations,
            is_thrifty=is_thrifty,
            hint_file=hint_file,
        )
        self.is_thrifty = is_thrifty
        self._claimed_threads = trio.CapacityLimiter(CLAIMED_THREADS_MAX)
        self._untrusted_threads = trio.CapacityLimiter(UNTRUSTED_THREADS_MAX)
        self._reading = trio.Lock()

    # reading

    @property
    def pause_s(self) -> float:
        """In how many seconds a thrifty chain's `entries_view` may have something new."""
        return self._ledger.pause_s

    @property
    def rollups_seen(self) -> tuple[int, int]:
        """The newest rollup block that `entries_view` came across, and the newest that is deep
        enough. Costs nothing."""
        return self._ledger.rollups

    @property
    def head_age_s(self) -> float:
        """The age of the current endpoint's newest block when it was last read."""
        return self._endpoints.failover.head_age_s

    async def check_endpoints(self) -> list[EndpointUnfit]:
        """Return a fault for each endpoint through which the vault cannot be followed."""
        wanted = needs.to_follow(self.deployment.vault, self.confirmations)
        return (await self._run(partial(self._endpoints.check, wanted), math.inf)).faults

    async def head(self) -> BlockId:
        """The newest block, whatever its depth."""
        return await self._run(self._ledger.head)

    async def entries_view(
        self, from_index: int, limit: int, consumed: bytes | None = None
    ) -> ChainView:
        """At most `limit` entries of the inbox, as of one block of the confirmed depth.

        An exchange gives the running hash of the entries that it has `consumed`, which must be the
        vault's. While it is behind the vault's last rollup block, no entries are searched for.

        Costs one cheap call while the chain stands still. With a `limit` of 0 it needs no logs of
        confirmed blocks. Errors: `ChainBehind` while many blocks are being read (ask again).
        """
        read = partial(self._ledger.view, from_index, limit, consumed)
        if not limit:
            return await self._run(read)
        async with self._reading:
            return await self._run(read)

    async def is_stopped(self) -> bool:
        """Whether the vault was stopped: then there is no rollup block any more."""
        return bool(await self._ask("stopped()(bool)"))

    async def is_undisputed(self, function: str) -> bool:
        """Whether all endpoints say the same to a view of the vault that takes nothing."""
        return len(await self._answers_to(function)) == 1

    async def lowest_rollup_height(self) -> int:
        """The height of the vault's last rollup block, by the endpoint that names the lowest."""
        answers = await self._answers_to("last_rollup()")
        return min(int(decoded(("uint256", "uint256"), answer)[1]) for answer in answers)

    async def _answers_to(self, function: str) -> set[str]:
        question = {"to": self.deployment.vault, "data": "0x" + calldata(function).hex()}
        call = partial(self._endpoints.answers, "eth_call", [question, "latest"])
        return set(map(str, await self._run(call)))

    async def is_claimed(self, number: int, index: int) -> bool:
        """Whether withdrawal `index` of rollup block `number` has been paid."""
        return bool(await self._ask("is_claimed(uint256,uint256)(bool)", number, index))

    async def claimed_of(self, numbers: Collection[int]) -> dict[int, int]:
        """`claimed` of many rollup blocks, by number, in threads of its own."""
        call = partial(read_claimed, self._web3, self.deployment.vault, numbers)
        return await self._run(call, threads=self._claimed_threads)

    async def token_balance(self, token: int, account: bytes) -> int:
        """What `account` holds of a token outside the vault, in the token's smallest unit."""
        if self.deployment.tokens[token].is_coin:
            return await self.gas_balance(account)
        contract, function = self.deployment.tokens[token].address, "balanceOf(address)(uint256)"
        return int(await self._run(partial(view, self._web3, contract, function, account)))

    async def inspect(self, work: Callable[[Web3], T]) -> T:
        """The result of a function of `settlement.deploying` that only reads the chain."""
        return await self._run(partial(work, self._web3))

    async def inspect_untrusted(self, work: Callable[[Web3], T]) -> T:
        """`inspect` in threads of its own: slow work keeps its thread beyond the deadline."""
        return await self._run(partial(work, self._web3), threads=self._untrusted_threads)

    async def inspect_for_api(self, work: Callable[[Web3], T]) -> T:
        """`inspect` in the threads of `claimed_of`, for questions that anybody can cause."""
        return await self._run(partial(work, self._web3), threads=self._claimed_threads)

    async def gas_balance(self, account: bytes) -> int:
        """Wei of `account`."""
        owner = self._web3.to_checksum_address(account)
        return int(await self._run(lambda: self._web3.eth.get_balance(owner)))

    async def gas_price(self) -> int:
        """What a unit of gas costs at present, in wei."""
        return int(await self._run(lambda: self._web3.eth.gas_price))

    async def probe_gas(self) -> int:
        """The gas of a new account with one word of storage. Errors: `ReadOnlyChain`."""
        return await self._run(self.sender.probe_gas)

    # writing

    async def approve(self, token: int, units: int) -> Receipt:
        """Let the vault take `units` of an ERC-20 token from this chain's account."""
        chosen = self.deployment.tokens[token]
        data = calldata("approve(address,uint256)", self.deployment.vault, units * chosen.scale)
        return await self._transact(chosen.address_bytes, data)

    async def deposit(self, token: int, units: int, account: bytes) -> Receipt:
        """Deposit `units` for the exchange's `account`; those of an ERC-20 token were approved."""
        chosen = self.deployment.tokens[token]
        data = self._vault.calldata("deposit", token, units, checksum_address(account))
        wei = units * chosen.scale if chosen.is_coin else 0
        return await self._transact(self.deployment.vault_bytes, data, wei)

    async def claim(
        self,
        number: int,
        index: int,
        account: bytes,
        token: int,
        units: int,
        proof: Sequence[bytes],
        fee: int = 0,
    ) -> Receipt:
        """Have withdrawal `index` of rollup block `number` paid to `account`, and its `fee` to this
        chain's account."""
        receiver = checksum_address(account)
        return await self._transact_vault(
            "claim", number, index, receiver, token, units, fee, list(proof)
        )

    async def request(self, kind: int, token: int = 0, units: int = 0) -> Receipt:
        """Have the exchange act for this chain's account, whatever its validators want.

        Of kind 1 it pays out `units` of `token` (zero: all of it), 2 cancels all orders and
        revokes all trading keys, 3 closes the account.
        """
        return await self._transact_vault("request", kind, token, units)

    async def stop(self, entry: int = 0) -> Receipt:
        """End the exchange for ever, because it is silent or because request `entry` waits for
        too long. Errors: `TransactionReverted` ("not due")."""
        return await self._transact_vault("stop", entry)

    async def exit(
        self, index: int, owner: bytes, units: Sequence[int], token: int, proof: Sequence[bytes]
    ) -> Receipt:
        """After the stop, have `owner` paid what account `index` held of `token`.

        `units` are all that the account held, by token, in the last rollup block.
        """
        receiver = checksum_address(owner)
        return await self._transact_vault("exit", index, receiver, list(units), token, list(proof))

    async def refund(self, index: int, account: bytes, token: int, units: int) -> Receipt:
        """After the stop, have deposit `index`, which no rollup block consumed, paid back."""
        return await self._transact_vault("refund", index, checksum_address(account), token, units)

    async def gas_of(self, data: bytes, to: bytes | None = None) -> int:
        """What `send` would take. Errors: those of `claim`."""
        call = Call(to or self.deployment.vault_bytes, data)
        return await self._run(partial(self.sender.gas_of, call))

    async def send(self, data: bytes, to: bytes | None = None, wei: int = 0) -> Receipt:
        """Send a call that was made before, such as a payment's, to the vault or `to` its pool."""
        return await self._transact(to or self.deployment.vault_bytes, data, wei)

    async def create(self, creation: bytes) -> bytes:
        """Deploy a contract, and return its address."""
        if (address := (await self._transact(None, creation)).contract) is None:
            raise ChainContradiction("the receipt of a deployment names no contract")
        return address

    async def send_wei(self, account: bytes, wei: int) -> Receipt:
        """Give `account` some of the chain's own coin."""
        return await self._transact(account, b"", wei)

    def statistics(self) -> ChainStatistics:
        """Counters since start."""
        endpoints, ledger, sender = self._endpoints, self._ledger, self._sender
        return ChainStatistics(
            endpoint=endpoints.current,
            calls=endpoints.calls,
            failures=endpoints.failover.failures,
            failovers=endpoints.failover.failovers,
            nonsense=self._nonsense,
            head=ledger.head_number,
            entries=ledger.count,
            refreshes=ledger.refreshes,
            resets=ledger.resets,
            sent=sender.sent if sender else 0,
            resyncs=sender.resyncs if sender else 0,
            replaced=sender.replaced if sender else 0,
            threads=self._threads.borrowed_tokens,
        )
