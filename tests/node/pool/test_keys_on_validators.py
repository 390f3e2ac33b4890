"""The proving keys of a ceremony outlive the only validator that was given them."""

import httpx
import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet import creation
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from outcry.features.marketplace.lib.bundles import measure
from outcry.primitives.ipfs.cid import to_text
from outcry.privacy.keys import ProvingKeys, kept_at
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster


def test_the_keys_outlive_the_validator_that_had_them(tmp_path, monkeypatch):
    keys = ProvingKeys(b"c" * 32, ProvingKeys.development().keys)
    keys.save(file := tmp_path / "pool.keys")
    lease = f"/v1/leases/{to_text(measure([file.read_bytes()]).cid)}"
    monkeypatch.setattr(creation, "development_keys", lambda: keys.verifying)

    def get(name, path):
        return httpx.get(cluster.node(name).api + path, trust_env=False, timeout=20)

    def is_stored():
        keepers = [name for one in get("v1", lease).json()["leases"] for name in one["keepers"]]
        return keepers and all("keeping_kept 1" in get(name, "/metrics").text for name in keepers)

    with Cluster(tmp_path / "state") as cluster:
        cluster.prepare(Plan(validators=4, gateways=1, traders=1, epoch_ms=10_000))
        with (cluster.layout.node("v0") / "config.toml").open("a") as settings:
            settings.write(f'\n[pool]\nkeys = "{file}"\n')
        cluster.start_nodes()
        cluster.stop_node("g0")
        wait_until(is_stored)
        cluster.kill("v0")
        (cluster.layout.node("g0") / "data" / "proving.keys").unlink(missing_ok=True)
        cluster.start_node("g0")
        wait_until(lambda: cluster.height("g0"))  # the pool opens with the first block
        wait_until(lambda: get("g0", "/v1/pool").json()["keys"]["is_served"])

        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        wallet = Wallet.from_hex(cluster.state.traders[0].evm_secret)
        with Trader.connect(cluster.node("g0").api, wallet) as trader:
            trader.notes.keep_keys()
        assert kept_at(keys.verifying).read_bytes() == file.read_bytes()
