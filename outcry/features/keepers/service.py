"""The service by which an attester keeps and shows its files, and every node finds them there."""

from itertools import islice
from typing import Final

import structlog
import trio

from outcry.consensus.participation import keepers as keeping_voters
from outcry.exchange.types.network import decode_node_record
from outcry.features.keepers.rules import NO_ARC, Keepers
from outcry.features.keepers.types import ShowPiece
from outcry.features.leases.rules import Leases
from outcry.features.leases.service.keeping import LeaseStorage
from outcry.features.leases.service.service import LeasesService
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.service.attesting import LOOK_S, Attesting
from outcry.node.service import Service
from outcry.primitives.ipfs.cid import to_text
from outcry.primitives.runtime.ticks import next_tick

SEARCHED_LEASES_MAX: Final = 4  # of one file; the keepers of further ones are not dialled

log = structlog.get_logger(__name__)


class KeepersService(Service):
    """Gives `LeaseStorage` this attester's arc, and answers its challenges."""

    _arc = NO_ARC

    async def prepare(self) -> None:
        """Assign the arc before the storage runs, which would otherwise remove its files."""
        node, storage = self._node, self._node.service(LeasesService).storage
        node.downloads.keepers_of = self._addresses
        if storage is not None:
            storage.downloads.keepers_of = self._addresses
            self._follow_arc(node.exchange.context.the(Keepers), storage)

    async def run(self) -> None:
        storage, handled_ms = self._node.service(LeasesService).storage, 0
        if storage is None:
            return
        keepers = self._node.exchange.context.the(Keepers)
        while True:
            await next_tick(LOOK_S)
            self._follow_arc(keepers, storage)
            if handled_ms != keepers.deadline_ms:
                handled_ms = keepers.deadline_ms
                await self._answer(keepers, storage)

    def _addresses(self, cid: bytes) -> dict[str, str]:
        """The keepers of a file. Without attesters, every node is connected to them anyway."""
        context, participation = self._node.exchange.context, self._node.participation
        if (keepers := context.get(Keepers)) is None or participation is None:
            return {}
        leases, voters, nodes = context.the(Leases), participation.in_force.members, []
        if len(context.the(Staking).registry) <= len(voters):
            return {}
        for lease in islice(leases.of_file(cid), SEARCHED_LEASES_MAX):
            decliners = leases.decliners(lease.number)
            drawn = keeping_voters(lease.key, voters, leases.rules.copies, decliners)
            nodes += [decode_node_record(one.node) for one in drawn]
            nodes += [one.node for one in keepers.of(lease.key)]
        return {node.peer_id: node.address for node in nodes}

    def _follow_arc(self, keepers: Keepers, storage: LeaseStorage) -> None:
        arc = keepers.arcs.get(self._node.service(Attesting).operator, NO_ARC)
        if arc != self._arc:
            self._arc = arc
            storage.assign(arc.covers)

    async def _answer(self, keepers: Keepers, storage: LeaseStorage) -> None:
        """Show each piece that this attester is asked for, as soon as it has the file."""
        attesting, awaited = self._node.service(Attesting), keepers.awaited
        operator, leases = attesting.operator, keepers.context.the(Leases).by_number

        async def show(lease: int, cid: bytes, index: int) -> None:
            def is_awaited() -> bool:
                return keepers.awaited is awaited and operator in awaited[lease]

            await storage.fetch_now(lease)
            while is_awaited():
                if shown := await storage.show(lease, cid, index):
                    await attesting.deliver(ShowPiece(operator, lease, *shown), is_awaited)
                await next_tick(LOOK_S)
            if operator not in awaited[lease]:
                log.info("piece_shown", cid=to_text(cid))

        async with trio.open_nursery() as nursery:
            for lease, owing in awaited.items():
                if operator in owing and lease in leases:
                    nursery.start_soon(show, lease, leases[lease].cid, owing[operator])
        if operator in keepers.missed:
            attesting.note_missed("the node has not shown a file that it has to keep")
