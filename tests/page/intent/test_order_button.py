"""The order button says what is signed, and nothing that was typed is dropped or carried over."""

from playwright.sync_api import expect

from tests.page.intent.conftest import MARKET, PATH
from tests.page.test_positions import written
from tests.page.trading import Form, cell, press, rows


def test_a_stop_stays_a_stop_and_leaves_the_form_with_its_order(sign_in, wallet, owner, mark):
    page = sign_in(wallet=wallet, path=PATH)
    form = Form(page)
    form.choose("Market")
    press(form.element, "More")
    form.fill(trigger=str(mark + 100), size="1")

    form.choose("Isolated")
    expect(form.element).to_contain_text("An isolated order cannot have a stop trigger")
    form.send.click()
    form.choose("Cross")

    press(form.element, "More")  # folds it
    expect(form.send).to_have_text(f"Buy ETH if ≥ {written(mark + 100)} 1.000 at the market")
    form.place()
    expect(cell(rows(page, "Orders"), "Status")).to_have_text(["Waiting"])
    assert owner.perpetuals.position(MARKET) is None
    assert len(owner.accounts()) == 1

    press(form.element, "More")
    expect(form.field("Stop trigger")).to_have_value("")
    form.fill(size="1", take_profit=str(mark + 200), stop_loss=str(mark - 200))
    exits = f"TP {written(mark + 200)} · SL {written(mark - 200)}"
    expect(form.send).to_have_text(f"Buy ETH 1.000 at the market · {exits}")
    form.element.get_by_label("Reduce only").check()
    expect(form.element).to_contain_text("cannot have a take-profit or stop-loss")
    form.element.get_by_label("Reduce only").uncheck()
    form.place()
    for name in ("Take-profit", "Stop-loss"):
        expect(form.field(name)).to_have_value("")
