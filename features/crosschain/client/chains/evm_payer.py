"""Pays from a wallet on an EVM chain, at most once.

All versions of a transfer have one nonce, so the chain takes one at most. A transfer gets another
nonce only if a final block has used the first one for something else.
"""

from collections.abc import Callable, Sequence
from enum import Enum, auto
from typing import Any, NamedTuple

import trio

from outcry.client.evm.rpc import Rpc, integer
from outcry.client.evm.sending import SIGNED_ITEMS_MAX
from outcry.client.faults import Reverted
from outcry.client.wallet import Wallet
from outcry.evm.sending import FEE, REPLACEMENT_PERCENT, TIP, outbid
from outcry.features.crosschain.client.chains.base import ChainSettings, check_funds
from outcry.features.crosschain.client.chains.evm_endpoints import (
    EvmEndpoints,
    EvmTransfer,
    read_balance,
    read_nonce,
)
from outcry.primitives.evm.anchors import keccak

NONCE_HELD_S = 30.0  # after it was sent: not all endpoints count pending transactions

_LEGACY = ("nonce", "gasPrice", "gas", "to", "value", "data")
_TYPE_2 = ("chainId", "nonce", TIP, FEE, "gas", "to", "value", "data")


class _Stage(Enum):
    UNSIGNED = auto()  # or its nonce is lost for good
    PENDING = auto()
    DISPLACED = auto()  # its nonce is used, but a reorganisation could free it
    REVERTED = auto()
    MINED = auto()


class _Version(NamedTuple):
    raw: bytes
    numbers: dict[str, int]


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
                if one in gas:
                    fields = {"nonce": await self.free_nonce(), "gas": gas[one]} | prices.fields()
                    version = await self._sign(one, fields, keep)
                elif fields := _replacement(versions[one], prices.fields()):
                    version = await self._sign(one, fields, keep)
                else:
                    version = versions[one][-1]
                if not await self._endpoints.send(version.raw):
                    return
                self._held_until[version.numbers["nonce"]] = trio.current_time() + NONCE_HELD_S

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

    async def _stage(self, transfer: EvmTransfer, versions: list[_Version]) -> _Stage:
        """What has become of a transfer. If endpoints differ, it counts as pending."""
        if not versions:
            return _Stage.UNSIGNED
        address, nonce = self._wallet.address, versions[-1].numbers["nonce"]

        async def ask(rpc: Rpc) -> _Stage:
            if await read_nonce(rpc, address) <= nonce:
                return _Stage.PENDING
            for raw, _ in versions:
                receipt = await rpc.call("eth_getTransactionReceipt", "0x" + keccak(raw).hex())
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

    async def _sign(
        self, transfer: EvmTransfer, numbers: dict[str, int], keep: Callable[[bytes], None]
    ) -> _Version:
        fields = transfer.fields() | numbers | {"chainId": self._endpoints.chain_id}
        keep(raw := await sign_fields(self._wallet.evm.secret, fields))
        return _Version(raw, numbers)


async def sign_fields(key: bytes, fields: dict[str, Any]) -> bytes:
    """Sign a transaction in a thread, because the library takes half a second to import."""

    def sign() -> bytes:
        from eth_account import Account

        return bytes(Account.sign_transaction(fields, key).raw_transaction)

    return await trio.to_thread.run_sync(sign)


def _versions(transfer: EvmTransfer, signed: Sequence[bytes]) -> list[_Version]:
    """Those of a payment's transactions that make this transfer: only a token's have data."""
    import rlp  # type: ignore[import-untyped]

    versions = []
    for raw in signed:
        names, body = (_TYPE_2, raw[1:]) if raw[0] == 2 else (_LEGACY, raw)
        values = zip(names, rlp.decode(body), strict=False)
        versions.append(_Version(raw, {name: int.from_bytes(value) for name, value in values}))
    return [one for one in versions if bool(one.numbers["data"]) == bool(transfer.asset)]


def _replacement(versions: list[_Version], fees: dict[str, int]) -> dict[str, int]:
    """The nonce, gas and fees of a further version, if fees have risen; otherwise nothing."""
    last = versions[-1].numbers
    if len(versions) >= SIGNED_ITEMS_MAX or not fees.keys() <= last.keys():
        return {}
    if all(100 * fee <= REPLACEMENT_PERCENT * last[name] for name, fee in fees.items()):
        return {}
    return {"nonce": last["nonce"], "gas": last["gas"]} | outbid(last, fees)
