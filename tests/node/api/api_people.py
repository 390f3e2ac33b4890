"""Who trades and validates in the worlds of API tests, and the genesis of such a world."""

import time
from typing import Any

from msgspec.structs import replace

from outcry.chat import Say, sign_message
from outcry.exchange.envelope import Scope, sign_envelope
from outcry.exchange.types import genesis
from outcry.exchange.types.actions import Action, Lifetime, Place, SelfTrade, Side, Withdraw
from outcry.exchange.types.file_request import KeepFile, RemoveFile, sign_file_request
from outcry.exchange.types.network import NetworkGenesis, TokenContract
from outcry.node.keys import NodeKeys
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.ipfs.unixfs import Cutter
from outcry.primitives.secp256k1 import EvmKey
from tests.genesis import live_genesis

START_MS = 1_700_000_000_000
MARKET = "BTC-USD"
CALL = "BTC-CALL"  # number 2: every tenth block holds an auction
BAND_RULES = genesis.MarketRules(band_ppm=100_000, halt_ms=3_000)  # of ETH-USD, number 1
CALL_RULES = genesis.MarketRules(auction_ms=10_000, reveal_ms=2_000, bond_units=1_000)
ALL_SCOPES = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW | Scope.CHAT | Scope.STAKE
STAKE_TOKEN = 2
STAKE_MIN = 1_000 * 10**8
EPOCH_MS = 60_000


class Trader:
    """An account's owner and its trading key."""

    def __init__(self, number: int) -> None:
        self.owner = EvmKey(bytes([number]) * 32)
        self.key = SigningKey(bytes([number + 100]) * 32)
        self.address = self.owner.address
        self.nonce = 0
        self.messages = 0

    @property
    def hex(self) -> str:
        return "0x" + self.address.hex()

    def sign(self, network: bytes, *actions: Action, last_valid: int = 10_000) -> bytes:
        wire = sign_envelope(self.key, network, self.address, self.nonce, last_valid, list(actions))
        self.nonce += 1
        return wire

    def say(self, network: bytes, text: str, room: str = MARKET, heads: Any = ()) -> bytes:
        return sign_message(
            self.key,
            network,
            room,
            self.address,
            time.time_ns() // 1_000_000,
            heads,
            Say(text),
        )

    def keep(self, network: bytes, content: bytes, name: str, **changed: Any) -> str:
        """A request to keep a file, as a query has it."""
        cutter = Cutter()
        *_, (cid, _) = [*cutter.add(content), *cutter.finish()]
        now_ms = time.time_ns() // 1_000_000
        said = KeepFile(self.address, self.key.public, cid, name, len(content), now_ms)
        return "0x" + sign_file_request(replace(said, **changed), self.key, network).hex()

    def remove(self, network: bytes, cid: bytes) -> str:
        now_ms = time.time_ns() // 1_000_000
        said = RemoveFile(self.address, self.key.public, cid, now_ms)
        return "0x" + sign_file_request(said, self.key, network).hex()


def place(
    side: Side,
    price: int,
    size: int,
    *,
    market: int = 0,
    lifetime: Lifetime = Lifetime.GTC,
    client_id: str = "",
) -> Place:
    return Place(market, side, price, size, lifetime, SelfTrade.CANCEL_RESTING, client_id)


def buy(price: int, size: int, **more: Any) -> Place:
    return place(Side.BUY, price, size, **more)


def sell(price: int, size: int, **more: Any) -> Place:
    return place(Side.SELL, price, size, **more)


def withdraw(token: int, units: int, recipient: bytes) -> Withdraw:
    return Withdraw(token, units, recipient)


FEE_RULES = genesis.FeeRules(
    0, [genesis.FeeTier(10**9, 500_000, 200_000)], 100_000, 50_000, b"\xfd" * 20, 100_000
)


def operator(number: int) -> Trader:
    """Who runs validator `number` of a staked world."""
    return Trader(50 + number)


def make_genesis(keys: list[NodeKeys], *, staked: bool) -> NetworkGenesis:
    staking = genesis.StakingGenesis(
        token=STAKE_TOKEN,
        stake_min=STAKE_MIN,
        operators=[
            genesis.OperatorGenesis(operator(number).address, 2 * STAKE_MIN)
            for number in range(len(keys))
        ],
        inflation_ppm=20_000,
        fee_share_ppm=700_000,
        unbonding_epochs=3,
    )
    names = ["solo"] if len(keys) == 1 else [f"v{number}" for number in range(len(keys))]
    return live_genesis(
        name="test",
        time_ms=START_MS,
        exchange=genesis.ExchangeGenesis(
            chain_id=1337,
            tokens=[genesis.Token("USD", 6), genesis.Token("BTC", 8), genesis.Token("ETH", 8)],
            markets=[
                genesis.Market(MARKET, 1, 0, 10_000, 100, 100, 500),
                genesis.Market("ETH-USD", 2, 0, 10_000, 100, 100, 500, BAND_RULES),
                genesis.Market(CALL, 1, 0, 10_000, 100, 100, 500, CALL_RULES),
            ],
            fee_account=b"\xfe" * 20,
            powers=[250_000] * len(keys),
            rollup_interval_ms=1,
            staking=staking if staked else None,
            fees=FEE_RULES,
            vault_version=GUARDED_VERSION,
        ),
        validators=[key.public(name, 250_000) for name, key in zip(names, keys, strict=True)],
        vault=b"\xaa" * 20,
        vault_block=3,
        epoch_ms=EPOCH_MS,
        contracts=[TokenContract(bytes([9 + i]) * 20, 10**10) for i in range(3)],
    )
