"""Whether the people of a stored network still have what they had, as the commands show it.

    outcry devnet up --dir NETWORK --detach
    python -m tests.released.people NETWORK tests/released/RELEASE/people.json    # once

What changes with time, such as funding and interest, is left out. `check.lost` compares.
"""

import json
import shlex
import sys
from collections.abc import Container
from pathlib import Path
from typing import Any

from typer.testing import CliRunner

from outcry.cli.main import app
from tests.released.check import ask

COMMANDS = {  # and the fields that are compared, at any depth
    "position list": "positions stops market side size entry leverage subaccount isolated order "
    "when trigger client_id envelope",
    "margin status": "margins address subaccount isolated collateral token amount",
    "order list": "orders order market side price size filled status client_id envelope visible",
    "private balance": "tokens token amount notes",
    "private history": "history entry time_ms kind token amount fee account payee memo position",
    "loan list": "positions position pledges ETH liquidations is_exposed",
    "lend status": "token free claim",
    "loan bids": "bids token discount_percent amount account",
    "liquidity list": "positions position market low high since",
    "fund holdings": "holdings fund market shares",
    "proven balance": "balances account token final",
    "proven history": "history time fee state",
    "shop purchases": "purchases number listing bundle title variant quantity total paid_ms",
    "swap status": "swaps id state give get amount token fills reference",
    "outcome history": "entries time_ms outcome kind yes no units fee",
    "stake list": "delegations validator operator",
}
PEOPLE = {"alice": COMMANDS | {"chat history @bob": "messages cid account text"}, "bob": COMMANDS}
PATHS = (
    "/v1/genesis",
    "/v1/tokens",
    "/v1/markets",
    "/v1/names/alice",
    "/v1/chat/XOM-USD",
    "/v1/markets/XOM-USD/trades",
    "/v1/markets/BTC-PERP/trades",
    "/v1/files/bafkreigpwha7cdimyank3xioqogrjadc3op72xoibd4pexlhs3z4vldtly",
    *(f"/v1/blocks/{height}" for height in (1, 300, 644, 900, 1184, 1200)),
)


def belongings(network: Path, stored: Container[str] | None = None) -> dict[str, Any]:
    """What the commands say with each person's wallet, and what the first node answers.

    If the `stored` answers of a release are given, only their commands are run.
    """
    found = {}
    for person, commands in PEOPLE.items():
        words = shlex.split(_run("devnet", "env", person, "--dir", str(network)), comments=True)
        variables = dict(word.split("=", 1) for word in words if word != "export")
        _run("wallet", "authorize", **variables)  # a stored trading key expires after 30 days
        for command, fields in commands.items():
            key = f"{person}: {command}"
            if stored is None or key in stored:
                answer = json.loads(_run(*command.split(), "--json", **variables))
                found[key] = _only(answer, fields.split())
    node = variables["OUTCRY_NODE"].partition(",")[0]
    return found | {path: ask(node + path) for path in PATHS}


def _run(*words: str, **variables: str) -> str:
    """The output of a command, in this process: a new one would take a second to start."""
    done = CliRunner().invoke(app, words, env=variables, catch_exceptions=False)
    assert done.exit_code == 0, done.output
    return done.stdout


def _only(value: Any, fields: list[str]) -> Any:
    if isinstance(value, dict):
        return {key: _only(item, fields) for key, item in value.items() if key in fields}
    return [_only(item, fields) for item in value] if isinstance(value, list) else value


if __name__ == "__main__":
    network, file = map(Path, sys.argv[1:])
    file.write_text(json.dumps(belongings(network), indent=1, sort_keys=True) + "\n")
