"""A chain with the devnet's tokens and outside pools; `conftest.py` has its fixtures.

    async with world.routing(retry_s=0.05) as routing:      # for `world.alice`
        quote = await routing.quote(Intent(100, "USD", "ETH"))
        world.trade("alpha", 5_000, "USD", "ETH")           # somebody else moves the price
        await routing.swap(quote)

The venues are alpha and beta, with the `POOLS` of `devnet/outside/pools.py`. ETH is a token; the
coin is GAS, or WGAS if wrapped. Name a token by its symbol or address, and an owner by a wallet or
an address. Amounts are in whole tokens, unless they are called units; results are always in units.
"""

import json
import time
import tomllib
from contextlib import asynccontextmanager
from fractions import Fraction
from functools import cache
from pathlib import Path

import msgspec
import pytest
from eth_abi.abi import encode

from outcry.client import Wallet
from outcry.client.evm.chain import COIN
from outcry.client.evm.rpc import Rpc
from outcry.devnet.creation import PLANS
from outcry.devnet.faults import OutsidePoolsFailed
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.outside.pools import TOKEN_LIST, open_pools
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata, types_in
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ChainReader, ContractCall, decoded, from_hex, to_hex
from outcry.routing.contracts.artifacts import bytecode
from outcry.routing.contracts.deployment import create2_address
from outcry.routing.settings import RoutingSettings
from outcry.settlement import TokenPlan
from outcry.settlement.compile import compile_contract
from outcry.settlement.deploying.preparation import token_creation
from tests.endpoint_limits import ORDINARY

FUNDS = {"GAS": 100, "USD": 1_000_000, "ETH": 1_000, "BTC": 100, "XOM": 1_000_000}  # of alice
ALICE = keccak(b"alice").hex()
SETTINGS = "routing.toml"
CONTRACTS = Path(__file__).parent / "contracts"
EARLIER_AGGREGATOR = from_hex(
    json.loads((CONTRACTS / "Aggregator-0.3.0.json").read_text())["bytecode"]
)


@cache
def compiled(name):
    """The creation code of one of the tests' own contracts."""
    return from_hex(compile_contract(CONTRACTS / f"{name}.vy").bytecode)


def account(owner):
    return getattr(owner, "account", owner)


def build(url, folder, tokens=None):
    """Give a chain the pools, and the tokens unless it has them; the settings go into `folder`."""
    with DevChain(url) as chain:
        tokens = tokens or {plan.symbol: _created(chain, token_creation(plan)) for plan in PLANS}
        open_pools(chain, tokens, folder / SETTINGS)
    with SwapWorld(url, folder) as world:
        world.fund(world.alice, **FUNDS)


def _created(chain, creation):
    return from_hex(chain.transact(ContractCall(b"", creation))["contractAddress"])


