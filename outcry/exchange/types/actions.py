"""The actions on accounts, money and spot orders. An envelope carries a list of actions.

Prices are in ticks, sizes in lots, amounts in units of the token (see `genesis.Market`).
"""

from enum import IntEnum
from typing import Annotated, ClassVar

import msgspec

from outcry.exchange.types.genesis import TOKENS_ITEMS_MAX, VAULT_TOKENS_MAX, Units
from outcry.exchange.types.scopes import Scope
from outcry.exchange.types.subaccounts import AccountNumber
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned

ACTIONS_ITEMS_MAX = 64  # more in one envelope: refused with E101
CLIENT_ID_CHARS_MAX = 36  # longer client order ids: refused with E101
PRICE_TICKS_MAX = 2**40  # larger prices: refused with E101
SIZE_LOTS_MAX = 2**40  # larger sizes: refused with E101
SWITCH_MS_MAX = 24 * 3_600_000  # a longer silence: refused with E101
SPAN_MS_MAX = 24 * 3_600_000  # an order that is to be worked off for longer: refused with E101
EXITS_ITEMS_MAX = 2  # more exits of one entry: refused with E101
SLICES_MAX = 1_000  # an order in more slices: refused with E101
RATE_PPM_MAX = 500_000  # a larger part of a market's volume: refused with E101
MARKETS_EVER_ITEMS_MAX = 4_096  # of one network, closed ones included; an action that names another
#                                 market is refused with E101

MarketId = Annotated[int, msgspec.Meta(ge=0, lt=MARKETS_EVER_ITEMS_MAX)]
TokenId = Annotated[int, msgspec.Meta(ge=0, lt=VAULT_TOKENS_MAX)]
GenesisTokenId = Annotated[int, msgspec.Meta(ge=0, lt=TOKENS_ITEMS_MAX)]
Price = Annotated[int, msgspec.Meta(ge=0, le=PRICE_TICKS_MAX)]
PositivePrice = Annotated[int, msgspec.Meta(ge=1, le=PRICE_TICKS_MAX)]
Size = Annotated[int, msgspec.Meta(ge=1, le=SIZE_LOTS_MAX)]
SpanMs = Annotated[int, msgspec.Meta(ge=1_000, le=SPAN_MS_MAX)]
ClientId = Annotated[
    str,
    msgspec.Meta(
        max_length=CLIENT_ID_CHARS_MAX,
        pattern=r"^[\x21-\x7e]*$",
        description=f"up to {CLIENT_ID_CHARS_MAX} characters without spaces or accents",
    ),
]


class Action(Record):
    """The base of all actions that an envelope can carry.

    scope      what a key needs to ask for it
    weight     the units of work that it costs beside its events and loops; each kind has its own
    is_slow    whether there are signatures in it whose check takes milliseconds, see `prove`
    fits_seal  whether it fits into a sealed envelope
    """

    scope: ClassVar[Scope] = Scope.TRADE
    weight: ClassVar[int] = 100  # for actions of other programs that were written without one
    is_slow: ClassVar[bool] = False
    fits_seal: ClassVar[bool] = True

    def prove(self, account: bytes, network: bytes) -> None:
        """Check what takes long and depends on no state, before a place is given."""

    def only_releases(self) -> bool:
        """Whether it only frees its account's reserved money, and so may go on during a pause."""
        return False

    def adds_risk(self) -> bool:
        """Whether it is no exit for the allowance of work, although others of its kind are."""
        return False


class Side(IntEnum):
    BUY = 1
    SELL = 2

    @property
    def opposite(self) -> "Side":
        """What the other one does in a trade."""
        return Side.SELL if self is Side.BUY else Side.BUY


class Lifetime(IntEnum):
    """Time in force: how long an order that did not match at once stays.

    In a market that holds auctions "at once" means the next one, FOK is refused, and POST_ONLY is
    the same as GTC: nobody takes there.
    """

    GTC = 1  # until it is filled or cancelled
    IOC = 2  # what does not match at once is cancelled
    FOK = 3  # matches whole at once, with a limited number of others, or not at all
    POST_ONLY = 4  # rests, or is refused when it would match at once


