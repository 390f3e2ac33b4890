"""A node in this process with a proven market, in which somebody offers 100 XOM at 1.05."""

from contextlib import contextmanager

from msgspec.structs import replace

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import operator_wallet
from outcry.devnet.proven.opening import deploy_proven
from outcry.exchange.envelope import Scope
from outcry.features.proven.types.actions import OperateState
from outcry.features.proven.types.terms import BLOCK_S_MAX
from outcry.testing import local_node


@contextmanager
def proven_node(folder):
    """Run a node that cuts a proven block only when a test moves its clock by `BLOCK_S_MAX`."""
    with local_node(folder, proven=True) as node:
        _slow_blocks(node, Cluster(folder))
        _offer(node)
        yield node


def _slow_blocks(node, cluster):
    terms = replace(deploy_proven(cluster.layout), block_s=BLOCK_S_MAX)
    with Trader.connect(node.url, operator_wallet(cluster, "v0")) as operator:
        if sent := operator.validators.authorize_staking():
            operator.confirm(sent)
        operator.confirm(operator.batch([OperateState(terms)]))


def _offer(node):
    wallet = node.wallet(USD=10)
    node.mint(wallet.address, XOM=100)
    with Trader.connect(node.url, wallet, evm=node.evm) as seller:
        seller.confirm(seller.authorize(Scope.TRADE))
        seller.proven.deposit("XOM", 100)
        seller.confirm(seller.proven.sell("XOM-USD", 100, "1.05"))
