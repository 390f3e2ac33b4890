"""Any EVM chain as the other chain of a swap, with its coin and ERC-20 tokens.

A receiver that refuses the coin, or that a token has frozen, is refused before the lock. That check
simulates a transfer of a wei or of no tokens, so it misses rules that depend on the amount. The
data fees of the OP Stack and of Arbitrum are included, and their unused margin stays at the joint
address. A chain with other surcharges refuses to sweep the coin.
"""

from collections.abc import Awaitable, Callable, Sequence
from typing import NamedTuple

import msgspec
import trio

from outcry.client.evm.rpc import Rpc, integer
from outcry.client.faults import InvalidKey, Reverted
from outcry.client.wallet import Wallet, parse_address
from outcry.evm import sending
from outcry.features.crosschain.client.chains.base import (
    AssetAmount,
    ChainSettings,
    OtherChain,
    find_asset,
)
from outcry.features.crosschain.client.chains.evm_endpoints import (
    EvmEndpoints,
    EvmTransfer,
    read_balance,
    read_nonce,
    read_number,
)
from outcry.features.crosschain.client.chains.evm_payer import EvmPayer, new_transaction
from outcry.features.crosschain.client.chains.faults import (
    AssetNotListed,
    ChainFundsShort,
    InvalidChainSettings,
    ReceiverUnusable,
    SweepPending,
)
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import selector
from outcry.primitives.evm.gas import probe
from outcry.primitives.secp256k1 import ADDRESS_BYTES, EvmKey, checksum_address, point_address

POLL_S_MAX = 0.5  # while a sweep waits for a block
JOINT_SENT_ITEMS_MAX = 2  # after more transactions, a joint address gets no gas from the wallet

_RESERVED_BELOW = 1 << 16  # the zero address, precompiles and 0x...dEaD
_STRANGER = checksum_address(keccak(b"outcry")[:ADDRESS_BYTES])  # receives simulated transfers
_ZERO = checksum_address(bytes(ADDRESS_BYTES))  # has some of the coin on most chains
_TRANSFER = keccak(b"Transfer(address,address,uint256)")


class _Holdings(NamedTuple):
    nonce: int
    coin: int
    units: int


class _Log(msgspec.Struct):
    address: str
    topics: list[str]
    data: str


class _Receipt(msgspec.Struct):
    logs: list[_Log]