class SelfTrade(IntEnum):
    """Self-trade prevention: what happens when an order would match another of the same account.

    Two accounts of one owner trade with each other, unless the order that comes later says
    otherwise: no account can take away another one's orders.
    """

    CANCEL_RESTING = 1
    CANCEL_INCOMING = 2
    CANCEL_BOTH = 3
    CANCEL_INCOMING_OWNER = 4  # also when the other order is in another account of the same owner


class Place(Action, tag=1):
    """A limit order, or a market order when `price` is 0 (then `lifetime` is IOC or FOK).

    `client_id` may be empty; otherwise no other open order of the account in this market has it.
    """

    weight = 1

    market: MarketId
    side: Side
    price: Price
    size: Size
    lifetime: Lifetime
    self_trade: SelfTrade
    client_id: ClientId


class Reduce(Place, tag=38):
    """A sale that is cut to what the account has free when its turn comes, in whole lots.

    A purchase is refused. See `exchange.orders.reduction`.
    """

    weight = 3


class Cancel(Action, tag=2):
    """Cancel one order, open or waiting for a price, by the id that the exchange gave it."""

    weight = 1

    market: MarketId
    order: Unsigned


class CancelClient(Action, tag=3):
    """Cancel one order, open or waiting for a price, by the client's own id."""

    weight = 1

    market: MarketId
    client_id: ClientId


class CancelAll(Action, tag=4):
    """Cancel all orders of the account, open or waiting for a price, in one market or (None) in
    all of them."""

    weight = 4

    market: MarketId | None


class Withdraw(Action, tag=5):
    """Take `units` of `token` out of the exchange, claimable on chain by `recipient`.

    `fee` of them, half at most, go to the sender of the claim that pays the rest: so the recipient
    needs no coins.
    """

    scope = Scope.WITHDRAW
    weight = 3

    token: TokenId
    units: Units
    recipient: Bytes20
    fee: Unsigned = 0


class RequestFullRollup(Action, tag=190):
    """Pay up to `fee_max` units of `token` for a full rollup block, which publishes all trades.

    See `exchange.money.light_rollups`.
    """

    scope = Scope.WITHDRAW
    weight = 10

    token: TokenId
    fee_max: Unsigned


class Commit(Action, tag=11):
    """Take part in the next auction with an order of which only the hash is known.

    See `exchange.orders.commitments`. `bonds` are units of the quote and of the base token,
    reserved until the order enters the book, and lost if it does not.
    """

    weight = 4

    market: MarketId
    hash: Bytes32
    bonds: tuple[Unsigned, Unsigned]


class Reveal(Action, tag=12):
    """Reveal the order behind a commitment, and the salt that was hashed with it."""

    weight = 10

    order: Place
    salt: Bytes32


class Replace(Action, tag=13):
    """Give an open order, named by its number or its client id, another price and size.

    `size` counts what is filled already. With `post_only` it is refused when it would match at
    once. See `exchange.orders.replacement`.
    """

    weight = 6

    market: MarketId
    order: Unsigned | ClientId
    price: PositivePrice
    size: Size
    post_only: bool
    self_trade: SelfTrade


class PlaceUntil(Action, tag=14):
    """Place an order that ends by itself when block time reaches `until_ms`."""

    weight = 4

    order: Place | Reduce
    until_ms: Unsigned

    @property
    def market(self) -> int:
        """That of the order."""
        return self.order.market


class CancelAfter(Action, tag=15):
    """Cancel all orders of the account, as `CancelAll`, when `ms` of block time pass without this
    being asked again; 0 switches it off. See `exchange.orders.switches`."""

    weight = 1

    ms: Annotated[int, msgspec.Meta(ge=0, le=SWITCH_MS_MAX)]


class Fence(Action, tag=16):
    """Cancel all orders of the account, and everything that this key has signed before.

    No other envelope of the key with a lower nonce than this one's is ever executed after it.
    """

    weight = 4

    market: ClassVar[None] = None  # as of a `CancelAll` everywhere


class Together(Action, tag=17):
    """Carry out all actions of this envelope, or none. See `exchange.orders.together` for which
    ones."""

    weight = 4


