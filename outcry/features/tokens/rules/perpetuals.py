"""Further perpetual markets, which operators list by a resolution.

Such a market opens like the first ones, once validators report a good price for it.

One report holds all prices, so more markets take no more links. With 100 markets:

- A report has about 1 KB. With one a second, 5 voters add 0.45 GB of blocks a day, and 52 voters
  4.7 GB. Busy voters send two a second, and a move of any price ends the network's rest.
- The counters in each proof of the state grow by 0.9 KB, and more with open interest.
- `GET /v1/oracle` has 0.6 MB with 52 voters, `GET /v1/perpetuals` about 60 KB, and
  `GET /v1/parameters` about 0.1 MB.
- Each check of an account's margin counts about 8 more units of work.
"""

from fractions import Fraction
from functools import partial
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.actions import MARKETS_EVER_ITEMS_MAX
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.rules.terms import Terms, listed_terms, terms_of
from outcry.features.tokens.rules.symbols import check_symbol, comparison_work
from outcry.features.tokens.types.actions import ListPerpetual
from outcry.features.tokens.types.events import PerpetualListed
from outcry.primitives.codec import Bytes20, Record
from outcry.primitives.sections import Form

LISTED_ITEMS_MAX: Final = 125  # all prices must fit one report; one more is refused with E196


class PerpetualListingsRecord(Record):
    """The stored `PerpetualListings`: the resolved motions, and the votes for others."""

    listed: list[ListPerpetual]
    votes: list[tuple[Bytes20, ListPerpetual]]


class PerpetualListings(StakedFeature):
    """The feature that opens perpetual markets by resolution."""

    actions = (ListPerpetual,)
    needs = ("resolutions", "epochs", "perpetuals", "oracle")
    form = Form("perpetual_listings", 1, PerpetualListingsRecord)
    defines_markets = True

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._resolutions = context.the(Resolutions)
        self._listed: list[ListPerpetual] = []

    def act(self, request: ActionContext) -> None:
        """Count a vote for a market.

        From: the operator of a validator in the set, with scope STAKE.
        Checks: the network has perpetual markets and room for one more; the asset's symbol.
        Effects: `Voted`, and with four fifths of the power `PerpetualListed`.
        Errors: `NoVote`, `NotPerpetual`, `MotionRefused`, `SymbolTaken`; then nothing changed.
        """
        assert isinstance(request.action, ListPerpetual)
        self._resolutions.vote(request, request.action, self._check, partial(self._open, request))

    def _check(self, motion: ListPerpetual) -> None:
        context = self.context
        if context.get(Perpetuals) is None:
            raise Perpetuals.refusal()
        if len(self._listed) >= LISTED_ITEMS_MAX or len(context.markets) >= MARKETS_EVER_ITEMS_MAX:
            raise MotionRefused("the network has no room for another market; use one that is open")
        markets = [*context.markets, *(terms.market for terms in terms_of(context.genesis))]
        assets = [it.symbol.removesuffix("-PERP") for it in markets if it.symbol.endswith("-PERP")]
        tokens = [token.symbol for token in context.tokens.values() if token.symbol != motion.asset]
        context.engine.meter.look(len(markets))
        context.engine.meter.add(comparison_work(motion.asset, len(assets) + len(tokens)))
        check_symbol(motion.asset, [*assets, *tokens])

    def _open(self, request: ActionContext, motion: ListPerpetual) -> None:
        number = self.context.open_market(self._add(motion).market)
        self.context.engine.emit(PerpetualListed(request.source, request.account.address, number))

    def _add(self, motion: ListPerpetual) -> Terms:
        lot = Fraction(motion.lot)
        terms = listed_terms(self.context.genesis, motion.asset, lot, motion.tick_units)
        self.context.the(Perpetuals).add_terms(terms)
        self._listed.append(motion)
        return terms

    def record(self) -> PerpetualListingsRecord:
        votes = self._resolutions.votes_for(ListPerpetual)
        return PerpetualListingsRecord(list(self._listed), votes)

    def restore(self, record: PerpetualListingsRecord) -> None:
        for motion in record.listed:
            self._add(motion)
        self._resolutions.restore_votes(record.votes)
