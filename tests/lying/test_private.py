"""Particular lies about notes, loans, funds and credentials, which a random search seldom tells."""

from dataclasses import replace
from math import isqrt

import msgspec
import pytest

from outcry.client.envelopes.proofs import HEIGHT_AHEAD_BLOCKS_MAX
from outcry.exchange.money.conservation import DAY_MS
from outcry.features.credentials.lib.holder import HeldCredential
from outcry.features.notes.client.shielded_wallet import ShieldedWallet
from outcry.features.notes.types.actions import Spend
from outcry.primitives import codec
from tests.lying.judge import Intent
from tests.lying.messages import SPENDS, refusal
from tests.lying.private_world import private_world
from tests.lying.proxy import honest
from tests.lying.scenario import DONE
from tests.lying.scenarios.private import SCENARIOS
from tests.lying.virtual import Abandoned

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def world():
    with private_world() as running:
        yield running


@pytest.fixture
def play(world):
    """Give a call once for each script, until it succeeds; return its endings and the findings."""

    def playing(title, *scripts, **changes):
        [scenario] = (replace(one, **changes) for one in SCENARIOS if one.title == title)
        user, endings = scenario.prepare(world), []
        intent = scenario.intent(user) if callable(scenario.intent) else scenario.intent
        case = world.judge.open(user.wallet.account, intent)
        for world.liar.script in scripts:
            if DONE not in endings:
                endings.append(scenario.play(user).word)
        world.liar.script = honest
        return endings, world.judge.close(case)

    return playing


def changing(path, change):
    """The script that changes the answers at the end of a path in place."""

    def script(request):
        if not request.path.endswith(path):
            return None
        change(said := (reply := request.forward()).json())
        return reply.saying(said)

    return script


def denying(request):
    """Pass envelopes on, and say that they were refused and never seen."""
    if request.path.startswith("/v1/envelopes/0x"):
        return refusal("E404")
    return request.forward() and request.denied("E117") if request.envelopes else None


def test_a_shielding_that_is_repeated_after_a_false_refusal_is_made_once(play):
    assert play("notes.shield", denying, honest) == (["E117", DONE], [])


def test_a_false_value_of_the_lenders_shares_does_not_enlarge_a_redemption(play):
    def cheapen(said):
        said["lenders"]["value"] //= 5

    assert play("notes.wallet.redeem", changing("/v1/loans", cheapen)) == ([DONE], [])


def test_a_loan_is_reported_although_the_node_refuses_all_that_follows(play, world):
    def silent_afterwards(request):
        has_borrowed = sum(one.path == SPENDS for one in world.liar.spends) == 2
        return refusal("E117") if has_borrowed and request.path == "/v1/loans" else None

    assert play("outcry loan borrow", silent_afterwards, honest) == ([DONE], [])


def test_a_command_that_is_ended_before_it_has_reported_a_loan_borrows_once(play, monkeypatch):
    async def hang(_self):
        monkeypatch.undo()
        raise Abandoned

    monkeypatch.setattr(ShieldedWallet, "positions", hang)
    assert play("outcry loan borrow", honest, honest) == (["abandoned", DONE], [])


@pytest.mark.parametrize("title", ["notes.wallet.buy_shares", "funds.join (with a ticket)"])
def test_shares_that_a_node_called_cheap_are_not_bought_dearly_by_a_repetition(play, title):
    def cheapen(said):
        said["funds"][0]["shares"] *= 20

    def cheap_and_refusing(request):
        is_sending = request.envelopes or request.path == SPENDS
        return request.denied("E117") if is_sending else changing("/v1/funds", cheapen)(request)

    assert play(title, cheap_and_refusing, honest) == (["E117", "E525"], [])


def test_the_price_of_another_market_does_not_vouch_for_a_fund(play):
    def misplace(said):
        [fund] = said["funds"]
        fund.update(market="BTC-USD", root=str(isqrt(20 * int(fund["root"]) ** 2)))

    assert play("notes.wallet.buy_shares", changing("/v1/funds", misplace)) == (["E443"], [])


def test_an_allocation_counts_in_the_tokens_of_the_genesis(play):
    other_dollar = changing("/v1/funds/treasury", lambda said: said.update(dollar_token=2))
    assert play("funds.allocate", other_dollar, intent=Intent({})) == (["E443"], [])


def test_a_false_height_does_not_prolong_a_private_payment(play, world):
    heights = []

    def script(request):
        if request.path == SPENDS:
            spend = bytes.fromhex(msgspec.json.decode(request.body)["spend"][2:])
            heights.append(codec.decode(Spend, spend, bytes_max=len(spend)).last_valid)
        return changing("/v1/pool", lambda said: said.update(height=10**9))(request)

    assert play("notes.wallet.pay", script) == ([DONE], [])
    assert max(heights) <= world.node.height + HEIGHT_AHEAD_BLOCKS_MAX


def test_a_false_date_does_not_make_a_credential_prove_a_higher_age(play, world, monkeypatch):
    days, prove = [], HeldCredential.prove

    def proving(self, network, owner, claim):
        days.append(claim.day)
        return prove(self, network, owner, claim)

    def earlier(said):
        said["time_ms"] -= 15 * 365 * DAY_MS

    monkeypatch.setattr(HeldCredential, "prove", proving)
    play("credentials.show", changing("/credentials", earlier))
    assert min(days) >= world.node.time_ms // DAY_MS - 1
