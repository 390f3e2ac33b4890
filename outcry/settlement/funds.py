"""The factory of funds' exit contracts, which operators name when they open a fund.

    factory = await deploy_factory(chain)
    await check_factory(chain, factory)

With any other contract, the holders of shares would lose their money at the end of the network.
"""

from web3 import Web3

from outcry.primitives.evm.anchors import word
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement.chain import Chain
from outcry.settlement.faults import FactoryUnfit
from outcry.settlement.reading import read_code


def factory_creation(vault: bytes) -> bytes:
    """The transaction data that creates a factory for a vault."""
    return bytes.fromhex(artifacts.load("FundExit").bytecode[2:]) + word(vault)


async def deploy_factory(chain: Chain) -> bytes:
    """Create a factory, and return its address. Errors: those of the chain."""
    return await chain.create(factory_creation(chain.deployment.vault_bytes))


async def check_factory(chain: Chain, factory: bytes) -> None:
    """Compare a contract with this release's factory for the vault. Errors: `FactoryUnfit`."""

    def is_genuine(web3: Web3) -> bool:
        expected = web3.eth.call({"data": factory_creation(chain.deployment.vault_bytes)})
        return bool(expected) and read_code(web3, factory) == expected

    if not await chain.inspect(is_genuine):
        raise FactoryUnfit(f"{checksum_address(factory)} is not a fund factory for this vault")
