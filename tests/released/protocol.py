"""The digests of the versions of the protocol, and the exports of the package web/protocol.

    python PATH/protocol.py PATH/RELEASE/protocol.json    # once, in the checkout of a release

`tests/released/test_surface.py` compares every later release with the file.
"""

import json
import re
import sys
from pathlib import Path

from outcry.node.upgrade.versions import KNOWN

DECLARED = re.compile(r"^export (?:async |abstract )?(\w+)\*? (\w+)", re.MULTILINE)
LISTED = re.compile(r"^export (type )?\{([^}]*)\}", re.MULTILINE)
PASSED_ON = re.compile(r'^export (type )?\* from "(.+)"', re.MULTILINE)


def protocol(root: Path) -> dict[str, dict[str, list[str]]]:
    """The digest of each version from 2 on, and the exports of each entry point in `root`."""
    package = root / "web" / "protocol"
    entries = json.loads((package / "package.json").read_text())["exports"]
    return {
        "versions": {str(number): [rules.hex()] for number, rules in enumerate(KNOWN, 2)},
        "exports": {entry: sorted(exports(package / file)) for entry, file in entries.items()},
    }


def exports(module: Path) -> set[str]:
    """The names that a TypeScript module exports; "type NAME" if it exists only as a type."""
    source = module.read_text()
    found = {
        f"type {name}" if keyword in ("type", "interface") else name
        for keyword, name in DECLARED.findall(source)
    }
    for prefix, names in LISTED.findall(source):
        listed = (re.sub(r"\w+ as ", "", name.strip()) for name in names.split(","))
        found |= {prefix + name for name in listed if name}
    for prefix, file in PASSED_ON.findall(source):
        names = exports(module.parent / file)
        found |= {prefix + name.removeprefix(prefix) for name in names}
    return found


if __name__ == "__main__":
    Path(sys.argv[1]).write_text(json.dumps(protocol(Path.cwd()), indent=0) + "\n")
