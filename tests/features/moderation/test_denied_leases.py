"""A validator stops storing a denied listing's bundle, and declines its lease."""

import httpx
import pytest

from outcry.client.synchronous import Trader
from outcry.devnet.layout import Layout
from outcry.devnet.plan import DAY_S
from outcry.exchange.types.scopes import Scope
from outcry.features.marketplace.client.drafts import DraftVariant, ListingDraft
from outcry.testing import LocalNode, local_node
from tests.waiting import WAIT_S, wait_until

pytestmark = pytest.mark.long
STEP_S = DAY_S // 4  # keepers are drawn once in an epoch, which lasts a day


def get(node, path):
    return httpx.get(node.url + path, trust_env=False, timeout=WAIT_S)


def keepers(node, bundle):
    (lease,) = get(node, f"/v1/leases/{bundle}").json()["leases"]
    return lease["keepers"]


def is_storing(node):
    return "keeping_kept 1" in get(node, "/metrics").text


def publish(node, title):
    """The bundle of a new listing."""
    with Trader.connect(node.url, node.wallet(XOM=100)) as seller:
        seller.confirm(seller.authorize(~Scope(0)))
        seller.marketplace.publish(ListingDraft(title, "USD", [DraftVariant("", 5)]))
        return seller.marketplace.listings_of(seller.wallet.account)[0].bundle


def test_a_denied_bundle_is_declined_and_stays_denied_after_a_restart(tmp_path):
    with local_node(tmp_path) as node:
        bundle = publish(node, "Ivory comb")
        wait_until(lambda: node.advance(STEP_S, step=STEP_S) or keepers(node, bundle))
        assert keepers(node, bundle) == ["v0"]
        wait_until(lambda: is_storing(node))

        node.log.with_name("operator.deny").write_text("/outcry/word/ivory\n")
        wait_until(lambda: node.advance(1) or not keepers(node, bundle))
        wait_until(lambda: not is_storing(node))

    config, passphrase = node.log.with_name("config.toml"), Layout(tmp_path).passphrase.read_text()
    with LocalNode(config, passphrase, vault=False) as restarted:
        assert get(restarted, f"/v1/files/{bundle}").status_code == 451
        assert not is_storing(restarted)
