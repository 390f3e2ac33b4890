"""The API's queries about outcome markets."""

import msgspec

from outcry.answers.parameters import ROWS_DEFAULT, AccountQuery, GivenNumber, Limit
from outcry.answers.queries import Query
from outcry.features.outcomes.types import responses


class OutcomesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects markets. Without a `state`, these are all that have not been paid."""

    state: responses.OutcomeState | None = None
    feed: GivenNumber | None = None
    before: GivenNumber | None = None
    limit: Limit = ROWS_DEFAULT


class OutcomeQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    outcome: GivenNumber


class OutcomeTradesQuery(OutcomeQuery, frozen=True):
    before: GivenNumber | None = None
    limit: Limit = ROWS_DEFAULT


class OutcomeHistoryQuery(AccountQuery, frozen=True):
    before: GivenNumber | None = None
    limit: Limit = ROWS_DEFAULT


TERMS = Query("/v1/outcome-terms", "The terms of all outcome markets", responses.OutcomeTermsView)
OUTCOMES = Query("/v1/outcomes", "Outcome markets", responses.OutcomeList, OutcomesQuery)
OUTCOME = Query(
    "/v1/outcomes/{outcome}",
    "An outcome market, also one that has paid out",
    responses.OutcomeView,
    OutcomeQuery,
)
BOOK = Query(
    "/v1/outcomes/{outcome}/book",
    "The book of an outcome market",
    responses.OutcomeBookView,
    OutcomeQuery,
)
TRADES = Query(
    "/v1/outcomes/{outcome}/trades",
    "The trades of an outcome market",
    responses.OutcomeTrades,
    OutcomeTradesQuery,
)
ACCOUNT = Query(
    "/v1/accounts/{address}/outcomes",
    "An account's positions and orders in outcome markets",
    responses.OutcomeAccountView,
    AccountQuery,
)
HISTORY = Query(
    "/v1/accounts/{address}/outcome-history",
    "An account's fills and payouts in outcome markets",
    responses.OutcomeHistory,
    OutcomeHistoryQuery,
)
