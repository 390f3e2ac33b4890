"""Everybody asks for everything at once: random blocks in a network that has all there is.

    flow = Everything(seed)
    result = flow.next_block()
    flow.owned[address, token]      # what an account should own, by what events say

Nothing here is signed: it is about what is carried out. Each flow prefers some people,
markets and kinds of actions, other ones than the next: where all is equally likely, few things ever
meet.
"""

from collections import Counter
from collections.abc import Callable
from random import Random
from typing import Any

from outcry.exchange import Admitted, BlockInput, BlockResult, EntryKind, Exchange, Void
from outcry.exchange.admission import check_actions
from outcry.exchange.envelope import NOBODY, Envelope, Scope
from outcry.exchange.money.system_accounts import (
    fee_collector_address,
    pool_address,
    reserve_address,
)
from outcry.exchange.orders.commitments import commitment, least_bonds
from outcry.exchange.types import events
from outcry.exchange.types.actions import (
    Accept,
    Action,
    AllOrNone,
    Bracket,
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    CloseAccount,
    Commit,
    Conditional,
    Fence,
    Iceberg,
    Lifetime,
    Offer,
    Participate,
    Pay,
    Place,
    PlaceUntil,
    Reduce,
    Refer,
    Replace,
    Reveal,
    SelfTrade,
    Side,
    Together,
    Transfer,
    Trigger,
    Twap,
    Withdraw,
)
from outcry.exchange.types.genesis import (
    FeeRules,
    FeeTier,
    Market,
    MarketRules,
    StorageRules,
    Token,
)
from outcry.features.leases.types import EndLease, Lease, Leased
from outcry.features.names.types import TakeName
from outcry.features.rooms.types import CloseRoom, SetRoom
from outcry.features.staking.types.actions import Join, Leave, RotateKeys, TopUp, Unjail
from outcry.features.staking.types.events import Rewarded, Slashed
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.election.scores import SCORE_ONE
from outcry.primitives.ipfs.cid import RAW, cid_of
from tests.exchange.money.fee_world import DAY_MS
from tests.exchange.staking.staking_world import OPERATORS, VALIDATORS, StakingWorld, unproved
from tests.exchange.world import NETWORK, Trader, make_genesis

COMPANY, FUND = Trader(111).address, Trader(112).address  # both trade, too
POOLS = fee_collector_address(NETWORK), pool_address(NETWORK), reserve_address(NETWORK)
UNTOLD = {COMPANY, FUND, *POOLS}  # they get fees, and no event says so
BROKER = b"\xb0" * 20
EVERYTHING = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW | Scope.CHAT | Scope.STAKE
NUMBERS = range(3)  # of each owner's accounts
WORDS = "ann", "bob", "cat", "dan"  # what people want to be called, and their rooms

TOKENS = [Token("A", 6, 300), Token("B", 6, 700), Token("C", 6)]
SCALE = 100_000, 20_001, 1_237, 23_456  # an account can pay for some twenty lots
HIDDEN = 3
RULES = [
    MarketRules(),
    MarketRules(cancels_first=True),
    MarketRules(band_ppm=250_000, halt_ms=1_000, opening_ms=500),
    MarketRules(auction_ms=5_000, reveal_ms=2_000, bond_units=500, cancels_first=True),
    MarketRules(auction_ms=700),
]
PAIRS = [(0, 1), (1, 0), (0, 2), (1, 2), (2, 0)]
MARKETS = [
    Market(f"M{number}", *pair, *SCALE, rules)
    for number, (pair, rules) in enumerate(zip(PAIRS, RULES, strict=True))
]
FEES = FeeRules(
    volume_token=1,
    tiers=[FeeTier(10**6, 200_000, 100_000), FeeTier(10**7, 10**6, 500_000, 100_000)],
    referral_ppm=100_000,
    referred_ppm=50_000,
    fund=FUND,
    fund_ppm=100_000,
)
STORAGE = StorageRules(bytes_max=10**10, free_bytes=10**8, units_per_gib=10_000)


