"""The errors of a node's duties in proven markets."""

from outcry.node.faults import RequestFault
from outcry.primitives.faults import RemoteFault


class CommitUnsigned(RemoteFault, code="E886"):
    """Too few of the vault's signers have signed the next block of proven markets."""

    advice = "if it lasts, have the other operators look at their nodes' status"


class ExitKeyNotServed(RequestFault, code="E887"):
    """The node does not have the proving key for leaving the validators' proven state."""

    advice = "use another node, or ask its operator to set keys under [proven]"
    status = 404


class GasReserved(RemoteFault, code="E888"):
    """The validator has suspended commits and payouts to save gas for proofs and rollup blocks."""

    advice = "send coins of the chain to the validator's EVM account"


class FinalBlockMissing(RemoteFault, code="E892"):
    """A block of proven markets is final for the exchange, but not on the node's chain."""

    advice = "check the endpoints, and that confirmations under [evm] is the same as the others'"
