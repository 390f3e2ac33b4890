"""Why a validator cannot commit a block of proven markets."""

from outcry.primitives.faults import RemoteFault


class CommitUnsigned(RemoteFault, code="E886"):
    """Too few of the vault's signers have signed the next block of proven markets."""

    advice = "if it lasts, have the other operators look at their nodes' status"
