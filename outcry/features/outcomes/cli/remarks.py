"""The remark on an account's money in outcome markets below its balances."""

from typing import TYPE_CHECKING, Any

from outcry.cli.other_balances import quick_answer
from outcry.cli.remarks import Remark

if TYPE_CHECKING:
    from outcry.client import Viewer


async def outcome_remark(viewer: "Viewer", address: bytes) -> list[Remark]:
    """A line about contracts, orders and bonds; none if the node does not show any."""
    told = await quick_answer(viewer, f"/v1/accounts/0x{address.hex()}/outcomes", dict[str, Any])
    if not (told and any(told.get(name) for name in ("positions", "orders", "bond_units"))):
        return []
    from outcry.client import text
    from outcry.features.outcomes.types.actions import CONTRACT_TICKS

    own, terms = await viewer.outcomes.account(address), await viewer.outcomes.terms()
    number, token = viewer.known_tokens.find(terms.token)
    ticks = sum(one.price * one.remaining for one in own.orders if one.side == "buy")
    units = ticks * terms.contract_units // CONTRACT_TICKS
    contracts = sum(one.yes + one.no for one in own.positions)
    orders, bonds = text(units, token), text(own.bond_units, token)
    line = (
        f"outcome markets hold {contracts} of your contracts, and reserve {orders} {token.symbol} "
        f"for orders and {bonds} for bonds: outcry outcome positions, outcry outcome orders"
    )
    figures = {"outcomes": {"contracts": contracts, "orders": orders, "bonds": bonds}}
    return [Remark("outcome markets", line, figures, {number: units + own.bond_units})]
