"""docs/reference/errors.md: every fault that has a code."""

from itertools import groupby

from scripts.errors import Declared, faults
from scripts.reference.markdown import document, table

INTRODUCTION = """
# Error codes

Every refusal carries a code that never changes. An asterisk marks a fault of the program that
reports it, or of its files, keys or settings. All other faults concern a message or a request, and
only that is refused. "Report this" means: as an issue in Outcry's repository. Before you
move the data of a halted validator away, read whether it has to
[keep watching](../operations/alarms.md#when-a-node-sends).
"""


def page() -> str:
    blocks = []
    for hundred, group in groupby(faults(), lambda fault: fault.code[:2]):
        head = ["code and class", "meaning", "next step"]
        blocks += [f"## {hundred}xx", table(head, map(_row, group))]
    return document(INTRODUCTION, "the classes", blocks)


def _row(fault: Declared) -> list[str]:
    mark = "*" if fault.is_local else ""
    cells = [f"`{fault.code}` `{fault.name}`{mark}", fault.meaning, fault.next_step]
    return [cell.replace("*", r"\*") for cell in cells]
