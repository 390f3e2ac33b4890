"""The exchange's contracts on an EVM chain, behind one object for trio.

    chain = Chain(["http://127.0.0.1:8545"], deployment, key=secret, confirmations="finalized")
    view = await chain.entries_view(from_index=0, limit=100)
    receipt = await chain.post_rollup(statement, parts, signers, absent, signature)

web3 runs in at most `THREADS_MAX` threads. Every call has a deadline; a call that is cancelled
leaves its thread to end by itself. Everything here may raise `ChainUnreachable`,
`ChainMismatch` and `ChainContradiction`; see `settlement.faults`.
"""

import math
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any, TypeVar

import msgspec
import structlog
import trio
from web3 import Web3
from web3.exceptions import ContractLogicError, Web3Exception, Web3RPCError

from outcry.evm import needs
from outcry.evm.faults import EndpointUnfit
from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement._claimed import CLAIMED, CLAIMED_THREADS_MAX, read_claimed
from outcry.settlement._payouts import Batch, PayoutPlanner, places_in
from outcry.settlement._posted import COMMITTED, read_posted
from outcry.settlement.deployment import Deployment
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.faults import (
    BadRollupSignature,
    ChainContradiction,
    ChainUnreachable,
    ReadOnlyChain,
    TransactionRefused,
    TransactionReverted,
)
from outcry.settlement.inbox import VAULT_HEAD, ChainView, Confirmations, InboxLedger
from outcry.settlement.publication import PublishedWithdrawal
from outcry.settlement.reading import BlockId, LogReader, read_block, view
from outcry.settlement.rollups import LAST_ROLLUP, RollupStatement, Signer, VaultRollup
from outcry.settlement.sender import Call, Receipt, Sender, reason_of
from outcry.settlement.signing import TransactionKey

log = structlog.get_logger(__name__)

THREADS_MAX = 4  # further calls wait for a free one
UNTRUSTED_THREADS_MAX = 2  # for calls to contracts that anybody can choose; further ones wait
CALL_DEADLINE_S = 30.0
CONFIRMATIONS_MAX = 1_000
_REASONS_IF_COMMITTED = "final", "disputed", "the same"  # the later checks of the vault's `dispute`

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


class Payouts(msgspec.Struct, frozen=True):
    """All `withdrawals` of a rollup block in order, and a bit for each that is to be paid."""

    withdrawals: Sequence[PublishedWithdrawal]
    chosen: int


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


