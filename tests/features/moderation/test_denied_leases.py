"""On real validators, a denied listing's bundle moves to another keeper."""

import httpx
import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.types.scopes import Scope
from outcry.features.marketplace.client.drafts import DraftVariant, ListingDraft
from tests.devnet.conftest import outcry_clusters  # noqa: F401
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster


def test_a_denied_bundle_moves_and_stays_denied_after_a_restart(outcry_clusters):  # noqa: F811
    cluster = outcry_clusters(validators=4, gateways=0, traders=1, epoch_ms=10_000)
    state = cluster.state

    def get(name, path):
        return httpx.get(cluster.node(name).api + path, trust_env=False, timeout=20)

    def keepers():
        """Those who have to store the bundle, and do."""
        (lease,) = get(state.nodes[0].name, f"/v1/leases/{bundle}").json()["leases"]
        return {it for it in lease["keepers"] if "keeping_kept 1" in get(it, "/metrics").text}

    wallet = Wallet.from_hex(state.traders[0].evm_secret)
    with Trader.connect(state.nodes[0].api, wallet, evm=state.evm) as seller:
        seller.wait_credited(seller.deposit("XOM", "100"))
        seller.confirm(seller.authorize(~Scope(0)))
        seller.marketplace.publish(ListingDraft("Ivory comb", "USD", [DraftVariant("", 5)]))
        bundle = seller.marketplace.listings_of(wallet.account)[0].bundle
    wait_until(lambda: len(keepers()) == 3)
    denier = max(keepers())
    cluster.log(denier).with_name("operator.deny").write_text("/outcry/word/ivory\n")
    wait_until(lambda: len(keepers() - {denier}) == 3)
    cluster.kill(denier)
    cluster.start_node(denier)
    assert get(denier, f"/v1/files/{bundle}").status_code == 451
    assert "keeping_kept 1" not in get(denier, "/metrics").text
    cluster.down()
