"""What a wallet knows about a network from other sources than its nodes.

The records are in the store `networks`, in a folder that is named after the network's id.
"""

from collections.abc import Sequence
from contextlib import aclosing

from outcry.client.evm.rpc import Rpc
from outcry.client.faults import ClientFault, RecordUnusable
from outcry.client.logs import get_logger
from outcry.client.wallet import Wallet
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.exchange.types.network import NetworkGenesis

log = get_logger(__name__)


def note_development(wallet: Wallet, network: bytes) -> None:
    """Record that a network runs on a development chain. Only its maker or its chain can tell."""
    if not wallet.store("networks").has(key := _development_key(network)):
        wallet.store("networks").put(key, record=True)


def _development_key(network: bytes) -> str:
    return f"{network.hex()}/development"


class NetworkPin:
    """A wallet's knowledge of the network whose genesis a node has shown.

    `endpoints` are the trader's own endpoints of the EVM chain. They are asked only if needed.
    """

    def __init__(self, wallet: Wallet, genesis: NetworkGenesis) -> None:
        self.endpoints: Sequence[str] = ()
        self._wallet = wallet
        self._genesis = genesis
        self._network = genesis.network_id()
        self._is_development = False

    async def is_development(self) -> bool:
        """Whether the trader's endpoint says, or once said, that the chain is for development."""
        if not self._is_development and self._genesis.exchange.chain_id in DEVELOPMENT_CHAINS:
            is_noted = self._wallet.store("networks").has(_development_key(self._network))
            self._is_development = is_noted or await self._confirm_chain()
        return self._is_development

    async def _confirm_chain(self) -> bool:
        """Whether the endpoints serve the chain of the genesis. If so, the wallet notes it."""
        if not self.endpoints:
            return False
        try:
            async with aclosing(Rpc(self.endpoints, self._genesis.exchange.chain_id)) as rpc:
                await rpc.call("eth_blockNumber")  # it compares the chain's id first
        except ClientFault as fault:
            log.info("chain_not_confirmed", fault=fault.sentence)
            return False
        try:
            note_development(self._wallet, self._network)
        except RecordUnusable as fault:  # the endpoint is asked again next time
            log.warning("record_ignored", fault=fault.sentence)
        return True
