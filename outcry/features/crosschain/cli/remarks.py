"""The remarks on the parts of an account's reserved balances that are locks or a solver's bond."""

from collections import Counter
from typing import TYPE_CHECKING

import msgspec

from outcry.cli.other_balances import quick_answer
from outcry.cli.remarks import Remark
from outcry.features.amm.cli.previews import money, money_text
from outcry.features.crosschain.cli.pending import told_locks

if TYPE_CHECKING:
    from outcry.client import Viewer


class _Bond(msgspec.Struct):
    bond: int


class _Bonds(msgspec.Struct):
    """A part of `SolverList`, whose import would slow down each look at a balance."""

    bond_token: int
    solvers: list[_Bond]


async def lock_remark(viewer: "Viewer", address: bytes) -> list[Remark]:
    """A line about the account's money in open locks."""
    locked: Counter[int] = Counter()
    for seen in await told_locks(viewer, address):
        if seen.lock.status == "open" and seen.lock.terms.owner == address:
            locked[seen.lock.terms.token] += seen.lock.terms.units
    return _remark(viewer, "cross-chain locks", locked, "outcry crosschain list")


async def bond_remark(viewer: "Viewer", address: bytes) -> list[Remark]:
    """A line about the account's bond as a solver."""
    told = await quick_answer(
        viewer, "/v1/crosschain/solvers", _Bonds, address=f"0x{address.hex()}"
    )
    bond = Counter({told.bond_token: sum(one.bond for one in told.solvers)} if told else {})
    return _remark(viewer, "solver bonds", +bond, "outcry solver status")


def _remark(viewer: "Viewer", place: str, units: dict[int, int], command: str) -> list[Remark]:
    amounts = [money(viewer, *one) for one in units.items() if one[0] in viewer.known_tokens]
    line = f"{money_text(*amounts)} are reserved in {place}: {command}"
    return [Remark(place, line, {"amounts": amounts}, units)] if amounts else []
