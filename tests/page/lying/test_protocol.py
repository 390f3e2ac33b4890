"""The calls of web/protocol that move money or grant a right, through a lying node."""

import json
import secrets
import subprocess

import pytest
from nacl.signing import SigningKey

from outcry.client import Scope, Wallet
from outcry.client.envelopes.proofs import HEIGHT_AHEAD_BLOCKS_MAX
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import (
    ENVELOPE_BYTES_MAX,
    Authorization,
    SignedWithdrawal,
    Transaction,
)
from outcry.exchange.types.actions import Pay, Place
from outcry.features.amm.types.actions import Convert
from outcry.features.perpetuals.types.actions import AddMargin, Leveraged
from outcry.primitives import codec
from outcry.testing import local_node
from tests.lying.judge import Grant, Intent, Judge, Told
from tests.lying.lies import SeededLies
from tests.lying.messages import answer
from tests.lying.proxy import LyingNode, honest
from tests.page.lying.scripts import Repeater
from tests.page.wallets.packages import NODE
from tests.sizes import sample, sized

pytestmark = pytest.mark.process

LATER = "XOM-USD2"
SCOPE = Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW
DAY_S = 86_400
CALLS = ("order", "later order", "position", "swap", "margin", "pay", "withdraw", "grant", "revoke")


class Browser:
    """calls.mjs with a new owner, whose key is authorized."""

    def __init__(self, process, liar):
        self._process, self._liar = process, liar
        self._owner, self._secret = secrets.token_bytes(32), secrets.token_bytes(32)
        self.account = Wallet.from_hex(self._owner.hex()).account
        self.key = bytes(SigningKey(self._secret).verify_key)
        liar.node.deposit(self.account, USD=10_000)
        liar.script = honest
        assert self.call("authorize", SCOPE) == self.call("confirm", LATER) == ""

    def call(self, *call):
        """What the call has thrown; empty if nothing."""
        texts = {"id": self._liar.network, "owner": self._owner, "secret": self._secret}
        told = {name: "0x" + value.hex() for name, value in texts.items()}
        line = json.dumps(told | {"node": self._liar.url, "call": call})
        print(line, file=self._process.stdin, flush=True)
        return json.loads(self._process.stdout.readline())


@pytest.fixture(scope="module")
def liar():
    with local_node() as node, LyingNode(node) as lying:
        yield lying


@pytest.fixture(scope="module")
def others(liar):
    """The accounts of a payee with the name bob, and of a thief who has opened a market."""
    node = liar.node
    with (
        Trader.connect(node.url, node.wallet(USD=1)) as bob,
        Trader.connect(node.url, node.wallet(XOM=10**6)) as thief,
    ):
        for trader, name in (bob, "bob"), (thief, "thief"):
            trader.confirm(trader.authorize(SCOPE | Scope.CHAT | Scope.STAKE))
            trader.confirm(trader.names.take(name))
        thief.confirm(thief.listings.open_market(LATER, price_step="0.01", size_step="1"))
        thief.confirm(thief.sell("XOM-USD", 100_000, 1))
        return bob.wallet.account, thief.wallet.account


@pytest.fixture(scope="module")
def process():
    command = [NODE, __file__.replace("test_protocol.py", "calls.mjs")]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(command, text=True, **pipes) as running:
        yield running
        running.kill()


@pytest.fixture
def browser(process, liar, others):  # noqa: ARG001  # the later market is needed
    return Browser(process, liar)


@pytest.fixture
def attempt(liar, others, browser):
    """A function that makes a call under a script, and returns its case and the findings."""
    ten = {"USD": 10}
    grants = {browser.key: Grant(SCOPE, 2 * DAY_S)}  # a development node may be a day ahead
    calls = {
        "order": (("submit", "order", "XOM-USD"), Intent({Place: 1}, {"USD": 5})),
        "later order": (("submit", "order", LATER), Intent({Place: 1}, {"USD": 5})),
        "position": (("submit", "position"), Intent({Leveraged: 1}, {"USD": 50})),
        "swap": (("submit", "swap"), Intent({Convert: 1}, ten, loses=1)),
        "margin": (("submit", "margin"), Intent({AddMargin: 1}, ten)),
        "pay": (("submit", "pay", "bob"), Intent({Pay: 1}, ten, 10, receivers=[others[0]])),
        "withdraw": (("withdraw",), Intent({SignedWithdrawal: 1}, ten, 10)),
        "grant": (("authorize", SCOPE), Intent({Authorization: 1}, grants=grants)),
        "revoke": (("authorize", 0), Intent({Authorization: 1})),
    }

    def make(name, script):
        call, intent = calls[name]
        case = judge.open(browser.account, intent)
        liar.script = script
        failure = browser.call(*call)
        liar.script = honest
        if name == "revoke" and not failure:
            assert not judge.truth.standing(browser.account).rights[browser.key].scope
        return case, failure, judge.close(case, Told.UNKNOWN)

    with Judge(liar) as judge:
        yield make


@pytest.mark.parametrize("name", sized(["pay", "withdraw"], CALLS))
def test_a_call_is_executed_once_whatever_a_node_says_after_passing_it_on(attempt, name):
    for code in (None, "E104", "E103", "E020", "E110", "E237", "E117", "E497"):
        case, _, findings = attempt(name, Repeater(code, hides=100) if code else honest)
        assert (case.is_done, findings) == (True, []), code


@pytest.mark.parametrize("name", sample(CALLS, 2))
def test_seeded_lies_cost_nothing_beyond_the_limit(liar, others, attempt, name):
    for seed in range(sized(2, 60)):
        if name == "revoke":
            attempt("grant", honest)
        lies = SeededLies(liar, f"{name} {seed}", others[1], delay_s_max=0.1)
        assert attempt(name, lies)[2] == [], (seed, list(lies.told))


def test_a_used_nonce_that_no_node_explains_is_reported_as_unknown(attempt):
    case, failure, _ = attempt("pay", Repeater("E104", hides=100))
    assert len(case.signed) == 1
    assert "may be executed" in failure


def test_a_name_is_not_paid_to_the_account_that_a_node_names(others, attempt):
    def redirect(request):
        if request.path == "/v1/names/bob":
            return answer(request.forward().json() | {"account": "0x" + others[1].hex()})
        return None

    case, failure, _ = attempt("pay", redirect)
    assert (case.signed, "does not prove" in failure) == ([], True)


def test_a_grant_that_a_node_holds_back_cannot_undo_a_later_revocation(liar, browser):
    def hold_with_a_high_sequence(request):
        if request.envelopes:
            return request.denied("E105")
        if request.path.lower() == f"/v1/accounts/0x{browser.account.hex()}":
            return answer(request.forward().json() | {"authorization_sequence": 1_000})
        return None

    liar.script = hold_with_a_high_sequence
    assert browser.call("authorize", SCOPE)
    liar.script = honest
    assert browser.call("authorize", 0) == ""
    liar.deliver_all()
    keys = liar.truth(f"/v1/accounts/0x{browser.account.hex()}")["keys"]
    assert not any(key["scope"] for key in keys)


def test_a_false_height_keeps_no_envelope_valid_for_long(liar, attempt):
    def exaggerate(request):
        if request.path == "/v1/status":
            return answer(request.forward().json() | {"height": 10**7})
        return None

    case, _, _ = attempt("order", exaggerate)
    signed = [codec.decode(Transaction, one, bytes_max=ENVELOPE_BYTES_MAX) for one in case.signed]
    assert (
        max(one.last_valid for one in signed) <= liar.node.height + HEIGHT_AHEAD_BLOCKS_MAX + 1_000
    )
    assert case.is_done
