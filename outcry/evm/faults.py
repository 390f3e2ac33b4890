"""The errors of EVM endpoints that nodes and the SDK have in common."""

from outcry.primitives.faults import RemoteFault


class EndpointUnfit(RemoteFault, code="E697"):
    """An EVM endpoint lacks a capability that this program needs."""

    def __init__(self, endpoint: str, need: str, reason: str) -> None:
        super().__init__(
            f"the EVM endpoint {endpoint} cannot {need} ({reason.replace(';', ',')}); use another "
            "provider, or a plan that includes this"
        )
