"""An independent accounting: no balance changes but by its owner's order or by a stated rule.

    ledger = Ledger(exchange)                  # before the first block
    ledger.check(block, result)                # after each block

It books each event by its row in `RULES`. A row that takes from an account first finds the
owner's mandate, or checks the conditions of the rule. Afterwards every wallet, stake, margin and
position of the exchange has to be what the ledger says. So a change without an event is found, too.
"""

from collections import Counter, defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from outcry.exchange import BlockInput, BlockResult, EntryKind, Exchange, VerdictInput
from outcry.exchange.matching.pools import POOL_ORDER
from outcry.exchange.money.system_accounts import (
    fee_collector_address,
    insurance_address,
    pool_address,
    reserve_address,
)
from outcry.exchange.types import events
from outcry.exchange.types.actions import Place, Side
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.genesis import PPM, margin_token
from outcry.features.amm.types.events import LiquidityAdded, LiquidityRemoved, PoolTransfer
from outcry.features.feeds.types.events import FeedChanged
from outcry.features.leases.types import Leased
from outcry.features.loans.types.events import BidSet, FinderRewarded, PledgesBought
from outcry.features.marketplace.types import events as shop
from outcry.features.marketplace.types.featured import PlacementChanged
from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.features.perpetuals.rules.margin import SCALE
from outcry.features.perpetuals.types.events import BackstopPlaced, Isolated
from outcry.features.pricing.types.events import ServicePaid
from outcry.features.tokens.types.events import TokenAdmitted
from tests.all_features.findings import Violation, require
from tests.all_features.ledgers.budget_ledger import BudgetLedger
from tests.all_features.ledgers.fund_ledger import FundLedger
from tests.all_features.ledgers.lock_ledger import LockLedger
from tests.all_features.ledgers.outcome_ledger import OutcomeLedger
from tests.all_features.ledgers.pool_ledger import PoolLedger
from tests.all_features.ledgers.shop_ledger import ShopLedger
from tests.all_features.ledgers.stake_ledger import StakeLedger
from tests.all_features.mandates import ANY, Mandates
from tests.all_features.values import PROVERS

NO_SOURCE = bytes(32)
WALLET, STAKE, MARGIN, POSITION = "wallet", "stake", "margin", "position"

Key = tuple[bytes, str, int]
"""An account, the kind of its balance, and the token; for a position the market."""


@dataclass(slots=True)
class Order:
    """An order that may trade `left` more lots. A liquidation has no `source`."""

    source: bytes | None
    account: bytes
    market: int
    side: Side
    price: int
    left: int


