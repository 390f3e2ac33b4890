"""A payment is made at most once, whatever a node answers and however often it is repeated."""

from contextlib import suppress
from itertools import product

import pytest
import trio
from msgspec import msgpack

from outcry import client
from outcry.client import (
    ClientFault,
    OrderRejected,
    OutcomeUnknown,
    PaymentInDoubt,
    RefusedByNode,
    Wallet,
)
from outcry.client.envelopes.intents import read_envelope
from outcry.client.envelopes.proofs import HEIGHT_AHEAD_BLOCKS_MAX
from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.client.orders import unconfirmed
from outcry.client.synchronous import Trader
from outcry.exchange.types.actions import Pay, Together
from outcry.exchange.types.events import ActionRejected
from outcry.features.perpetuals.types.actions import RemoveMargin
from outcry.testing import local_node
from tests.lying.messages import answer
from tests.lying.proxy import LyingNode, honest
from tests.sizes import sized

DOLLAR, USD = 1, 10**6  # its number, and its units


@pytest.fixture(scope="module")
def proxy():
    with local_node() as node, LyingNode(node) as liar:
        yield liar


class Scene:
    """A payer with 1,000 USD and a wallet's file. Each `program` loads that anew."""

    def __init__(self, liar, file):
        self.liar, self.file, liar.script = liar, file, honest
        self.payer, self.payee = liar.node.wallet(USD=1_000), liar.node.wallet(XOM=1)
        self.payer.save(file, "secret", light=True)
        with self.program() as trader:
            trader.confirm(trader.authorize())
        liar.captured.clear()

    def program(self, *urls):
        return Trader.connect([self.liar.url, *urls], Wallet.load(self.file, "secret"), busy_s=0)

    def pay(self, amount=100, *urls, **options):
        with self.program(*urls) as trader:
            sent = trader.pay("USD", amount, self.payee.account, **options)
            trader.confirm(sent)
        return sent

    def paid(self):
        """The payee's dollars, once the node has passed on all that it has held back."""
        self.liar.deliver_all()
        balances = self.liar.truth(f"/v1/accounts/{self.payee.address}")["balances"]
        return next(one["free"] for one in balances if one["symbol"] == "USD") // USD

    def notes(self):
        return list(self.file.parent.glob("*.under-way/*.json"))


@pytest.fixture
def scene(proxy, tmp_path):
    return Scene(proxy, tmp_path / "wallet.json")


def denying(code, *, forwards, hides=True):
    """A node that refuses each envelope. If it `hides` them, it knows of none afterwards."""

    def script(request):
        if request.envelopes:
            if forwards:
                request.forward()
            return request.denied(code)
        is_hidden = hides and request.path.startswith("/v1/envelopes/")
        return request.denied("E404") if is_hidden else None

    return script


def showing_outcome(**fields):
    def script(request):
        is_outcome = request.path.startswith("/v1/envelopes/")
        return answer(request.forward().json() | fields) if is_outcome else None

    return script


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("code", "forwards"),
    sized(
        [("E104", True), ("E103", False), ("E109", True), ("E237", False)],
        list(product(["E020", "E103", "E104", "E105", "E109", "E117", "E237"], [True, False])),
    ),
)
def test_all_signatures_after_false_refusals_have_one_nonce(scene, code, forwards):
    scene.liar.script = denying(code, forwards=forwards)
    for _ in range(2):
        with scene.program() as trader, pytest.raises(ClientFault):
            trader.pay("USD", 100, scene.payee.account)
    scene.liar.script = honest
    with suppress(PaymentInDoubt):  # its note has only the first and the newest signatures
        assert scene.pay().begun_ms is not None
    assert len({read_envelope(wire).nonce for wire in scene.liar.captured}) == 1
    assert scene.paid() == 100


@pytest.mark.long
@pytest.mark.parametrize("code", ["E103", "E104"])
def test_a_call_finds_its_own_envelope_that_a_node_has_denied(scene, code):
    scene.liar.script = denying(code, forwards=True, hides=False)
    scene.pay()
    assert (scene.paid(), scene.notes()) == (100, [])


@pytest.mark.long
def test_a_renewal_of_the_key_keeps_the_nonce(scene):
    with scene.program() as trader:
        trader.confirm(trader.authorize(valid_s=1))
        scene.liar.node.advance(2)
        scene.liar.captured.clear()
        trader.confirm(trader.batch([Pay(DOLLAR, USD, scene.payee.account)]))
        assert trader.key_renewals == 1
    refused, _, accepted = scene.liar.captured
    assert read_envelope(refused).nonce == read_envelope(accepted).nonce
    assert scene.paid() == 1


