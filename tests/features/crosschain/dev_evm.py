"""The devnet's second EVM chain, as a test steers it."""

from contextlib import closing, contextmanager
from functools import partial

from outcry.devnet.chains.evm import CHAIN_ID, local_base
from outcry.devnet.chains.faucet import mint
from outcry.devnet.outside.chain import DevChain
from outcry.primitives.evm.calldata import calldata
from outcry.routing.chain import from_hex
from outcry.settlement.embedded.chain import CALL_GAS_MAX, CallRequest, EmbeddedChain


@contextmanager
def dev_evm(folder):
    with (
        closing(EmbeddedChain(folder, CHAIN_ID)) as chain,
        local_base(chain) as settings,
        DevChain(settings.endpoints[0]) as minter,
    ):
        yield DevEvm(chain, settings, minter)


class DevEvm:
    def __init__(self, chain, settings, minter):
        self.chain, self.settings, self.minter = chain, settings, minter
        self.finalize, self.mint = chain.finalize, partial(mint, minter)

    @property
    def finality_s(self):
        return self.chain.finality_s

    @finality_s.setter
    def finality_s(self, seconds):
        self.finalize()
        self.chain.finality_s = seconds

    def balance(self, address, asset):
        if not asset:
            return self.chain.balance(from_hex(address), self.chain.head_number)
        data = calldata("balanceOf(address)", address)
        call = CallRequest(bytes(20), from_hex(asset), data, 0, CALL_GAS_MAX)
        return int.from_bytes(self.chain.call(call, self.chain.head_number))
