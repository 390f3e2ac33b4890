"""The routes about issuers, claims and requirements. A network without credentials has none."""

from typing import Final

from msgspec.structs import astuple

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.features.credentials.rules import Credentials, Restrictions
from outcry.features.credentials.rules.showings import Showing
from outcry.features.credentials.types import queries
from outcry.features.credentials.types.requirements import ClaimRequirementView
from outcry.features.rooms.rules import chat_name
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import unhexed

_REASONS: Final = {
    None: "too few validators have checked the proof",
    "invalid": "validators have found the proof invalid",
    "missing": "validators could not fetch the proof from any node",
    "unchecked": "too many validators cannot check proofs: they need the package anoncreds",
}


def _showing_view(credentials: Credentials, showing: Showing) -> queries.ShowingView:
    state, reason = showing.state, "" if showing.state == "accepted" else _REASONS[showing.obstacle]
    if state == "waiting" and not credentials.is_waiting(showing):
        state = "expired"
    if showing.claim.issuer not in credentials.issuers:
        state, reason = "expired", "operators have removed the issuer"
    return queries.ShowingView(showing.number, state, reason, showing.until_ms)


async def list_issuers(call: Call[Nothing, Nothing]) -> queries.IssuersView:
    credentials = call.node.exchange.context.get(Credentials)
    views = [
        queries.IssuerView(number, issuer.name, issuer.jurisdictions, issuer.fingerprint)
        for number, issuer in (credentials.issuers if credentials else {}).items()
    ]
    return queries.IssuersView(views, is_available=credentials is not None)


async def read_owner_claims(call: Call[AccountQuery, Nothing]) -> queries.OwnerClaimsView:
    context = call.node.exchange.context
    credentials, now_ms = context.get(Credentials), context.time_ms
    account = context.accounts.get(unhexed(call.parameters.address))
    if credentials is None or account is None:
        return queries.OwnerClaimsView([], None, now_ms)
    issuers, showing = credentials.issuers, credentials.showings.get(account.owner.address)
    claims = [
        queries.OwnerClaimView(it.issuer, issuers[it.issuer].name, it.age, it.country, it.until_ms)
        for it in credentials.claims(account, now_ms)
    ]
    newest = None if showing is None else _showing_view(credentials, showing)
    return queries.OwnerClaimsView(claims, newest, now_ms)


async def list_restrictions(call: Call[Nothing, Nothing]) -> queries.RestrictionsView:
    context, view = call.node.exchange.context, queries.RestrictionsView({}, {})
    if (restrictions := context.get(Restrictions)) is not None:
        for market, required in restrictions.markets.items():
            if not (book := context.engine.books[market]).is_closed:
                view.markets[book.symbol] = ClaimRequirementView(*astuple(required))
        for name, required in restrictions.rooms().items():
            view.rooms[chat_name(name)] = ClaimRequirementView(*astuple(required))
    return view


ROUTES = [
    Route.of(queries.ISSUERS, list_issuers),
    Route.of(queries.CLAIMS, read_owner_claims),
    Route.of(queries.RESTRICTIONS, list_restrictions),
]
