"""The remark on an account's delegations below its balances."""

from typing import TYPE_CHECKING

from outcry.cli.remarks import Remark

if TYPE_CHECKING:
    from outcry.client import Viewer


async def delegation_remark(viewer: "Viewer", address: bytes) -> list[Remark]:
    """A line about delegated and unbonding tokens; none if the node does not show them."""
    from outcry.client import RefusedByNode

    try:
        found = await viewer.validators.delegations(address)
    except RefusedByNode:
        return []
    units = {
        "delegated": sum(one.units for one in found),
        "unbonding": sum(part.units for one in found for part in one.unbonding),
    }
    if not (figures := {state: viewer.stake_text(part) for state, part in units.items() if part}):
        return []
    parts = " and ".join(f"{amount} are {state}" for state, amount in figures.items())
    line = f"of the reserved balance, {parts}: outcry stake list"
    return [Remark("delegations", line, figures, {viewer.staking.token: sum(units.values())})]
