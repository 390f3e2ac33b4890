"""Routes about settlement: rollup blocks, and where the money lives on the EVM chain."""

from typing import Final

import msgspec

from outcry.answers.parameters import GivenNumber, Limit
from outcry.answers.queries import Nothing
from outcry.answers.settlement import (
    LeafView,
    RollupDetail,
    Rollups,
    RollupView,
    RootPartsView,
    SettlementView,
)
from outcry.node.api.route import Call, Route
from outcry.node.api.routes.markets import token_views
from outcry.node.api.texts import hexed
from outcry.node.execution.marks import stored_parts
from outcry.node.faults import NotFound
from outcry.node.settlement.tables import TABLE_PIN
from outcry.primitives.ipfs.cid import to_text
from outcry.storage import RollupRow

ROLLUPS: Final = 50
LEAVES: Final = 1_000


class RollupsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    limit: Limit = ROLLUPS
    before: GivenNumber | None = None


class RollupQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    number: GivenNumber
    after: GivenNumber | None = None
    limit: Limit = LEAVES


class RootPartsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    number: GivenNumber


def rollup_view(row: RollupRow) -> RollupView:
    return RollupView(
        number=row.number,
        height=row.height,
        root=hexed(row.root),
        balance_root=hexed(row.balance_root),
        withdrawal_root=hexed(row.withdrawal_root),
        entries=row.entries,
        accumulator=hexed(row.accumulator),
        data_hash=hexed(row.data_hash),
        absent=row.absent,
        signature=hexed(row.signature),
        transaction=hexed(row.transaction) if row.transaction else None,
        terms=hexed(row.terms),
    )


async def list_rollups(call: Call[RollupsQuery, Nothing]) -> Rollups:
    query = call.parameters
    rows = await call.services.read(call.node.index.rollups, query.limit, query.before)
    return Rollups([rollup_view(row) for row in rows], *call.node.anchored)


async def read_rollup(call: Call[RollupQuery, Nothing]) -> RollupDetail:
    """One rollup block with its withdrawals. Errors: `NotFound`.

    For further withdrawals, set `after` to the `leaf` of the last one.
    """
    query, index = call.parameters, call.node.index
    row = await call.services.read(index.rollup, query.number)
    if row is None:
        raise NotFound(f"there is no rollup block {query.number} yet; see /v1/rollups")
    leaves = await call.services.read(
        index.rollup_withdrawals, query.number, query.limit, query.after
    )
    return RollupDetail(
        rollup_view(row),
        [LeafView(leaf.leaf, hexed(leaf.account), *leaf[3:]) for leaf in leaves],
    )


async def read_root_parts(call: Call[RootPartsQuery, Nothing]) -> RootPartsView:
    """The parts of a state root. Errors: `NotFound`, also from before this node joined."""
    number = call.parameters.number
    parts = await call.services.read(stored_parts, call.node.index, number)
    if parts is None:
        raise NotFound(
            f"this node has not recorded the state of rollup block {number}; ask another node"
        )
    return RootPartsView(*map(hexed, parts))


async def read_settlement(call: Call[Nothing, Nothing]) -> SettlementView:
    genesis = call.node.genesis
    rows = await call.services.read(call.node.index.rollups, 1)
    table = await call.services.read(call.node.index.pins.get, TABLE_PIN)
    return SettlementView(
        chain_id=genesis.exchange.chain_id,
        vault=hexed(genesis.vault),
        vault_block=genesis.vault_block,
        tokens=token_views(genesis),
        last_rollup=rollup_view(rows[0]) if rows else None,
        evm=(await call.node.status()).evm,
        balance_table=None if table is None else to_text(table.root),
    )


SETTLEMENT_ROUTES = [
    Route("GET", "/v1/rollups", "Rollup blocks, newest first", list_rollups, Rollups, RollupsQuery),
    Route(
        "GET",
        "/v1/rollups/{number}",
        "A rollup block and its withdrawals",
        read_rollup,
        RollupDetail,
        RollupQuery,
    ),
    Route(
        "GET",
        "/v1/rollups/{number}/root-parts",
        "The parts of a rollup block's state root",
        read_root_parts,
        RootPartsView,
        RootPartsQuery,
    ),
    Route(
        "GET",
        "/v1/settlement",
        "The EVM chain and the vault of this network",
        read_settlement,
        SettlementView,
    ),
]
