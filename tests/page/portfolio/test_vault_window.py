"""The page says which withdrawals wait for the vault's window, and warns of an alarm."""

import re
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest
from playwright.sync_api import expect

from outcry.devnet.cluster import Cluster
from tests.node.settlement.windowed import LARGE_DOLLARS, RICH_DOLLARS, raise_alarm, windowed_node
from tests.page.test_money import ROLLUP_MS, button
from tests.page.wallet import funded


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("network")


@pytest.fixture(scope="module")
def node(folder):
    with windowed_node(folder, realtime=True) as running:
        yield running


@pytest.fixture(scope="module")
def cluster(request, folder):
    request.getfixturevalue("node")
    return Cluster(folder)


def test_a_large_withdrawal_and_an_alarm_are_announced(node, cluster, sign_in):
    page = sign_in(wallet=funded(cluster.layout, {"USD": RICH_DOLLARS}))
    dialog = page.get_by_role("dialog")
    page.get_by_role("tab", name="Balances").click()
    button(page, "Withdraw USD").click()
    dialog.get_by_label("Amount").fill("10")
    expect(dialog).to_contain_text(re.compile(r"Paid at once, up to\s*1\s000\s000\s000"))
    expect(dialog).not_to_contain_text("The vault holds")
    dialog.get_by_label("Amount").fill(str(LARGE_DOLLARS))
    expect(dialog).to_contain_text("The vault holds this amount for about 2 hr")
    button(dialog, "Withdraw USD").click()
    expect(dialog).to_contain_text("The vault holds it until about", timeout=ROLLUP_MS)

    number = httpx.get(f"{node.url}/v1/status", trust_env=False).json()["rollup"]
    with ThreadPoolExecutor() as apart:  # the browser's driver has this thread's event loop
        apart.submit(raise_alarm, node, number).result()
    button(dialog, "Make another withdrawal").click()
    dialog.get_by_label("Amount").fill(str(LARGE_DOLLARS))
    expect(dialog).to_contain_text("Validators have raised an alarm")
    page.keyboard.press("Escape")
    button(page, "Deposit USD").click()
    expect(dialog).to_contain_text("Deposit after the alarm", timeout=ROLLUP_MS)
