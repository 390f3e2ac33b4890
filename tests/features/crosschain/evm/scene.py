"""A funded wallet and a joint address on an EVM chain, behind endpoints that a test steers."""

from contextlib import ExitStack, aclosing, contextmanager
from functools import cache
from pathlib import Path

import msgspec

from outcry.client import Wallet
from outcry.devnet.creation import PLANS
from outcry.devnet.outside.chain import DevChain
from outcry.features.crosschain.client.chains.base import AssetAmount, ChainAsset, ChainSettings
from outcry.features.crosschain.client.chains.settings import open_chain
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ContractCall, from_hex
from outcry.settlement.compile import compile_contract
from outcry.settlement.deploying.preparation import token_creation
from tests.providers import Manners, provider

COIN = ChainAsset("ETH", "", 18, "ETH")
STIPEND = 10**15


class Steered(Manners):
    """Answers the methods in `lies` with a value, or by a function of the honest call."""

    def __init__(self):
        super().__init__()
        self.lies = {}

    def answer(self, chain, method, params):
        lie = self.lies.get(method, lambda honest, *given: honest(*given))
        return lie(lambda *given: chain(method, *given), *params) if callable(lie) else lie


@cache
def _issued():
    return from_hex(compile_contract(Path(__file__).with_name("IssuedToken.vy")).bytecode)


@contextmanager
def staged(url):
    with Scene(url) as scene, ExitStack() as stack:
        scene.urls = tuple(stack.enter_context(provider(url, one)) for one in scene.endpoints)
        yield scene


class Scene(DevChain):
    """Each payment and sweep opens the chain anew, as a program does after a kill."""

    def __init__(self, url):
        super().__init__(url)
        self.endpoints = Steered(), Steered()
        self._usual = self.deploy(token_creation(next(one for one in PLANS if one.symbol == "USD")))

    def renew(self):
        """New addresses and honest endpoints. The wallet has 1 ETH and 1,000 units of the token."""
        self.wallet, self.key, self.to = Wallet.create(), Wallet.create(), Wallet.create().address
        self.joint, self.signed, self.token = self.key.address, [], self._usual
        self.be_honest()
        self.transact(ContractCall(self.wallet.account, value=10**18))
        self.mint(self.wallet.address, 1_000)
        return self

    def be_honest(self):
        for endpoint in self.endpoints:
            endpoint.lies.clear()

    def both_say(self, **lies):
        for endpoint in self.endpoints:
            endpoint.lies |= lies

    def deploy(self, creation):
        created = self.transact(ContractCall(b"", creation))["contractAddress"]
        return checksum_address(from_hex(created))

    def contract(self, code):
        """A contract with up to 32 bytes of code in hex."""
        return self.deploy(bytes.fromhex(f"7f{code:0<64}5f5260205ff3"))

    def issue(self, frozen=bytes(20), fee=0):
        """Make `IssuedToken.vy` the token."""
        self.token = self.deploy(_issued())
        self._call("behave(address,uint256)", frozen, fee)
        self.mint(self.wallet.address, 1_000)

    def mint(self, address, units):
        self._call("mint(address,uint256)", address, units)

    def _call(self, *call):
        self.transact(ContractCall(from_hex(self.token), calldata(*call)))

    def holds(self, address):
        """Units of the token, and of the coin."""
        call = ContractCall(from_hex(self.token), calldata("balanceOf(address)", address))
        coin = self.rpc("eth_getBalance", address, "latest")
        return int(self.rpc("eth_call", call.request(), "latest"), 16), int(coin, 16)

    def sent(self):
        return int(self.rpc("eth_getTransactionCount", self.wallet.address, "pending"), 16)

    def settings(self, **changes):
        assets = COIN, ChainAsset("USDC", self.token, 6, "USD")
        settings = ChainSettings("side", f"eip155:{self.chain_id}", self.urls, assets, 1)
        return msgspec.structs.replace(settings, **changes)

    def open(self, **changes):
        return aclosing(open_chain(self.settings(**changes), self.wallet))

    async def pay(self, units=100, gas=STIPEND, *, asset=None, keep=None, **changes):
        amount = AssetAmount(self.token if asset is None else asset, units, gas)
        async with self.open(**changes) as chain:
            await chain.pay(self.joint, amount, list(self.signed), keep or self.signed.append)

    async def sweep(self, asset=None):
        asset = self.token if asset is None else asset
        async with self.open() as chain:
            return await chain.sweep(self.key.evm.secret, asset, self.to)

    async def final(self, **changes):
        async with self.open(**changes) as chain:
            return await chain.balance(self.joint, self.token, final=True)
