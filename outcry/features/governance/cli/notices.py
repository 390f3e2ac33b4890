"""What other commands say of pending changes. Without any, the feature's types are not loaded."""

from typing import TYPE_CHECKING

from outcry.cli.output import instant
from outcry.cli.remarks import Remark

if TYPE_CHECKING:
    from outcry.client import Viewer


async def pending_changes(viewer: "Viewer") -> list[Remark]:
    """A line with the changes of parameters that operators have accepted."""
    if not viewer._known.pending_proposals:
        return []
    found = (await viewer.governance.proposals()).proposals
    pending = sorted((one for one in found if one.state == "scheduled"), key=lambda one: one.due_ms)
    parts = [
        f"proposal {one.number} sets {', '.join(map(viewer.governance.change_text, one.changes))} "
        f"after {instant(one.due_ms)}"
        for one in pending
    ]
    line = f"{'; '.join(parts)}: outcry vote proposals"
    return [Remark("changes", line, {"proposals": pending})] if pending else []
