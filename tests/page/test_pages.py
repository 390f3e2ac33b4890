"""The pages about the network and about a portfolio show what the nodes and the command say."""

import re

import httpx
import pytest
from playwright.sync_api import expect

from tests.page.browser import PHONE, fits, serious_faults
from tests.page.wallet import WAIT_S

pytestmark = pytest.mark.cluster


def read(cluster, path):
    return httpx.get(cluster.state.nodes[0].api + path, timeout=WAIT_S, trust_env=False).json()


def table(within, name):
    return within.get_by_role("table", name=name, exact=True).locator("tbody tr")


def cell(rows, title):
    return rows.locator(f'[data-title="{title}"]')


def test_the_network_shows_its_validators_blocks_and_fees(cluster, visit):
    page = visit(path="#/network")
    listing = read(cluster, "/v1/validators")["in_force"]
    validators = table(page, "Validators")
    expect(cell(validators, "Validator")).to_have_text([one["name"] for one in listing])
    expect(cell(validators.first, "Power")).to_have_text(re.compile(r"^\d\d\.\d%$"))
    expect(cell(validators.first, "Blocks led")).to_have_text(re.compile(r"\d of \d"))

    newest = cell(table(page, "Newest blocks").first, "Height")
    expect(newest).not_to_have_text(newest.inner_text())
    fees = page.get_by_role("list", name="Recipients of the fees")
    shares = re.findall(r"([\d.]+)%", fees.inner_text())
    assert abs(sum(map(float, shares)) - 100) < 0.5
    assert shares[0] == max(shares, key=float)
    takeover = page.get_by_role("region", name="Cost of a takeover")
    expect(takeover).to_contain_text(re.compile(r"third of the power[\d\s.]+XOM.*vault.*\d USD"))
    insurance = page.get_by_role("region", name="Insurance")
    expect(insurance.get_by_title(read(cluster, "/v1/insurance")["address"])).to_be_visible()
    assert serious_faults(page) == []

    validators.get_by_role("link", name="v0").click()
    duties = table(page, "Duties")
    told = read(cluster, "/v1/validators/v0/score")["duties"]
    expect(cell(duties, "Weight")).to_have_text([str(duty["weight"]) for duty in told])
    page.go_back()
    expect(validators.first).to_be_visible()
    page.set_viewport_size(PHONE["viewport"])
    assert fits(page)