class SwapWorld(DevChain):
    """A chain after `build`. `file` has its `settings`, for commands; `folder` takes records.

    The product gets the endpoint `url`. If that is a proxy, the world itself calls the `origin`.
    """

    def __init__(self, url, folder, node=None, origin=None):
        self._origin = DevChain(origin or url)
        super().__init__(url)
        self.folder, self.file, self.node = folder, folder / SETTINGS, node
        self.alice = Wallet.from_hex(ALICE)
        self.aggregator = create2_address(bytecode("Aggregator").creation)
        text = self.file.read_text()
        self.file.write_text(text := text.replace(tomllib.loads(text)["endpoints"][0], url))
        lists = {"token_lists": [str(folder / TOKEN_LIST)]}
        self.settings = msgspec.convert(tomllib.loads(text) | lists, RoutingSettings)
        self.venues = {venue.name: venue for venue in self.settings.venues}
        self._list = json.loads((folder / TOKEN_LIST).read_text())
        listed = self._list["tokens"]
        self.tokens = {one["symbol"]: from_hex(one["address"]) for one in listed} | {"GAS": COIN}
        self.decimals = {from_hex(one["address"]): one["decimals"] for one in listed} | {COIN: 18}

    def rpc(self, method, *params):
        return self._origin.rpc(method, *params)

    def close(self):
        self._origin.close()
        super().close()

    def routing(self, wallet=None, *, trader=None, clock=time.time, rng=None, **changes):
        """`Routing.connect` with changed settings. All sessions of a test share their records."""
        from outcry.routing.session import Routing

        settings = msgspec.structs.replace(self.settings, **changes)
        wallet, records = wallet or self.alice, self.folder / "records"
        return Routing.connect(settings, wallet, records, trader=trader, clock=clock, rng=rng)

    @asynccontextmanager
    async def reader(self):
        """A `ChainReader` alone."""
        rpc = Rpc([self.url], self.chain_id)
        try:
            yield ChainReader(rpc, self.chain_id)
        finally:
            await rpc.aclose()

    # Contracts

    def deploy(self, creation, types="", *arguments):
        """The address of a new contract, whose constructor takes types such as `address,uint8`."""
        return _created(self, creation + encode(types_in(f"({types})"), arguments))

    def downgrade_aggregator(self):
        """Leave anvil's chain with only the aggregator of 0.3.0."""
        self.rpc("anvil_setCode", to_hex(self.aggregator), "0x")
        self.rpc("anvil_setNonce", to_hex(self.aggregator), "0x0")
        return self.create(EARLIER_AGGREGATOR)

    def send(self, to, signature, *arguments, sender=None, value=0):
        """The receipt of a call that succeeds. `sender` is a wallet; by default the minter."""
        call = ContractCall(self.address(to), calldata(signature, *arguments), value)
        return self.transact(call, sender and sender.evm)

    def read(self, to, signature, *arguments, returns="uint256"):
        """The result of a function, or a tuple of several."""
        call = ContractCall(self.address(to), calldata(signature, *arguments))
        values = decoded(returns, from_hex(self.rpc("eth_call", call.request(), "latest")))
        return values if len(values) > 1 else values[0]

    def logs(self, **where):
        """Yield all logs that match a filter, read in ranges that a provider allows."""
        head, span = int(self.rpc("eth_blockNumber"), 16), ORDINARY.log_blocks
        for first in range(0, head + 1, span):
            blocks = {"fromBlock": hex(first), "toBlock": hex(min(head, first + span - 1))}
            yield from self.rpc("eth_getLogs", where | blocks)

    def refusal(self, call, sender):
        """The reason with which a call reverts; it must."""
        with pytest.raises(OutsidePoolsFailed, match="revert") as caught:
            self.rpc("eth_call", call.request(account(sender)), "latest")
        return caught.value.told()[0].partition("reverted: ")[2]

    # Tokens

    def address(self, token):
        return self.tokens[token] if isinstance(token, str) else token

    def units(self, amount, token):
        return int(Fraction(str(amount)) * 10 ** self.decimals[self.address(token)])

    def balance(self, owner, token):
        if self.address(token) == COIN:
            return int(self.rpc("eth_getBalance", to_hex(account(owner)), "latest"), 16)
        return self.read(token, "balanceOf(address)", account(owner))

    def mint(self, owner, token, units):
        if self.address(token) == COIN:
            self.transact(ContractCall(account(owner), value=units))
        elif self.address(token) == self.tokens["WGAS"]:
            self.send(token, "deposit()", value=units)
            self.send(token, "transfer(address,uint256)", account(owner), units)
        else:
            self.send(token, "mint(address,uint256)", account(owner), units)

    def fund(self, owner, **amounts):
        for symbol, amount in amounts.items():
            if amount:
                self.mint(owner, symbol, self.units(amount, symbol))

    def wallet(self, **amounts):
        """A new wallet with these amounts on the chain; by default it has 10 GAS."""
        self.fund(wallet := Wallet.create(), **{"GAS": 10} | amounts)
        return wallet

    def approve(self, wallet, token, units, spender=None):
        spender = spender or self.aggregator
        self.send(token, "approve(address,uint256)", spender, units, sender=wallet)

    def add_token(self, symbol, decimals=18, address=None):
        """List a token for later sessions; without an `address`, a new test token."""
        address = address or self.deploy(token_creation(TokenPlan(symbol, symbol, decimals, 1)))
        self.tokens[symbol], self.decimals[address] = address, decimals
        entry = {"symbol": symbol, "address": checksum_address(address), "decimals": decimals}
        self._list["tokens"].append(self._list["tokens"][0] | entry)
        (self.folder / TOKEN_LIST).write_text(json.dumps(self._list))
        return address

    def add_odd_token(self, symbol, fee_percent=0):
        """List a token that behaves as USDT does, and give it a pool with USD on alpha."""
        self.add_token(symbol, 6, self.deploy(compiled("OddToken"), "uint256", fee_percent))
        self.add_pool("alpha", **{symbol: 1_000_000, "USD": 1_000_000})
        return self.tokens[symbol]

    # Pools

    def pair(self, venue, *tokens):
        factory, tokens = from_hex(self.venues[venue].factory), map(self.address, tokens)
        return from_hex(self.read(factory, "getPair(address,address)", *tokens, returns="address"))

    def add_pool(self, venue, **amounts):
        """Add liquidity in two tokens to their pair, which is made if need be; its address."""
        if not any(self.pair(venue, *amounts)):
            factory = from_hex(self.venues[venue].factory)
            self.send(factory, "createPair(address,address)", *map(self.address, amounts))
        self.fund(pair := self.pair(venue, *amounts), **amounts)
        self.send(pair, "sync()")
        return pair

    def pays(self, venue, units, sell, buy):
        """What a pair would pay now."""
        held = self.read(self.pair(venue, sell, buy), "getReserves()", returns="uint256,uint256")
        of_sold, of_bought = held if self.address(sell) < self.address(buy) else held[::-1]
        net = units * (10**6 - self.venues[venue].fee_ppm)
        return net * of_bought // (of_sold * 10**6 + net)

    def trade(self, venue, amount, sell, buy):
        """Let a stranger sell to a pair; what they get."""
        pair, units = self.pair(venue, sell, buy), self.units(amount, sell)
        bought = self.pays(venue, units, sell, buy)
        outputs = (0, bought) if self.address(sell) < self.address(buy) else (bought, 0)
        self.mint(pair, sell, units)
        self.send(pair, "swap(uint256,uint256,address,bytes)", *outputs, self.minter.address, b"")
        return bought

    def move_price(self, token, percent, venues=("alpha", "beta")):
        """Raise a token's price in all its pools of these venues, or lower it; nothing trades."""
        factor = 1 + Fraction(str(percent)) / 100
        for venue in venues:
            for other in self.tokens:
                if any(pair := self.pair(venue, token, other)):
                    added, growth = (other, factor) if factor > 1 else (token, 1 / factor)
                    self.mint(pair, added, int(self.balance(pair, added) * (growth - 1)))
                    self.send(pair, "sync()")

    # Time

    def time_s(self):
        """The time of the newest block."""
        return int(self.rpc("eth_getBlockByNumber", "latest", False)["timestamp"], 16)

    def mine(self, blocks=1):
        for _ in range(blocks):
            self.rpc("evm_mine")

    def advance(self, seconds):
        """Let the chain's time pass, up to a new block."""
        self.rpc("evm_increaseTime", seconds)
        self.mine()
