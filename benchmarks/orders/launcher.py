"""Stands before the command of a node, and spares it ten seconds at its start.

A new node with an old genesis asks so long for a snapshot, which a template's nodes never have.
"""

import runpy
import sys

from outcry.node.sync.snapshots import joining

if __name__ == "__main__":
    vars(joining)["OFFER_MS_MAX"] = 0
    sys.argv = sys.argv[sys.argv.index("-m") + 1 :]
    runpy.run_module(sys.argv[0], run_name="__main__")
