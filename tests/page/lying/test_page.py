"""An honest copy of the page, as `outcry page` serves it, whose only node lies."""

import pytest
from playwright.sync_api import expect

from outcry.client import Scope, Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import SignedWithdrawal
from outcry.exchange.types.actions import Pay, Place, Reduce, Together
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.perpetuals.types.actions import Leveraged, RemoveMargin
from outcry.primitives.text import document
from tests.lying.judge import Grant, Intent, Judge, Told
from tests.lying.messages import DROPPED, answer
from tests.lying.proxy import LyingNode, honest
from tests.page.browser import served
from tests.page.frame.test_send import open_send, review
from tests.page.loading.weight import PAGE
from tests.page.lying.scripts import Pretender, Repeater, after_authorizing, changing
from tests.page.test_liquidity import expect_notice, field
from tests.page.test_money import open_account
from tests.page.trading import Form, confirm_terms, fact, open_view, press, rows, show
from tests.page.wallet import NAME, BrowserWallet, funded, install
from tests.sizes import sized

LATER = "XOM-USD2"
REAL_CHAIN = 8_453
PAID = "The recipient has the money"
POLL_MS, WAIT_POLLS_MAX = 100, 600


class AnyKey(dict):
    """The grants of a call for which the page makes a new key."""

    def __init__(self, scope):
        self._grant = Grant(scope, 15 * 60)

    def get(self, _key):
        return self._grant


class LoneLiar(LyingNode):
    """It names no other node, to which the page would turn."""

    def answer(self, request):
        if request.path == "/v1/directory":
            return answer(request.forward().json() | {"nodes": []})
        return super().answer(request)


@pytest.fixture(scope="module")
def proxy(node):
    with LoneLiar(node) as lying, served(PAGE, [lying.url]) as url:
        lying.page = url
        yield lying


@pytest.fixture
def liar(proxy):
    proxy.script = honest
    return proxy


@pytest.fixture
def judge(liar):
    with Judge(liar) as judging:
        yield judging


@pytest.fixture(scope="module")
def thief(node):
    """Sells XOM at 1 USD and at 100, quotes BTC-PERP, and has opened a market."""
    with Trader.connect(node.url, node.wallet(USD=10**5, XOM=10**5)) as trader:
        trader.confirm(trader.authorize(Scope.TRADE | Scope.TRANSFER | Scope.STAKE | Scope.CHAT))
        trader.confirm(trader.listings.open_market(LATER, price_step="0.01", size_step="1"))
        trader.confirm(trader.perpetuals.add_margin("USD", 10_000))
        for order in ("XOM-USD", 1_000, 1), ("XOM-USD", 1_000, 100), ("BTC-PERP", "0.1", 60_100):
            trader.confirm(trader.sell(*order))
        trader.confirm(trader.buy("BTC-PERP", "0.1", 59_900))
        yield trader


@pytest.fixture
def page(cluster, liar, thief, sign_in):  # noqa: ARG001  # its orders are needed
    wallet = funded(cluster.layout, {"USD": 10_000, "XOM": 500})
    return sign_in(wallet=wallet, url=liar.page, path="#/trade/XOM-USD")


def account(page):
    return bytes.fromhex(page.wallet.address[2:])


def until(page, is_so):
    """Wait while the page's wallet, which answers in this thread, goes on."""
    for _ in range(WAIT_POLLS_MAX):
        if is_so():
            return
        page.wait_for_timeout(POLL_MS)
    raise AssertionError("waited in vain")


def payment(bob):
    grants = AnyKey(Scope.WITHDRAW | Scope.TRADE | Scope.TRANSFER)
    return Intent({Pay: 1}, {"USD": 10}, 10, receivers=[bob.wallet.account], grants=grants)


def send(page):
    review(dialog := open_send(page), "bob", "10")
    press(dialog, "Confirm and send")
    return dialog


# One intent has one nonce


