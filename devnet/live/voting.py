"""The votes of a live devnet's operators."""

from collections.abc import Awaitable, Callable

import trio

from outcry.client import Trader, Viewer, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import operator_wallet
from outcry.devnet.traders import running_nodes
from outcry.exchange.types.resolutions import Motion
from outcry.primitives.hashing import digest


async def resolve(
    cluster: Cluster,
    viewer: Viewer,
    motion: Motion,
    has_passed: Callable[[Viewer], Awaitable[object]],
) -> None:
    """Let one operator after the other vote, until the motion has passed.

    Each always uses the same trading key, because an account can list only a few.
    """
    validators = await viewer.validators()
    for node in cluster.state.nodes:
        secret = (await trio.to_thread.run_sync(operator_wallet, cluster, node.name)).evm.secret
        trading = digest("outcry/devnet-voter/1", viewer.genesis.network_id(), secret)
        wallet = Wallet(secret, trading)
        if validators.find(wallet.address.lower()):
            async with Trader.connect(running_nodes(cluster), wallet) as operator:
                if sent := await operator.validators.authorize_staking():
                    await operator.confirm(sent)
                await operator.confirm(await operator.batch([motion]))
                if await has_passed(operator):
                    return
