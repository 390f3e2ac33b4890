"""A network with outcome market 1, on more than 1.0 mm of rain."""

from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.resolutions import Move
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.types.actions import OpenOutcome, PlaceOutcome
from tests.exchange.world import QUOTE, codes
from tests.features.feeds.world import DOLLAR, FUNDS, FeedWorld

CENT = DOLLAR // 100
FEE = DOLLAR // 1_000  # of a taker, for each contract


def buy(size, answer, price, lifetime=Lifetime.GTC, outcome=1):
    return PlaceOutcome(outcome, Side.BUY, answer, price, size, lifetime)


def sell(size, answer, price, lifetime=Lifetime.GTC, outcome=1):
    return PlaceOutcome(outcome, Side.SELL, answer, price, size, lifetime)


def move(notice_days=0):
    """A motion to move the network, which then may end before a market's result."""
    return Move(b"m" * 32, b"w" * 20, "https://example.org", notice_days)


class OutcomeWorld(FeedWorld):
    def __init__(self, **terms):
        super().__init__()
        self.alice, self.bob, self.carol, self.opener = self.outsiders
        self.do(self.opener, OpenOutcome(self.add_feed(**terms), 10, DOLLAR))

    @property
    def outcomes(self):
        return self.exchange.context.the(Outcomes)

    def refusals(self, trader, *actions):
        return codes(self.ask(trader, *actions))

    def do(self, trader, *actions):
        result = self.ask(trader, *actions)
        assert codes(result) == []
        return result

    def bet(self, size=10, outcome=1):
        """Alice makes Yes at 60, and Bob takes No at 40."""
        self.do(self.alice, buy(size, "yes", 60, outcome=outcome))
        return self.do(self.bob, buy(size, "no", 40, outcome=outcome))

    def account(self, trader):
        return self.exchange.accounts.known(trader.address)

    def contracts(self, trader, outcome=1):
        position = self.outcomes.markets.find(outcome).positions.get(self.account(trader))
        return (0, 0) if position is None else (position.held["yes"], position.held["no"])

    def gain(self, trader):
        """The change of a trader's free dollars, in units."""
        return self.balance(trader, QUOTE)[0] - FUNDS
