"""A borrower in a full tree, on one validator whose tree and usual fees end early."""

import shutil
from decimal import Decimal

import pytest
from msgspec.structs import replace

from outcry.client import CarrierTooDear, Viewer
from tests.cli.notes import test_loans
from tests.cli.notes.test_loans import check_shape, one_validator, refused
from tests.devnet.newer_release import ROOT, in_package

pytestmark = pytest.mark.process

SMALL_LIMITS = """
from outcry.features.loans.rules import spare as _spare
from outcry.features.notes.rules import feature as _notes

_notes.USABLE_LEAVES_MAX = 10  # two shieldings, one lender, one position
_spare.USUAL_FEE_ITEMS_MAX = _spare.DOUBLING_ITEMS = 1
"""

run = test_loans.run


@pytest.fixture
def cluster(tmp_path_factory):
    build = tmp_path_factory.mktemp("build")
    shutil.copytree(ROOT / "outcry", build / "outcry")
    with (build / "outcry" / "node" / "process.py").open("a") as file:
        file.write(SMALL_LIMITS)
    with one_validator(tmp_path_factory, in_package(build)) as made:
        yield made


def quote_once_without_surcharge(monkeypatch):
    loans = Viewer.loans

    async def outdated(viewer):
        monkeypatch.setattr(Viewer, "loans", loans)
        told = await loans(viewer)
        return replace(told, pledges=[replace(one, take_out_surcharge=0) for one in told.pledges])

    monkeypatch.setattr(Viewer, "loans", outdated)


@pytest.mark.long
def test_a_surcharge_is_shown_and_paid_up_to_what_the_borrower_allows(cluster, run, monkeypatch):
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
    check_shape(cluster, "/v1/loans")