@pytest.mark.long
@pytest.mark.parametrize(
    "lie", [{"state": "rejected", "code": "E104"}, {"rejections": [[0, "E105"]]}]
)
def test_a_false_outcome_does_not_make_a_repetition_pay_again(scene, lie):
    scene.liar.script = showing_outcome(**lie)
    for _ in range(3):
        with pytest.raises((OutcomeUnknown, OrderRejected)):
            scene.pay()
    assert scene.paid() == 100
    scene.liar.script = honest
    assert scene.pay().begun_ms is not None
    assert scene.pay().begun_ms is None
    assert (scene.paid(), scene.notes()) == (200, [])


def claiming_success(scene):
    """A node that holds envelopes back, calls them executed, and says that no nonce is used."""

    def script(request):
        if request.path == f"/v1/accounts/{scene.payer.address}":
            account = request.forward().json()
            return answer(account | {"keys": [account["keys"][0] | {"next_nonce": 0}]})
        if request.envelopes:
            return scene.liar.acknowledged(request)
        if request.path.startswith("/v1/envelopes/"):
            done = {"state": "executed", "height": 1, "position": 0, "code": "", "rejections": []}
            return answer(done | {"id": request.path.rpartition("/")[2]})
        return None

    return script


@pytest.mark.long
def test_a_payment_counts_only_once_a_proof_shows_its_nonce(scene):
    scene.liar.script = claiming_success(scene)
    with pytest.raises(OutcomeUnknown, match="does not show it"):
        scene.pay()
    scene.liar.script = honest
    scene.pay()
    assert scene.paid() == 100


@pytest.mark.long
def test_the_nonce_of_an_earlier_payment_proves_nothing_to_a_copy_of_the_wallet(scene):
    scene.pay()
    copy = Wallet(scene.payer.evm.secret, scene.payer.trading_seed)
    scene.liar.script = claiming_success(scene)
    with Trader.connect(scene.liar.url, copy) as trader, pytest.raises(OutcomeUnknown):
        trader.confirm(trader.pay("USD", 7, scene.payee.account))


@pytest.mark.long
def test_a_payment_that_lacks_money_or_a_payee_is_not_signed_and_can_be_made_later(scene):
    with pytest.raises(OrderRejected) as short:
        scene.pay(2_000)
    scene.liar.node.deposit(scene.payer.address, USD=1_000)
    scene.payee = Wallet.create()
    with pytest.raises(OrderRejected) as unknown:
        scene.pay(2_000)
    assert (short.value.code, unknown.value.code, scene.liar.captured) == ("E105", "E252", {})
    scene.liar.node.deposit(scene.payee.address, XOM=1)
    scene.pay(2_000)
    assert scene.paid() == 2_000


@pytest.mark.parametrize(("dollars", "notes"), [(2_000, 0), (100, 1)])
def test_one_node_s_rejection_ends_a_note_only_if_the_signed_history_shows_it(
    scene, dollars, notes
):
    actions = [Pay(DOLLAR, dollars * USD, scene.payee.account)] * 2
    scene.liar.script = showing_outcome(rejections=[[0, "E105"], [1, "E105"]])
    assert reject(scene, actions).count("--another") == notes
    assert len(scene.notes()) == notes


@pytest.mark.long
def test_an_old_proof_from_before_an_equal_deposit_proves_no_rejection(scene):
    path = f"/v1/accounts/{scene.payer.address}/signed-proof"
    old = [scene.liar.truth(path)]
    scene.liar.node.deposit(scene.payer.address, USD=100)
    lie = showing_outcome(rejections=[[0, "E105"], [1, "E105"]])
    scene.liar.script = lambda one: answer(old.pop()) if old and one.path == path else lie(one)
    for _ in range(2):
        reject(scene, [Pay(DOLLAR, 50 * USD, scene.payee.account)] * 2)
    assert scene.paid() == 100


def reject(scene, actions, **options):
    with (
        scene.program() as trader,
        pytest.raises(OrderRejected) as rejected,
        trader.once(actions, **options) as sent,
    ):
        trader.confirm(sent)
    return str(getattr(rejected.value, "__notes__", ""))


