"""The API's queries about loans, and their parameters."""

from typing import Annotated, Final

import msgspec

from outcry.answers.parameters import GivenNumber
from outcry.answers.queries import Query
from outcry.features.loans.types.responses import BidsView, LoansView, RoundsView

ROUNDS_ITEMS_MAX: Final = 200  # in one answer; more: refused with E401
ROUNDS_USUAL_ITEMS: Final = 50


class RoundsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    limit: Annotated[int, msgspec.Meta(ge=1, le=ROUNDS_ITEMS_MAX)] = ROUNDS_USUAL_ITEMS
    before: GivenNumber | None = None


class BidsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The query for a page of bids: `after` is the number to skip for each token."""

    after: GivenNumber = 0


LOANS = Query("/v1/loans", "The lenders, and the prices of collateral", LoansView)
ROUNDS = Query(
    "/v1/loans/rounds", "Liquidation rounds with their sums, newest first", RoundsView, RoundsQuery
)
BIDS = Query("/v1/loans/bids", "The bids for seized collateral", BidsView, BidsQuery)
