"""Decides whether the genesis that a node has shown is that of the trader's network.

    pin = NetworkPin(wallet, genesis, endpoints)
    await pin.check(nodes, Naming(network, vault))   # on connecting: refuses another network
    await pin.require()                              # before money follows the genesis

Envelopes name the network's id, so under a false genesis they are worthless, and trading needs no
pin. A transaction on a chain names only an address. Checking the genesis against the vault that
it names itself would prove nothing, because a thief can deploy a genuine vault. So the trader has
to supply the id or the vault, once.
"""

import re
from collections.abc import Callable, Sequence
from contextlib import AbstractAsyncContextManager, aclosing
from dataclasses import dataclass

from outcry.client.evm.rollups import last_rollup, parts_of
from outcry.client.evm.rpc import Rpc
from outcry.client.faults import ClientFault, NoChain, RecordUnusable
from outcry.client.logs import get_logger
from outcry.client.pinning import records
from outcry.client.pinning.faults import NetworkUnnamed, OtherNetwork, VaultUnproven
from outcry.client.transport.http import Nodes
from outcry.client.wallet import Wallet
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.secp256k1 import ADDRESS_BYTES, checksum_address
from outcry.primitives.text.human_text import harmless

log = get_logger(__name__)

_ID_OR_ADDRESS = re.compile(r"(?:0x)?([0-9a-f]{64}|[0-9a-f]{40})")


@dataclass(frozen=True)
class Naming:
    """How a trader names a network: by its id, else by its vault, else when `ask` is called."""

    network: bytes | None = None
    vault: bytes | None = None
    ask: Callable[[], str] | None = None


class NetworkPin:
    """A wallet's knowledge of the network whose genesis a node has shown.

    `endpoints` are the trader's own endpoints of the EVM chain. They are asked only if needed.
    """

    def __init__(
        self, wallet: Wallet, genesis: NetworkGenesis, endpoints: Sequence[str] = ()
    ) -> None:
        self.endpoints = endpoints
        self._wallet = wallet
        self._genesis = genesis
        self._network = genesis.network_id()
        self._nodes: Nodes | None = None
        self._naming = Naming()
        self._is_trusted = False
        self._is_development = False

    async def check(self, nodes: Nodes | None, naming: Naming) -> None:
        """Pin the network if the trader names it, and otherwise compare it with the pinned one.

        Errors: `OtherNetwork`, `RecordUnusable`; for a vault `VaultUnproven` and `NoChain`.
        """
        self._nodes, self._naming = nodes, naming
        if naming.network is not None:
            self._accept_id(naming.network)
            return
        if naming.vault is not None:
            self._compare_vault(naming.vault)
        try:
            self._is_trusted = records.is_pinned(self._wallet, self._network)
        except (OtherNetwork, RecordUnusable):
            if naming.vault is None:
                raise
            await self._accept_vault()

    async def require(self, endpoints: Sequence[str] = ()) -> None:
        """Make sure that this is the trader's network, and pin it if the wallet has none yet.

        `endpoints` of the trader serve if there are no others.
        Errors: `NetworkUnnamed`, and those of `check`.
        """
        self.endpoints = self.endpoints or endpoints
        if self._is_trusted:
            return
        if records.is_pinned(self._wallet, self._network):  # by another program, meanwhile
            self._is_trusted = True
        elif self._naming.vault is not None:
            await self._accept_vault()
        elif await self.is_development():
            self.accept()
        elif self._naming.ask is not None:
            await self._accept_answer(self._naming.ask())
        else:
            raise NetworkUnnamed(
                "this wallet has no network yet, and a node's word is not enough to send money"
            )

    def accept(self, successor: bytes = b"") -> None:
        """Pin the network, and with it a `successor` that the chain has proven."""
        is_development = records.claims_development(self._genesis)
        records.pin(self._wallet, self._network, is_development=is_development, successor=successor)
        self._is_trusted = True

    async def is_development(self) -> bool:
        """Whether the trader's endpoint says, or once said, that the chain is for development."""
        if not self._is_development and records.claims_development(self._genesis):
            is_noted = records.is_noted_development(self._wallet, self._network)
            self._is_development = is_noted or await self._confirm_chain()
        return self._is_development

    async def _accept_answer(self, answer: str) -> None:
        if (found := _ID_OR_ADDRESS.fullmatch(harmless(answer).strip().lower())) is None:
            raise NetworkUnnamed("a network's id has 64 hex digits, and a vault's address has 40")
        if len(named := bytes.fromhex(found[1])) == ADDRESS_BYTES:
            self._compare_vault(named)
            await self._accept_vault()
        else:
            self._accept_id(named)

    def _accept_id(self, network: bytes) -> None:
        if network != self._network:
            raise OtherNetwork(self._network, f"network {network.hex()}")
        self.accept()

    def _compare_vault(self, vault: bytes) -> None:
        if vault != self._genesis.vault:
            raise OtherNetwork(self._network, f"that of the vault {checksum_address(vault)}")

    async def _accept_vault(self) -> None:
        """The vault is the right one, but tokens or validators in the genesis may be false."""
        if self._nodes is None or not self.endpoints:
            raise NoChain
        async with self._rpc() as rpc:
            rollup = await last_rollup(rpc, self._genesis.vault)
        if rollup is not None:
            try:
                await parts_of(self._nodes, self._network, rollup)
            except ValueError as error:
                raise VaultUnproven(f"the genesis is not proven: {error}") from None
        elif not await self.is_development():
            raise VaultUnproven("the vault has no rollup block yet that could prove a genesis")
        self.accept()

    async def _confirm_chain(self) -> bool:
        """Whether the endpoints serve the chain of the genesis. If so, the wallet notes it."""
        if not self.endpoints:
            return False
        try:
            async with self._rpc() as rpc:
                await rpc.call("eth_blockNumber")  # it compares the chain's id first
        except ClientFault as fault:
            log.info("chain_not_confirmed", fault=fault.sentence)
            return False
        records.note_development(self._wallet, self._network)
        return True

    def _rpc(self) -> AbstractAsyncContextManager[Rpc]:
        return aclosing(Rpc(self.endpoints, self._genesis.exchange.chain_id))
