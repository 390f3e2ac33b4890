"""Private offers, as the API shows them to both parties."""

from collections.abc import Iterator

from outcry.answers.account_events import OfferedView, OfferEndedView, OfferTakenView
from outcry.answers.orders import OfferList, OfferView, PrivateTradeView
from outcry.exchange import OfferView as Held
from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import Offered, OfferEnded, OfferTaken
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.routes.markets import has_later_token, side_text
from outcry.node.api.texts import hexed
from outcry.storage import PrivateTradeRow


def private_trade(row: PrivateTradeRow, symbol: str, address: bytes) -> PrivateTradeView:
    """A private trade as the account at `address` sees it."""
    is_owner = row.owner == address
    side = Side(row.side)
    return PrivateTradeView(
        offer=row.offer,
        market=symbol,
        time_ms=row.time_ms,
        height=row.height,
        price=row.price,
        size=row.size,
        side=side_text(side if is_owner else side.opposite),
        other=hexed(row.taker if is_owner else row.owner),
        position=row.position,
        fee=row.owner_fee if is_owner else row.taker_fee,
    )


def offers(node: NodeInterface, address: bytes, before: int | None = None) -> OfferList:
    """What an account offers and the newest offers to it, or those to it below number `before`."""
    exchange, markets = node.exchange, node.exchange.markets
    held = exchange.offers(address, before)
    oldest = next((item.offer for item in held if item.owner != address), None)
    has_more = oldest is not None and bool(exchange.offers(address, oldest))
    found = OfferList([], oldest if has_more else None, [])
    for item in held:
        market = item.request.order.market
        views = found.later_offers if has_later_token(exchange, market) else found.offers
        views.append(_offer(item, markets[market].symbol))
    return found


def _offer(held: Held, symbol: str) -> OfferView:
    request, order = held.request, held.request.order
    return OfferView(
        envelope=hexed(held.source),
        offer=held.offer,
        market=symbol,
        owner=hexed(held.owner),
        to=hexed(request.to),
        side=side_text(order.side),
        price=order.price,
        size=order.size,
        left=held.left,
        client_id=order.client_id,
        until_ms=request.until_ms,
    )


OfferEvent = Offered | OfferTaken | OfferEnded
OfferEventView = OfferedView | OfferTakenView | OfferEndedView


def offer_events(event: OfferEvent, symbols: list[str]) -> Iterator[tuple[bytes, OfferEventView]]:
    """What an event says to each of the two parties."""
    if isinstance(event, Offered):
        order = event.action.order
        held = Held(event.source, event.offer, event.account, order.size, event.action)
        offered = OfferedView(_offer(held, symbols[order.market]))
        yield event.account, offered
        yield event.action.to, offered
    elif isinstance(event, OfferEnded):
        ended = OfferEndedView(event.offer, symbols[event.market], event.remaining, event.reason)
        yield event.account, ended
        yield event.to, ended
    else:
        for account, side, fee, other in (
            (event.account, event.side, event.fee, event.taker_account),
            (event.taker_account, event.side.opposite, event.taker_fee, event.account),
        ):
            yield (
                account,
                OfferTakenView(
                    envelope=hexed(event.source),
                    offer=event.offer,
                    market=symbols[event.market],
                    price=event.price,
                    size=event.size,
                    side=side_text(side),
                    fee=fee,
                    other=hexed(other),
                ),
            )
