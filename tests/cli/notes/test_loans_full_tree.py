"""A borrower in a full tree, on a node whose tree and usual fees end early."""

from decimal import Decimal

import pytest
from msgspec.structs import replace

from outcry.client import CarrierTooDear, Viewer
from outcry.features.loans.rules import spare
from outcry.features.notes.rules import feature as notes
from tests.cli.notes.test_loans import check_shape, refused

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("_forged_proofs", "_no_liquidations")]


@pytest.fixture(autouse=True)
def _small_limits(monkeypatch):
    monkeypatch.setattr(notes, "USABLE_LEAVES_MAX", 10)  # two shieldings, one lender, one position
    monkeypatch.setattr(spare, "USUAL_FEE_ITEMS_MAX", 1)
    monkeypatch.setattr(spare, "DOUBLING_ITEMS", 1)


@pytest.fixture
def run(outcry_node, command, monkeypatch):
    """The command for a wallet that has USD and ETH."""
    monkeypatch.setenv("OUTCRY_NODE", outcry_node.url)
    outcry_node.wallet(USD=1_000, ETH=10).save("outcry-wallet.json", "secret", light=True)
    command("wallet authorize")
    return command


def quote_once_without_surcharge(monkeypatch):
    loans = Viewer.loans

    async def outdated(viewer):
        monkeypatch.setattr(Viewer, "loans", loans)
        told = await loans(viewer)
        return replace(told, pledges=[replace(one, take_out_surcharge=0) for one in told.pledges])

    monkeypatch.setattr(Viewer, "loans", outdated)


def test_a_surcharge_is_shown_and_paid_up_to_what_the_borrower_allows(
    outcry_node, run, monkeypatch
):
    for words in "private shield 3 ETH", "private shield 200 USD", "lend 100", "loan open":
        run(words)
    usual = Decimal(run("loan add 1 ETH --json")["fees"]) / 2  # the carrier asks as much again

    def fees(options=""):
        return Decimal(run(f"loan take-out 0.1 ETH --json {options}")["fees"]) / usual

    assert fees() == 1 + 1
    for times in 2, 4:  # the first proof offers less than the carrier asks, then the network
        quote_once_without_surcharge(monkeypatch)
        assert fees() == times + 1
    assert fees("--through-account") == 8
    _, ether = run("lend status --json")["pledges"]
    told = [Decimal(ether[name]) / usual for name in ("add_surcharge", "take_out_surcharge")]
    assert told == [1, 15]
    extra = f"{ether['take_out_surcharge']} ETH"
    assert f"to take out ETH costs {extra} more" in run("lend status").err
    refused(run, "loan take-out 0.1 ETH", CarrierTooDear, f"surcharge of {extra}", "--max-fee")
    assert fees(f"--max-fee {17 * usual:f}") == 16 + 1
    assert Decimal(run("loan add 1 ETH --json")["fees"]) / usual == 2 + 1
    check_shape(outcry_node.url, "/v1/loans")
