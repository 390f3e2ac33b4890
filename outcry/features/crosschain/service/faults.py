"""The errors with which a node refuses to relay a message.

RequestFault
  SwapNotQuoted       E058
  RelayedUnsigned     E059
  UnknownSwapRequest  E060
"""

from outcry.node.faults import RequestFault


class SwapNotQuoted(RequestFault, code="E058"):
    """The solver has no current quote for this swap, or the network has no cross-chain swaps."""

    advice = "ask for new quotes, and repeat the swap"
    status = 409


class RelayedUnsigned(RequestFault, code="E059"):
    """A request is not signed by its trader, or a refusal not by its solver."""

    advice = "sign it for this network, with the wallet that the terms name"
    status = 403


class UnknownSwapRequest(RequestFault, code="E060"):
    """The node does not have the request that a solver refuses."""

    advice = "send the refusal to the node that gave you the request, or let the request expire"
    status = 404
