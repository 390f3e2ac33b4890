"""The variables with which commands act for a wallet in a development network."""

from collections.abc import Sequence

from outcry.client import Wallet
from outcry.client.pinning.records import pin_development
from outcry.devnet.cluster import Cluster
from outcry.features.crosschain.lib.locations import CHAINS_VARIABLE
from outcry.routing.locations import SETTINGS_VARIABLE

# The keys lie in the network's own files, unencrypted. The variable is that of wallets alone, so
# that no node gets keys under a passphrase that everybody knows.
_PASSPHRASE = "for-play-only"


def variables(
    cluster: Cluster, name: str, wallet: Wallet, nodes: Sequence[str] = ()
) -> dict[str, str]:
    """The variables for these nodes, by default all. The wallet is saved under its `name` once."""
    state, layout = cluster.state, cluster.layout
    file = layout.root / "wallets" / f"{name}-wallet.json"
    if not file.exists():
        file.parent.mkdir(exist_ok=True)
        pin_development(wallet, bytes.fromhex(state.network.removeprefix("0x")))
        wallet.save(file, _PASSPHRASE, light=True)
    settings = {SETTINGS_VARIABLE: layout.routing, CHAINS_VARIABLE: layout.chains}
    return {
        "OUTCRY_NODE": ",".join(one.api for one in state.nodes if not nodes or one.name in nodes),
        "OUTCRY_NETWORK": state.network,
        "OUTCRY_EVM": state.evm,
        "OUTCRY_VAULT": state.vault,
        "OUTCRY_WALLET": str(file),
        "OUTCRY_WALLET_PASSPHRASE": _PASSPHRASE,
    } | {variable: str(path) for variable, path in settings.items() if path.exists()}
