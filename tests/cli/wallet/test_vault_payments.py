"""A payment through the vault is made once, as one through a node is."""

from contextlib import suppress

import pytest

from outcry.cli.connect import speak_through_vault
from outcry.client import NotExecuted, OrderRejected, Wallet
from outcry.client.evm.sending import Sending
from outcry.client.faults import Unmined
from outcry.client.orders.outcomes import Outcomes
from outcry.client.synchronous import Trader
from outcry.exchange.types.actions import Pay
from outcry.testing import local_node
from tests.client.envelopes.test_payments import DOLLAR, USD, Scene, denying, dollars_left
from tests.lying.messages import answer
from tests.lying.proxy import LyingNode, honest
from tests.sizes import sample

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def liar():
    with local_node(vault=True, realtime=True) as node, LyingNode(node) as proxy:
        yield proxy


@pytest.fixture
def scene(liar, outcry, tmp_path, monkeypatch):  # noqa: ARG001  # `outcry` clears the variables
    scene = Scene(liar, tmp_path / "wallet.json")
    liar.node.mint(scene.payer.address, USD=1)  # and coins for gas
    monkeypatch.setenv("OUTCRY_NODE", liar.url)
    monkeypatch.setenv("OUTCRY_WALLET", str(scene.file))
    yield scene
    speak_through_vault("")


@pytest.fixture
def insist(scene, outcry):
    return lambda *words: outcry("--through-vault", scene.liar.node.evm, *words)


@pytest.fixture(params=sample(["account transfer", "withdraw"], 1))
def paying(request, scene):
    return *request.param.split(), "100", "USD", "--to", scene.payee.address


def program(scene):
    node = scene.liar.node
    return Trader.connect(node.url, Wallet.load(scene.file, "secret"), evm=node.evm)


def rejecting(request):
    real = request.forward()
    is_outcome = request.path.startswith("/v1/envelopes/") and real.status == 200
    return answer(real.json() | {"rejections": [[0, "E105"]]}) if is_outcome else real


def test_a_false_rejection_does_not_make_a_repetition_pay_again(scene, insist, paying):
    scene.liar.script = rejecting
    for _ in range(2):
        assert "--another" in insist(*paying).err
    assert dollars_left(scene) == 900


def test_a_payment_that_a_node_may_still_hold_does_not_go_through_the_vault_too(
    scene, outcry, insist, paying
):
    scene.liar.script = denying("E105", forwards=False)
    assert outcry(*paying).code
    scene.liar.script = honest
    assert "E584" in insist(*paying).err
    assert dollars_left(scene) == 900


def test_a_payment_through_the_vault_does_not_go_through_a_node_too(scene, outcry, insist, paying):
    scene.liar.script = rejecting
    assert insist(*paying).code
    scene.liar.script = honest
    speak_through_vault("")
    assert "E584" in outcry(*paying).err
    assert outcry(*paying, "--another").code == 0
    assert (dollars_left(scene), scene.notes()) == (800, [])


def test_a_partial_rejection_stays_one_if_the_program_ended_while_it_was_mined(scene, monkeypatch):
    async def time_out(*_):
        raise Unmined(bytes(32), 1)

    def pay(*actions):
        with program(scene) as trader:
            vault = trader.through_vault()
            with vault.once(actions, purpose="invoice 7") as sent:
                vault.confirm(sent)

    small, large = (Pay(DOLLAR, dollars * USD, scene.payee.account) for dollars in (100, 5_000))
    with monkeypatch.context() as patch:
        patch.setattr(Sending, "_outcome", time_out)
        with pytest.raises(Unmined):
            pay(small, large)
    for _ in range(2):
        with suppress(OrderRejected):
            pay(small)
    assert scene.paid() == 100


def test_a_conversion_is_resumed_although_its_quote_has_changed(scene, insist, monkeypatch):
    async def time_out(*_, **__):
        raise NotExecuted(bytes(32), "unknown")

    node = scene.liar.node
    with Trader.connect(node.url, node.wallet(XOM=5_000)) as maker:
        maker.confirm(maker.authorize())
        maker.confirm(maker.sell("XOM-USD", 100, "1.00"))
        maker.confirm(maker.sell("XOM-USD", 2_000, "1.01"))
    words = "convert", "100", "USD", "XOM", "--limit", "90", "--yes"
    with monkeypatch.context() as patch:
        patch.setattr(Outcomes, "confirm", time_out)
        assert insist(*words).code
    node.wait_for_vault()
    assert insist(*words).code == 0
    assert dollars_left(scene) >= 899
