"""The checks that nobody gains money or privileges at the expense of those who have not agreed.

Money is conserved and outside prices are fixed, so a group gains exactly what the owners outside it
lose. The check therefore looks at those owners. That covers all groups at once, and a group's
random losses cannot hide what it has taken.
"""

from collections import Counter

from outcry.exchange import BlockResult
from outcry.exchange.types import events
from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.genesis import PPM
from outcry.features.leases.types import Leased
from outcry.features.marketplace.types.events import CommissionPaid
from outcry.features.outcomes.types.events import OutcomeFilled, OutcomeOpened, OutcomeOrderClosed
from outcry.features.pricing.rules import Pricing
from outcry.features.pricing.types.events import ServicePaid
from tests.all_features.findings import require
from tests.all_features.ledger import Ledger
from tests.all_features.profit.owners import Owners
from tests.all_features.profit.setting import DEEP, DOLLAR, outside_value

ROUNDING_DOLLARS = 0.01
SERVICE_PART_MIN = 0.9  # of its list price that a service has to cost
TIER_PART_MIN = 0.1  # of the fees with which an honest taker reaches a tier


class Losses:
    """What honest owners and the insurance fund have, compared with what they have deposited."""

    def __init__(self, ledger: Ledger, owners: Owners) -> None:
        self._ledger, self._owners, self._exchange = ledger, owners, ledger.exchange
        self._deposits = Counter[tuple[bytes, int]]()
        self._resting: set[int] = set()

    def check(self, result: BlockResult) -> None:
        """Check that no honest owner has lost money or orders unwillingly. Errors: `Violation`."""
        honest, ledger = self._owners.honest, self._ledger
        for event in result.events:
            if type(event) is events.Deposited:
                self._deposits[event.account, event.token] += event.units
            elif type(event) is events.Placed and event.account in honest:
                if event.lifetime is Lifetime.GTC:
                    self._resting.add(event.order)
            elif type(event) is events.Closed and event.order in self._resting:
                role = honest[event.account]
                require(not event.remaining, f"others have ended an order of the {role}")
            elif type(event) is OutcomeOrderClosed and (role := honest.get(event.account)):
                is_agreed = event.reason in ("filled", "closed")
                require(is_agreed, f"others have ended an order of the {role}")
        claims = ledger.liquidity.claims() + ledger.outcomes.claims()
        for owner, role in (*honest.items(), (ledger.insurance, "insurance fund")):
            taken = -self._owners.consent[owner]
            taken -= outside_value(self._exchange, ledger.stake_token, ledger.stakes.slashed[owner])
            for token in self._exchange.context.tokens:
                held = ledger.owned(owner, token) + claims[owner, token]
                taken += outside_value(self._exchange, token, self._deposits[owner, token] - held)
            sentence = f"others have gained {taken:,.2f} USD from the {role} without its consent"
            require(taken <= ROUNDING_DOLLARS, sentence)


class Payments:
    """The `fees` that each owner has paid, in dollars at outside prices, and what they have bought.

    The fees of a trade count for both of its sides, because these may be in one group.
    """

    def __init__(self, ledger: Ledger) -> None:
        self._ledger, self._exchange = ledger, ledger.exchange
        self.fees, self._services = Counter[bytes](), Counter[bytes]()

    def book(self, result: BlockResult) -> None:
        """Count the fees and the services of a block."""
        for event in result.events:
            if type(event) is events.Filled:
                self._book_trade(event)
            elif type(event) in (ServicePaid, CommissionPaid):
                self._pay(event.account, event.token, event.units)
            elif type(event) in (OutcomeOpened, OutcomeFilled):
                self._pay(event.account, self._ledger.dollars, event.fee)
            elif type(event) is Leased:
                self._pay(event.account, self._ledger.stake_token, event.units)
            if type(event) is ServicePaid:
                listed = self._exchange.context.the(Pricing).value(event.token, event.units)
                self._services[self._ledger.mandates.owner_of(event.account)] += listed / DOLLAR

    def _book_trade(self, trade: events.Filled) -> None:
        market = self._exchange.markets[trade.market]
        base = market.quote if market.is_perpetual else market.base
        got, gave = (base, market.quote) if trade.side is Side.BUY else (market.quote, base)
        for account in trade.maker_account, trade.taker_account:
            self._pay(account, got, trade.taker_fee)
            self._pay(account, gave, trade.maker_fee)

    def _pay(self, account: bytes, token: int, units: int) -> None:
        owner = self._ledger.mandates.owner_of(account)
        self.fees[owner] += outside_value(self._exchange, token, units)

    def check_services(self) -> None:
        """Check that each owner has paid about the list price of services. Errors: `Violation`."""
        for owner, listed in self._services.items():
            self._require_paid(owner, SERVICE_PART_MIN * listed, f"services of {listed:,.2f} USD")

    def check_tiers(self, result: BlockResult) -> None:
        """Check that each owner has paid enough fees for its fee tier. Errors: `Violation`."""
        genesis = self._exchange.genesis
        for event in result.events:
            if type(event) is events.TierChanged and event.tier:
                volume = genesis.fees.tiers[event.tier - 1].volume / DOLLAR
                usual = volume * genesis.markets[DEEP].taker_ppm / PPM
                self._require_paid(event.account, TIER_PART_MIN * usual, f"fee tier {event.tier}")

    def _require_paid(self, owner: bytes, least: float, what: str) -> None:
        paid = self.fees[owner]
        sentence = f"{owner.hex()} has got {what} for {paid:,.4f} USD in fees"
        require(paid + ROUNDING_DOLLARS >= least, sentence)
