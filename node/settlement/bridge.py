"""Wires up one node's bridge between the exchange and its vault, in both directions.

    bridge = await open_bridge(node, keys, nursery)
    nursery.start_soon(bridge.observer.run)         # deposits and requests come in
    nursery.start_soon(bridge.anchor.run)           # rollup blocks go out

Every node watches the chain; a validator also reports what it sees, and sends.
"""

from contextlib import closing, suppress
from functools import partial
from importlib import import_module
from typing import TYPE_CHECKING, NamedTuple

import structlog
import trio

from outcry.exchange import Accusation
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, NO_VAULT
from outcry.node.keys import NodeKeys
from outcry.node.settlement.gas_account import GasAccount
from outcry.node.settlement.observer import Observer
from outcry.settlement.faults import ChainFault

if TYPE_CHECKING:  # web3 takes a second to import: voting does not wait for it
    from outcry.node.node import Node
    from outcry.node.settlement.anchor import Anchor
    from outcry.node.settlement.health import SettlementHealth
    from outcry.settlement import Chain

log = structlog.get_logger(__name__)

INBOX_HINT_FILE = "inbox.block"
PAYOUTS_FILE = "payouts.block"


class Bridge(NamedTuple):
    """The components that connect a node to the vault.

    `gas_account` is what pays for sending; a gateway has none.
    """

    anchor: "Anchor"
    observer: Observer
    gas_account: GasAccount | None
    health: "SettlementHealth"


async def open_bridge(node: "Node", keys: NodeKeys, nursery: trio.Nursery) -> Bridge:
    """Nothing of it runs yet. Its connections to the chain end with the `nursery`."""
    module = await trio.to_thread.run_sync(import_module, "outcry.node.settlement.anchor")
    health = await trio.to_thread.run_sync(import_module, "outcry.node.settlement.health")
    votes, evm = node.role == "validator", node.config.evm
    hint_file = node.config.path(node.config.node.data) / INBOX_HINT_FILE
    chain = module.open_chain(evm, node.genesis, keys.evm if votes else None, hint_file)
    nursery.start_soon(_close_when_cancelled, chain)
    nursery.start_soon(_report_unfit_endpoints, chain)
    mines_on_demand = node.genesis.exchange.chain_id in DEVELOPMENT_CHAINS
    observer = Observer(
        chain,
        poll_ms=evm.fixed_poll_ms,
        next_entry=lambda: node.exchange.inbox.next_index,
        accumulator=lambda: node.exchange.inbox.accumulator,
        settled=lambda: node.exchange.inbox.settled,
        accusation=partial(_accusation, node),
        is_linked=node.replica.is_linked,
        epoch=lambda: node.replica.committee.epoch,
        head_age_s=lambda: 0.0 if mines_on_demand else chain.head_age_s,
    )
    observer.driver = node.agreement if votes else None
    anchor = module.Anchor(
        chain,
        node.rollups,
        node.index,
        node.members,
        tokens=node.exchange.context.tokens,
        turn_ms=evm.turn_ms,
        may_send=votes and node.genesis.exchange.vault_version != NO_VAULT,
        payouts_file=hint_file.with_name(PAYOUTS_FILE),
    )
    gas_account = GasAccount(chain, chain.address) if votes else None
    return Bridge(anchor, observer, gas_account, health.SettlementHealth(node, anchor, observer))


async def _report_unfit_endpoints(chain: "Chain") -> None:
    """Log what each endpoint lacks. The node goes on, because voting does not need the chain."""
    with suppress(ChainFault):  # the observer reports an endpoint that does not work at all
        for fault in await chain.check_endpoints():
            log.error("endpoint_unfit", code=fault.code, reason=fault.sentence)


async def _close_when_cancelled(chain: "Chain") -> None:
    with closing(chain):
        await trio.sleep_forever()


def _accusation(node: "Node") -> Accusation | None:
    """What a node knows against somebody who has still something to lose."""
    staking, known = node.exchange.staking, node.rollups.accusations
    if staking is None:
        return None
    return next((item for item in known if staking.accountable(item.anchor)), None)
