"""The errors with which a node refuses to relay a spend that the exchange would accept.

RequestFault
  NotCarrying       E160  this node carries no spends at present
  CarrierBusy       E161  it has no room for one more
  CarrierFeeTooLow  E162  the spend offers less than this node asks
  SpendEndsTooSoon  E163  it might expire on its way
  SpendUnderWay     E164  another spend of the same notes is on its way
  ProofRefused      E165  its proof does not hold
"""

from outcry.node.faults import RequestFault


class NotCarrying(RequestFault, code="E160"):
    """This node is not currently relaying private payments."""

    status = 503

    def __init__(self, reason: str) -> None:
        super().__init__(f"this node carries no private payments: {reason}; use another node")


class CarrierBusy(RequestFault, code="E161"):
    """This node cannot send another private payment now."""

    status = 503

    def __init__(self, reason: str) -> None:
        super().__init__(
            f"this node cannot send the payment now: {reason}; send it again soon, or prove it for "
            "another node"
        )


class CarrierFeeTooLow(RequestFault, code="E162"):
    """The spend offers less than this node's relay fee."""

    status = 409

    def __init__(self, offered: int, required: int) -> None:
        super().__init__(
            f"the spend offers a fee of {offered} units, and this node asks for {required}; "
            "prove it again with the fee that /v1/pool names, plus any surcharge in /v1/loans"
        )


class SpendEndsTooSoon(RequestFault, code="E163"):
    """The spend is valid for fewer than 20 more heights."""

    status = 409

    def __init__(self, last_valid: int, needed: int) -> None:
        super().__init__(
            f"the spend is valid up to height {last_valid}, and this node needs {needed} to bring "
            "it in time; prove it again with a later last valid height"
        )


class SpendUnderWay(RequestFault, code="E164"):
    """This node has sent another spend of the same notes."""

    status = 409

    def __init__(self) -> None:
        super().__init__(
            "another spend of one of these notes is on its way; wait until that one is executed or "
            "has expired"
        )


class ProofRefused(RequestFault, code="E165"):
    """The spend's proof is not valid with this node as its relayer."""

    def __init__(self, relayer: bytes) -> None:
        super().__init__(
            f"the proof does not hold if 0x{relayer.hex()} relays it; prove the spend with this "
            "network's keys, for the relayer that /v1/pool names"
        )
