"""What a node tells about stakes, ballots and delegations."""

import pytest
from msgspec.structs import replace

from outcry.cli.doctor.diagnosis import diagnose
from outcry.client.synchronous import Trader, Viewer
from outcry.exchange.types.genesis import PPM
from outcry.features.staking.service import directory
from outcry.node.keys import create_keys
from outcry.testing import local_node
from tests.client.terms.trusting import accept_any

EPOCH_S = 86_400  # of a local node
XOM = 10**8


def staker(node, work):
    with Trader.connect(node.url, node.wallet(XOM=5_000), approve_terms=accept_any) as trader:
        trader.confirm(trader.validators.authorize_staking())
        trader.confirm(work(trader))
        return trader.wallet


def join(node, name, stake, *ballot):
    def work(trader):
        keys = create_keys().prove(trader.network, trader.address, name, "")
        return trader.validators.join(keys, stake, ballot=ballot)

    return staker(node, work)


@pytest.fixture(scope="module")
def viewer():
    """A voter and two attesters without nodes, of which bob approves only ann."""
    with local_node() as node, Viewer.connect(node.url) as found:
        join(node, "ann", 1_000, "v0")
        join(node, "bob", 1_500, "ann")
        staker(node, lambda trader: trader.validators.delegate("ann", 600))
        node.advance(1.25 * EPOCH_S, step=EPOCH_S / 4)
        yield found


@pytest.mark.parametrize(
    ("query", "names", "following"),
    [
        ({}, "v0 ann bob", None),
        ({"sort": "name", "limit": 2}, "ann bob", 2),
        ({"sort": "name", "offset": 2}, "v0", None),
        ({"sort": "backing", "limit": 1}, "v0", 1),
        ({"role": "attester"}, "ann bob", None),
        ({"search": "OB"}, "bob", None),
    ],
)
def test_validators_are_sorted_filtered_and_paged(viewer, query, names, following):
    page = viewer.validators.stakes(**query)
    assert ([one.name for one in page.validators], page.next) == (names.split(), following)


def test_stake_that_backs_no_voter_is_shown(viewer):
    voter, ann, bob = viewer.validators.stakes().validators
    assert (ann.backs_voter, bob.backs_voter, bob.stands) == (True, False, False)
    idle_ppm = viewer.validators.overview().idle_ppm
    assert 0 < idle_ppm == viewer.status().idle_stake_ppm
    assert idle_ppm + voter.backing_ppm in (PPM - 1, PPM)
    assert "does not name it" in viewer.validators.get("bob").reason


def test_a_long_listing_is_cut_but_hides_nobody_who_is_asked_for(viewer, monkeypatch):
    monkeypatch.setattr(directory, "OTHERS_ITEMS_MAX", 1)
    listing = viewer.validators()
    assert ([one.name for one in listing.others], listing.omitted) == (["ann"], 1)
    assert listing.stake_wanted == 1_000 * XOM
    assert viewer.validators(including="bob").find("bob").stake == 1_500 * XOM
    assert viewer.validators(including="nobody").find("nobody") is None


@pytest.mark.parametrize(
    ("lack", "checks"),
    [({}, set()), ({"backs_voter": False}, {"ballot"}), ({"quality": 0}, {"checks"})],
)
def test_an_attester_is_warned_only_of_what_costs_it_pay(viewer, lack, checks):
    status = viewer.status()
    own = replace(status.own, **{"status": "candidate", "quality": None} | lack)
    found = set(diagnose(replace(status, own=own, signing=False))) - set(diagnose(status))
    assert {one.check for one in found} == checks
