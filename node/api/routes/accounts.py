"""Routes about one account: balances, keys, offers, trades, withdrawals, proof."""

from functools import partial
from typing import Annotated, Literal

import msgspec

from outcry.answers.accounts import (
    AccountView,
    AllowanceView,
    OwnAccounts,
    ProofView,
    SignedProofView,
)
from outcry.answers.orders import OfferList, OwnTrades, OwnTradeView, PrivateTrades
from outcry.answers.parameters import AccountQuery, GivenHex20, GivenNumber, GivenSymbol, PageQuery
from outcry.answers.queries import Nothing
from outcry.answers.settlement import Claims, WithdrawalWait
from outcry.exchange.types.actions import Side
from outcry.node.api.route import Call, Route
from outcry.node.api.routes.account_state import (
    account_proof,
    account_view,
    known_account,
    signed_proof,
)
from outcry.node.api.routes.allowances import read_allowance
from outcry.node.api.routes.markets import market_id, side_text
from outcry.node.api.routes.offers import offers, private_trade
from outcry.node.api.routes.withdrawal_waits import WithdrawalQuery, read_withdrawal_wait
from outcry.node.api.texts import unhexed
from outcry.node.settlement.claims import WITHDRAWALS_ITEMS_MAX, Page
from outcry.primitives.codec import AMOUNT_MAX
from outcry.storage import TradeRow


class PrivateTradesQuery(PageQuery, frozen=True):
    address: GivenHex20


class OwnTradesQuery(PageQuery, frozen=True):
    """Selects trades; with `order`, those of this order and of all that were placed for it."""

    address: GivenHex20
    market: GivenSymbol
    order: Annotated[int, msgspec.Meta(ge=1, le=AMOUNT_MAX)] | None = None


class OffersQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects offers; with `before`, only those that were made to the account."""

    address: GivenHex20
    before: GivenNumber | None = None


class ClaimsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects claims: a page with `limit`, `before` or `dust`, and an overview without any."""

    address: GivenHex20
    limit: Annotated[int, msgspec.Meta(ge=1, le=WITHDRAWALS_ITEMS_MAX)] | None = None
    before: GivenNumber | None = None
    dust: Literal["true", "false"] | None = None


async def read_account(call: Call[AccountQuery, Nothing]) -> AccountView:
    """One account, by its address. Errors: `UnknownAccount`."""
    return known_account(call.node, unhexed(call.parameters.address))


async def list_accounts(call: Call[AccountQuery, Nothing]) -> OwnAccounts:
    """An owner without accounts has none; that is no error."""
    found = call.node.exchange.accounts_of(unhexed(call.parameters.address))
    return OwnAccounts([account_view(call.node, account) for account in found])


async def list_offers(call: Call[OffersQuery, Nothing]) -> OfferList:
    """An account that nobody knows may have some made to it."""
    return offers(call.node, unhexed(call.parameters.address), call.parameters.before)


async def list_private_trades(call: Call[PrivateTradesQuery, Nothing]) -> PrivateTrades:
    """An account without any has none; that is no error."""
    query, node = call.parameters, call.node
    address, markets = unhexed(query.address), node.exchange.markets
    rows = await call.read_page(node.index.private_trades, address)
    return PrivateTrades([private_trade(row, markets[row.market].symbol, address) for row in rows])


async def list_own_trades(call: Call[OwnTradesQuery, Nothing]) -> OwnTrades:
    """A page of an account's trades in one market. Errors: `UnknownMarket`."""
    query, node = call.parameters, call.node
    address, market = unhexed(query.address), market_id(node.exchange, query.market)
    if query.order is None:
        rows = await call.read_page(node.index.account_trades, address, market)
    else:
        read = partial(node.index.order_trades, order=query.order)
        rows = await call.read_page(read, address, market)
    return OwnTrades(query.market, [own_trade_view(row, address) for row in rows])


async def list_claims(call: Call[ClaimsQuery, Nothing]) -> Claims:
    """An account's withdrawals. Errors: `ChainFault` while the EVM chain does not answer.

    The overview has up to 200 in each list. It prefers your own newest 64, then unpaid ones, your
    own before large ones, then the newest paid ones, and dust last. If it leaves any out, its
    `next` leads to the first page, so some come twice. A page's `limit` is for both lists together,
    `dust=false` leaves out the dust that others have sent you, and a cursor is valid on every node.

    The node reads each `state` from the chain; if the vault has a window, it can be a few seconds
    old. During the window, `final_ms` is its expected end, and `payable` can turn back into
    `committed` if others use up the allowance.
    """
    query = call.parameters
    page = Page(query.limit or WITHDRAWALS_ITEMS_MAX, query.before, query.dust != "false")
    is_overview = query == ClaimsQuery(query.address)
    return await call.node.withdrawals(unhexed(query.address), None if is_overview else page)


async def read_proof(call: Call[AccountQuery, Nothing]) -> ProofView:
    """An account's Merkle proof. Errors: `UnknownAccount`."""
    return account_proof(call.node, unhexed(call.parameters.address))


async def read_signed_proof(call: Call[AccountQuery, Nothing]) -> SignedProofView:
    """An account's Merkle proof with the validators' signatures. Errors: `UnknownAccount`."""
    return await signed_proof(call.node, unhexed(call.parameters.address))


def own_trade_view(row: TradeRow, address: bytes) -> OwnTradeView:
    """A trade from the side of the account at `address`."""
    takes, side = row.taker_account == address, Side(row.side)
    order = row.taker_order if takes else row.maker_order
    return OwnTradeView(
        number=row.number,
        time_ms=row.time_ms,
        height=row.height,
        price=row.price,
        size=row.size,
        side=side_text(side if takes else side.opposite),
        role="taker" if takes else "maker",
        order=order,
        origin=(row.taker_origin if takes else row.maker_origin) or order,
        fee=row.taker_fee if takes else row.maker_fee,
    )


_ACCOUNT = "/v1/accounts/{address}"
ACCOUNT_ROUTES = [
    Route(
        "GET",
        _ACCOUNT,
        "An account with its balances and keys",
        read_account,
        AccountView,
        AccountQuery,
    ),
    Route(
        "GET",
        "/v1/owners/{address}/accounts",
        "All accounts of an owner",
        list_accounts,
        OwnAccounts,
        AccountQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/allowance",
        "The allowance of work of an account's owner",
        read_allowance,
        AllowanceView,
        AccountQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/withdrawal-wait",
        "How long a withdrawal would wait, and its token's daily limit",
        read_withdrawal_wait,
        WithdrawalWait,
        WithdrawalQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/offers",
        "Private offers from and to an account, oldest first",
        list_offers,
        OfferList,
        OffersQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/private-trades",
        "Trades of an account outside the book, newest first",
        list_private_trades,
        PrivateTrades,
        PrivateTradesQuery,
        history=["fills"],
    ),
    Route(
        "GET",
        _ACCOUNT + "/trades",
        "An account's trades in a market, newest first",
        list_own_trades,
        OwnTrades,
        OwnTradesQuery,
        history=["fills"],
    ),
    Route(
        "GET",
        _ACCOUNT + "/withdrawals",
        "Withdrawals of an account with their proofs, newest first",
        list_claims,
        Claims,
        ClaimsQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/proof",
        "A Merkle proof of an account for the newest state root",
        read_proof,
        ProofView,
        AccountQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/signed-proof",
        "A Merkle proof of an account for a state root that validators signed",
        read_signed_proof,
        SignedProofView,
        AccountQuery,
    ),
]
