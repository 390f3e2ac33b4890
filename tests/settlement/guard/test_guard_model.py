"""In random histories the contracts accept, refuse and pay what the model does."""

import subprocess
from collections import Counter
from functools import partial
from random import Random

import httpx
import pytest
import trio

from outcry.primitives.evm.gas import EXECUTION_GAS_MAX
from outcry.settlement import wait_ready
from outcry.settlement.anvil import anvil_command
from tests.features.states.contracts.machines import MemoryEvm, Refused, RemoteEvm
from tests.settlement.conftest import CHAIN_ID, REQUEST_DEADLINE_S
from tests.settlement.guard.bench import ALLOWANCE
from tests.settlement.guard.model import Model
from tests.settlement.guard.rig import BLOCKS_MIN, HOLDINGS, THIEF, USD, Payout, Rig, terms
from tests.sizes import sized

pytestmark = pytest.mark.long

STAKES = 1, 1, 2, 3, 4, 9, 10
PEOPLE = *HOLDINGS, THIEF
# No period ends within 20 minutes after a multiple of this, so a real clock changes no result.
TICK_S = 5_000
# The weights of the steps in each phase of a history.
PHASES = (
    {"commit": 5, "claim": 3, "claim_all": 4, "wait": 3, "alarm": 2, "announce": 1, "exit": 1},
    {"commit": 3, "claim_all": 4, "alarm": 1, "confirm": 3, "dispute": 1, "charge": 1, "stop": 1},
    {"wait": 3, "claim": 2, "claim_all": 1, "confirm": 1, "charge": 3, "exit": 2, "collect": 1},
)
WITHOUT_DROP = PHASES[0], PHASES[0], {"wait": 3, "announce": 2, "stop": 2, "claim": 1, "exit": 1}


class ServedEvm(RemoteEvm):
    """Tries each transaction first, and refuses it as the EVM in memory does."""

    def __init__(self, url):
        super().__init__(url, EXECUTION_GAS_MAX)
        client = httpx.Client(base_url=url, timeout=REQUEST_DEADLINE_S, trust_env=False)
        self._client = self.enter_context(client)

    def ask(self, method, *params):
        call = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        if error := self._client.post("", json=call).json().get("error"):
            assert "revert" in error["message"], error
            raise Refused(error["message"])

    def send(self, sender, to, data, value=0):
        if to:
            call = {"from": f"0x{sender.hex()}", "to": f"0x{to.hex()}", "data": f"0x{data.hex()}"}
            self.ask("eth_call", call | {"value": hex(value)}, "latest")
        return super().send(sender, to, data, value)


class ServedRig(Rig):
    def wait(self, seconds, _blocks):
        self.evm.ask("evm_increaseTime", seconds)
        self.evm.ask("evm_mine")


