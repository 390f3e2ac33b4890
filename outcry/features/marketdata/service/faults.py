"""The errors with which a node refuses a query for public market data."""

from outcry.node.faults import RequestFault


class DayNotRecorded(RequestFault, code="E014"):
    """The day has not begun, or this node did not record it from its beginning."""

    advice = "choose another day. If this one has begun, you can also ask an archive"
    status = 404
