"""The fund of a live devnet, which its operators open for all prices of the first market."""

from contextlib import closing

from outcry.client import Viewer
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.live.voting import resolve
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.funds.types.actions import OpenFund
from outcry.node.genesis.document import deployment_of
from outcry.primitives.faults import Fault
from outcry.settlement import Chain, dev_key
from outcry.settlement.funds import deploy_factory


async def open_fund(cluster: Cluster, viewer: Viewer, progress: Progress) -> None:
    """Deploy a factory and let the operators vote, unless the network has a fund or no pool."""
    try:
        if (pools := await viewer.liquidity.pools()) and not await viewer.funds.all():
            await _resolve(cluster, viewer, viewer.grid(pools[0].market).market)
    except Fault as fault:  # such as on a network without private payments
        progress(f"there is no fund ({fault.code}): {fault.sentence}")


async def _resolve(cluster: Cluster, viewer: Viewer, market: int) -> None:
    deployment = deployment_of(viewer.genesis)
    with closing(Chain([cluster.state.evm], deployment, key=dev_key(0))) as chain:
        motion = OpenFund(FIRST_FUND_ID, market, None, await deploy_factory(chain))
    await resolve(cluster, viewer, motion, lambda operator: operator.funds.all())
