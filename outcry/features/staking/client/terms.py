"""The term sheet of a validator. A delegation or ballot names its operator, not its name."""

from typing import TYPE_CHECKING

from outcry.client.queries.term_sheets import TermSheet

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer


def validator_sheet(viewer: "Viewer", name: str, operator: bytes) -> TermSheet | None:
    """Whose name this is; None if the genesis says so. A name is free once its validator left."""
    founders = zip(viewer.genesis.validators, viewer.staking.operators, strict=True)
    if any((keys.name, owner.account) == (name, operator) for keys, owner in founders):
        return None
    return TermSheet(f"validator:{name}", {"operator": f"0x{operator.hex()}"}, can_change=True)


async def _read(viewer: "Viewer", name: str) -> TermSheet | None:
    found = await viewer.validators.get(name)
    return validator_sheet(viewer, name, bytes.fromhex(found.operator[2:]))


READERS = {"validator": _read}
