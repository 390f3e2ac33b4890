"""A node in this process whose vault has a window, and an alarm for it."""

from contextlib import closing, contextmanager
from functools import partial
from unittest.mock import patch

import trio

from outcry.devnet.plan import Plan
from outcry.exchange.types.vault_terms import first_stakers
from outcry.node.alarms.service import WatchdogService
from outcry.node.config import EvmSection
from outcry.node.settlement import schedule
from outcry.node.settlement.anchor import open_chain
from outcry.primitives.evm.guard import ValidatorTree
from outcry.settlement import dev_key
from outcry.testing import _genesis, local_node
from tests.node.settlement.paying import WINDOW_S, send_alarm, skip

INSTANT_DOLLARS = 10**9  # a tenth of a development network's allowance
LARGE_DOLLARS = 2 * INSTANT_DOLLARS
RICH_DOLLARS = 15 * LARGE_DOLLARS  # so that the daily limit holds nothing


@contextmanager
def windowed_node(folder, *, pays_out=True, **options):
    with (
        patch.object(_genesis, "Plan", partial(Plan, window_s=WINDOW_S, pays_out=pays_out)),
        patch.multiple(schedule, FRESH_S=0, READ_DEADLINE_S=600),
        local_node(folder, vault=True, **options) as node,
    ):
        node._call(partial(_start_watchdog, node))
        yield node


async def _start_watchdog(local):
    """It belongs to a node's process, so a local node has none by itself."""
    node = local._validator.node
    node.watchdog = WatchdogService(node.config, node.genesis, node.keys)
    node.watchdog.may_begin.set()
    local._nursery.start_soon(node.watchdog.run_beside, trio.sleep_forever)


def raise_alarm(node, number):
    tree = ValidatorTree(first_stakers(node.genesis.exchange, node.genesis.validators))
    _on_chain(node, send_alarm, number, tree, node._keys.evm_key())


def skip_on_chain(node, seconds):
    _on_chain(node, skip, seconds)


def _on_chain(node, work, *arguments):
    with closing(open_chain(EvmSection([node.evm], 0), node.genesis, dev_key(5))) as chain:
        trio.run(work, chain, *arguments)
