"""The money of an account that its table of balances does not show."""

import sys
from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from typing import TYPE_CHECKING, Any, TypeVar

from outcry.cli.extensions import remarks_on
from outcry.cli.remarks import Remark

if TYPE_CHECKING:
    from outcry.client import AccountView, Viewer

ANSWER_S_MAX = 2.0  # then the command goes on without the answer

T = TypeVar("T")


async def quick_answer(viewer: "Viewer", path: str, shape: type[T], **given: Any) -> T | None:
    """A node's response; None if it is old, slow or wrong."""
    from outcry.client.faults import ClientFault
    from outcry.client.glance import TakesLonger

    deadline: AbstractContextManager[object] = nullcontext()  # a glance has its own
    if (trio := sys.modules.get("trio")) and trio.lowlevel.in_trio_task():
        deadline = trio.move_on_after(ANSWER_S_MAX)
    with deadline, suppress(ClientFault, TakesLonger):
        return await viewer._nodes.get(path, shape, **given)
    return None


async def money_elsewhere(viewer: "Viewer", account: "AccountView") -> list[Remark]:
    """Remarks on an account's money outside its balances, and on all that its subaccounts have."""
    from outcry.client import parse_address, text

    is_main, tokens = not account.subaccount, viewer.known_tokens
    others = (await viewer.accounts_of(parse_address(account.address)))[1:] if is_main else []
    remarks = await outside_balances(viewer, [account, *others])
    for other in others:
        totals = {
            item.symbol: text(item.free + item.reserved, tokens[item.token])
            for item in other.all_balances
            if item.free or item.reserved
        }
        if held := ", ".join(f"{amount} {symbol}" for symbol, amount in totals.items()):
            line = f"subaccount {other.subaccount} has {held}: outcry account list"
            figures = {"subaccount": other.subaccount, "balances": totals}
            remarks.append(Remark("subaccounts", line, figures))
    return remarks


async def outside_balances(viewer: "Viewer", accounts: "Sequence[AccountView]") -> list[Remark]:
    """Remarks on the stakes and margins of these accounts, each once."""
    from outcry.client import parse_address

    remarks = []
    for account in accounts:
        if units := account.bonded + account.unbonding:
            staked = viewer.stake_text(units)
            line = f"{staked} staked for its validator; see: outcry validator status"
            remarks.append(Remark("stakes", line, {"staked": staked}))
        remarks += await remarks_on(viewer, parse_address(account.address))
    return list({remark.subject or remark.text: remark for remark in remarks}.values())


def remark_on_end(viewer: "Viewer") -> Remark:
    """The remark that the vault has stopped."""
    vault = f"0x{viewer.genesis.vault.hex()}"
    line = (
        "the vault has stopped for good, so balances in the exchange no longer count; to see what "
        f"it still owes: outcry exit --dry-run --evm URL --vault {vault}"
    )
    return Remark("vault", line, {"vault": vault})


async def remarks_on_end(viewer: "Viewer") -> list[Remark]:
    """That remark, if the node says that the vault has stopped."""
    return [remark_on_end(viewer)] if (await viewer.status()).evm.stopped else []


def remark_fields(remarks: Sequence[Remark]) -> dict[str, Any]:
    """The fields of a command's result that hold these remarks, as figures and as lines."""
    return {
        "elsewhere": [{"place": one.place} | (one.figures or {}) for one in remarks],
        "remarks": [one.text for one in remarks],
    }
