"""`viewer.outcomes`: markets, their books, and orders that are not sent yet."""

from collections.abc import Sequence

from outcry.answers.parameters import ROWS_DEFAULT
from outcry.client.amounts import Amount
from outcry.client.faults import NodeMisbehaved
from outcry.client.markets.words import side_of
from outcry.client.namespace import Namespace
from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.genesis import margin_token
from outcry.features.outcomes.client.terms import outcome_sheet
from outcry.features.outcomes.client.tickets import OutcomeTicket, limit_needed, protected_price
from outcry.features.outcomes.client.values import answer_of, contracts_of, price_ticks
from outcry.features.outcomes.types import queries
from outcry.features.outcomes.types.actions import PlaceOutcome
from outcry.features.outcomes.types.errors import OutcomeClosed, OutcomesOff
from outcry.features.outcomes.types.responses import (
    OutcomeAccountView,
    OutcomeBookView,
    OutcomeEntryView,
    OutcomeState,
    OutcomeTermsView,
    OutcomeTradeView,
    OutcomeView,
)


class OutcomesViewer(Namespace):
    """Outcome markets by their numbers. In responses, prices are hundredths of the margin token."""

    async def terms(self) -> OutcomeTermsView:
        """Return the token, fees, bond and delay of all outcome markets, and who may use them."""
        terms, genesis = await self._query(queries.TERMS), self._client.genesis.exchange
        number = margin_token(genesis)
        token = None if number is None else genesis.tokens[number]
        # An order names neither of these, so false ones would hide its cost.
        if not token or (terms.token, terms.contract_units) != (token.symbol, 10**token.decimals):
            raise NodeMisbehaved(self._client.endpoints[0], "terms that contradict the genesis")
        return terms

    async def list(
        self,
        *,
        state: OutcomeState | None = None,
        feed: int | None = None,
        before: int | None = None,
        limit: int = ROWS_DEFAULT,
    ) -> Sequence[OutcomeView]:
        """Return markets with numbers below `before`, newest first; by default the unpaid ones."""
        asked = {"state": state, "feed": feed, "before": before, "limit": limit}
        found = (await self._query(queries.OUTCOMES, **asked)).outcomes
        return [self._noted(market) for market in found]

    async def get(self, outcome: int) -> OutcomeView:
        """Return a market with its feed, its best prices and its result."""
        market = await self._query(queries.OUTCOME, outcome=outcome)
        if market.outcome != outcome:
            raise NodeMisbehaved(self._client.endpoints[0], "another market than was asked for")
        return self._noted(market)

    def _noted(self, market: OutcomeView) -> OutcomeView:
        """Remember what the caller is shown, because those are the terms to confirm."""
        self._client._shown.note(outcome_sheet(market), self._client.endpoints[0])
        return market

    async def book(self, outcome: int) -> OutcomeBookView:
        """Return a market's book in prices of Yes. An ask at 60 is also a bid for No at 40."""
        return await self._query(queries.BOOK, outcome=outcome)

    async def trades(
        self, outcome: int, *, before: int | None = None, limit: int = ROWS_DEFAULT
    ) -> Sequence[OutcomeTradeView]:
        """Return a market's trades, newest first, from below the position `before`."""
        page = await self._query(queries.TRADES, outcome=outcome, before=before, limit=limit)
        return page.trades

    async def account(self, address: bytes) -> OutcomeAccountView:
        """Return an account's positions, orders and bonds."""
        return await self._query(queries.ACCOUNT, address=f"0x{address.hex()}")

    async def history(
        self, address: bytes, *, before: int | None = None, limit: int = ROWS_DEFAULT
    ) -> Sequence[OutcomeEntryView]:
        """Return an account's fills and payouts, newest first, from below the position `before`."""
        asked = {"address": f"0x{address.hex()}", "before": before, "limit": limit}
        return (await self._query(queries.HISTORY, **asked)).entries

    async def order(
        self,
        outcome: int,
        side: Side | str,
        answer: str,
        size: Amount,
        price: Amount | None = None,
        *,
        lifetime: Lifetime | None = None,
    ) -> PlaceOutcome:
        """Build an order on the answer "yes" or "no", at a price such as "0.40".

        No price of an outcome is signed, so you can omit `price` only on a development chain. The
        limit is then 0.02 beyond the best offer, and by default the order does not rest.

        Errors: `AmountOffGrid`; without a price, also `LimitNeeded`, `NoOutcomeOffer` and
        `OutcomeClosed`.
        """
        way, contracts = (side_of(side), answer_of(answer)), contracts_of(size)
        if price is None:
            ticks = protected_price(await self._open_market(outcome), *way)
            if not await self._client._limits.is_development():
                self._client._limits.confirm(limit_needed(outcome, *way, ticks))
            return PlaceOutcome(outcome, *way, ticks, contracts, lifetime or Lifetime.IOC)
        return PlaceOutcome(outcome, *way, price_ticks(price), contracts, lifetime or Lifetime.GTC)

    async def ticket(self, order: PlaceOutcome) -> OutcomeTicket:
        """Return an order's `market`, its cost as `units` and `fee_units`, and its `payout_units`.

        Errors: `OutcomeClosed`; for a purchase, also `OutcomesOff`.
        """
        market, terms = await self._open_market(order.outcome), await self.terms()
        if order.side is Side.BUY and not terms.is_on:
            raise OutcomesOff(f"outcome markets are switched off; {OutcomesOff.advice}")
        return OutcomeTicket(order, market, terms)

    async def _open_market(self, outcome: int) -> OutcomeView:
        market = await self.get(outcome)
        if market.state != "open":
            raise OutcomeClosed(f"outcome market {outcome} is closed; {OutcomeClosed.advice}")
        if market.halt:
            raise OutcomeClosed(f"{market.halt}; {OutcomeClosed.advice}")
        return market