@pytest.mark.long
@pytest.mark.parametrize("forgery", ["an added event", "another envelope's blocks"])
def test_forged_events_prove_no_rejection(scene, forgery):
    with scene.program() as trader:
        other = trader.wait_executed(trader.batch([Pay(DOLLAR, 10**12, scene.payee.account)]))
    lie, identities = showing_outcome(rejections=[[0, "E105"]]), []

    def script(request):
        if request.path.startswith("/v1/envelopes/"):
            identities.append(bytes.fromhex(request.path[-64:]))
        if not request.path.endswith("/signed-events"):
            return lie(request)
        if forgery != "an added event":
            return answer(scene.liar.truth(f"/v1/blocks/{other.height}/signed-events"))
        view = request.forward().json()
        block = msgpack.decode(bytes.fromhex(view["blocks"][0][2:]))
        block[4].append(ActionRejected(identities[-1], 0, scene.payer.account, "E105", ""))
        return answer(view | {"blocks": ["0x" + msgpack.encode(block).hex(), *view["blocks"][1:]]})

    scene.liar.script = script
    for _ in range(2):
        reject(scene, [Pay(DOLLAR, 100 * USD, scene.payee.account)])
    assert scene.paid() == 100


@pytest.mark.long
def test_a_call_of_which_a_part_was_executed_is_not_repeated(scene):
    actions = [Pay(DOLLAR, dollars * USD, scene.payee.account) for dollars in (100, 2_000)]
    for _ in range(2):
        assert "--another" in reject(scene, actions)
    assert scene.paid() == 100


def test_a_false_rejection_does_not_repeat_a_transfer_to_an_own_account(scene):
    scene.liar.script = showing_outcome(rejections=[[0, "E105"]])
    for _ in range(2):
        with scene.program() as trader, pytest.raises(OrderRejected):
            trader.confirm(trader.transfer("USD", 100, 1))
    assert dollars_left(scene) == 900


@pytest.mark.long
def test_unchanged_balances_prove_no_rejection_if_another_action_brings_the_money(scene):
    with scene.program() as trader:
        trader.confirm(trader.perpetuals.add_margin("USD", 500))
    actions = [RemoveMargin(DOLLAR, 100 * USD), Pay(DOLLAR, 100 * USD, scene.payee.account)]
    scene.liar.script = showing_outcome(rejections=[[0, "E105"], [1, "E105"]])
    for _ in range(3):
        reject(scene, actions)
    assert scene.paid() == 100


@pytest.mark.long
def test_a_payment_that_was_rejected_at_its_turn_leaves_no_note(scene):
    """Another payment takes the money after it was checked."""

    def script(request):
        if request.envelopes:
            with Trader.connect(scene.liar.node.url, scene.payer) as rival:
                rival.confirm(rival.transfer("USD", 1, 1))

    scene.liar.script = script
    with pytest.raises(OrderRejected, match="when its turn came"):
        scene.pay(1_000)
    assert scene.notes() == []


@pytest.mark.long
def test_a_second_node_s_word_proves_no_rejection(scene):
    scene.liar.script = showing_outcome(rejections=[[0, "E105"]])
    for _ in range(2):
        with pytest.raises(OrderRejected):
            scene.pay(100, scene.liar.url.replace("127.0.0.1", "localhost"))
    assert scene.paid() == 100


@pytest.mark.long
def test_a_group_that_was_rejected_whole_can_be_given_again(scene):
    payments = (Pay(DOLLAR, dollars * USD, scene.payee.account) for dollars in (100, 1_500))
    actions = [Together(), *payments]
    with scene.program() as trader, pytest.raises(RefusedByNode), trader.once(actions) as sent:
        trader.confirm(sent)
    scene.liar.node.deposit(scene.payer.address, USD=1_000)
    with scene.program() as trader, trader.once(actions) as sent:
        trader.confirm(sent)
    assert scene.paid() == 1_600


@pytest.mark.long
def test_a_partial_rejection_stays_one_if_the_repetition_has_fewer_actions(scene):
    small, large = (Pay(DOLLAR, dollars * USD, scene.payee.account) for dollars in (100, 5_000))
    for actions in [small, large], [small], [small]:
        reject(scene, actions, purpose="invoice 7")
    assert scene.paid() == 100


@pytest.mark.long
@pytest.mark.parametrize("join", [False, True])
async def test_a_payment_whose_caller_was_cancelled_is_resumed(scene, join):
    impatient, token = trio.CancelScope(), trio.lowlevel.current_trio_token()

    def script(request):
        if request.envelopes:
            trio.from_thread.run_sync(impatient.cancel, trio_token=token)

    wallet = Wallet.load(scene.file, "secret")
    async with client.Trader.connect(scene.liar.url, wallet, join=join) as trader:
        scene.liar.script = script
        with impatient:
            await trader.pay("USD", 100, scene.payee.account)
        assert impatient.cancelled_caught
        await trader.confirm(await trader.pay("USD", 100, scene.payee.account))
    assert scene.paid() == 100


