"""Runs commands with a wallet on an in-process node."""

import json
import shlex

from tests.features.outcomes.local import trader_of

_WITHOUT_WALLET = ("feed", "outcome list", "outcome show")


def command_for(node, outcry, wallet):
    """A function that runs a line, and returns its output, its decoded JSON, or its error."""
    path = f"{wallet.address}.json"
    with trader_of(node, wallet):
        wallet.save(path, "secret", light=True)

    def run(line, code=0):
        own = [] if line.startswith(_WITHOUT_WALLET) else ["--wallet", path]
        done = outcry(*shlex.split(line), "--node", node.url, *own)
        assert done.code == code, done.out + done.err
        if code:
            return " ".join(done.err.replace("│", " ").split())
        return json.loads(done.out) if "--json" in line else done.out

    return run