class Chain:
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
        self.deployment = deployment
        self.confirmations = confirmations
        self._endpoints = Endpoints(endpoints, deployment.chain_id, deployment.vault)
        self._web3 = self._endpoints.web3()
        self._ledger = InboxLedger(
            self._web3,
            deployment.vault,
            deployment.block,
            confirmations,
            is_thrifty=is_thrifty,
            hint_file=hint_file,
        )
        self.is_thrifty = is_thrifty
        self._sender = (
            Sender(self._endpoints, key, deployment.chain_id, is_sole_sender=is_sole_sender)
            if key
            else None
        )
        self._vault = artifacts.load("Vault")
        self._threads = trio.CapacityLimiter(THREADS_MAX)
        self._claimed_threads = trio.CapacityLimiter(CLAIMED_THREADS_MAX)
        self._untrusted_threads = trio.CapacityLimiter(UNTRUSTED_THREADS_MAX)
        self._reading = trio.Lock()
        self._sending = trio.Lock()
        self._nonsense = 0

    @property
    def address(self) -> bytes:
        """The 20-byte address that sends. Errors: `ReadOnlyChain`."""
        return self.sender.address

    def close(self) -> None:
        """Close the connections; calls in flight fail."""
        self._endpoints.close()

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

    async def is_stopped(self) -> bool:
        """Whether the vault was stopped: then there is no rollup block any more."""
        return bool(await self._ask("stopped()(bool)"))

    async def is_undisputed(self, function: str) -> bool:
        """Whether all endpoints say the same to a view of the vault that takes nothing."""
        question = {"to": self.deployment.vault, "data": "0x" + calldata(function).hex()}
        call = partial(self._endpoints.answers, "eth_call", [question, "latest"])
        return len(set(map(str, await self._run(call)))) == 1

    async def is_claimed(self, number: int, index: int) -> bool:
        """Whether withdrawal `index` of rollup block `number` has been paid."""
        return bool(await self._ask("is_claimed(uint256,uint256)(bool)", number, index))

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

    async def pay_out(self, number: int, payouts: Payouts) -> int:
        """Have withdrawals of rollup block `number` paid, with their fees to this chain's account;
        how many of those that were sent the vault has paid then.

        The vault is asked first: what was claimed, or would be refused, costs nothing. Payments
        are not part of the rollup block's transaction, where a receiver could burn its gas.
        Errors: those of `claim`.
        """
        withdrawals = payouts.withdrawals
        chosen = payouts.chosen & ((1 << len(withdrawals)) - 1)
        planner = PayoutPlanner(self._web3, self.sender, self.deployment, number, withdrawals)
        codes = {
            place: await self._run(partial(planner.receiver_code, place))
            for place in places_in(chosen)
        }
        first, *later = planner.groups(codes)
        paid = await self._pay_group(planner, first)
        for group in later:
            try:
                paid |= await self._pay_group(planner, group)
            except (TransactionReverted, TransactionRefused, ChainContradiction) as fault:
                log.warning("payouts_failed", number=number, code=fault.code, reason=fault.sentence)
        if paid != chosen and (unpaid := chosen & ~paid & ~await self.claimed(number)):
            places = places_in(unpaid)
            log.warning("withdrawals_unpaid", number=number, places=places, next="owners can claim")
        return paid.bit_count()

    async def _pay_group(self, planner: PayoutPlanner, codes: dict[int, bytes]) -> int:
        """Send the batches of some withdrawals; a bit for each that the vault has paid."""
        paid = 0
        for batch in await self._run(partial(planner.batches, codes)):
            paid |= await self._pay_batch(planner, batch)
        return paid

    async def _pay_batch(self, planner: PayoutPlanner, batch: Batch) -> int:
        """Send what the vault would pay of a batch; a bit for each withdrawal that it has paid."""
        payable = await self._run(partial(planner.payable, batch))
        if not payable:
            return 0
        call = await self._run(partial(planner.claim_all, Batch(payable, batch.reservoir)))
        try:
            return await self._pay(planner.number, call, payable)
        except TransactionRefused as fault:
            if not batch.reservoir:
                raise
            # The account must own the price of the whole limit, and endpoints cap that price.
            log.warning("reservoir_refused", gas=call.gas, reason=fault.sentence)
        paid = await self._pay_batch(planner, Batch(payable, 0))
        for place in places_in(payable & ~paid):
            with suppress(TransactionReverted):  # as if it had failed in the batch
                call = await self._run(partial(planner.claim, place))
                paid |= await self._pay(planner.number, call, 1 << place)
        return paid

    async def _pay(self, number: int, call: Call, wanted: int) -> int:
        """Send payments; the bits of `wanted` that the vault counts as paid after their block."""
        receipt = await self._transact(self.deployment.vault_bytes, call.data, gas=call.gas)
        paid = wanted & int(await self._ask(CLAIMED, number, at=hex(receipt.block)))
        if paid:
            tx, count = "0x" + receipt.tx.hex(), paid.bit_count()
            log.info("withdrawals_paid", number=number, count=count, tx=tx, gas=receipt.gas)
        return paid

    async def claimed(self, number: int) -> int:
        """A bit for each withdrawal of rollup block `number` that was paid, from the lowest."""
        return int(await self._ask(CLAIMED, number))

    async def claimed_of(self, numbers: Collection[int]) -> dict[int, int]:
        """`claimed` of many rollup blocks, by number, in threads of its own."""
        call = partial(read_claimed, self._web3, self.deployment.vault, numbers)
        return await self._run(call, threads=self._claimed_threads)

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

    # inside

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
        writer = self.sender
        async with self._sending:
            # Whatever it takes: to leave it halfway would be not to know whether it was sent.
            sent = await self._run(partial(writer.submit, to, data, value, gas), math.inf)
        return await writer.outcome(sent, self._run, self._sending)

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
