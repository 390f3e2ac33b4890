"""The accounts of an aged network, and the envelopes that they sign."""

from collections.abc import Iterator, Sequence
from random import Random

from outcry.devnet.creation import DOLLAR_TOKEN, STAKE_TOKEN, TOKENS
from outcry.devnet.funding import Account, authorization_of, load_accounts
from outcry.devnet.load import BASE_PRICE, LIFETIME_HEIGHTS
from outcry.exchange import Exchange
from outcry.exchange.envelope import sign_envelope
from outcry.exchange.types.actions import Action, Lifetime, Place, SelfTrade, Side, Withdraw
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.perpetuals.types.actions import AddMargin
from outcry.primitives.prices import Price

DOLLAR_UNITS = 10 ** TOKENS[DOLLAR_TOKEN].decimals
FUNDS_UNITS = {one: 10_000 * 10 ** TOKENS[one].decimals for one in (STAKE_TOKEN, DOLLAR_TOKEN)}
"""The funds of each account, by token."""
POSITION_USD = 60  # one lot of BTC; 5,000 such positions stay below the limits on open interest
MARGINS_USD = range(15, 100)
DISTANCES_TICKS = range(200, 2_700)  # of open orders from the middle, where a load trades
SIZES_LOTS = range(10, 200)
SEED = 1
_SPOT = 0


class Population:
    """The accounts of one exchange. Each envelope is signed when it is asked for."""

    def __init__(self, genesis: NetworkGenesis, exchange: Exchange, count: int) -> None:
        self._domain = genesis.domain()
        self._exchange = exchange
        self._accounts = load_accounts(genesis, count)
        self._random = Random(SEED)
        self.depositor = self._accounts[0].wallet.account
        """The account for which the funds of all are deposited."""

    def distribute_funds(self) -> None:
        """Open all accounts, and pay them from the depositor's; no block can repeat this.

        A deposit for each would take the embedded chain too long.
        """
        accounts, money = self._exchange.accounts, self._exchange.context.money
        payer = accounts.known(self.depositor)
        for item in self._accounts[1:]:
            account = accounts.open(item.wallet.account)
            for token, units in FUNDS_UNITS.items():
                money.pay(payer, account, token, units)

    def authorizations(self) -> Iterator[bytes]:
        """Authorize the trading key of each account."""
        return (authorization_of(item, self._domain) for item in self._accounts)

    def withdrawal(self) -> bytes:
        """Withdraw a dollar, which makes a rollup block due in a network of any size."""
        return self._sign(self._accounts[0], Withdraw(DOLLAR_TOKEN, DOLLAR_UNITS, self.depositor))

    def trades(self, count: int) -> Iterator[bytes]:
        """Place pairs of orders that fill each other."""
        for _ in range(count):
            lots = self._random.choice(SIZES_LOTS)
            for side, account in zip(Side, self._random.sample(self._accounts, 2), strict=True):
                yield self._sign(account, _order(_SPOT, side, BASE_PRICE, lots))

    def positions(self, holders: int, prices: Sequence[Price]) -> Iterator[bytes]:
        """Open pairs of opposite positions, in these markets in turn."""
        for number, account in enumerate(self._random.sample(self._accounts, holders)):
            price = prices[number // 2 % len(prices)]
            lot_units = price.ticks * self._exchange.markets[price.market].tick_units
            lots = POSITION_USD * DOLLAR_UNITS // lot_units
            margin = AddMargin(DOLLAR_TOKEN, self._random.choice(MARGINS_USD) * DOLLAR_UNITS)
            side = Side.BUY if number % 2 else Side.SELL
            yield self._sign(account, margin, _order(price.market, side, price.ticks, lots))

    def open_orders(self, count: int) -> Iterator[bytes]:
        """Place orders that rest: a bid and an ask for each account in turn."""
        for number, left in enumerate(range(count, 0, -2)):
            orders = [self._resting(side) for side in Side][:left]
            yield self._sign(self._accounts[number % len(self._accounts)], *orders)

    def _resting(self, side: Side) -> Place:
        distance = self._random.choice(DISTANCES_TICKS)
        price = BASE_PRICE - distance if side is Side.BUY else BASE_PRICE + distance
        return _order(_SPOT, side, price, self._random.choice(SIZES_LOTS))

    def _sign(self, account: Account, *actions: Action) -> bytes:
        signer = account.wallet.trading, self._domain.network, account.wallet.account, account.nonce
        account.nonce += 1
        return sign_envelope(*signer, self._exchange.height + LIFETIME_HEIGHTS, list(actions))


def _order(market: int, side: Side, price: int, lots: int) -> Place:
    return Place(market, side, price, lots, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")
