"""The EVM chain as a trader needs it: balances, deposits into the vault, claims out of it.

    async with Chain.connect(["http://127.0.0.1:8545"], wallet, genesis) as chain:
        receipt = await chain.deposit(token=0, units=5_000_000)

JSON-RPC over httpx and transactions signed here: a trader's program needs no web3. A transaction is
carried out once, whatever endpoints say: `client.evm.sending` has the rules.
"""

import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

import trio

from outcry.client.evm.logs import newest_log
from outcry.client.evm.network_pin import Naming, NetworkPin
from outcry.client.evm.rpc import Rpc, integer
from outcry.client.evm.sending import Done, Sending
from outcry.client.faults import ChainRefused, ClientFault, NodeMisbehaved, Reverted, Unmined
from outcry.client.logs import get_logger
from outcry.client.pending import PendingTransaction
from outcry.client.transport.polling import poll
from outcry.client.wallet import Wallet
from outcry.evm.payability import try_payment
from outcry.evm.sending import RECEIPT_DEADLINE_S, fields_of
from outcry.evm.steps import run_steps_async
from outcry.exchange.types.network import NetworkGenesis, TokenContract
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import arguments_in, calldata
from outcry.primitives.evm.eip712 import TypedMessage
from outcry.primitives.secp256k1 import checksum_address

log = get_logger(__name__)

APPROVED_S = 15.0  # an endpoint that has not seen an approval by then is believed

COIN = bytes(20)  # stands for the chain's own coin where a token's contract is named

# A token's contract has reverted, has burnt all gas, or is gone.
BROKEN_TOKEN_FAULTS = Reverted, ChainRefused, NodeMisbehaved

APPROVE = "approve(address,uint256)"
ALLOWANCE = "allowance(address,address)"
BALANCE_OF = "balanceOf(address)"
DEPOSIT = "deposit(uint256,uint256,address)"
CLAIM = "claim(uint256,uint256,address,uint256,uint256,uint256,bytes32[])"
IS_CLAIMED = "is_claimed(uint256,uint256)"
ACT = "act(bytes)"
ACCUMULATOR_AT = "accumulator_at(uint256)"
DEPOSIT_WITH_PERMIT = "deposit_with_permit(uint256,uint256,address,uint256,uint8,bytes32,bytes32)"
NONCES = "nonces(address)"
DOMAIN_SEPARATOR = "DOMAIN_SEPARATOR()"
SPEND = "permit(address,address,uint256,uint256,uint8,bytes32,bytes32)"
PERMIT = TypedMessage(
    "Permit",
    (
        ("address", "owner"),
        ("address", "spender"),
        ("uint256", "value"),
        ("uint256", "nonce"),
        ("uint256", "deadline"),
    ),
)
PERMIT_S = 3_600  # how long a deposit may wait for its block

_ENTRY_TOPIC = "0x" + keccak(b"Entry(uint256,uint256,address,uint256,uint256,bytes32,bytes)").hex()
_WITHDRAWN_TOPIC = (
    "0x" + keccak(b"Withdrawn(uint256,uint256,address,uint256,uint256,uint256)").hex()
)


@dataclass(frozen=True, slots=True)
class Mined:
    """A successful transaction, with its hash, block number and gas used.

    `entry` is the zero-based index of the deposit or request that it added to the vault's inbox.
    `envelope` is the exchange's id for a request, and is empty otherwise. `begun_ms` is a Unix time
    in milliseconds, set only if an earlier call sent the transaction without learning its outcome,
    so that this call sent nothing.
    """

    tx: bytes
    block: int
    gas: int
    entry: int | None = None
    begun_ms: int | None = None
    envelope: bytes = b""


@dataclass(frozen=True, slots=True)
class ChainStatistics:
    """Counts of RPC calls and transactions since the chain was connected."""

    calls: int
    failed: int
    transactions: int


