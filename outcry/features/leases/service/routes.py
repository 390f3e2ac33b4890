"""Routes about leases: which files validators keep for whom, until when, and what that costs."""

from itertools import islice
from typing import Any, Final

from outcry.answers.queries import Nothing
from outcry.exchange.types.faults import NoStaking
from outcry.exchange.types.genesis import COPIES_MAX
from outcry.features.keepers.rules import Keepers
from outcry.features.leases import types
from outcry.features.leases.rules import TIMED, UNENDING, LeasedFile, Leases
from outcry.features.leases.types import (
    AccountQuery,
    FileQuery,
    LeasesOfAccount,
    LeasesOfFile,
    LeaseView,
)
from outcry.features.staking.service.directory import Validators
from outcry.node.api.node_interface import NodeInterface, later_epochs_ms
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import cid_bytes, hexed, unhexed
from outcry.primitives.ipfs.cid import to_text

LEASES_OF_FILE_ITEMS_MAX: Final = 100  # more are on the next page


async def list_leases(call: Call[AccountQuery, Nothing]) -> LeasesOfAccount:
    """An account that is not known has leased nothing; that is no error. Errors: `NoStaking`."""
    node, address = call.node, unhexed(call.parameters.account)
    leases, exchange = _leases(node), node.genesis.exchange
    account = node.exchange.accounts.get(address)
    mine = [] if account is None else leases.of_owner(account.owner.address)
    return LeasesOfAccount(
        account=hexed(address),
        leases=await _views(call, [item for item in mine if item.account == address]),
        epoch_ms=later_epochs_ms(node),
        free_bytes=leases.rules.free_bytes,
        free_bytes_used=sum(item.size for item in mine if item.is_free),
        token=exchange.tokens[leases.token].symbol,
        units_per_gib=leases.rules.units_per_gib,
    )


async def read_leases(call: Call[FileQuery, Nothing]) -> LeasesOfFile:
    """Return the leases of a file, of all accounts. Errors: `BadRequest`, `NoStaking`."""
    cid, leases = cid_bytes(call.parameters.cid), _leases(call.node)
    after = b"" if call.parameters.after is None else unhexed(call.parameters.after)
    found = list(islice(leases.of_file(cid, after), LEASES_OF_FILE_ITEMS_MAX + 1))
    page = found[:LEASES_OF_FILE_ITEMS_MAX]
    following = hexed(page[-1].account) if len(found) > len(page) else None
    return LeasesOfFile(await _views(call, page), following)


def _leases(node: NodeInterface) -> Leases:
    """Return the exchange's storage leases.

    Errors: `NoStaking`.
    """
    if node.exchange.leases is None:
        raise NoStaking
    return node.exchange.leases


async def _views(call: Call[Any, Nothing], found: list[LeasedFile]) -> list[LeaseView]:
    node, leases = call.node, _leases(call.node)
    epoch, decliners = leases.epoch, {item: set(leases.decliners(item.number)) for item in found}
    timed = {item.number: leases.ends_ms[item.number] for item in found if item.last == TIMED}
    ends_ms, epoch_ms = await node.service(Validators).ends_ms(), later_epochs_ms(node)
    keepers = node.exchange.context.the(Keepers)
    attesters = {item: keepers.of(item.key)[:COPIES_MAX] for item in found}

    def view(item: LeasedFile) -> LeaseView:
        last = epoch if item.last == UNENDING else item.last
        if item.number in timed:
            last = epoch + max(0, -((ends_ms - timed[item.number]) // epoch_ms))
        return LeaseView(
            cid=to_text(item.cid),
            account=hexed(item.account),
            size=item.size,
            last=last,
            until_ms=ends_ms + (last - epoch) * epoch_ms,
            is_free=item.is_free,
            keepers=node.service(Validators).keepers(item.key, decliners[item]) if item.key else [],
            is_held=item.last == UNENDING,
            attesters=[one.node.name for one in attesters[item]],
        )

    # In a thread: to draw the keepers of many files takes a while.
    return await call.services.read(lambda: list(map(view, found)))


ROUTES = [Route.of(types.LEASES, list_leases), Route.of(types.FILE_LEASES, read_leases)]
