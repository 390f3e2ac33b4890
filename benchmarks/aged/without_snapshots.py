"""Stands before the command of a node, which then takes no local snapshots."""

import runpy
import sys
from unittest.mock import patch

from outcry.primitives.runtime.collector import collect_rarely

if __name__ == "__main__":
    collect_rarely()  # before the imports, as in any node
    sys.argv = sys.argv[sys.argv.index("-m") + 1 :]
    with patch("outcry.node.sync.snapshots.local.LocalSnapshots._take", lambda *_: None):
        runpy.run_module(sys.argv[0], run_name="__main__")
