"""`trader.outcomes`: opens markets, and trades their contracts."""

from collections.abc import Sequence
from datetime import UTC, datetime

from outcry.answers.parameters import ROWS_DEFAULT
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.faults import NodeMisbehaved
from outcry.client.namespace import TraderNamespace
from outcry.exchange.types.actions import Action, Lifetime, Side
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.feeds.types.errors import AverageRefused
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.feeds.types.responses import FeedView
from outcry.features.outcomes.client.execution import OutcomeExecution, execute
from outcry.features.outcomes.client.tickets import OutcomeTicket
from outcry.features.outcomes.client.values import target_of
from outcry.features.outcomes.client.viewer import OutcomesViewer
from outcry.features.outcomes.types.actions import (
    CancelOutcome,
    OpenIndexOutcome,
    OpenOutcome,
    PlaceOutcome,
    SetOutcomeAccess,
)
from outcry.features.outcomes.types.responses import OutcomeAccountView, OutcomeEntryView
from outcry.primitives.amounts import format_units
from outcry.primitives.text.times import Time, read_time
from outcry.primitives.text.wording import duration_text


class OutcomesTrader(OutcomesViewer, TraderNamespace):
    """The outcome markets and contracts of a trader's account."""

    async def account(self, address: bytes | None = None) -> OutcomeAccountView:
        """Return the positions, orders and bonds of an account, by default your own."""
        return await super().account(address or self._client.address)

    async def history(
        self, address: bytes | None = None, *, before: int | None = None, limit: int = ROWS_DEFAULT
    ) -> Sequence[OutcomeEntryView]:
        """Return the fills and payouts of an account, by default your own."""
        return await super().history(address or self._client.address, before=before, limit=limit)

    async def open(self, feed: int, target: Amount) -> Submission:
        """Open a market on whether a feed's number is above `target`, or its choice is `target`.

        Give a number in the feed's unit, and a choice by its name. You pay the fee in `terms`, and
        get the bond back when the market has paid out.
        """
        return await self._client.batch([await self.opening(feed, target)])

    async def open_on_index(self, market: str, above: Amount, at: Time) -> Submission:
        """Open a market on whether a perpetual market's index averages more than `above` dollars.

        `at` is the end of the averaging window, and must be a multiple of `window_ms` in `terms`.
        """
        return await self._client.batch([await self.index_opening(market, above, at)])

    async def opening(self, feed: int, target: Amount) -> OpenOutcome:
        """Build the action of `open`. It is rejected if the fee rises before its execution."""
        steps = target_of(await self._proven_feed(feed), target)
        return OpenOutcome(feed, steps, (await self.terms()).opening_fee_units)

    async def _proven_feed(self, number: int) -> FeedView:
        """A feed whose steps and choices a signed state confirms. Errors: `NodeMisbehaved`."""
        client = self._client
        shown = await client.feeds.get(number)
        if isinstance(terms := (await client.feeds.proven(number)).feed.terms, FeedTerms):
            signed = list(terms.choices), format_units(1, terms.decimals)
        else:
            await client.markets()
            signed = [], client._limits._grid(terms.index).price_text(1)
        if (shown.choices, shown.step) != signed:
            raise NodeMisbehaved(client.endpoints[0], f"false terms of feed {number}")
        return shown

    async def index_opening(self, market: str, above: Amount, at: Time) -> OpenIndexOutcome:
        """Build the action of `open_on_index`.

        Errors: `AverageRefused` for a spot market, or if no window ends at that time.
        """
        grid, at_ms, terms = self._client.grid(market), read_time(at), await self.terms()
        if not grid.is_perpetual:
            raise AverageRefused(f"{grid.symbol} has no index; choose a perpetual market")
        ticks = grid.price(above.removeprefix("$") if isinstance(above, str) else above)
        action = OpenIndexOutcome(grid.market, at_ms, ticks, terms.opening_fee_units)
        self._check(action, "the price or the time is too large; give a smaller one")
        if excess_ms := at_ms % terms.window_ms:
            earlier = datetime.fromtimestamp((at_ms - excess_ms) // 1_000, UTC).isoformat()
            raise AverageRefused(
                f"an averaging window ends every {duration_text(terms.window_ms)}; choose such a "
                f"time, for example {earlier}"
            )
        return action

    async def buy(
        self,
        outcome: int,
        answer: str,
        size: Amount,
        price: Amount | None = None,
        *,
        lifetime: Lifetime | None = None,
    ) -> Submission:
        """Buy contracts, each of which pays one margin token if its answer is right; see `order`.

        If the market is void, or the network ends before a rollup block has published the result,
        each contract of either side pays one half.
        """
        order = await self.order(outcome, Side.BUY, answer, size, price, lifetime=lifetime)
        return await self._client.batch([order])

    async def sell(
        self,
        outcome: int,
        answer: str,
        size: Amount,
        price: Amount | None = None,
        *,
        lifetime: Lifetime | None = None,
    ) -> Submission:
        """Sell contracts that the account holds; see `order`."""
        order = await self.order(outcome, Side.SELL, answer, size, price, lifetime=lifetime)
        return await self._client.batch([order])

    async def execute(self, order: PlaceOutcome) -> OutcomeExecution:
        """Send an order, wait for its execution, and return what was `filled`, and its `status`.

        This opens a stream. If that fails, the order is still executed, with the status "unknown".

        Errors: any error from `batch` or `confirm`.
        """
        return await execute(self._client, order)

    async def cancel(self, outcome: int, order: int | None = None) -> Submission:
        """Cancel one order in a market, or all of the account's orders there."""
        return await self._client.batch([CancelOutcome(outcome, order)])

    async def vote_on_access(
        self, *, is_on: bool = True, requirement: ClaimRequirement | None = None
    ) -> Submission:
        """Vote, as an operator, on who may open markets and buy. Holders can always sell."""
        return await self._client.batch([SetOutcomeAccess(is_on, requirement if is_on else None)])

    async def _explain(self, action: Action, code: str, /) -> tuple[str, str] | None:
        is_ours = isinstance(action, PlaceOutcome | OpenOutcome | OpenIndexOutcome)
        if not is_ours or code != InsufficientFunds.code:
            return None
        terms = await self.terms()
        units = terms.bond_units + terms.opening_fee_units
        if isinstance(action, PlaceOutcome):
            ticket = OutcomeTicket(action, await self.get(action.outcome), terms)
            units = ticket.units + ticket.fee_units
        return await self._client._shortfall(self._client.known_tokens.find(terms.token)[0], units)