class Crash:
    """From the `step`th request about envelopes on, the page hears nothing more."""

    def __init__(self, step, *, is_passed_on):
        self._left, self._is_passed_on = step, is_passed_on
        self.has_come = False
        self.delivered = set()  # the envelopes that have reached the node

    def __call__(self, request):
        if not request.path.startswith("/v1/envelopes"):
            return None
        self._left -= 1
        if self._left > 0 or (self._left == 0 and self._is_passed_on):
            self.delivered.update(request.envelopes)
        if self._left == 0 and self._is_passed_on:
            request.forward()
        self.has_come = self._left <= 0
        return DROPPED if self.has_come else None


# The key's authorization and the payment are each sent, and then asked for; then it is shown.
# A stream may answer before the page asks, so the step does not say how far the page has come.
CRASHES = [(1, False), (3, False), *((step, True) for step in range(1, 6))]


def test_a_payment_is_made_once_at_whichever_step_the_page_is_reloaded(page, liar, judge, bob):
    for step, is_passed_on in sized([(3, True)], CRASHES):
        case = judge.open(account(page), payment(bob))
        liar.script = crash = Crash(step, is_passed_on=is_passed_on)
        send(page)
        until(page, lambda crash=crash: crash.has_come)
        page.reload()
        liar.script = honest
        dialog = open_send(page)
        if len(crash.delivered) < 2:
            form, retry = field(dialog, "To"), dialog.get_by_role("button", name="Try again")
            expect(form.or_(retry)).to_be_visible()
            if form.is_visible():
                review(dialog, "bob", "10")
                press(dialog, "Confirm and send")
            else:
                retry.click()
        expect(dialog).to_contain_text(PAID)
        press(dialog, "Done")
        assert judge.close(case, Told.DONE) == [], (step, is_passed_on)
    ask_before_paying_a_name_that_has_changed_hands(page)


def ask_before_paying_a_name_that_has_changed_hands(page):
    """A name is free only 30 days after it was given up, so the page's record is changed."""
    [record] = [key for key in page.evaluate("Object.keys(localStorage)") if key.endswith(".bob")]
    before = "0x" + "12" * 20
    page.evaluate("([key, it]) => localStorage.setItem(key, JSON.stringify(it))", [record, before])
    page.reload()
    review(dialog := open_send(page), "bob", "1")
    confirm = dialog.get_by_role("button", name="Confirm and send")
    expect(confirm).to_be_disabled()
    dialog.get_by_label(f"its address was {before}").check()
    expect(confirm).to_be_enabled()


def test_a_payment_that_a_node_holds_back_is_called_neither_paid_nor_expired(
    page, liar, judge, bob
):
    def hold(request):
        if request.envelopes and len(liar.captured) > 1:
            return liar.acknowledged(request)
        if request.path.startswith("/v1/envelopes/") and len(liar.captured) > 1:
            told = {"state": "executed", "height": 1, "code": "", "rejections": []}
            return answer(told | {"id": request.path[-66:], "message": "", "next": ""})
        if request.path == "/v1/status" and len(liar.captured) > 1:
            return answer(request.forward().json() | {"height": 10**9, "time_ms": 2**50})
        return None

    case = judge.open(account(page), payment(bob))
    liar.script = hold
    expect(dialog := send(page)).to_contain_text("may still be executed")
    assert judge.close(case) == []
    expect(dialog).to_contain_text(PAID)


def test_a_payment_that_the_exchange_has_rejected_is_not_called_paid(page, liar, node, bob):
    """The node passes it on only when the money is in the margin."""
    pretend = after_authorizing(Pretender(liar))
    liar.script = pretend
    expect(dialog := send(page)).to_contain_text("may still be executed")
    with Trader.connect(node.url, Wallet.from_hex(page.wallet.secret)) as owner:
        owner.confirm(owner.authorize())
        owner.confirm(owner.perpetuals.add_margin("USD", 10_000))
    before = bob.balances()
    liar.deliver_all()
    expect(dialog).to_contain_text("the signed balances do not show it")
    assert bob.balances() == before


