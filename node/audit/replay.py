"""Replaying an exported chain offline: the same blocks must give the same roots.

No node is trusted: blocks are followed from the genesis by hash and certificate,
the order of every batch is computed again from the report links, every envelope's signature is
checked, sealed ones are opened by their proofs, and the exchange is run from its first state.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from outcry.consensus import (
    Block,
    ChainArrived,
    EpochStarted,
    Finalized,
    Replica,
    ValidatorSet,
    decode_block,
    final_order,
)
from outcry.exchange import BlockResult, envelope_id
from outcry.exchange.types.events import Deposited, Withdrawn
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.audit.faults import CheckFailed
from outcry.node.execution.batch import Batch, decode_batch
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State
from outcry.node.genesis.document import agreement
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import to_text
from outcry.primitives.sealing import BadOpening
from outcry.storage import ArchiveReader

_BLOCK_DOMAINS = b"outcry/block/"  # of any version: the decoder knows which one is right
_BATCH_DOMAINS = b"outcry/batch/"
_DOMAIN_BYTES = 18  # at most so many, with the heads of the list and of the text in it


@dataclass(frozen=True)
class Replayed:
    """The result of an offline replay: roots by height, blocks, and totals.

    supply: by token, deposits less withdrawals, from the events
    held: by token, what all accounts hold at the end, free, reserved, staked and as margin
    """

    height: int
    roots: dict[int, bytes]
    blocks: list[str]
    transactions: int
    supply: list[int]
    held: list[int]


def replay(archive: Path, genesis: NetworkGenesis, *further: Path) -> Replayed:
    """Replay all of an archive, or of several that follow on each other.

    Errors: `CheckFailed`, `StateCorrupt`, `EarlierRules`, and those of `storage.archive`.
    """
    execution = new_execution(genesis)
    blocks, batches = read_archives((archive, *further), genesis.network_id())
    if not blocks:
        raise CheckFailed(
            f"{archive} contains no blocks; export the blocks again, from another node"
        )
    commits, _ = follow(blocks, genesis)
    exchange = execution.exchange
    roots: dict[int, bytes] = {}
    supply = [0] * len(genesis.exchange.tokens)
    count = 0
    for commit in commits:
        batch = batches.get(commit.block.cid)
        if batch is None:
            break
        count += len(batch.envelopes)
        result = _execute(execution, commit, batch, genesis.network_id())
        roots[commit.block.height] = result.root
        exchange.context.widen(supply)
        _count_supply(supply, result)
    if not roots:
        raise CheckFailed(f"{archive} contains no batch that can be executed")
    names = [to_text(commit.block.cid) for commit in commits if commit.block.height in roots]
    exchange.audit()
    held = [0] * len(supply)
    for account in exchange.accounts.by_index:
        for token, wallet in account.wallets.used():
            held[token] += wallet.free + wallet.reserved
    if genesis.exchange.staking is not None:
        staked = sum(item.bonded + item.unbonding for item in exchange.accounts.by_index)
        held[genesis.exchange.staking.token] += staked
    if exchange.perpetuals is not None:
        funds = exchange.perpetuals.funds()
        held[funds.token] += funds.margins + funds.pots
        for view in exchange.perpetuals.markets():
            if (collateral := view.terms.collateral) is not None:
                held[collateral.token] += view.posted * collateral.lot_units
    return Replayed(max(roots), roots, names, count, supply, held)


def new_execution(genesis: NetworkGenesis) -> Execution:
    """An execution of a network's blocks from the first one on. Errors: `EarlierRules`."""
    return Execution(State.first(genesis), genesis.domain(), on_result=lambda _: None)


def _count_supply(supply: list[int], result: BlockResult) -> None:
    """Add what a block's events say came in, take off what went out."""
    for event in result.events:
        if isinstance(event, Deposited):
            supply[event.token] += event.units
        elif isinstance(event, Withdrawn):
            supply[event.token] -= event.units


def read_archives(
    archives: Sequence[Path], network: bytes
) -> tuple[list[Block], dict[bytes, Batch]]:
    """Blocks by height, and batches by the block they belong to."""
    blocks: list[Block] = []
    batches: dict[bytes, Batch] = {}
    for archive in archives:
        for item in read_archive(archive, network):
            if isinstance(item, Block):
                blocks.append(item)
            else:
                batches[item.block] = item
    blocks.sort(key=lambda block: block.height)
    return blocks, batches


def read_archive(archive: Path, network: bytes) -> Iterator[Block | Batch]:
    """The content of an archive, in its order: the oldest first, a batch before its block.

    Errors: those of `storage.archive` and of the decoders.
    """
    with ArchiveReader.open(archive) as reader:
        for _, data in reader:
            domain = data[:_DOMAIN_BYTES]  # the decoders look at the rest
            if _BLOCK_DOMAINS in domain:
                yield decode_block(data, network)
            elif _BATCH_DOMAINS in domain:
                yield decode_batch(data, network)


def follow(
    blocks: list[Block], genesis: NetworkGenesis
) -> tuple[list[Finalized], dict[int, ValidatorSet]]:
    """Follow the chain as an observer that trusts no node: certificates decide.

    Returns the final blocks, and the validators by epoch if they can change.

    The last two blocks have no successors that certify them; they are taken by their links.
    """
    observer = Replica(agreement(genesis), None, lambda _: True)
    last = blocks[-1]
    try:
        effects = observer.handle(
            ChainArrived(tuple(block.wire for block in blocks[:-1]), last.qc), 0
        )
    except RemoteFault as fault:
        raise CheckFailed(f"the exported chain is not certified: {fault}") from None
    commits = [effect for effect in effects if isinstance(effect, Finalized)]
    if len(commits) < len(blocks) - 3:
        raise CheckFailed(f"only {len(commits)} of {len(blocks)} exported blocks are final")
    sets = [effect.set for effect in effects if isinstance(effect, EpochStarted)]
    return commits, {item.epoch: item for item in (genesis.first_set(), *sets) if item is not None}


def check_order(commit: Finalized, batch: Batch, network: bytes) -> None:
    """Whether a batch, whose proofs were checked, is in the order that links and keys give.

    Errors: `CheckFailed`.
    """
    order = final_order(commit.circles, batch.keys(network), network)
    if [envelope_id(wire, network) for wire in batch.envelopes] != order:
        raise CheckFailed(
            f"height {commit.block.height}: the batch is not in the order of the report links"
        )


def _execute(execution: Execution, commit: Finalized, batch: Batch, network: bytes) -> BlockResult:
    height = commit.block.height
    try:
        result = execution.repeat(commit.block, batch)
    except BadOpening as fault:
        raise CheckFailed(f"height {height}: a sealed envelope was not opened: {fault}") from None
    check_order(commit, batch, network)
    if result.root != batch.root:
        raise CheckFailed(
            f"height {height}: the replay gives a different state root than the batch"
        )
    return result
