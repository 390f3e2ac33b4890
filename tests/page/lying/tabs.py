"""Drives a script that runs the page's modules in Node.js; see tab.mjs."""

import json
import subprocess
from contextlib import contextmanager
from pathlib import Path

from outcry.privacy.statements import TRANSACTION
from tests.client.notes.pool_network import Forger
from tests.lying.judge import Grant
from tests.lying.proxy import honest
from tests.page.wallets.packages import NODE

HERE = Path(__file__).parent
TEMPORARY_S = 900 + 86_400  # a development node may be a day ahead
WAIT_MS = {True: 60_000, False: 1_000}  # for the page to come up, by whether the stream is honest


class AnyKey:
    """The grants of a call that makes its own key, with this scope."""

    def __init__(self, scope):
        self._grant = Grant(scope, TEMPORARY_S)

    def get(self, _key):
        return self._grant


class Tabs:
    """A browser that keeps its storage, and opens a new tab for each call."""

    def __init__(self, process, liar):
        self._process, self._liar = process, liar

    def call(self, wallet, words, script=honest, *, has_stream=True, pace=100):
        """Make a call under a script, and return what it has thrown; empty if nothing."""
        liar, node = self._liar, self._liar.node
        told = {
            "node": liar.url,
            "id": "0x" + liar.network.hex(),
            "evm": node.evm,
            "owner": "0x" + wallet.evm.secret.hex(),
            "call": words,
            "timeMs": node.time_ms,
            "waitMs": WAIT_MS[has_stream or script is honest],
            "pace": pace,
        }
        liar.script = script
        said = self._exchange(told)
        while isinstance(said, dict):  # forger.mjs asks for a proof
            proof = Forger().prove(TRANSACTION, list(map(int, said["claim"])), None)
            said = self._exchange("0x" + proof.hex())
        liar.script = honest
        return said

    def _exchange(self, message):
        print(json.dumps(message), file=self._process.stdin, flush=True)
        return json.loads(self._process.stdout.readline())


@contextmanager
def open_tabs(script, liar):
    """Run a script of this folder, for the duration of a `with` block."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    command = [NODE, "--import", HERE / "forger.mjs", HERE / script]
    with subprocess.Popen(command, text=True, **pipes) as process:
        try:
            yield Tabs(process, liar)
        finally:
            process.kill()