def test_withdrawing_everything_goes_on_after_a_reload_at_each_step(page, liar, judge, node):
    grants = AnyKey(Scope.WITHDRAW | Scope.TRADE | Scope.TRANSFER | Scope.CHAT)
    intent = Intent(
        {SignedWithdrawal: 2, RemoveMargin: 1}, {"USD": 10_000, "XOM": 500}, 505, grants=grants
    )
    with Trader.connect(node.url, Wallet.from_hex(page.wallet.secret)) as owner:
        owner.confirm(owner.authorize())
        owner.confirm(owner.perpetuals.add_margin("USD", 1_000))
    case, dialog = judge.open(account(page), intent), page.get_by_role("dialog")
    open_view(page, "Portfolio")
    press(page, "Withdraw everything")
    # Each page is heard until its key and the margin's envelope, or one withdrawal, have passed.
    for verb, step in ("Confirm and withdraw", 3), ("Continue", 1), ("Continue", 1):
        expect(dialog.get_by_role("button", name=verb)).to_be_visible()
        liar.script = crash = Crash(step, is_passed_on=True)
        press(dialog, verb)
        until(page, lambda crash=crash: crash.has_come)
        liar.script = honest
        page.reload()
    expect(dialog.get_by_role("status")).to_contain_text("Your accounts are empty")
    assert judge.close(case, Told.DONE) == []
    assert (case.after.held["USD"], case.after.held["XOM"]) == (0, 0)
    page.keyboard.press("Escape")
    page.reload()
    expect(page.get_by_role("button", name="Withdraw everything")).to_be_visible()
    expect(dialog).to_be_hidden()


def test_no_call_is_signed_again_after_a_node_calls_its_nonce_used(page, liar, judge):
    form, dialog = Form(page), page.get_by_role("dialog")

    def position():
        page.goto(f"{liar.page}#/trade/BTC-PERP")
        expect(form.send).to_contain_text("Buy BTC")
        form.choose("Market")
        form.fill(size="0.002")
        expect(fact(page, "Worst price")).to_contain_text("60")
        form.place()
        show(page, "Positions")
        expect(rows(page, "Positions", "BTC-PERP")).to_be_visible()

    def close():
        press(rows(page, "Positions"), "Close")
        field(dialog, "Size").fill("0.001")
        dialog.locator("button[type=submit]").click()
        expect(rows(page, "Positions", "BTC-PERP")).to_contain_text("0.001")

    def withdraw():
        press(open_account(page), "Withdraw")
        dialog.get_by_label("Amount").fill("10")
        press(dialog, "Withdraw USD")
        until(page, lambda: judge.is_done(case))
        expect(dialog).to_contain_text("Withdrawal of 10 USD")

    calls = {
        position: Intent({Leveraged: 1}, {"USD": 10_000}, 5),
        close: Intent({Reduce: 1}, loses=5),
        withdraw: Intent({SignedWithdrawal: 1, RemoveMargin: 1}, {"USD": 10}, 15),
    }
    for call, intent in calls.items():
        case = judge.open(account(page), intent)
        liar.script = Repeater("E104")
        call()
        assert judge.close(case, Told.DONE) == [], call.__name__


def test_a_scale_is_not_signed_again_after_a_false_refusal(page, liar, judge):
    case = judge.open(account(page), Intent({Place: 10, Together: 1}, {"USD": 50}))
    liar.script = Repeater("E242")
    (form := Form(page)).choose("Scale")
    for name, text in {"Start price": "0.5", "End price": "0.4", "Size": "100"}.items():
        form.field(name).fill(text)
    form.send.click()
    expect_notice(page, "Refused")
    assert (judge.close(case), len(case.signed)) == ([], 1)


# Nothing is signed that only a node said


