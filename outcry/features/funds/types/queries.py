"""The API's queries about funds. None names a fund or a size, so a node cannot learn either."""

from typing import Annotated, Final

import msgspec

from outcry.answers.parameters import AccountQuery, GivenNumber
from outcry.answers.queries import Query
from outcry.features.funds.types import responses

OWNERS_PAGE_ITEMS_MAX: Final = 2_000  # more in one request: E401


class ShieldingOwnersQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    offset: GivenNumber = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=OWNERS_PAGE_ITEMS_MAX)] = OWNERS_PAGE_ITEMS_MAX


FUNDS = Query("/v1/funds", "All funds, with what their shares own", responses.FundList)
STATISTICS = Query(
    "/v1/funds/statistics",
    "The value locked, volume and yield of all funds",
    responses.FundStatisticsList,
)
QUEUES = Query("/v1/funds/queues", "All queues, with estimated waits", responses.FundQueueList)
TREASURY = Query("/v1/funds/treasury", "The treasury and its allocations", responses.TreasuryView)
ALERTS = Query("/v1/funds/alerts", "The alerts about funds and the treasury", responses.FundAlerts)
OWNERS = Query(
    "/v1/funds/owners",
    "The owners of the subaccounts that have shielded, oldest first, for privacy scores",
    responses.ShieldingOwners,
    ShieldingOwnersQuery,
)
TICKETS = Query(
    "/v1/accounts/{address}/tickets",
    "An account's tickets in the queues of funds",
    responses.AccountTickets,
    AccountQuery,
)