class EvmChain(OtherChain):
    """An EVM chain, on which the wallet has the same address as in the exchange."""

    def __init__(self, settings: ChainSettings, wallet: Wallet) -> None:
        self.settings, self.address = settings, wallet.address
        self._endpoints = EvmEndpoints(settings)
        self._payer = EvmPayer(settings, self._endpoints, wallet)
        self._verified = {""}

    def parse_address(self, text: str) -> str:
        address = checksum_address(parse_address(text))
        is_token = any(asset.address == address for asset in self.settings.assets)
        if is_token or int(address, 16) < _RESERVED_BELOW:
            raise InvalidKey(f"money that is paid to {address} is lost; name a wallet's address")
        return address

    def address_of(self, point: bytes) -> str:
        return checksum_address(point_address(point))

    def prove_address(self, lock_id: bytes) -> bytes:  # noqa: ARG002
        return b""  # the same key signs the request

    def is_proven(self, address: str, trader: bytes, lock_id: bytes, proof: bytes) -> bool:  # noqa: ARG002
        return address == checksum_address(trader)

    async def balance(self, address: str, asset: str, *, final: bool = False) -> int:
        async def ask(rpc: Rpc) -> int:
            block = await self._endpoints.final_block(rpc) if final else "latest"
            units = await read_balance(rpc, address, asset, block)
            if final and asset and units and (held := await read_balance(rpc, address, asset)):
                try:
                    await EvmTransfer(asset, _STRANGER, held).simulate(rpc, address)
                except Reverted:
                    return 0  # frozen
            return units

        address = checksum_address(parse_address(address))
        await self._verify(asset)
        return min(await self._endpoints.each(ask))

    async def highest_balance(self, address: str, asset: str) -> int:
        owner = checksum_address(parse_address(address))
        await self._verify(asset)
        return max(await self._endpoints.each(lambda rpc: read_balance(rpc, owner, asset)))

    async def transfer_cost(self, asset: str) -> int:
        # Only a holder's transfer of a token can be estimated. The probe takes more than USDC's.
        await self._verify(asset)
        call = {"data": "0x" + probe(data=2 * _TRANSFER).hex()} if asset else {"to": _STRANGER}
        gas = await self._endpoints.gas(call | {"from": self.address})
        return (await self._endpoints.prices()).cost(gas)

    async def check_endpoints(self) -> None:
        await self._endpoints.check_final_state(self.address)

    async def check_receiver(self, address: str, asset: str) -> None:
        address, name = self.parse_address(address), self.settings.name
        await self._verify(asset)
        if not asset:
            if not await self._succeeds(lambda rpc: self._offer_coin(rpc, address)):
                coin = self.settings.assets[0].symbol
                raise ReceiverUnusable(f"{address} does not accept {coin} on {name}")
        elif not await self._can_use(address, asset) and await self._can_use(_STRANGER, asset):
            symbol = find_asset(self.settings, asset).symbol
            raise ReceiverUnusable(f"{symbol} has frozen {address} on {name}")

    async def pay(
        self, to: str, amount: AssetAmount, signed: Sequence[bytes], keep: Callable[[bytes], None]
    ) -> None:
        to, (asset, units, gas) = self.parse_address(to), amount
        await self._verify(asset)
        parts = {"": gas, asset: units} if asset else {"": gas + units}
        transfers = [EvmTransfer(one, to, part) for one, part in parts.items() if part]
        await self._payer.pay(transfers, signed, keep)

    async def sweep(self, key: bytes, asset: str, to: str) -> int:
        joint, to = EvmKey(key), self.parse_address(to)
        await self._verify(asset)
        units = await self._move_all(joint, asset, to)
        if asset:
            try:
                await self._move_all(joint, "", to)
            except Reverted:  # a contract that takes only tokens
                await self._move_all(joint, "", self.address)
        return units

    async def aclose(self) -> None:
        await self._endpoints.aclose()

    async def _verify(self, asset: str) -> None:
        """Check once that a token is listed with its contract's decimals."""
        if asset in self._verified:
            return
        listed, name = find_asset(self.settings, asset), self.settings.name
        if listed.address != asset:
            raise AssetNotListed(f"{asset} is a symbol; give the asset's address")
        decimals = await self._endpoints.agreed(
            f"the decimals of {listed.symbol}",
            lambda rpc: read_number(rpc, asset, selector("decimals()")),
        )
        if decimals is None:
            raise InvalidChainSettings(f"{name} has no token {listed.symbol} at {asset}")
        if decimals != listed.decimals:
            raise InvalidChainSettings(
                f"{listed.symbol} has {decimals} decimals on {name}, not {listed.decimals}"
            )
        self._verified.add(asset)

    async def _offer_coin(self, rpc: Rpc, to: str) -> None:
        """Simulate a transfer of 1 wei, or of none if no sender is found that has one."""
        for sender in self.address, _ZERO:
            if units := min(1, await read_balance(rpc, sender, "")):
                break
        await EvmTransfer("", to, units).simulate(rpc, sender)

    async def _can_use(self, address: str, asset: str) -> bool:
        """Whether an address can get and send 0 of a token. USDT freezes only the sending."""

        async def simulate(rpc: Rpc) -> None:
            await EvmTransfer(asset, address, 0).simulate(rpc, _STRANGER)
            await EvmTransfer(asset, _STRANGER, 0).simulate(rpc, address)

        return await self._succeeds(simulate)

    async def _succeeds(self, simulate: Callable[[Rpc], Awaitable[None]]) -> bool:
        try:
            await self._endpoints.each(simulate)
        except Reverted:
            return False
        return True

    async def _move_all(self, joint: EvmKey, asset: str, to: str) -> int:
        """Move one asset, and return the units that arrived.

        A legacy transaction leaves no refund behind, and replaces a stuck one if fees have risen.
        """
        address, endpoints = checksum_address(joint.address), self._endpoints
        held = await self._holdings(address, asset)
        if not held.units:
            return 0
        gas = await endpoints.transfer_gas(address, EvmTransfer(asset, to, held.units))
        prices = await endpoints.prices()
        fee = gas * prices.fixed + prices.data_fee
        transfer = EvmTransfer(asset, to, held.units if asset else held.coin - fee)
        if transfer.units <= 0:
            return 0
        if held.coin < fee:
            await self._fund(address, fee, prices.cost(gas))
        # It needs no record: a repeated sweep finds the address empty, or uses the same nonce.
        sweep = new_transaction(endpoints, joint.secret, keep=lambda _: None)
        numbers = {"nonce": held.nonce, "gas": gas, "gasPrice": prices.fixed}
        await sweep.send(transfer.fields() | numbers)
        await self._wait(address, held.nonce + 1)
        left = (await self._holdings(address, asset)).units
        if left >= transfer.units and (asset or left > fee):
            raise Reverted("the sweep", "")
        return min(await endpoints.each(lambda rpc: _received(rpc, sweep.versions.raw, transfer)))

    async def _fund(self, address: str, least: int, wanted: int) -> None:
        """Give a joint address `wanted` wei in all, unless it has or is about to get `least`."""
        await self._wait(self.address, await self._payer.free_nonce())
        held, coin = await self._holdings(address, ""), self.settings.assets[0]
        if held.coin >= least:
            return
        # If the other side has the key too, it could take the gas again and again.
        codes = await self._endpoints.each(lambda rpc: rpc.call("eth_getCode", address, "latest"))
        if held.nonce > JOINT_SENT_ITEMS_MAX or any(code != "0x" for code in codes):
            raise ChainFundsShort(
                f"the joint address {address} was used before, and needs {coin.text(wanted)} "
                f"{coin.symbol} on {self.settings.name} for gas"
            )
        await self._payer.pay([EvmTransfer("", address, wanted - held.coin)], (), lambda _: None)
        await self._wait(self.address, await self._payer.free_nonce())

    async def _holdings(self, address: str, asset: str) -> _Holdings:
        """What endpoints agree on: one that is behind must not make an address look empty."""

        async def ask(rpc: Rpc) -> _Holdings:
            nonce, coin = await read_nonce(rpc, address), await read_balance(rpc, address, "")
            return _Holdings(
                nonce, coin, await read_balance(rpc, address, asset) if asset else coin
            )

        return await self._endpoints.agreed(f"the balance of {address}", ask)

    async def _wait(self, address: str, count: int) -> None:
        """Wait until two endpoints have `count` transactions of an address in their blocks."""
        pause_s, each = sending.RECEIPT_POLL_S_MIN, self._endpoints.each
        deadline = trio.current_time() + sending.RECEIPT_DEADLINE_S
        while sorted(await each(lambda rpc: read_nonce(rpc, address)))[-2] < count:
            if trio.current_time() >= deadline:
                raise SweepPending(f"a transaction of {address} is pending on {self.settings.name}")
            await trio.sleep(pause_s)
            pause_s = min(2 * pause_s, POLL_S_MAX)


async def _received(rpc: Rpc, raw: bytes, transfer: EvmTransfer) -> int:
    """The units that a mined transfer has brought: fewer if its token's events show a fee.

    Errors: `Reverted`.
    """
    answer = await rpc.call("eth_getTransactionReceipt", "0x" + keccak(raw).hex())
    try:
        logs = msgspec.convert(answer, _Receipt).logs
    except msgspec.ValidationError:  # the version of an earlier call was mined
        return transfer.units
    if not integer(answer.get("status")):
        raise Reverted("the sweep", "")
    wanted = transfer.asset.lower(), [int.from_bytes(_TRANSFER), int(transfer.to, 16)]
    logs = [
        one for one in logs if (one.address.lower(), [*map(integer, one.topics[::2])]) == wanted
    ]
    return sum(integer(one.data) for one in logs) or transfer.units
