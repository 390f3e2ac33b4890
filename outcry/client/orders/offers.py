"""Private offers: trades with one other account alone, outside the public book."""

from outcry.answers.orders import OfferView, PrivateTradeView
from outcry.client.amounts import Amount
from outcry.client.base_viewer import ROWS_DEFAULT
from outcry.client.envelopes.submission import Submission
from outcry.client.orders.placing import Orders
from outcry.client.queries.sheet_reading import offer_sheet
from outcry.client.terms.guard import TermsGuard
from outcry.exchange.types.actions import Accept, Offer, Side


class Offers(Orders):
    """The methods of `Trader` for private offers."""

    _terms: TermsGuard

    async def offer(
        self,
        market: str,
        side: Side | str,
        size: Amount,
        price: Amount,
        to: bytes,
        *,
        good_for_s: float | None = None,
        client_id: str = "",
    ) -> Submission:
        """Make a private offer to the account `to`, to trade `size` base tokens at `price`."""
        order = self.order(market, side, size, price, client_id=client_id)
        until_ms = 0 if good_for_s is None else await self.after(good_for_s)
        return await self.batch([Offer(order, to, until_ms)])

    async def accept(self, offer: OfferView, size: Amount | None = None) -> Submission:
        """Accept a private offer. `size` defaults to the offer's entire remaining size.

        The signature names the offer's number but not its price, so its terms must be confirmed.

        Errors: `TermsUnconfirmed`, `TermsContradicted`.
        """
        number, _ = self._known.find(offer.market)
        lots = offer.left if size is None else self.grid(offer.market).size(size)
        await self._terms.require(offer_sheet(self, offer))
        return await self.batch([Accept(number, offer.offer, lots)])

    async def private_trades(self, *, limit: int = ROWS_DEFAULT) -> list[PrivateTradeView]:
        """Return the account's private trades, newest first."""
        return await self.account_private_trades(self.address, limit=limit)

    async def offers(self) -> list[OfferView]:
        """Return the private offers that the account has made or can accept, oldest first."""
        return await self.account_offers(self.address)