class Ledger:
    """The `balances` of all accounts. A margin in dollars is its cash less the cost of positions.

    `supply` are deposits less withdrawals by token. `funding` is what positions owe, in parts of a
    unit. In one block, `unbooked` counts trades that have not changed positions yet, and `losses`
    the debts that nobody has paid yet.
    """

    def __init__(self, exchange: Exchange, seen: Counter[str] | None = None) -> None:
        genesis, network = exchange.genesis, exchange.network
        self.exchange, self.mandates = exchange, Mandates(genesis, network, exchange.context.tokens)
        self.dollars = margin_token(genesis)
        self.stake_token = 0 if genesis.staking is None else genesis.staking.token
        self.fee_collector, self.insurance = (
            fee_collector_address(network),
            insurance_address(network),
        )
        self.pool, self.reserve = pool_address(network), reserve_address(network)
        self.collectors = {genesis.fee_account, genesis.fees.fund, self.pool, self.insurance}
        """These also get shares of fees, which no event tells; the fee collector pays them."""
        self.balances = held_in(exchange)
        self.supply = [0] * len(genesis.tokens)
        self.liquidity = PoolLedger(exchange, self.mandates)
        self.shop = ShopLedger(exchange, self.mandates)
        self.funds = FundLedger(exchange, self.mandates, self.liquidity)
        self.locks = LockLedger(self.mandates, self.stake_token)
        self.outcomes = OutcomeLedger(exchange, self.mandates, Counter() if seen is None else seen)
        self.budgets = BudgetLedger(exchange)
        self.stakes = StakeLedger(exchange, self.mandates)
        self.orders: dict[int, Order] = {}
        self.bids: Counter[tuple[bytes, int]] = Counter()
        self.funding: Counter[tuple[bytes, int]] = Counter()
        self.placement_bids: dict[int, bytes] = {}  # their sources, by listing
        self.winning_bids: list[bytes] = []  # that are not paid yet
        self.isolated: set[bytes] = set()
        self.unbooked: Counter[tuple[object, ...]] = Counter()
        self.losses = 0
        self.understated: set[tuple[bytes, str, int]] = set()  # paid more than an event can say
        self.verdicts: list[VerdictInput] = []
        self.block = BlockInput(0, 0, ())

    def check(self, block: BlockInput, result: BlockResult) -> None:
        """Book a block, and compare with the exchange. Errors: `Violation`."""
        self.block, self.losses, self.understated = block, 0, set()
        self.verdicts += [] if block.epoch is None else block.epoch.verdicts
        self.mandates.read(block, result)
        self.stakes.begin_block(block)
        self.outcomes.feeds.begin_block(block, result.events)
        for event in result.events:
            if (rule := RULES.get(type(event))) is not None:
                try:
                    rule(self, event)
                except Violation as violation:
                    raise Violation(f"{type(event).__name__}: {violation}") from None
        require(not any(self.unbooked.values()), "positions have changed otherwise than by trades")
        self.unbooked.clear()
        self.shop.end_block()
        self.funds.end_block()
        self.locks.end_block()
        self.outcomes.end_block()
        self.stakes.end_block()
        if self.exchange.staking not in self.exchange.pauses.features:  # else they wait
            self.verdicts = []
        booked, self.balances = self.balances, held_in(self.exchange)
        for key in sorted({key for key, _ in booked.items() ^ self.balances.items()}):
            (account, kind, token), more = key, self.balances.get(key, 0) - booked.get(key, 0)
            collects = kind == WALLET and more > 0 and account in self.collectors
            if more < 0 and key in self.understated:
                self.losses += more
                require(self.losses >= 0, "margins have paid more than was lost")
            elif more and not collects and account != self.fee_collector:
                raise Violation(f"{kind} {token} of {account.hex()} has {more:+} without a reason")

    def ownerless(self) -> set[bytes]:
        """The network's own accounts, whose keys nobody has."""
        custodians = self.liquidity.address, self.shop.address, *self.liquidity.funds
        return {self.fee_collector, self.insurance, self.pool, self.reserve, *custodians}

    def add(self, account: bytes, kind: str, token: int, units: int) -> None:
        """Book a change of a balance."""
        self.balances[account, kind, token] += units

    def move(self, payer: bytes, recipient: bytes, token: int, units: int) -> None:
        """Book a payment between wallets."""
        self.add(payer, WALLET, token, -units)
        self.add(recipient, WALLET, token, units)

    def lot_worth(self, market: int) -> int:
        """The value of one lot of a perpetual market at its mark."""
        book = self.exchange.engine.books[market]
        return book.order_entry.mark * book.tick_units

    def positions(self, account: bytes) -> list[tuple[int, int]]:
        """The market and size of each position of an account."""
        markets = (
            book.market for book in self.exchange.engine.books if book.order_entry is not None
        )
        sizes = ((market, self.balances.get((account, POSITION, market))) for market in markets)
        return [(market, size) for market, size in sizes if size]

    def margin_value(self, account: bytes) -> int:
        """The dollars that a margin would have if its positions ended at their marks."""
        return self.balances.get((account, MARGIN, self.dollars), 0) + sum(
            size * self.lot_worth(market) + -self.funding[account, market] // SCALE
            for market, size in self.positions(account)
        )

    def owned(self, account: bytes, token: int) -> int:
        """All that an account has of a token."""
        wallet, stake, margin = (
            self.balances.get((account, kind, token), 0) for kind in (WALLET, STAKE, MARGIN)
        )
        return wallet + stake + (self.margin_value(account) if token == self.dollars else margin)


