"""A second embedded EVM chain, which a development network calls `base`."""

from collections.abc import Sequence
from contextlib import ExitStack, closing
from pathlib import Path

from eth_abi.abi import encode

from outcry.devnet.chains.faucet import mint
from outcry.devnet.outside.chain import DevChain
from outcry.features.crosschain.client.chains.base import ChainAsset, ChainSettings
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.runtime.closing import Closing
from outcry.routing.chain import ContractCall
from outcry.settlement import artifacts
from outcry.settlement.embedded.chain import CALL_GAS_MAX, CallRequest, EmbeddedChain
from outcry.settlement.embedded.faucet import Faucet
from outcry.settlement.embedded.rpc import Rpc
from outcry.settlement.embedded.server import EvmServer
from outcry.settlement.evm import serving

CHAIN_ID = 1_337
COIN = ChainAsset("ETH", "", 18, "ETH")
# The first contract of the first funded account.
USDC = ChainAsset("USDC", "0x5FbDB2315678afecb367f032d93F642f64180aa3", 6, "USD")


class DevEvm(Closing):
    """The `chain` in a folder, or a new one there, with one of the `servers` on each port.

    Errors: `EvmStateUnusable`; OSError if a port is taken.
    """

    def __init__(self, folder: Path, finality_s: float, ports: Sequence[int] = (0, 0)) -> None:
        with ExitStack() as stack:
            self.chain = stack.enter_context(closing(EmbeddedChain(folder, CHAIN_ID)))
            self.chain.finality_s, faucet = finality_s, Faucet(self.chain)
            self.servers = [EvmServer(Rpc(self.chain), port, faucet) for port in ports]
            urls = tuple(stack.enter_context(serving(server)) for server in self.servers)
            self._minter = stack.enter_context(DevChain(urls[0]))
            if not self._minter.has_code(_bytes(USDC.address)):
                self._deploy_token()
            self._stack = stack.pop_all()
        self.settings = ChainSettings("base", f"eip155:{CHAIN_ID}", urls, (COIN, USDC), finality_s)

    def close(self) -> None:
        """Stop the servers, and close the chain's files."""
        self._stack.close()

    @property
    def finality_s(self) -> float:
        """The time after which a block is final."""
        return self.chain.finality_s

    @finality_s.setter
    def finality_s(self, seconds: float) -> None:
        self.chain.finalize()
        self.chain.finality_s = seconds

    def finalize(self) -> None:
        """Make all blocks final now."""
        self.chain.finalize()

    def mint(self, address: str, asset: str, units: int) -> None:
        """Give an address new units of the token, or with "" of the coin."""
        mint(self._minter, address, asset, units)

    def balance(self, address: str, asset: str) -> int:
        """The units that an address has in the newest block."""
        if not asset:
            return self.chain.balance(_bytes(address), self.chain.head_number)
        data = calldata("balanceOf(address)", address)
        call = CallRequest(bytes(20), _bytes(asset), data, 0, CALL_GAS_MAX)
        return int.from_bytes(self.chain.call(call, self.chain.head_number))

    def _deploy_token(self) -> None:
        about = encode(["string", "string", "uint8"], ["Test USDC", USDC.symbol, USDC.decimals])
        creation = _bytes(artifacts.load("TestToken").bytecode) + about
        self._minter.transact(ContractCall(b"", creation))
        self.chain.finalize()


def _bytes(text: str) -> bytes:
    return bytes.fromhex(text[2:])