class Everything(StakingWorld):
    """Eight owners with three accounts each, and a broker who may trade for all of them."""

    def __init__(self, seed: int) -> None:
        self.dice = dice = Random(seed)
        self.owned: Counter[tuple[bytes, int]] = Counter()
        self.count = 0
        self.answers: list[tuple[bytes, Action]] = []  # who can reveal or accept something, and how
        super().__init__(funded=False, rules=FEES, fee_account=COMPANY)
        self.signers = {who.at(number): who for who in self.traders for number in NUMBERS}
        self.people = dice.sample(list(self.signers), dice.choice([3, 6, len(self.signers)]))
        self.kinds = dice.sample(list(WISHES), dice.choice([3, 6, 12, len(WISHES)]))
        self.markets = dice.sample(range(len(MARKETS)), dice.choice([1, 2, len(MARKETS)]))
        self.quiet = dice.choice([0, 0.1, 0.6])  # how much is asked for together
        for trader in self.traders:
            for token in range(len(TOKENS)):
                self.chain.add(trader.address, token, 6_000_000)
        self.run(*map(self.authorize, self.traders), report=self.chain.entries)
        for trader in self.traders:
            moved = [Transfer(token, 2_000_000, to) for token in range(3) for to in NUMBERS[1:]]
            self.run(self.authorize(trader, broker=BROKER), self.sign(trader.address, moved))

    def make_exchange(self, **changes: Any) -> Exchange:
        genesis = make_genesis(tokens=TOKENS, markets=MARKETS, storage=STORAGE, **changes)
        return Exchange(genesis, NETWORK, VALIDATORS)

    def authorize(self, trader: Trader, *, broker: bytes = NOBODY) -> Admitted:
        scope = EVERYTHING if broker == NOBODY else Scope.TRADE
        return trader.authorize(scope, key=key_of(trader, broker), broker=broker)

    def sign(self, who: bytes, actions: list[Action], broker: bytes = NOBODY) -> Admitted:
        """What an account asks for, if any envelope can carry it."""
        check_actions(actions)
        self.count += 1
        name, public = self.count.to_bytes(32, "big"), key_of(self.signers[who], broker).public
        last_valid = self.exchange.height + 10
        envelope = Envelope(NETWORK, who, public, self.count, last_valid, b"", bytes(64))
        return Admitted(name, envelope, tuple(actions))

    # ---- blocks -------------------------------------------------------------------------------

    def next_block(self) -> BlockResult:
        """Somebody may write to the inbox, an epoch may begin, and a few ask for something."""
        dice, after_ms = self.dice, self.dice.choice([0, 10, 10, 100, 700, 2_500, 5_000])
        asked = tuple(self.transaction() for _ in range(dice.choice([1, 3, 8])))
        if dice.random() < 0.05:
            return self.next_epoch(asked)
        if dice.random() < 0.02:
            after_ms = dice.choice([DAY_MS, 31 * DAY_MS])
        if dice.random() < 0.3:
            whose = dice.choice([*self.people, *POOLS, BROKER])
            self.chain.add(whose, dice.randrange(4), dice.choice([1, 10**5, 10**6]))
        if dice.random() < 0.05:
            kind = dice.choice([EntryKind.WITHDRAW, EntryKind.CANCEL, EntryKind.CLOSE])
            whose = dice.choice([item.address for item in self.traders])
            self.chain.add(whose, dice.randrange(4), dice.choice([0, 10**5, 10**9]), kind)
        if dice.random() < 0.1:
            whose = dice.choice([item.address for item in self.traders])
            self.chain.act(whose, *(self.wish(whose) for _ in range(dice.choice([1, 3]))))
        report = self.chain.entries[self.exchange.inbox.next_index :]
        return self.run(*asked, report=report, time_ms=self.exchange.time_ms + after_ms)

    def next_epoch(self, asked: tuple[Admitted, ...]) -> BlockResult:
        first, second, third = self.dice.sample(self.people, 3)
        return self.begin(
            slashes={first: self.dice.choice([1, 50_000, 10**6])},
            jailed=(second,),
            released=(third,),
            qualities={one: SCORE_ONE * self.dice.randrange(9) // 8 for one in OPERATORS},
            transactions=asked,
        )

    def transaction(self) -> Admitted | Void:
        dice, who = self.dice, self.dice.choice(self.people)
        if dice.random() < 0.03:  # also what closing has revoked
            return self.authorize(self.signers[who], broker=dice.choice([NOBODY, BROKER]))
        if self.answers and dice.random() < 0.2:
            who, answer = dice.choice(self.answers[-20:])
            return self.sign(who, [answer])
        if dice.random() < self.quiet:
            asked = [Together(), *(self.quote(who) for _ in range(dice.randint(1, 5)))]
        else:
            asked = [self.wish(who) for _ in range(dice.choice([1, 1, 2, 4]))]
        admitted = self.sign(who, asked, dice.choice([NOBODY, NOBODY, NOBODY, BROKER]))
        if dice.random() < 0.01:
            return Void(admitted.id, "E112", sealed(admitted))
        return admitted

    # ---- wishes -------------------------------------------------------------------------------

    def wish(self, who: bytes) -> Action:
        """Any action of a kind that this flow prefers; half of them are orders."""
        kind = Place if self.dice.random() < 0.5 else self.dice.choice(self.kinds)
        return WISHES[kind](self, who)

    def quote(self, who: bytes) -> Action:
        """What can be asked for together with others."""
        dice, market = self.dice, self.dice.choice(self.markets)
        side = dice.choice(list(Side))
        price = dice.randint(1, 4) if side is Side.BUY else dice.randint(5, 9)
        order = self.order(market=market, side=side, price=price, lifetime=Lifetime.POST_ONLY)
        return dice.choice([order, order, order, CancelAll(market), Cancel(*self.named(who))])

    def order(self, kind: type[Place] = Place, **changes: Any) -> Place:
        dice = self.dice
        given: dict[str, Any] = {
            "market": dice.choice(self.markets),
            "side": dice.choice(list(Side)),
            "price": dice.choice([0, 3, 4, 4, 5, 5, 6, 6, 7]),
            "size": dice.choice([1, 1, 2, 4, 9]),
            "lifetime": dice.choice([Lifetime.GTC, Lifetime.GTC, *Lifetime]),
            "self_trade": dice.choice(list(SelfTrade)),
            "client_id": dice.choice(["", "", "x", "y", "z"]),
        }
        return kind(**(given | changes))

    def resting(self, lifetime: Lifetime = Lifetime.GTC) -> Place:
        return self.order(lifetime=lifetime, price=self.dice.randint(3, 7))

    def conditional(self, **changes: Any) -> Conditional:
        when, dice = self.dice.choice(list(Trigger)), self.dice
        price = 5 + dice.randint(1, 3) * (1 if when is Trigger.RISES else -1)
        order = self.order(dice.choice([Place, Reduce]), **changes)
        return Conditional(order, when, price, dice.choice([0, 0, 1]), dice.choice(["", "x", "y"]))

    def bracket(self) -> Bracket:
        entry = self.order()
        way = {"market": entry.market, "side": Side(3 - entry.side)}
        exits = [self.order(Reduce, **way), self.conditional(**way)]
        return Bracket(entry, exits[: self.dice.randint(1, 2)])

    def commit(self, who: bytes) -> Commit:
        order, salt = self.order(market=HIDDEN), self.count.to_bytes(32, "big")
        self.answers.append((who, Reveal(order, salt)))
        hidden = commitment(NETWORK, who, order, salt)
        return Commit(HIDDEN, hidden, least_bonds(order, MARKETS[HIDDEN]))

    def named(self, who: bytes) -> tuple[int, int]:
        """Market and number of any of an account's orders, if it has one."""
        account = self.exchange.accounts.get(who)
        orders = [] if account is None else [*account.open_orders(), *account.waiting.values()]
        return self.dice.choice([(order.market, order.number) for order in orders] or [(0, 1)])

    @property
    def units(self) -> int:
        return self.dice.choice([1, 5_000, 10**5, 10**6])

    @property
    def file(self) -> bytes:
        return cid_of(self.dice.choice([b"x", b"y"]), RAW)

    @property
    def anybody(self) -> bytes:
        return self.dice.choice([*self.people, *self.people, *POOLS, BROKER])

    # ---- who owns what ------------------------------------------------------------------------

    def carry_out(self, block: BlockInput) -> BlockResult:
        result = super().carry_out(block)
        for event in result.events:
            self.hear(event)
        return result

    def hear(self, event: events.Event) -> None:
        owned = self.owned
        match event:
            case events.Deposited() | events.FeeShared():
                owned[event.account, event.token] += event.units
            case events.Withdrawn() | events.Forfeited():
                owned[event.account, event.token] -= event.units
            case events.Transferred():
                owned[event.account, event.token] -= event.units
                owned[event.recipient, event.token] += event.units
            case Rewarded():
                owned[event.operator, event.token] += event.units
            case Leased():
                owned[event.account, 0] -= event.units
            case Slashed():
                owned[event.operator, 0] -= event.units
            case events.Filled():
                taker, maker = event.taker_account, event.maker_account
                self.trade(event, event.side, (taker, event.taker_fee), (maker, event.maker_fee))
            case events.Offered() if event.action.to in self.signers:
                order = event.action.order
                taken = Accept(order.market, event.offer, self.dice.randint(1, order.size))
                self.answers.append((event.action.to, taken))
            case events.OfferTaken():
                taker = event.taker_account, event.taker_fee
                self.trade(event, event.side, (event.account, event.fee), taker)

    def trade(
        self,
        event: events.Filled | events.OfferTaken,
        side: Side,
        one: tuple[bytes, int],
        other: tuple[bytes, int],
    ) -> None:
        """Let `one` trade on this `side` of the market with the `other`; each pays its fee."""
        (buyer, in_base), (seller, in_quote) = (one, other) if side is Side.BUY else (other, one)
        market = self.exchange.markets[event.market]
        base, quote = event.size * market.lot_units, event.size * event.price * market.tick_units
        self.owned[buyer, market.base] += base - in_base
        self.owned[buyer, market.quote] -= quote
        self.owned[seller, market.base] -= base
        self.owned[seller, market.quote] += quote - in_quote


def key_of(trader: Trader, broker: bytes) -> SigningKey:
    return trader.key if broker == NOBODY else SigningKey((broker + trader.address)[8:])


def sealed(admitted: Admitted) -> Admitted:
    """The same, sealed: nobody knows what is in it."""
    return Admitted(admitted.id, admitted.transaction)


WISHES: dict[type, Callable[[Everything, bytes], Action]] = {
    Place: lambda flow, _: flow.order(),
    Reduce: lambda flow, _: flow.order(Reduce, side=Side.SELL),
    PlaceUntil: lambda flow, _: PlaceUntil(
        flow.order(), flow.exchange.time_ms + flow.dice.choice([1, 700, 10**5])
    ),
    Conditional: lambda flow, _: flow.conditional(),
    Bracket: lambda flow, _: flow.bracket(),
    Iceberg: lambda flow, _: Iceberg(flow.resting(), flow.dice.randint(1, 3)),
    Twap: lambda flow, _: Twap(flow.resting(Lifetime.IOC), 3, 2_000),
    Participate: lambda flow, _: Participate(flow.resting(Lifetime.IOC), 500_000, 60_000),
    AllOrNone: lambda flow, _: AllOrNone(flow.resting(Lifetime.FOK)),
    Offer: lambda flow, _: Offer(
        flow.resting(),
        flow.anybody,
        flow.dice.choice([0, flow.exchange.time_ms + 1_000]),
    ),
    Commit: lambda flow, who: flow.commit(who),
    Cancel: lambda flow, who: Cancel(*flow.named(who)),
    CancelClient: lambda flow, _: CancelClient(flow.dice.choice(flow.markets), "x"),
    CancelAll: lambda flow, _: CancelAll(flow.dice.choice([None, *flow.markets])),
    CancelAfter: lambda flow, _: CancelAfter(flow.dice.choice([0, 5_000])),
    Fence: lambda *_: Fence(),
    Replace: lambda flow, who: Replace(
        *flow.named(who),
        flow.dice.randint(3, 7),
        flow.dice.randint(1, 9),
        flow.dice.random() < 0.3,
        SelfTrade.CANCEL_RESTING,
    ),
    Transfer: lambda flow, _: Transfer(
        flow.dice.randrange(4), flow.units, flow.dice.choice(NUMBERS)
    ),
    Pay: lambda flow, _: Pay(flow.dice.randrange(4), flow.units, flow.anybody),
    Withdraw: lambda flow, _: Withdraw(flow.dice.randrange(4), flow.units, flow.anybody),
    CloseAccount: lambda *_: CloseAccount(),
    Refer: lambda flow, _: Refer(flow.anybody),
    Join: lambda flow, _: Join(unproved(flow.count), flow.units),
    TopUp: lambda flow, _: TopUp(flow.units),
    Leave: lambda *_: Leave(),
    Unjail: lambda *_: Unjail(),
    RotateKeys: lambda flow, _: RotateKeys(unproved(flow.count)),
    Lease: lambda flow, _: Lease(
        flow.file, flow.dice.choice([1, 10**6, 10**9]), bytes(32), flow.dice.randint(1, 3)
    ),
    EndLease: lambda flow, _: EndLease(flow.file),
    TakeName: lambda flow, _: TakeName(flow.dice.choice(["", "", *WORDS])),
    SetRoom: lambda flow, _: SetRoom(flow.dice.choice(WORDS), "", 0, 0, [flow.anybody]),
    CloseRoom: lambda flow, _: CloseRoom(flow.dice.choice(WORDS)),
}
"""How each kind is made up; those that answer others come by themselves."""
