"""The page's own wallet, in a browser without an extension."""

import os
import shutil
import subprocess

import httpx
import pytest
from playwright.sync_api import expect

from outcry.devnet import creation, wiring
from outcry.devnet.cluster import Cluster
from outcry.testing import local_node
from tests.page.browser import PHONE
from tests.page.test_money import open_account
from tests.page.trading import Form, press, program
from tests.page.wallet import MAINNET, funded
from tests.page.wallets.packages import FOLDER, NODE, install_packages
from tests.page.wallets.test_accounts import expect_arrival, withdraw

BUILT_IN = "Built-in wallet with play money"
FIRST_ORDER = "Buy XOM 20.00 at the market"

FIREFOX = os.environ.get("FIREFOX") or shutil.which("firefox-esr") or shutil.which("firefox")
NO_PRICE_SOURCES = {"oracle.source": []}  # on other chains a node would ask real exchanges
NO_FIREFOX = "needs Firefox, on PATH or in FIREFOX: apt-get install firefox-esr"


def choose_built_in(page):
    press(page.get_by_role("banner"), "Connect")
    press(page.get_by_role("dialog"), BUILT_IN)


@pytest.fixture(scope="module")
def _offer(cluster):
    with program(cluster, funded(cluster.layout, {"XOM": 1_000})) as maker:
        maker.confirm(maker.sell("XOM-USD", "500", "1"))
        yield


@pytest.mark.usefixtures("_offer")
def test_three_clicks_make_a_trade_and_the_wallet_withdraws_after_a_reload(visit):
    page = visit(screen=PHONE)
    choose_built_in(page)
    press(Form(page).element, FIRST_ORDER)
    expect(page.get_by_role("region", name="Notices")).to_contain_text("Bought 20")
    page.reload()
    dialog = open_account(page)
    expect(dialog).to_contain_text("Never send real money")
    expect(dialog).to_contain_text("This browser can trade")
    press(dialog, "Withdraw")
    expect(dialog.get_by_label("Available")).to_have_text("4\u202f980.00 USD")
    withdraw(dialog, "80")
    expect_arrival(page, "80")


@pytest.mark.usefixtures("_offer")
@pytest.mark.skipif(not FIREFOX and not os.environ.get("CI"), reason=NO_FIREFOX)
def test_a_newcomer_trades_in_firefox(address_of):
    assert FIREFOX, NO_FIREFOX
    install_packages()
    subprocess.run([NODE, FOLDER / "firefox.mjs", FIREFOX, address_of(0)], check=True)


def test_no_directory_brings_the_wallet_to_another_chain(cluster, visit, tmp_path, monkeypatch):
    claimed = httpx.get(f"{cluster.state.nodes[0].api}/v1/directory", trust_env=False).json()

    def claim(page):
        page.route("**/v1/directory*", lambda route: route.fulfill(json=claimed))

    monkeypatch.setattr(creation, "CHAIN_ID", MAINNET)
    monkeypatch.setattr(creation, "_pool", lambda: None)  # its keys are for development chains
    monkeypatch.setattr(wiring, "SETTINGS", wiring.SETTINGS | NO_PRICE_SOURCES)
    with local_node(tmp_path, realtime=True):
        page = visit(url=Cluster(tmp_path).state.nodes[0].api, before=claim)
        press(page, "Live")
        expect(page.get_by_role("dialog")).to_contain_text(claimed["nodes"][0])
        page.keyboard.press("Escape")
        press(page.get_by_role("banner"), "Connect")
        expect(page.get_by_role("dialog")).to_contain_text("This browser has no wallet")
