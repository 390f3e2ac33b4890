"""Pays from a wallet on an EVM chain, at most once.

All versions of a transfer have one nonce, so the chain takes one at most. A transfer gets another
nonce only if a final block has used the first one for something else.
"""

from collections.abc import Callable, Sequence
from enum import Enum, auto
from functools import partial
from typing import NamedTuple

import trio

from outcry.client.evm.rpc import Rpc, integer
from outcry.client.faults import Reverted
from outcry.client.wallet import Wallet
from outcry.evm.sending import Fields, Transaction, fields_of, outbid, replacement_fee, sign_fields
from outcry.features.crosschain.client.chains.base import ChainSettings, check_funds
from outcry.features.crosschain.client.chains.evm_endpoints import (
    EvmEndpoints,
    EvmTransfer,
    read_balance,
    read_nonce,
)
from outcry.primitives.evm.anchors import keccak

NONCE_HELD_S = 30.0  # after it was sent: not all endpoints count pending transactions


class _Stage(Enum):
    UNSIGNED = auto()  # or its nonce is lost for good
    PENDING = auto()
    DISPLACED = auto()  # its nonce is used, but a reorganisation could free it
    REVERTED = auto()
    MINED = auto()


class SignedTransfer(NamedTuple):
    """The newest version of a transfer, and the hashes of all its versions."""

    raw: bytes
    hashes: list[bytes]


class EvmPayer:
    """The wallet's transfers on one chain, and their nonces."""

    def __init__(self, settings: ChainSettings, endpoints: EvmEndpoints, wallet: Wallet) -> None:
        self._settings, self._endpoints, self._wallet = settings, endpoints, wallet
        self._lock = trio.Lock()
        self._held_until: dict[int, float] = {}  # by nonce

    async def pay(
        self,
        transfers: Sequence[EvmTransfer],
        signed: Sequence[bytes],
        keep: Callable[[bytes], None],
    ) -> None:
        """Send a transfer of the coin, of a token, or both in order, as `OtherChain.pay` says.

        Nothing is sent unless all would succeed. Errors: `ChainFundsShort`, `Reverted`.
        """
        versions = {one: _versions(one, signed) for one in transfers}
        stages = {one: await self._stage(one, versions[one]) for one in transfers}
        if _Stage.REVERTED in stages.values():
            raise Reverted("the payment", "")
        unmined = [one for one in transfers if stages[one] is not _Stage.MINED]
        if not unmined or _Stage.DISPLACED in stages.values():
            return
        prices = await self._endpoints.prices()
        gas: dict[EvmTransfer, int] = {}
        for one in unmined:
            if stages[one] is _Stage.UNSIGNED:
                await self._require(one.asset, one.units)
                gas[one] = await self._endpoints.transfer_gas(self._wallet.address, one)
        if gas:
            coin = sum(one.units for one in gas if not one.asset)
            await self._require("", coin + sum(map(prices.cost, gas.values())))
        async with self._lock:
            for one in unmined:
                transaction = new_transaction(self._endpoints, self._wallet.evm.secret, keep)
                if one in gas:
                    numbers = {"nonce": await self.free_nonce(), "gas": gas[one]}
                    is_sent = await transaction.send(one.fields() | numbers | prices.fields())
                else:
                    transaction.recorded = versions[one]
                    is_sent = await transaction.resend(partial(_raised_fees, prices.fields()))
                if not is_sent:
                    return
                nonce = fields_of(transaction.versions.raw)["nonce"]
                self._held_until[nonce] = trio.current_time() + NONCE_HELD_S

    async def free_nonce(self) -> int:
        """The next nonce. No endpoint can raise it: behind a gap, a payment could be mined late."""
        address, endpoints = self._wallet.address, self._endpoints
        mined = await endpoints.agreed("your nonce", lambda rpc: read_nonce(rpc, address))
        pending = await endpoints.each(lambda rpc: read_nonce(rpc, address, "pending"))
        nonce, now = max(mined, min(pending)), trio.current_time()
        self._held_until = {one: until for one, until in self._held_until.items() if until > now}
        while nonce in self._held_until:
            nonce += 1
        return nonce

    async def _stage(self, transfer: EvmTransfer, versions: SignedTransfer | None) -> _Stage:
        """What has become of a transfer. If endpoints differ, it counts as pending."""
        if versions is None:
            return _Stage.UNSIGNED
        address, nonce = self._wallet.address, fields_of(versions.raw)["nonce"]

        async def ask(rpc: Rpc) -> _Stage:
            if await read_nonce(rpc, address) <= nonce:
                return _Stage.PENDING
            for tx in versions.hashes:
                receipt = await rpc.call("eth_getTransactionReceipt", "0x" + tx.hex())
                if isinstance(receipt, dict):
                    return _Stage.MINED if integer(receipt.get("status")) else _Stage.REVERTED
            final = await self._endpoints.final_block(rpc)
            if await read_nonce(rpc, address, final) <= nonce:
                return _Stage.DISPLACED
            # Endpoints lose receipts, and another program may have sent it with a higher fee.
            has_arrived = await read_balance(rpc, transfer.to, transfer.asset, final)
            return _Stage.MINED if has_arrived else _Stage.UNSIGNED

        stages = set(await self._endpoints.each(ask))
        return stages.pop() if len(stages) == 1 else _Stage.PENDING

    async def _require(self, asset: str, units: int) -> None:
        address = self._wallet.address
        held = max(await self._endpoints.each(lambda rpc: read_balance(rpc, address, asset)))
        check_funds(self._settings, address, asset, held, units)


def new_transaction(
    endpoints: EvmEndpoints, key: bytes, keep: Callable[[bytes], None]
) -> Transaction[SignedTransfer]:
    """Begin a transaction that `key` signs, `keep` records, and all endpoints receive."""

    async def sign(fields: Fields) -> bytes:
        return await sign_fields(key, fields | {"chainId": endpoints.chain_id})

    def record(earlier: SignedTransfer | None, raw: bytes) -> SignedTransfer:
        keep(raw)
        return SignedTransfer(raw, [*(earlier.hashes if earlier else ()), keccak(raw)])

    return Transaction(sign, record, lambda versions: endpoints.send(versions.raw))


def _versions(transfer: EvmTransfer, signed: Sequence[bytes]) -> SignedTransfer | None:
    """Those of a payment's transactions that make this transfer: only a token's have data."""
    own = [raw for raw in signed if (fields_of(raw)["data"] != "0x") == bool(transfer.asset)]
    return SignedTransfer(own[-1], [keccak(raw) for raw in own]) if own else None


async def _raised_fees(fees: dict[str, int], newest: Fields) -> Fields:
    """Return the fees of a replacement if the present `fees` justify one; otherwise nothing."""
    if not fees.keys() <= newest.keys():
        return {}
    has_risen = any(fee >= replacement_fee(newest[name]) for name, fee in fees.items())
    return outbid(newest, fees) if has_risen else {}
