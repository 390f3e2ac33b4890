"""The interface of a chain that swaps pay on, bound to one wallet."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from typing import NamedTuple

import msgspec

from outcry.features.crosschain.client.chains.faults import AssetNotListed, ChainFundsShort
from outcry.primitives.amounts import format_units
from outcry.primitives.text.wording import listed, quoted


class ChainAsset(msgspec.Struct, frozen=True):
    """A listed token at `address`, or with "" the chain's coin. Swaps use no others.

    `token` is the symbol in the exchange that it is swapped for, such as USD for USDC.
    """

    symbol: str
    address: str
    decimals: int
    token: str

    @property
    def is_like_token(self) -> bool:
        """Whether its symbol suggests the value of its token, as USDC does for USD."""
        return self.token.upper() in self.symbol.upper()

    def text(self, units: int) -> str:
        """Units as an exact amount of whole tokens, such as "12.5"."""
        return format_units(units, self.decimals)


class ChainSettings(msgspec.Struct, frozen=True):
    """A chain that users call `name`, with its CAIP-2 `id`. The first asset is its coin.

    A payment usually is final after `finality_s`. On an EVM chain that is when its block is
    `finalized`, or if `confirmations` are set, when so many blocks have followed.
    """

    name: str
    id: str
    endpoints: tuple[str, ...]
    assets: tuple[ChainAsset, ...]
    finality_s: float
    confirmations: int | None = None


class AssetAmount(NamedTuple):
    """`units` of the asset at this address, and `gas` units of the coin beside them."""

    asset: str
    units: int
    gas: int = 0


class OtherChain(ABC):
    """A chain with two or more endpoints, and the wallet's own `address` there.

    All coroutines can raise a `ClientFault`, and are safe to cancel and to repeat.
    """

    settings: ChainSettings
    address: str

    @abstractmethod
    def parse_address(self, text: str) -> str:
        """An address that can be paid, as terms write it. Errors: `InvalidKey`."""

    @abstractmethod
    def address_of(self, point: bytes) -> str:
        """The address of a public key on the chain's curve."""

    @abstractmethod
    def prove_address(self, lock_id: bytes) -> bytes:
        """The proof that the wallet's address wants this swap."""

    @abstractmethod
    def is_proven(self, address: str, trader: bytes, lock_id: bytes, proof: bytes) -> bool:
        """Whether an address is that of the trader who has signed the request for this swap."""

    @abstractmethod
    async def balance(self, address: str, asset: str, *, final: bool = False) -> int:
        """The units that an address can spend: the least that two or more endpoints see."""

    @abstractmethod
    async def highest_balance(self, address: str, asset: str) -> int:
        """The most units that any of two or more endpoints sees at an address, even frozen ones."""

    @abstractmethod
    async def transfer_cost(self, asset: str) -> int:
        """The units of the coin that one payment or sweep of an asset needs, with a margin."""

    async def check_endpoints(self) -> None:  # noqa: B027
        """Raise `EndpointUnfit` if the endpoints could never show that a payment is final."""

    async def check_receiver(self, address: str, asset: str) -> None:  # noqa: B027
        """Raise a `ClientFault` if the chain shows that an address cannot receive an asset."""

    @abstractmethod
    async def pay(
        self, to: str, amount: AssetAmount, signed: Sequence[bytes], keep: Callable[[bytes], None]
    ) -> None:
        """Pay from the wallet at most once, and return without waiting for a block.

        `keep` stores each transaction before any endpoint sees it, and raises if it cannot. A later
        call gets these as `signed`, and sends them again.
        """

    @abstractmethod
    async def sweep(self, key: bytes, asset: str, to: str) -> int:
        """Move all of an asset and the coin from a joint key's address, and wait for the block.

        If that address lacks gas, the wallet pays. Returns the units of the asset that `to` got:
        0 if there were none, or not enough of the coin to pay for moving it.
        """

    @abstractmethod
    async def aclose(self) -> None:
        """Close the connections."""


def find_asset(chain: ChainSettings, name: str) -> ChainAsset:
    """The asset with this address, as terms write it, or symbol. Errors: `AssetNotListed`."""
    for asset in chain.assets:
        if name == asset.address or name.upper() == asset.symbol.upper():
            return asset
    symbols = listed([asset.symbol for asset in chain.assets])
    raise AssetNotListed(f"your settings have no {quoted(name)} on {chain.name}, only {symbols}")


def check_funds(chain: ChainSettings, address: str, asset: str, held: int, needed: int) -> None:
    """Check that an address has enough units of an asset. Errors: `ChainFundsShort`."""
    if held < needed:
        kind = find_asset(chain, asset)
        raise ChainFundsShort(
            f"{address} has {kind.text(held)} {kind.symbol} on {chain.name}, "
            f"and needs {kind.text(needed)}"
        )
