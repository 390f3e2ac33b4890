"""Whether a stored network that goes on says today what it said when it was stored.

    outcry devnet up --dir NETWORK --detach --json up.json
    python tests/released/check.py up.json tests/released/RELEASE/facts.json            # compares
    python tests/released/check.py up.json tests/released/RELEASE/facts.json --write    # once

Only what cannot change while a network goes on is compared: blocks, roots, messages, files, names,
and resting orders of people who are away. An answer may hold more than it did then, never less.
"""

import json
import sys
import urllib.request
from pathlib import Path
from typing import Any

NOTE = "bafkreigpjw35qzzd2bt76cuprlulzxemirikc7wcaxekfcrtqfwsbjxrmm"  # a leased file of 15 bytes
HEIGHTS = (1, 50, 100, 136, 149, 200, 300, 350)
ANSWER_TIMEOUT_S = 20
LIVING = {  # what a network changes by itself, outside of its blocks
    "balances", "bytes_free", "free", "height", "keepers", "now_ms", "reserved", "resting_names",
    "state", "until_ms", "volume",
}  # fmt: skip


def facts(up: dict[str, Any]) -> dict[str, Any]:
    """What the first node of a network answers; `up` is what `outcry devnet up --json` wrote."""
    base = up["nodes"][0]["api"]
    found = {path: _settled(path, ask(base + path)) for path in _paths(up)}
    rooms = found["/v1/rooms"]["rooms"]  # version 3 puts those of its markets in between
    rooms[:] = [room for room in rooms if not room["name"].endswith("-PERP")]
    return found


def stored_facts(file: Path) -> dict[str, Any]:
    """Those that were written to a file, as far as they are compared."""
    return {path: _settled(path, then) for path, then in json.loads(file.read_text()).items()}


def lost(then: Any, now: Any, where: str = "") -> list[str]:
    """What `then` held and `now` does not; lists are compared item by item."""
    if isinstance(then, dict) and isinstance(now, dict):
        pairs = [(value, now.get(key), f"{where}.{key}") for key, value in then.items()]
    elif isinstance(then, list) and isinstance(now, list) and len(then) <= len(now):
        pairs = [(value, now[place], f"{where}[{place}]") for place, value in enumerate(then)]
    else:
        told = f"{where}: was {json.dumps(then)[:80]}, is {json.dumps(now)[:80]}"
        return [] if then == now else [told]
    return [line for pair in pairs for line in lost(*pair)]


def _paths(up: dict[str, Any]) -> list[str]:
    people = [trader["address"] for trader in up["traders"][:2]]
    return [
        "/v1/genesis",
        "/v1/tokens",
        "/v1/names/alice",
        "/v1/names/bob",
        "/v1/rooms",
        "/v1/chat/XOM-USD",
        f"/v1/leases/{NOTE}",
        f"/v1/files/{NOTE}",
        *(f"/v1/blocks/{height}" for height in HEIGHTS),
        *(
            f"/v1/accounts/{who}/{what}"
            for who in people
            for what in ("orders", "offers", "withdrawals", "private-trades")
        ),
        *(f"/v1/owners/{who}/accounts" for who in people),
        "/v1/markets/XOM-USD/trades",
    ]


def ask(url: str) -> Any:
    """A node's answer, as JSON if it is that."""
    try:
        with urllib.request.urlopen(url, timeout=ANSWER_TIMEOUT_S) as answer:
            body = answer.read()
    except OSError as error:
        return f"no answer: {error}"
    try:
        return json.loads(body)
    except ValueError:
        return body.decode(errors="replace")


def _settled(path: str, answer: Any) -> Any:
    """An answer without what a living network changes."""
    if isinstance(answer, dict):
        kept = answer if path.startswith("/v1/blocks") else answer.keys() - LIVING
        return {key: _settled(path, answer[key]) for key in kept}
    return [_settled(path, item) for item in answer] if isinstance(answer, list) else answer


def main() -> int:
    """Write the facts, or compare them with what was written."""
    up, file, *options = sys.argv[1:]
    now = facts(json.loads(Path(up).read_text()))
    if options == ["--write"]:
        Path(file).write_text(json.dumps(now, indent=1, sort_keys=True) + "\n")
        return 0
    then = stored_facts(Path(file))
    found = [line for path, value in then.items() for line in lost(value, now.get(path), path)]
    print("\n".join(found) or f"{len(then)} answers hold all that they held")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
