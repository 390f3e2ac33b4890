"""The errors with which a node refuses a query about proven markets."""

from outcry.node.faults import RequestFault


class UnknownProvenOrder(RequestFault, code="E893"):
    """No such order was placed in a proven market, or it has ended before this node's history."""

    advice = "check the account and the order's rank, or ask a node that keeps all history"
    status = 404