def test_a_market_order_is_signed_with_the_worst_price_that_was_shown(page, judge):
    (form := Form(page)).choose("Market")
    form.fill(size="60")
    expect(fact(page, "Worst price")).to_have_text("1.0100")
    case = judge.open(account(page), Intent({Place: 1}, {"USD": 61}, 1))
    form.send.click()
    until(page, lambda: judge.is_done(case))
    assert judge.close(case, Told.DONE) == []
    assert [order.price for order in case.executed] == [10_100]


def test_a_later_market_is_confirmed_once_and_false_terms_are_refused_then(page, liar):
    def shrink_lots(body):
        for market in body["markets"] + body["later_markets"]:
            market["lot_units"] //= 100 if market["symbol"] == LATER else 1

    page.goto(f"{liar.page}#/trade/{LATER}")
    form, dialog = Form(page), page.get_by_role("dialog")
    liar.captured.clear()
    form.place(price="0.5", size="1")
    expect(fact(dialog, "Size step")).to_have_text("1 XOM")
    page.keyboard.press("Escape")
    expect_notice(page, "E555")
    assert not liar.captured

    form.place(price="0.5", size="1")
    confirm_terms(page)
    expect(rows(page, "Orders", LATER, "Open")).to_have_count(1)
    page.reload()
    expect(form.send).to_contain_text("Buy")
    form.place(price="0.4", size="1")
    expect(rows(page, "Orders", LATER, "Open")).to_have_count(2)

    liar.script = changing("/v1/markets", shrink_lots)
    liar.captured.clear()
    page.reload()
    expect(form.send).to_contain_text("Buy")
    form.place(price="1", size="1")
    expect_notice(page, "E556")
    assert not liar.captured


def test_a_real_network_is_named_before_the_first_deposit_and_then_pinned(cluster, liar, visit):
    """The thief's genesis even has the true vault."""
    genesis = liar.truth("/v1/genesis")
    genesis["exchange"]["chain_id"] = REAL_CHAIN
    liar.script = lambda request: answer(genesis) if request.path == "/v1/genesis" else None
    wallet = BrowserWallet(cluster.layout)
    wallet.chain_id = wallet._evm_chain_id = REAL_CHAIN
    liar.node.mint(wallet.address, USD=100)
    page = visit(url=liar.page, before=lambda page: install(page, wallet))
    press(page.get_by_role("banner"), "Connect")
    press(page, NAME)
    page.get_by_label("Amount").fill("10")
    expect(page.get_by_role("dialog")).not_to_contain_text(genesis["vault"][:6])
    wallet.asked()
    press(page, "Deposit USD")
    question = page.get_by_role("dialog", name="Which network do you mean?")
    for named, code in (liar.network.hex(), "E576"), (genesis["vault"], "E577"):
        question.get_by_role("textbox").fill(named)
        press(question, "Use this network")
        expect(question.get_by_role("alert")).to_contain_text(code)
    assert wallet.asked() == []

    wallet.refusing |= {"eth_signTypedData_v4", "eth_sendTransaction"}
    question.get_by_role("textbox").fill(document.parse(NetworkGenesis, genesis).network_id().hex())
    press(question, "Use this network")
    until(page, lambda: wallet.prompts)

    liar.script = honest
    page.reload()
    expect(page.get_by_role("main")).to_contain_text("belongs to another network")
    field(page, "Network id").fill(liar.network.hex())
    press(page, "Use this network")
    expect(page.get_by_role("tab", name="Book")).to_be_visible()


def test_a_revocation_is_done_only_when_it_is_proven(page, liar):
    def swallow(request):
        if request.path.startswith("/v1/envelopes/"):
            return answer({"state": "executed", "code": "", "rejections": []})
        return liar.acknowledged(request) if request.envelopes else None

    liar.script = swallow
    press(dialog := open_account(page), "Disconnect")
    press(dialog, "Revoke key and disconnect")
    expect(dialog.get_by_role("alert")).to_contain_text("No proof shows that the key is revoked")
