"""A small exchange with real keys, real signatures and real bytes on the wire."""

from collections.abc import Iterable
from typing import Any

from outcry.exchange import (
    Admitted,
    BlockInput,
    BlockResult,
    Entry,
    EntryKind,
    Exchange,
    Observation,
    admit,
)
from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import NOBODY, Scope, sign_authorization, sign_envelope
from outcry.exchange.snapshots import restore, take
from outcry.exchange.types.actions import Action, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.genesis import ExchangeGenesis, Market, Token
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.anchors import EMPTY_ACCUMULATOR, entry_accumulator
from outcry.primitives.evm.balances import Balances
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.secp256k1 import EvmKey

NETWORK = b"n" * 32
DOMAIN = Domain(31337, NETWORK)
FEES = b"\xfe" * 20
BASE, QUOTE = 0, 1
ALL = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW
FAR_MS = 10**12
FREE_PAYOUTS = [Token("BASE", 6, 0, 0), Token("QUOTE", 6, 0, 0)]  # of which no amount is dust
SNAPSHOT_BLOCKS = 8  # before each so many-th one, a snapshot is restored and has to do the same


def make_genesis(**changes: Any) -> ExchangeGenesis:
    given: dict[str, Any] = {
        "chain_id": 31337,
        "tokens": [Token("BASE", 6), Token("QUOTE", 6)],
        "markets": [
            Market("BASE-QUOTE", 0, 1, 10, 2, 1_000, 2_000),
            Market("QUOTE-BASE", 1, 0, 10, 2, 0, 0),
        ],
        "fee_account": FEES,
        "powers": [1, 1, 1, 1],
        "rollup_interval_ms": 1_000,
        "vault_version": 3,
    }
    return ExchangeGenesis(**(given | changes))


def context_of(market: Market) -> ExchangeContext:
    """The parts of an exchange with one market, for tests that drive its engine without blocks."""
    return Exchange(make_genesis(markets=[market]), NETWORK).context


def place(side: Side, price: int, size: int, **changes: Any) -> Place:
    given: dict[str, Any] = {
        "market": 0,
        "lifetime": Lifetime.GTC,
        "self_trade": SelfTrade.CANCEL_RESTING,
        "client_id": "",
    }
    return Place(side=side, price=price, size=size, **(given | changes))


def buy(price: int, size: int, **changes: Any) -> Place:
    return place(Side.BUY, price, size, **changes)


def sell(price: int, size: int, **changes: Any) -> Place:
    return place(Side.SELL, price, size, **changes)


class Trader:
    """An account's owner and one trading key; the nonce counts up."""

    def __init__(self, number: int) -> None:
        self.owner = EvmKey(number.to_bytes(32, "big"))
        self.key = SigningKey(number.to_bytes(32, "little"))
        self.address = self.owner.address
        self.nonce = 0
        self.sequence = 0

    def at(self, number: int) -> bytes:
        """The address of the owner's account with this number."""
        return subaccount_address(NETWORK, self.address, number)

    def authorize(
        self,
        scope: Scope = ALL,
        *,
        expires_ms: int = FAR_MS,
        key: SigningKey | None = None,
        sequence: int | None = None,
        subaccount: int = 0,
        broker: bytes = NOBODY,
    ) -> Admitted:
        if sequence is None:
            sequence, self.sequence = self.sequence, self.sequence + 1
        public = (key or self.key).public
        wire = sign_authorization(
            self.owner,
            DOMAIN,
            public,
            scope,
            expires_ms,
            sequence,
            subaccount=subaccount,
            broker=broker,
        )
        return admit(wire, DOMAIN)

    def envelope(
        self,
        *actions: Action,
        nonce: int | None = None,
        last_valid: int = 100,
        key: SigningKey | None = None,
        subaccount: int = 0,
    ) -> Admitted:
        if nonce is None:
            nonce, self.nonce = self.nonce, self.nonce + 1
        wire = sign_envelope(
            key or self.key, NETWORK, self.at(subaccount), nonce, last_valid, list(actions)
        )
        return admit(wire, DOMAIN)


ROLLUP = 10**9  # the vault has every rollup block that these tests cut