def held_in(exchange: Exchange) -> defaultdict[Key, int]:
    """All balances of an exchange but those that are 0."""
    found: defaultdict[Key, int] = defaultdict(int)
    for account in exchange.accounts.by_index:
        for token, wallet in enumerate(account.wallets):
            if units := wallet.free + wallet.reserved:
                found[account.address, WALLET, token] = units
        if units := account.bonded + account.unbonding:
            found[account.address, STAKE, exchange.staking.token] = units
    house = None if exchange.perpetuals is None else exchange.perpetuals.clearing
    for account, margin in () if house is None else house.margins.items():
        found[account.address, MARGIN, house.token] = margin.cash
        for contract, position in margin.positions.items():
            found[account.address, MARGIN, house.token] -= position.cost
            found[account.address, POSITION, contract.number] = position.size
        for contract, lots in margin.posted.items():
            token, lot_units, _ = contract.terms.collateral
            found[account.address, MARGIN, token] = lots * lot_units
    return found


Rule = Callable[[Ledger, Any], None]
RULES: dict[type, Rule] = {}
"""How each kind of event is booked. One that is not in here changes no balance."""


def rule(*kinds: type) -> Callable[[Rule], Rule]:
    """Enter a function into `RULES`."""

    def enter(book: Rule) -> Rule:
        RULES.update(dict.fromkeys(kinds, book))
        return book

    return enter


# ---- trades: within an order of the owner, for no more than the market's fee ------------------


@rule(events.Placed)
def _placed(ledger: Ledger, event: events.Placed) -> None:
    if event.order not in ledger.orders:  # else it is that of a liquidation
        terms = event.market, event.side, event.price, event.size
        ledger.orders[event.order] = Order(event.source, event.account, *terms)


@rule(events.Offered, BackstopPlaced)
def _offered(ledger: Ledger, event: events.Offered | BackstopPlaced) -> None:
    order: Place = event.action.order
    number = event.offer if isinstance(event, events.Offered) else event.order
    terms = order.market, order.side, order.price, order.size
    ledger.orders[number] = Order(event.source, event.account, *terms)


@rule(events.Closed, events.Disarmed, events.OfferEnded)
def _ended(ledger: Ledger, event: events.Closed | events.Disarmed | events.OfferEnded) -> None:
    ledger.orders.pop(event.offer if isinstance(event, events.OfferEnded) else event.order, None)


@rule(events.Filled)
def _filled(ledger: Ledger, event: events.Filled) -> None:
    for number, account, side, fee in (
        (event.maker, event.maker_account, event.side.opposite, event.maker_fee),
        (event.taker, event.taker_account, event.side, event.taker_fee),
    ):
        if number == POOL_ORDER:
            ledger.liquidity.trade(event)
        else:
            _use_order(ledger, number, account, side, event)
        _settle(ledger, account, side, fee, event)


@rule(events.OfferTaken)
def _offer_taken(ledger: Ledger, event: events.OfferTaken) -> None:
    _use_order(ledger, event.offer, event.account, event.side, event)
    ledger.mandates.use(event.source, event.taker_account, event.size, ("accept", event.offer))
    _settle(ledger, event.account, event.side, event.fee, event)
    _settle(ledger, event.taker_account, event.side.opposite, event.taker_fee, event)


Trade = events.Filled | events.OfferTaken


def _use_order(ledger: Ledger, number: int, account: bytes, side: Side, trade: Trade) -> None:
    order, market = ledger.orders.get(number), trade.market
    if order is None or (order.account, order.market, order.side) != (account, market, side):
        raise Violation(f"account {account.hex()} has no order {number} on this side")
    require(0 < trade.size <= order.left, f"order {number} cannot trade {trade.size} lots")
    worse = trade.price - order.price if side is Side.BUY else order.price - trade.price
    require(not order.price or worse <= 0, f"order {number} has traded beyond its limit")
    order.left -= trade.size
    if order.source is None:
        return
    terms = (side, order.price), (ANY, order.price), (side, ANY)
    purposes = [("trade", market, *one) for one in terms]
    held = ledger.balances.get((account, POSITION, market), 0)
    if trade.size <= (-held if side is Side.BUY else held):
        purposes.append(("close positions",))
    ledger.mandates.use(order.source, account, trade.size, *purposes)


