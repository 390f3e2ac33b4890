"""The network of 0.2.0 upgrades."""

import pytest

from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from tests.released.checks import check_goes_on
from tests.released.stored_network import unpack
from tests.released.upgrading import upgrade

pytestmark = pytest.mark.cluster


def test_it_answers_as_stored_and_its_people_trade_and_withdraw(tmp_path):
    stored = unpack("f3b2682", tmp_path)
    with Cluster(stored.layout.root) as cluster:
        cluster.prepare(Plan())
        upgrade(cluster)
        check_goes_on(stored)