class Refer(Action, tag=28):
    """Name the owner of `account` as the referrer, once and before the first trade."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 2

    account: Bytes20


class Trigger(IntEnum):
    """The kinds of trigger that a conditional order can wait for."""

    RISES = 1  # a trade at its trigger price or above
    FALLS = 2  # a trade at its trigger price or below


class Conditional(Action, tag=20):
    """Place `order` once its market has traded at the trigger `price`, or beyond.

    With a `trail` the trigger follows the best price since, at that distance, and so does the limit
    of `order`. `other` may name, by client id, another order of the account in this market: the one
    that is filled or triggered first ends the other. `instead` may name one that waits for a price
    there, by its number or client id: this one takes its place. See `exchange.orders.triggers`.
    """

    weight = 6

    order: Place | Reduce
    when: Trigger
    price: PositivePrice
    trail: Price
    other: ClientId
    instead: Unsigned | ClientId = 0


Exits = Annotated[
    list[Place | Reduce | Conditional], msgspec.Meta(min_length=1, max_length=EXITS_ITEMS_MAX)
]


class Bracket(Action, tag=39):
    """Place `entry` and, once it is done, its `exits` for what it has traded.

    See `exchange.orders.brackets`.
    """

    weight = 12

    entry: Place | Reduce | PlaceUntil
    exits: Exits


class Offer(Action, tag=40):
    """Offer `order` to account `to` alone, until block time reaches `until_ms` unless that is 0.

    See `exchange.orders.offers`.
    """

    scope = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW
    weight = 4

    order: Place
    to: Bytes20
    until_ms: Unsigned


class Accept(Action, tag=41):
    """Trade `size` lots of a private offer, named by its number, at its price."""

    scope = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW
    weight = 4

    market: MarketId
    offer: Unsigned
    size: Size


class Iceberg(Action, tag=31):
    """Place `order`, and show no more than `visible` lots of it at a time. See
    `exchange.matching.icebergs`."""

    weight = 5

    order: Place | Reduce | PlaceUntil
    visible: Size

    @property
    def market(self) -> int:
        """That of the order."""
        return self.order.market


class Twap(Action, tag=32):
    """Trade `order` in even slices over `span_ms` of block time. See `exchange.orders.twaps`."""

    weight = 5

    order: Place
    slices: Annotated[int, msgspec.Meta(ge=2, le=SLICES_MAX)]
    span_ms: SpanMs


class Participate(Action, tag=33):
    """Trade `order` as a part, `rate_ppm`, of what others trade, for `span_ms` of block time at
    most. See `exchange.orders.percentage_of_volume`."""

    weight = 5

    order: Place
    rate_ppm: Annotated[int, msgspec.Meta(ge=1, le=RATE_PPM_MAX)]
    span_ms: SpanMs


class AllOrNone(Action, tag=34):
    """Trade `order` whole, as soon as the book offers all of it. See
    `exchange.orders.all_or_none`."""

    weight = 3

    order: Place


class AtMarket(Action, tag=44):
    """What is left of a triggered `order` without a price that its market's band has stopped.

    It goes on by itself; nobody can ask for it. See `exchange.orders.at_market`.
    """

    order: Place | Reduce


ParentAction = Twap | Participate | AllOrNone
"""Actions whose order is placed part by part, or later, by *child* orders."""


class Transfer(Action, tag=21):
    """Move free `units` of `token` to another account of the same owner, by its number; 0 is the
    main one. The first transfer to a number opens the account."""

    scope = Scope.TRANSFER
    weight = 3

    token: TokenId
    units: Units
    to: AccountNumber


class Pay(Action, tag=22):
    """Move free `units` of `token` to somebody's account, by its address."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 6

    token: TokenId
    units: Units
    to: Bytes20


class CloseAccount(Action, tag=23):
    """Cancel all orders, send all money home and revoke the keys. See `exchange.money.owners`."""

    scope = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW
    weight = 60


def market_of(action: Action) -> int | None:
    """The market that an action names, itself or by its order; None if it names none."""
    order = getattr(action, "order", None) or getattr(action, "entry", None)
    return market_of(order) if isinstance(order, Action) else getattr(action, "market", None)