def _settle(ledger: Ledger, account: bytes, side: Side, fee: int, trade: Trade) -> None:
    market = ledger.exchange.markets[trade.market]
    base = market.base, trade.size * market.lot_units
    quote = market.quote, trade.size * trade.price * market.tick_units
    gets, pays = (base, quote) if side is Side.BUY and not market.is_perpetual else (quote, base)
    most = -(-gets[1] * max(market.maker_ppm, market.taker_ppm) // PPM)
    require(0 <= fee <= most, f"a fee of {fee} is beyond the market's rate")
    if market.is_perpetual:
        lots = trade.size if side is Side.BUY else -trade.size
        ledger.unbooked[account, trade.market, trade.price] += lots
        ledger.unbooked[account] += fee
    else:
        ledger.add(account, WALLET, pays[0], -pays[1])
        ledger.add(account, WALLET, gets[0], gets[1] - fee)


# ---- payments: as far as the owner has asked for them -----------------------------------------


@rule(events.Deposited)
def _deposited(ledger: Ledger, event: events.Deposited) -> None:
    entry = ledger.mandates.entries[event.index]
    paid = entry.kind, entry.account, entry.token, entry.units
    require(paid == (EntryKind.DEPOSIT, event.account, event.token, event.units), "nobody paid it")
    ledger.add(event.account, WALLET, event.token, event.units)
    ledger.supply[event.token] += event.units


@rule(TokenAdmitted)
def _admitted(ledger: Ledger, event: TokenAdmitted) -> None:
    ledger.supply += [0] * (event.token + 1 - len(ledger.supply))


@rule(events.Withdrawn)
def _withdrawn(ledger: Ledger, event: events.Withdrawn) -> None:
    purposes = [("withdraw", token, event.recipient) for token in (event.token, ANY)]
    ledger.mandates.use(event.source, event.account, event.units, *purposes)
    ledger.add(event.account, WALLET, event.token, -event.units)
    ledger.supply[event.token] -= event.units


@rule(events.Transferred)
def _transferred(ledger: Ledger, event: events.Transferred) -> None:
    """Rule: an isolated subaccount returns its margin to the main account."""
    owner_of = ledger.mandates.owner_of
    purposes = [("pay", token, event.recipient) for token in (event.token, ANY)]
    if owner_of(event.recipient) == owner_of(event.account):
        purposes += [("transfer", token) for token in (event.token, ANY)]
    returns = event.account in ledger.isolated and event.recipient == owner_of(event.account)
    is_rule = any(part.allows(event) for part in (ledger.locks, ledger.shop, ledger.funds))
    is_rule = is_rule or event.account == PROVERS  # the check `proven` has its amounts
    if not is_rule and (event.source != NO_SOURCE or not (returns or ledger.budgets.allows(event))):
        ledger.mandates.use(event.source, event.account, event.units, *purposes)
    ledger.move(event.account, event.recipient, event.token, event.units)


rule(Isolated)(lambda ledger, event: ledger.isolated.add(event.subaccount))


@rule(shop.CommissionPaid)
def _commission_paid(ledger: Ledger, event: shop.CommissionPaid) -> None:
    ledger.shop.book(event)
    ledger.add(ledger.shop.address, WALLET, event.token, -event.units)


rule(shop.ListingSet, shop.DelistingVoted, shop.ArbiterSet, shop.PurchaseChanged)(
    lambda ledger, event: ledger.shop.book(event)
)


@rule(PoolTransfer)
def _pool_transfer(ledger: Ledger, event: PoolTransfer) -> None:
    ledger.liquidity.transfer(event)
    ledger.move(ledger.liquidity.address, event.account, event.token, event.units)


rule(LiquidityAdded)(lambda ledger, event: ledger.liquidity.open(event))
rule(LiquidityRemoved)(lambda ledger, event: ledger.liquidity.end(event))
rule(*LockLedger.EVENTS)(lambda ledger, event: ledger.locks.book(event))
rule(FeedChanged)(lambda ledger, event: ledger.outcomes.feeds.book(event))


@rule(*OutcomeLedger.EVENTS)
def _outcome_event(ledger: Ledger, event: AccountEvent) -> None:
    ledger.add(event.account, WALLET, ledger.dollars, ledger.outcomes.book(event))


@rule(*FundLedger.EVENTS)
def _fund_event(ledger: Ledger, event: AccountEvent) -> None:
    for token, units in ledger.funds.book(event):
        ledger.add(event.account, WALLET, token, units)


@rule(Leased)
def _leased(ledger: Ledger, event: Leased) -> None:
    ledger.mandates.use(event.source, event.account, event.units, ("lease", event.cid))
    ledger.move(event.account, ledger.pool, ledger.stake_token, event.units)


@rule(PlacementChanged)
def _placement_changed(ledger: Ledger, event: PlacementChanged) -> None:
    if event.change == "waiting":
        ledger.placement_bids[event.listing] = event.source
    elif event.change == "returned":
        del ledger.placement_bids[event.listing]
    elif event.change == "won":
        ledger.winning_bids.append(ledger.placement_bids.pop(event.listing))


@rule(ServicePaid)
def _service_paid(ledger: Ledger, event: ServicePaid) -> None:
    if event.service == "featured":
        ledger.mandates.use(ledger.winning_bids.pop(), event.account, event.units, ("featured",))
    elif ledger.mandates.is_review_fee(event, ledger.exchange.context.size_units(event.token)):
        ledger.mandates.use(event.source, event.account, 1, ("review",))
    else:
        require(event.token == ledger.stake_token, "services are paid in the stake token")
        ledger.mandates.use(event.source, event.account, event.units, ("service",))
    ledger.add(event.account, WALLET, event.token, -event.units)


@rule(Shielded)
def _shielded(ledger: Ledger, event: Shielded) -> None:
    """Rule: the pool's fee comes on top."""
    ledger.mandates.use(event.source, event.account, event.units, ("shield", event.token))
    require(event.fee == ledger.exchange.notes.terms.fee_units[event.token], "it is not the fee")
    ledger.add(event.account, WALLET, event.token, -event.units - event.fee)


@rule(BidSet)
def _bid_set(ledger: Ledger, event: BidSet) -> None:
    if event.units:
        purpose = "bid", event.token, event.discount_ppm
        ledger.mandates.use(event.source, event.account, event.units, purpose)
    ledger.bids[event.account, event.token] = event.units


@rule(PledgesBought)
def _collateral_bought(ledger: Ledger, event: PledgesBought) -> None:
    ledger.bids[event.account, event.token] -= event.paid
    require(ledger.bids[event.account, event.token] >= 0, "it costs more than was bid")
    ledger.add(event.account, WALLET, event.paid_in, -event.paid)
    ledger.add(event.account, WALLET, event.token, event.units)


@rule(events.FeeShared, Carried, Unshielded, FinderRewarded)
def _received(ledger: Ledger, event: events.FeeShared) -> None:
    require(event.units >= 0, "it is negative")
    ledger.add(event.account, WALLET, event.token, event.units)


# ---- bonds ------------------------------------------------------------------------------------


@rule(events.Forfeited)
def _forfeited(ledger: Ledger, event: events.Forfeited) -> None:
    """Rule: a void envelope, a wrong proof and a commitment without its order cost their bond.
    It goes to the fee account, or waits in the fee collector while fees are paused."""
    bond = "commitment" if event.reason in ("hidden", "refused") else event.reason
    ledger.mandates.use(event.source, event.account, event.units, (bond, event.token))
    exchange = ledger.exchange
    keeper = (
        ledger.fee_collector
        if exchange.fees in exchange.pauses.features
        else exchange.genesis.fee_account
    )
    ledger.move(event.account, keeper, event.token, event.units)