def test_a_rejected_transfer_to_an_own_account_can_simply_be_repeated(scene):
    with scene.program() as trader:
        with pytest.raises(OrderRejected):
            trader.confirm(trader.transfer("USD", 2_000, 1))
        scene.liar.node.deposit(scene.payer.address, USD=1_000)
        trader.confirm(trader.transfer("USD", 2_000, 1))
    assert scene.notes() == []


@pytest.mark.long
def test_a_noted_payment_is_never_signed_with_another_key(scene):
    scene.liar.script = denying("E105", forwards=False)
    with pytest.raises(RefusedByNode):
        scene.pay()
    scene.liar.script = honest
    scene.payer.with_new_trading_key().save(scene.file, "secret", replace=True, light=True)
    with scene.program() as trader:
        trader.confirm(trader.authorize())
    with pytest.raises(PaymentInDoubt, match="--another"):
        scene.pay()
    assert scene.paid() == 100
    scene.pay(another=True)
    assert (scene.paid(), scene.notes()) == (200, [])


@pytest.mark.long
def test_equal_payments_that_nobody_waits_for_are_all_made_and_leave_no_notes(scene, monkeypatch):
    monkeypatch.setattr(unconfirmed, "UNCONFIRMED_ITEMS_MAX", 2)
    for _ in range(2):
        with scene.program() as trader:
            for _ in range(3):
                trader.pay("USD", 1, scene.payee.account)
            assert len(scene.notes()) == 2
    assert (scene.paid(), scene.notes()) == (6, [])


def test_a_purpose_identifies_a_call_whose_actions_differ(scene):
    for units in USD, 2 * USD:
        with (
            suppress(InterruptedError),
            scene.program() as trader,
            trader.once([Pay(DOLLAR, units, scene.payee.account)], purpose="invoice 7"),
        ):
            raise InterruptedError
    assert scene.paid() == 1


def test_a_false_height_does_not_let_a_node_keep_an_envelope_for_later(scene):
    def script(request):
        is_status = request.path == "/v1/status"
        return answer(request.forward().json() | {"height": 10**7}) if is_status else None

    scene.liar.script = script
    most = scene.liar.node.height + HEIGHT_AHEAD_BLOCKS_MAX + 2 * LIFETIME_BLOCKS
    assert scene.pay().last_valid < most


def test_a_false_protocol_version_does_not_make_a_repetition_withdraw_again(scene):
    def posing_as_old(request):
        if request.path == "/v1/status":
            return answer(request.forward().json() | {"protocol": None})
        return denying("E103", forwards=True)(request)

    scene.liar.script = posing_as_old
    with pytest.raises(ClientFault):
        withdraw(scene)
    scene.liar.script = honest
    withdraw(scene)
    assert dollars_left(scene) == 900


def withdraw(scene, **options):
    with scene.program() as trader:
        action = trader.withdrawal("USD", 100, scene.payee.account, **options)
        with trader.withdrawing(action) as sent:
            trader.confirm(sent)


def dollars_left(scene):
    scene.liar.deliver_all()
    balances = scene.liar.truth(f"/v1/accounts/{scene.payer.address}")["balances"]
    return balances[DOLLAR]["free"] // USD


def test_another_payout_fee_does_not_make_a_repetition_withdraw_again(scene):
    """A proposal can change the usual fee, and a node can tell another one."""
    scene.liar.script = denying("E105", forwards=True)
    with pytest.raises(RefusedByNode):
        withdraw(scene, fee=1)
    scene.liar.script = honest
    withdraw(scene, fee=0)
    assert (dollars_left(scene), scene.notes()) == (900, [])


@pytest.mark.long
def test_no_later_withdrawal_resumes_the_one_that_another_has_replaced(scene):
    scene.liar.script = denying("E105", forwards=True)
    with pytest.raises(RefusedByNode):
        withdraw(scene)
    scene.liar.script = honest
    with scene.program() as trader:
        action = trader.withdrawal("USD", 100, scene.payee.account)
        with trader.withdrawing(action, another=True) as sent:
            trader.confirm(sent)
    withdraw(scene)
    assert dollars_left(scene) == 700
