"""`python -m outcry.node config.toml`: run one node until it is stopped."""

import sys
from pathlib import Path

from outcry.node.exits import Exit, print_fault, run_to_end
from outcry.primitives.runtime.collector import collect_rarely

_ARGUMENTS = 2


def main() -> int:
    """Run the node, say on standard error what ended it, and give the exit code."""
    if len(sys.argv) != _ARGUMENTS:
        sys.stderr.write("usage: python -m outcry.node CONFIG.toml\n")
        return Exit.WRONG_USE
    collect_rarely()
    from outcry.node.process import run_node

    return run_to_end(lambda: run_node(Path(sys.argv[1])), print_fault)


if __name__ == "__main__":
    sys.exit(main())
