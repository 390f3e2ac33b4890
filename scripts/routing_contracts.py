"""Compile the contracts of routing/contracts, or the named ones, and replace their artifacts.

python scripts/routing_contracts.py Aggregator
"""

import json
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT))

from outcry.settlement.compile import compiler_output  # noqa: E402

FOLDER = ROOT / "routing" / "contracts"


def main() -> None:
    for name in sys.argv[1:] or [source.stem for source in FOLDER.glob("[A-Z]*.vy")]:
        output = compiler_output(FOLDER / f"{name}.vy", "bytecode", "bytecode_runtime")
        (FOLDER / "artifacts" / f"{name}.json").write_text(json.dumps(output, indent=1) + "\n")


if __name__ == "__main__":
    main()
