"""Stands before the command of a node, whose blocks then fill the shielded pool by themselves.

    python filling.py NOTES python -m outcry.node config.toml

The rules would let a million notes in within half an hour. These payments have no proofs, move no
money, and do not go to the chain.
"""

import runpy
import sys
from random import Random
from unittest.mock import patch

from outcry.exchange.due import NOW
from outcry.features.notes.rules import Notes
from outcry.primitives.notes.entries import BOX_BYTES, NO_RECIPIENT, Spending

BLOCK_NOTES = 3_000


def fill(notes: Notes, wanted: int) -> None:
    """Add one block's payments, the same on each node."""
    log, dice = notes.log, Random(notes.log.leaves)
    for _ in range(0, min(BLOCK_NOTES, wanted - log.leaves), 3):
        a, b, c, d, e, f, blank, told = (b"\0" + dice.randbytes(31) for _ in range(8))
        made = (a, b, c), (d, e, f), blank, told, dice.randbytes(BOX_BYTES)
        log.append(Spending(notes.context.time_ms, 0, 0, 0, NO_RECIPIENT, *made))
    notes.publisher.published = len(log.entries)


if __name__ == "__main__":
    count, sys.argv = int(sys.argv[1]), sys.argv[sys.argv.index("-m") + 1 :]
    with patch.multiple(Notes, resume=lambda notes: fill(notes, count), due_ms=lambda _: NOW):
        runpy.run_module(sys.argv[0], run_name="__main__")
