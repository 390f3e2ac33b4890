"""A program is killed at every step of a payment and started again. The payment is made once."""

import os
import subprocess
import sys
from itertools import count

import pytest

from outcry.client.synchronous import Trader
from outcry.testing import local_node
from tests.lying.messages import DROPPED
from tests.lying.proxy import LyingNode, honest
from tests.sizes import sized

WAIT_S = 120
USD = 10**6
COMMAND = "-m", "outcry.cli.main"
PROGRAM = """
import os, sys
from outcry.client import Wallet, parse_address
from outcry.client.synchronous import Trader

wallet = Wallet.load(os.environ["OUTCRY_WALLET"], os.environ["OUTCRY_PASSPHRASE"])
with Trader.connect(os.environ["OUTCRY_NODE"], wallet) as trader:
    trader.confirm(trader.pay("USD", 10, parse_address(sys.argv[1])))
"""
# The last step asks no node: the command knows the outcome, and has not printed it.
KILLED_AT_OUTPUT = """
import os, signal, typer
from outcry.cli.main import main

typer.echo = lambda *_, err=False, **__: err or os.kill(os.getpid(), signal.SIGKILL)
main()
"""
PAYMENTS = {
    "transfer": (*COMMAND, "account", "transfer", "10", "USD", "--to", "PAYEE"),
    "withdrawal": (*COMMAND, "withdraw", "10", "USD", "--to", "PAYEE"),
    "margin": (*COMMAND, "margin", "add", "10", "USD"),
    "program": ("-c", PROGRAM, "PAYEE"),
}


@pytest.fixture(scope="module")
def liar():
    with local_node() as node, LyingNode(node) as proxy:
        yield proxy


class Payer:
    def __init__(self, liar, folder):
        self.liar, self.wallet = liar, liar.node.wallet(USD=10_000)
        self.payee, self.folder = liar.node.wallet(USD=1).address, folder
        self.wallet.save(folder / "wallet.json", "secret", light=True)
        with Trader.connect(liar.node.url, self.wallet) as trader:
            trader.confirm(trader.authorize())
        self.variables = os.environ | {
            "OUTCRY_NODE": liar.url,
            "OUTCRY_WALLET": str(folder / "wallet.json"),
            "OUTCRY_PASSPHRASE": "secret",
        }

    def run(self, words, killed_at=None):
        """Return whether the program has finished. A step is each state that a kill can leave:
        what the program has recorded, and how many of its envelopes the node has passed on."""
        steps, passed_on = [], []

        def is_fatal():
            state = self.records(), len(passed_on)
            if state not in steps:
                steps.append(state)
            return steps.index(state) == killed_at

        def killing(request):
            if not is_fatal():
                reply = request.forward()
                passed_on.extend(request.envelopes)
                if not is_fatal():
                    return reply
            program.kill()
            return DROPPED

        self.liar.script = killing
        words = [sys.executable, *(self.payee if word == "PAYEE" else word for word in words)]
        with subprocess.Popen(
            words, env=self.variables, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True
        ) as program:
            _, said = program.communicate(timeout=WAIT_S)
        self.liar.script = honest
        assert program.returncode in (0, -9), said
        return program.returncode == 0

    def records(self):
        return {path: path.read_bytes() for path in self.folder.glob("*.under-way/*.json")}

    def payments(self):
        self.liar.deliver_all()
        balances = self.liar.truth(f"/v1/accounts/{self.wallet.address}")["balances"]
        return (10_000 - next(it["free"] for it in balances if it["symbol"] == "USD") / USD) / 10


@pytest.mark.process
@pytest.mark.parametrize("kind", sized(["withdrawal"], PAYMENTS))
def test_a_payment_is_made_once_wherever_it_is_killed(liar, tmp_path, kind):
    payer, words = Payer(liar, tmp_path), PAYMENTS[kind]
    for step in count():
        if payer.run(words, killed_at=step):
            break
        assert payer.run(words)
        assert payer.payments() == step + 1
    assert payer.payments() == step + 1 > 3, "before the record, before sending, and after it"
    assert not list(tmp_path.glob("*.under-way/*"))


@pytest.mark.process
@pytest.mark.parametrize("kind", ["transfer", "withdrawal", "margin"])
def test_a_command_that_is_killed_before_its_output_pays_once(liar, tmp_path, kind):
    payer, words = Payer(liar, tmp_path), PAYMENTS[kind]
    killed = "-c", KILLED_AT_OUTPUT, *words[len(COMMAND) :]
    assert not payer.run(killed)
    assert payer.run(words)
    assert payer.payments() == 1
    assert not payer.run(killed)
    assert payer.run([*words, "--another"])
    assert payer.payments() == 3