class InboxChain:
    """The vault's inbox as an EVM node shows it."""

    def __init__(self) -> None:
        self.entries: list[Entry] = []

    def act(self, account: bytes, *actions: Action) -> Entry:
        """What an owner says through the vault."""
        return self.add(account, 0, 0, EntryKind.ACT, codec.encode(list(actions)))

    def add(
        self,
        account: bytes,
        token: int,
        units: int,
        kind: EntryKind = EntryKind.DEPOSIT,
        actions: bytes = b"",
    ) -> Entry:
        index = len(self.entries)
        previous = self.entries[-1].accumulator if self.entries else EMPTY_ACCUMULATOR
        said = index, kind, account, token, units
        accumulator = entry_accumulator(previous, *said, actions)
        self.entries.append(Entry(*said, accumulator, actions))
        return self.entries[-1]

    def observation(self, first: int = 0, last: int | None = None) -> Observation:
        return observed(self.entries[first:last])


def observed(entries: list[Entry]) -> Observation:
    accumulator = entries[-1].accumulator if entries else EMPTY_ACCUMULATOR
    return Observation(7, b"h" * 32, len(entries), accumulator, entries, ROLLUP)


class World:
    """An exchange, its inbox, and two traders who own 1,000,000 units of each token.

    `balances` are what somebody knows who reads nothing but rollup blocks.
    """

    def __init__(self, *, funded: bool = True, **changes: Any) -> None:
        self.exchange = self.make_exchange(**changes)
        self.chain = InboxChain()
        self.balances = Balances(len(self.exchange.genesis.tokens))
        self.alice, self.bob = Trader(1), Trader(2)
        self.blocks: list[BlockInput] = []
        if funded:
            self.endow(self.alice, self.bob)

    def endow(self, *traders: Trader) -> None:
        """Give each of them 1,000,000 units of both tokens, and a trading key."""
        for trader in traders:
            self.chain.add(trader.address, BASE, 1_000_000)
            self.chain.add(trader.address, QUOTE, 1_000_000)
        self.run(*(trader.authorize() for trader in traders), report=self.chain.entries)

    def newcomer(self) -> Trader:
        """Somebody else who has money and trades."""
        trader = Trader(3)
        for token in (BASE, QUOTE):
            self.chain.add(trader.address, token, 100_000)
        self.run(trader.authorize(), report=self.chain.entries)
        return trader

    def make_exchange(self, **changes: Any) -> Exchange:
        return Exchange(make_genesis(**changes), NETWORK)

    def run(
        self,
        *transactions: Any,
        report: Iterable[Entry] = (),
        time_ms: int | None = None,
    ) -> BlockResult:
        seen = observed(list(report))
        block = BlockInput(
            self.exchange.height + 1,
            self.exchange.time_ms + 10 if time_ms is None else time_ms,
            transactions,
            tuple((number, seen) for number in range(3)) if seen.entries else (),
        )
        return self.carry_out(block)

    def carry_out(self, block: BlockInput) -> BlockResult:
        is_due = block.height % SNAPSHOT_BLOCKS == 0
        is_between = not self.exchange.engine.touched  # else a test did something outside of blocks
        twin = restored(self.exchange) if is_due and is_between else None
        result = self.exchange.apply(block)
        assert twin is None or twin.apply(block) == result
        self.blocks.append(block)
        self.exchange.audit()
        if result.rollup is not None:
            assert self.balances.apply(result.rollup.changes) == result.rollup.balance_root
            accounts = [item for item in self.exchange.accounts.by_index if item.published[0]]
            assert [self.balances.leaf(item.index) for item in accounts] == [
                item.published for item in accounts
            ]
        return result

    def balance(self, trader: Trader, token: int) -> tuple[int, int]:
        """(free, reserved)"""
        view = self.exchange.account(trader.address)
        assert view is not None
        return view.balances[token]


def restored(exchange: Exchange, data: bytes | None = None) -> Exchange:
    """A copy made of its snapshot, or another one of the same network."""
    context = exchange.context
    network = context.genesis, context.network, context.validators, context.vault
    return restore(take(exchange) if data is None else data, *network)


def codes(result: BlockResult) -> list[str]:
    """The codes of all refusals in a block."""
    return [event.code for event in result.events if hasattr(event, "code")]