@dataclass(frozen=True)
class MinedRequest:
    """A request in the vault's inbox. Its encoded `actions` are those of the call that began it."""

    mined: Mined
    actions: bytes
    record: PendingTransaction


class Chain:
    """A wallet's connection to the EVM chain that holds the network's vault.

    Every method raises `ChainUnreachable` if no endpoint responds, and `ChainRefused` if the
    endpoints reject the request. Tokens are identified by id, not by symbol. Amounts are in the
    exchange's units, unless a method says otherwise. Those that send something to the vault or
    approve it raise `NetworkUnnamed` unless the wallet has pinned the network, or can do so.
    """

    def __init__(self, rpc: Rpc, wallet: Wallet, genesis: NetworkGenesis) -> None:
        self._rpc = rpc
        self._wallet = wallet
        self._genesis = genesis
        self._contracts = dict(enumerate(genesis.contracts))  # a trader adds later tokens
        self._check_token: Callable[[int], Awaitable[None]] | None = None  # and confirms them
        self._network = genesis.network_id().hex()
        self._pin = NetworkPin(wallet, genesis, rpc.urls)
        self._sending = Sending(rpc, wallet, genesis.exchange.chain_id)
        self._depositing = trio.Lock()

    @classmethod
    @asynccontextmanager
    async def connect(
        cls,
        endpoints: Sequence[str],
        wallet: Wallet,
        genesis: NetworkGenesis,
        *,
        network: bytes | None = None,
    ) -> AsyncIterator["Chain"]:
        """Connect, and check that the endpoints serve the network's chain.

        `network` is as in `Trader.connect`. Errors: `WrongChain`, `NetworkMismatch`.
        """
        rpc = Rpc(endpoints, genesis.exchange.chain_id)
        try:
            chain = cls(rpc, wallet, genesis)
            if network is not None:
                await chain._pin.check(None, Naming(network))
            await chain.block_number()
            yield chain
        finally:
            with trio.CancelScope(shield=True):
                await rpc.aclose()

    def statistics(self) -> ChainStatistics:
        """Return the number of RPC calls, failed calls and sent transactions so far."""
        return ChainStatistics(self._rpc.calls, self._rpc.failed, self._sending.sent)

    async def block_number(self) -> int:
        """Return the number of the latest block."""
        return await self._quantity("eth_blockNumber")

    async def balance(self) -> int:
        """Return the wallet's balance of the chain's native coin, in wei."""
        return await self._quantity("eth_getBalance", self._wallet.address, "latest")

    async def token_balance(self, token: int) -> int:
        """Return the wallet's on-chain balance of a token, in the token's smallest unit."""
        contract = self._contracts[token].address
        if contract == COIN:
            return await self.balance()
        return await self._view(contract, BALANCE_OF, self._wallet.address)

    async def can_pay_out(self, token: int, units: int, receiver: bytes) -> bool:
        """Return whether a token's contract would let the vault pay `receiver`, by a simulation."""

        async def call(question: dict[str, str]) -> str | None:
            try:
                return str(await self._rpc.call("eth_call", question, "latest"))
            except Reverted:
                return None

        contract, vault = self._contracts[token], self._genesis.vault
        if contract.address == COIN:
            return True
        steps = try_payment(contract.address, vault, [receiver], units * contract.scale)
        return not (await run_steps_async(steps, call)).is_frozen

    async def approve(self, token: int, units: int) -> Mined:
        """Approve the vault to spend `units` of a token. `deposit` does this for you if needed."""
        await self._pin.require()
        contract = await self._confirmed_contract(token)
        vault = checksum_address(self._genesis.vault)
        data = calldata(APPROVE, vault, units * contract.scale)
        try:
            return await self.send(contract.address, data, "approve")
        except Reverted:
            if not units or not await self._allowed(contract.address):
                raise
        # Some tokens, such as USDT, change an approval to nothing else than zero.
        await self.send(contract.address, calldata(APPROVE, vault, 0), "approve")
        return await self.send(contract.address, data, "approve")

    async def deposit(
        self,
        token: int,
        units: int,
        account: bytes | None = None,
        *,
        another: bool = False,
        until_credited: bool = False,
    ) -> Mined:
        """Deposit `units` of a token for `account`, by default the wallet's; see
        `Trader.deposit`.
        """
        await self._pin.require()
        contract = await self._confirmed_contract(token)
        given = token, units, checksum_address(account or self._wallet.account)
        wanted = self._wanted("deposit", *given)
        async with self._depositing:  # what the vault may take is for one deposit
            done = None if another else await self._sending.earlier(wanted)
            if done is None:
                data, wei = await self._deposit_call(contract, given)
                call = self._call(self._genesis.vault, data, wei)
                done = await self._carry_out(call, "deposit", wanted, another=another)
        if until_credited:
            self._sending.release(done)
        else:
            self._sending.end(done)
        return self._mined(done)

    async def _confirmed_contract(self, token: int) -> TokenContract:
        if self._check_token is not None:
            await self._check_token(token)
        return self._contracts[token]

    async def entry_now(self, mined: Mined) -> int | None:
        """Return the current index of a deposit or request in the vault's inbox.

        Returns None if a chain reorganization has removed its block.
        """
        receipts = await self._rpc.call_each("eth_getTransactionReceipt", "0x" + mined.tx.hex())
        if not receipts:
            return mined.entry
        found = [one for one in receipts if isinstance(one, dict)]
        return self._entry_in(found[0]) if found else None

    def has_begun(self, token: int, units: int, account: bytes) -> bool:
        """Return whether an earlier call sent the same deposit without learning its outcome."""
        given = token, units, checksum_address(account)
        return self._wallet.notes.has(self._wanted("deposit", *given))

    async def _deposit_call(
        self, contract: TokenContract, given: tuple[int, int, str]
    ) -> tuple[bytes, int]:
        """The call of the vault that deposits, and how much of the coin to send with it.

        If the vault may take too little, the wallet signs a permit that goes with the deposit. For
        a token without permits, an approval is sent first, in a transaction of its own.
        """
        token, units, _ = given
        amount, data = units * contract.scale, calldata(DEPOSIT, *given)
        if contract.address == COIN:
            return data, amount
        if await self._allowed(contract.address) >= amount:
            return data, 0
        permit = await self._permit(contract.address, amount)
        if permit is not None:
            return calldata(DEPOSIT_WITH_PERMIT, *given, *permit), 0
        await self.approve(token, units)
        if await poll(partial(self._is_allowed, contract.address, amount), APPROVED_S) is None:
            log.warning("approval_not_seen", token=token)  # the deposit will say what is wrong
        return data, 0

    async def _permit(self, contract: bytes, amount: int) -> tuple[int, int, bytes, bytes] | None:
        """The wallet's signature that lets the vault take `amount` (ERC-2612): until when, v, r, s.

        None for a token that does not know permits, or another kind of them.
        """
        owner = self._wallet.account
        try:
            nonce = await self._view(contract, NONCES, self._wallet.address)
            separator = await self._view(contract, DOMAIN_SEPARATOR)
            block = await self._rpc.call("eth_getBlockByNumber", "latest", False)
            time_s = integer(block.get("timestamp") if isinstance(block, dict) else None)
        except (Reverted, ChainRefused, NodeMisbehaved):
            return None
        expires_s = max(time_s, int(time.time())) + PERMIT_S  # an idle chain's last block is old
        fields = owner, self._genesis.vault, amount, nonce, expires_s
        signature = self._wallet.evm.sign(PERMIT.digest(separator.to_bytes(32, "big"), *fields))
        permit = expires_s, signature[64], signature[:32], signature[32:64]
        vault = checksum_address(self._genesis.vault)
        data = calldata(SPEND, self._wallet.address, vault, amount, *permit)
        try:
            call = {"to": checksum_address(contract), "data": "0x" + data.hex()}
            await self._rpc.call("eth_call", call, "latest")
        except (Reverted, ChainRefused):
            return None
        return permit

    async def act(self, actions: bytes) -> Mined:
        """Send encoded actions for the wallet to the vault; see `Trader.insist`."""
        request = await self._request(actions)
        self._wallet.notes.settle(request.record)
        return request.mined

    async def _request(self, actions: bytes, wanted: str = "") -> MinedRequest:
        """`act`, whose caller ends or releases the record. `wanted` identifies a repetition, in
        place of the actions."""
        await self._pin.require()
        data = calldata(ACT, actions)
        done = await self._sent_once(self._genesis.vault, data, "request", wanted=wanted)
        try:
            mined = self._mined(done)
            if mined.entry is None:
                raise NodeMisbehaved("the EVM endpoint", "a receipt without the request")
            mined = replace(mined, envelope=await self.accumulator(mined.entry))
        except BaseException:
            self._sending.release(done)  # a repeated call asks again, and sends nothing
            raise
        (sent,) = arguments_in(ACT, bytes.fromhex(fields_of(done.raw)["data"][2:]))
        return MinedRequest(mined, sent, done.note)

    async def accumulator(self, entry: int) -> bytes:
        """Return the running hash of the vault's inbox after the given entry.

        The exchange uses this hash as the id of a request.
        """
        found = await self._view(self._genesis.vault, ACCUMULATOR_AT, entry + 1)
        return found.to_bytes(32, "big")

    async def _allowed(self, contract: bytes) -> int:
        """How much of the wallet's tokens the vault may take."""
        vault = checksum_address(self._genesis.vault)
        return await self._view(contract, ALLOWANCE, self._wallet.address, vault)

    async def _is_allowed(self, contract: bytes, amount: int) -> bool | None:
        return await self._allowed(contract) >= amount or None

    async def claim(
        self,
        number: int,
        index: int,
        account: bytes,
        token: int,
        units: int,
        fee: int,
        proof: Sequence[bytes],
    ) -> Mined:
        """Claim the withdrawal at `index` in rollup block `number` from the vault.

        Anyone can send the claim, and the sender earns `fee`. `proof` is the Merkle proof: the
        sibling hashes from the leaf upwards.
        """
        await self._pin.require()
        paid = checksum_address(account), token, units, fee
        data = calldata(CLAIM, number, index, *paid, list(proof))
        return await self.send(self._genesis.vault, data, "claim")

    async def is_claimed(self, number: int, index: int) -> bool:
        """Return whether the vault has paid a withdrawal."""
        return await self._view(self._genesis.vault, IS_CLAIMED, number, index) == 1

    async def has_stopped(self) -> bool:
        """Return whether the vault has stopped for good."""
        return await self._view(self._genesis.vault, "stopped()") == 1

    async def is_exited(self, index: int, token: int) -> bool:
        """Return whether an emergency exit has paid a token of the account with this `index`."""
        question = "is_exited(uint256,uint256)", index, token
        return await self._view(self._genesis.vault, *question) == 1

    async def payment(self, number: int, index: int) -> Mined | None:
        """Return the transaction that paid a withdrawal, or None if there is none.

        Errors: `ChainRefused` if the endpoints do not keep logs, or if the search takes more than a
        minute.
        """
        topics = [_WITHDRAWN_TOPIC, f"0x{number:064x}", f"0x{index:064x}"]
        where = {"address": checksum_address(self._genesis.vault), "topics": topics}
        last = await self.block_number()
        found = await newest_log(self._rpc, where, self._genesis.vault_block, last)
        if found is None:
            return None
        return await self.wait_mined(bytes.fromhex(found["transactionHash"][2:]))

    async def send(self, to: bytes, data: bytes, what: str, wei: int = 0) -> Mined:
        """Send a transaction with a value of `wei`, and wait until it is mined.

        This call is safe to retry. `what` describes the transaction in error messages.
        """
        done = await self._sent_once(to, data, what, wei)
        self._sending.end(done)
        return self._mined(done)

    async def _sent_once(
        self, to: bytes, data: bytes, what: str, wei: int = 0, wanted: str = ""
    ) -> Done:
        """The same; the caller ends or releases its note."""
        wanted = wanted or self._wanted(what, to.hex(), keccak(data).hex(), wei)
        done = await self._sending.earlier(wanted)
        return done or await self._carry_out(self._call(to, data, wei), what, wanted)

    async def wait_mined(
        self, tx: bytes, what: str = "transaction", call: dict[str, Any] | None = None
    ) -> Mined:
        """Wait for a transaction's receipt.

        If you pass `call`, in the format of `eth_call`, the error for a reverted transaction
        includes the revert reason.
        """

        async def ask() -> Mined | None:
            found = await self._sending.receipt(tx)
            if found is None:
                return None
            if integer(found.get("status")) != 1:
                raise Reverted(what, await self._reason(call, found) if call else "")
            return self._parse_receipt(tx, found)

        mined = await poll(ask, RECEIPT_DEADLINE_S)
        if mined is None:
            raise Unmined(tx, RECEIPT_DEADLINE_S)
        return mined

    def _wanted(self, *what: object) -> str:
        """A text that tells one purpose of the wallet on this chain from all others."""
        return " ".join(map(str, (self._network, self._wallet.address, *what)))

    def _call(self, to: bytes, data: bytes, wei: int) -> dict[str, Any]:
        return {
            "from": self._wallet.address,
            "to": checksum_address(to),
            "data": "0x" + data.hex(),
            "value": hex(wei),
        }

    async def _carry_out(
        self, call: dict[str, Any], what: str, wanted: str, *, another: bool = False
    ) -> Done:
        """Send it, and see that it did what it was to do. Errors: as `send`."""
        try:
            done = await self._sending.send(call, wanted, another=another)
        except Reverted as fault:
            raise Reverted(what, fault.reason) from None
        if done.is_success:
            return done
        self._sending.end(done)
        raise Reverted(what, await self._reason(call, done.receipt))

    async def _reason(self, call: dict[str, Any], found: dict[str, Any]) -> str:
        """Why a contract refused what was mined; empty where no endpoint can tell."""
        try:
            await self._rpc.call("eth_call", call, found["blockNumber"])
        except Reverted as fault:
            return fault.reason
        except ClientFault as fault:
            log.info("revert_reason_unknown", fault=fault.sentence)
        return ""

    def _mined(self, done: Done) -> Mined:
        return replace(self._parse_receipt(done.tx, done.receipt), begun_ms=done.begun_ms)

    def _parse_receipt(self, tx: bytes, found: dict[str, Any]) -> Mined:
        """The result in a receipt."""
        block, gas = integer(found.get("blockNumber")), integer(found.get("gasUsed"))
        return Mined(tx, block, gas, self._entry_in(found))

    def _entry_in(self, found: dict[str, Any]) -> int | None:
        """The number of the entry that a transaction made in the vault's inbox, if it did."""
        vault = "0x" + self._genesis.vault.hex()
        for entry in found.get("logs") or []:
            topics = entry.get("topics") or []
            if str(entry.get("address")).lower() == vault and topics[:1] == [_ENTRY_TOPIC]:
                return integer(topics[1])
        return None

    async def _view(self, contract: bytes, signature: str, *arguments: Any) -> int:
        call = {
            "to": checksum_address(contract),
            "data": "0x" + calldata(signature, *arguments).hex(),
        }
        return integer(await self._rpc.call("eth_call", call, "latest"))

    async def _quantity(self, method: str, *params: Any) -> int:
        return integer(await self._rpc.call(method, *params))