class History:
    """Takes each step on both sides. `accepted` counts the calls that succeeded, by name."""

    def __init__(self, rig, seed, blocks_min):
        self.rig, self.dice = rig.found(blocks_min).fund(), Random(seed)
        self.model, self.accepted = Model(HOLDINGS, STAKES, blocks_min), Counter()
        self.calm_at = 0  # all units that were paid when last no open block had paid any

    def run(self, phases=PHASES):
        self.wait(2, BLOCKS_MIN)
        for weights, count in zip(phases, (30, 12, 12), strict=True):
            self.commit()
            self.claim_all(len(self.model.rollups))
            for name in self.dice.choices(list(weights), list(weights.values()), k=count):
                getattr(self, name)()
                self.compare()
        self.drain()
        return self.accepted + Counter(loss=self.model.overpaid(), deduction=self.model.recovered)

    def both(self, name, *arguments, call=None):
        try:
            (call or partial(getattr(self.rig, name), *arguments))()
            reason = None
        except Refused as refusal:
            reason = str(refusal)
        print(name, arguments, reason)  # a failure's report then has the history
        assert getattr(self.model, name)(*arguments) == (reason is None)
        self.accepted[name] += reason is None

    def compare(self):
        model, vault = self.model, self.rig.vault
        assert (
            Counter({one: self.rig.owned(one) for one in PEOPLE}) == model.received + model.shares
        )
        assert (vault.head()[2], vault.stopped()) == (model.last, model.is_stopped)
        assert vault.overpaid(USD) == model.overpaid()

    def used(self, number):
        """The vault's figure: at least what is at risk, and nothing from before the last calm."""
        limit, used, _ = self.rig.vault.allowance(number, USD)
        assert limit == self.model.limit
        at_risk, paid = self.model.paid_by(self.model.is_open), self.model.paid_by(bool)
        self.calm_at = self.calm_at if at_risk else paid
        if self.model.is_open(number) and not self.model.is_stopped:
            assert at_risk <= used <= paid - self.calm_at
        return used

    def number(self):
        return max(2, len(self.model.rollups) - self.dice.choice([0, 0, 0, 1, 1, 2, 5]))

    def wait(self, ticks=None, blocks=None):
        seconds = TICK_S * (ticks or self.dice.choice([1, 1, 1, 1, 2, 18, 51, 121]))
        blocks = blocks or self.dice.choice([1, BLOCKS_MIN - 1, BLOCKS_MIN, BLOCKS_MIN])
        print("wait", seconds, blocks)
        self.rig.wait(seconds, blocks)
        self.model.wait(seconds, blocks)

    def commit(self):
        holdings, payouts = dict(self.model.rollups[self.model.last].holdings), []
        for owner in holdings:
            units = self.dice.randint(1, self.dice.choice([500, 2_000, 4_000]))
            holdings[owner] -= units
            payouts.append(Payout(self.dice.choice([owner, THIEF]), USD, units))
        allowance = self.dice.choice([None, None, self.dice.randrange(2 * ALLOWANCE)])
        call = partial(self.rig.commit, *payouts, holdings=holdings, terms=terms(allowance))
        self.both("commit", holdings, payouts, allowance, call=call)

    def claim(self):
        number, index = self.number(), self.dice.randrange(len(HOLDINGS))
        call = partial(self.rig.claim, number, index)
        self.both("claim", number, index, self.used(number), call=call)

    def claim_all(self, number=None):
        number = min(number or self.number(), self.model.last)
        print("claim_all", number)
        used = self.used(number)
        self.rig.claim_all(number)
        for index, payout in enumerate(self.model.rollups[number].payouts):
            used += payout.units * self.model.claim(number, index, used)

    def alarm(self):
        self.both("alarm", self.number(), self.dice.choices(range(4), k=2))

    def confirm(self):
        self.both("confirm", self.number(), self.dice.choices(range(len(STAKES)), k=2))

    def dispute(self):
        self.both("dispute", self.number())

    def announce(self):
        self.both("announce", call=partial(self.rig.vault.announce, 0))

    def stop(self):
        self.both("stop", call=partial(self.rig.vault.stop, 0))

    def charge(self):
        self.both("charge", self.number())

    def exit(self):
        self.both("exit", self.dice.choice(list(HOLDINGS)))

    def collect(self, account=None):
        account = account or self.dice.choice(PEOPLE)
        self.both("pay", account, 0, call=partial(self.rig.vault.collect, account, USD))

    def drain(self):
        """Whatever has happened, everybody can leave, and only rounding stays behind."""
        for step in (self.announce, self.stop):
            self.wait(121, BLOCKS_MIN)
            step()
        for number in range(2, self.model.last + 1):
            self.claim_all(number)
        for owner in HOLDINGS:
            self.both("exit", owner)
        for account in PEOPLE:
            self.collect(account)
        self.compare()
        assert self.rig.owned(self.rig.vault.address) < len(PEOPLE)


def test_the_contracts_follow_the_model_through_outages():
    accepted = Counter()
    for seed in range(sized(4, 200)):
        print("seed", seed)
        history = History(Rig(MemoryEvm(), stakes=STAKES), seed, BLOCKS_MIN)
        accepted += history.run(PHASES if seed % 4 else WITHOUT_DROP)
    assert {"claim", "alarm", "confirm", "dispute", "stop", "loss", "deduction"} <= set(accepted)


@pytest.fixture
def anvil(anvil_binary, free_port, tmp_path):
    """An anvil's address."""
    url = f"http://127.0.0.1:{free_port}"
    process = subprocess.Popen(anvil_command(anvil_binary, free_port, tmp_path, CHAIN_ID))
    trio.run(partial(wait_ready, url, deadline_s=20))
    yield url
    process.terminate()
    process.wait()


@pytest.mark.parametrize("seed", range(sized(1, 10)))
@pytest.mark.extras("anvil")
def test_the_contracts_follow_the_model_on_another_evm(anvil, seed, monkeypatch):
    monkeypatch.setattr("outcry.settlement.endpoints.ANSWER_TIMEOUT_S", REQUEST_DEADLINE_S)
    with ServedEvm(anvil) as evm:
        accepted = History(ServedRig(evm, stakes=STAKES), seed, blocks_min=0).run()
    assert seed > 0 or accepted["deduction"], "the one history of a short run has to have a loss"
