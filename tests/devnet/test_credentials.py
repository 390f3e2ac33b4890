"""A showing on real validators."""

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.features.credentials.client.trader import PROOF_NAME
from outcry.features.credentials.types.actions import AdmitIssuer, RemoveIssuer
from tests.devnet.conftest import ON_SMALL_CLUSTER
from tests.features.credentials.test_network import personal_data_in, resolve, stored
from tests.features.credentials.world import ISSUER, credential

pytestmark = ON_SMALL_CLUSTER


def test_a_validator_accepts_a_proof_that_only_a_gateway_has(small_cluster):
    state, folder = small_cluster.state, small_cluster.layout.root
    url, wallet = state.nodes[-1].api, Wallet.from_hex(state.traders[3].evm_secret)
    resolve(url, folder, AdmitIssuer(ISSUER))
    with Trader.connect(url, wallet, evm=state.evm) as holder:
        holder.wait_credited(holder.deposit("XOM", "100"))
        holder.confirm(holder.authorize())
        holder.confirm(holder.credentials.show(credential(), age=18))
        (claim,) = holder.credentials.wait_checked(60).claims
        assert (claim.age, claim.country) == (18, None)
        for node in (state.nodes[0], state.nodes[-1]):
            assert personal_data_in(stored(folder / "nodes" / node.name)) == []
        holder.remove_file(next(it.cid for it in holder.files().files if it.name == PROOF_NAME))
    resolve(url, folder, RemoveIssuer(claim.issuer))
