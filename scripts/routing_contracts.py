"""Compile the contracts of `routing` and `evm`, or the named ones, into their artifacts.

python scripts/routing_contracts.py Aggregator

Even a changed comment gives a contract a new address, while allowances and signed orders stay with
the old one. If the old aggregator was released, add it to `EARLIER_RELEASES`.
"""

import json
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT))

from outcry.settlement.compile import compiler_output  # noqa: E402

FOLDERS = ROOT / "outcry" / "routing" / "contracts", ROOT / "outcry" / "evm"


def main() -> None:
    sources = {source.stem: source for folder in FOLDERS for source in folder.glob("[A-Z]*.vy")}
    for name in sys.argv[1:] or sources:
        output = compiler_output(sources[name], "bytecode", "bytecode_runtime")
        artifact = sources[name].parent / "artifacts" / f"{name}.json"
        artifact.write_text(json.dumps(output, indent=1) + "\n")


if __name__ == "__main__":
    main()
