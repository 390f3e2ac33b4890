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
from tests.page.trading import press, program
from tests.page.wallet import MAINNET, funded
from tests.page.wallets.packages import FOLDER, NODE, install_packages

FIREFOX = os.environ.get("FIREFOX") or shutil.which("firefox-esr") or shutil.which("firefox")
NO_PRICE_SOURCES = {"oracle.source": []}  # on other chains a node would ask real exchanges
NO_FIREFOX = "needs Firefox, on PATH or in FIREFOX: apt-get install firefox-esr"


@pytest.fixture(scope="module")
def _offer(cluster):
    with program(cluster, funded(cluster.layout, {"XOM": 1_000})) as maker:
        maker.confirm(maker.sell("XOM-USD", "500", "1"))
        yield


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
