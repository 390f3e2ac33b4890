"""The check at startup that asks peers what this validator has signed, before it signs more.

    check = JournalCheck(network, replica, members, execution, keys)
    check.serve()                                # answers others who ask the same
    check.note_anchored(height)                  # of the vault's last rollup block
    await check.run(driver)                      # returns once a quorum has answered

A journal that was restored from a backup does not know what was signed since. `consensus.marks`
says what is compared, and what follows.
"""

import structlog
import trio

from outcry.consensus import Marks, MarksArrived, Replica
from outcry.node.agreement.driver import Driver
from outcry.node.agreement.interface import ExecutionInterface
from outcry.node.agreement.members import Members
from outcry.node.keys import NodeKeys
from outcry.node.sync.wire import (
    PROTOCOL_ENVELOPES,
    PROTOCOL_SIGNED,
    REQUEST_BYTES_MAX,
    RESPONSE_BYTES_MAX,
    SIGNED_BYTES_MAX,
    EnvelopesWanted,
    SignedAnswer,
    SignedWanted,
)
from outcry.p2p import Network, PeerUnreachable
from outcry.primitives import codec
from outcry.primitives.bls import AnchorKey
from outcry.primitives.faults import RemoteFault

log = structlog.get_logger(__name__)

ASK_PAUSE_MS = 250  # those who did not answer are asked again after this
ANSWER_MS_MAX = 1_000  # nobody is waited for any longer in one turn
REQUESTS_PER_SECOND = 8.0  # questions of one peer; more are refused
LOG_AFTER_MS = 10_000  # then the log says for whom this validator waits

Answer = tuple[int, Marks | None]


class JournalCheck:
    """Asks peers what this validator has signed, and answers the same request from them."""

    def __init__(
        self,
        network: Network,
        replica: Replica,
        members: Members,
        execution: ExecutionInterface,
        keys: NodeKeys,
    ) -> None:
        self._network = network
        self._replica = replica
        self._members = members
        self._execution = execution
        anchor = AnchorKey(keys.anchor).public
        self._signer = keys.signer
        self._question = codec.encode(SignedWanted(keys.signing().public, [anchor]))
        self._anchored_height: int | None = None
        self._vault_changed = trio.Event()

    def note_anchored(self, height: int) -> None:
        """See `AgreementInterface.anchored`."""
        if height != self._anchored_height:
            self._anchored_height = height
            self._vault_changed.set()

    def serve(self) -> None:
        """Answer other validators from now on."""
        self._network.serve(
            PROTOCOL_SIGNED,
            self._answer,
            request_bytes_max=REQUEST_BYTES_MAX,
            response_bytes_max=SIGNED_BYTES_MAX,
            per_second=REQUESTS_PER_SECOND,
        )

    async def _answer(self, _peer: str, request: bytes) -> bytes:
        """What the owner of some keys was heard to sign.

        From: any node.
        Checks: shape.
        Effects: none.
        Errors: `Malformed`, `Oversized`.
        """
        wanted = codec.decode(SignedWanted, request, bytes_max=REQUEST_BYTES_MAX)
        rollups = await self._execution.rollups_signed_by(wanted.anchors)
        return codec.encode(SignedAnswer(self._replica.marks_of(wanted.key), rollups))

    async def run(self, driver: Driver) -> None:
        """Ask until a quorum has answered."""
        began_s, has_logged = trio.current_time(), False
        while not self._replica.is_answered:
            epoch = self._epoch()
            answers = await self._ask_all()
            heard = [marks for _, marks in answers if marks is not None]
            await self._remind(heard, is_sure=False)
            self._vault_changed = trio.Event()
            driver.post(MarksArrived(tuple(answers), epoch, self._anchored_height))
            with trio.move_on_after(ASK_PAUSE_MS / 1_000):
                await self._vault_changed.wait()
            if not has_logged and trio.current_time() > began_s + LOG_AFTER_MS / 1_000:
                has_logged = True
                log.warning(
                    "signatures_unconfirmed",
                    answered=[self._members.name(place) for place, _ in answers],
                    meaning="this validator signs when a quorum has told what its key signed "
                    "before, and it has all blocks that the vault has",
                )

        await self._remind([], is_sure=True)

    def _epoch(self) -> int:
        """The one whose places `members` has; it may lag behind the replica's for a moment."""
        found = self._members.set
        return self._replica.committee.epoch if found is None else found.epoch

    async def _remind(self, heard: list[Marks], *, is_sure: bool) -> None:
        """Tell a signer elsewhere what it signed, before it signs more: its journal may have been
        restored, too. It also needs to know the present epoch, once that `is_sure`."""
        if self._signer is not None:
            epoch = self._replica.committee.epoch if is_sure else 0
            await trio.to_thread.run_sync(self._signer.recall, epoch, heard)

    async def _ask_all(self) -> list[Answer]:
        """The answers of all others that come in time."""
        answers: list[Answer] = []

        async def ask(place: int, peer: str) -> None:
            try:
                answers.append((place, await self._ask(peer)))
            except RemoteFault as fault:
                log.debug("signatures_not_told", peer=peer, code=fault.code)

        own = self._members.place
        async with trio.open_nursery() as nursery:
            for peer, place in self._members.peers().items():
                if place != own and peer:
                    nursery.start_soon(ask, place, peer)
        return answers

    async def _ask(self, peer: str) -> Marks | None:
        """The answer of one validator; None if its release cannot tell.

        Errors: those of `Network.request`.
        """
        try:
            return await self._request(peer)
        except PeerUnreachable:
            # A release without this question answers the older ones.
            await self._network.request(
                peer,
                PROTOCOL_ENVELOPES,
                codec.encode(EnvelopesWanted([])),
                deadline_ms=ANSWER_MS_MAX,
                response_bytes_max=RESPONSE_BYTES_MAX,
            )
        try:
            return await self._request(peer)
        except PeerUnreachable:
            return None

    async def _request(self, peer: str) -> Marks:
        wire = await self._network.request(
            peer,
            PROTOCOL_SIGNED,
            self._question,
            deadline_ms=ANSWER_MS_MAX,
            response_bytes_max=SIGNED_BYTES_MAX,
        )
        answer = codec.decode(SignedAnswer, wire, bytes_max=SIGNED_BYTES_MAX)
        self._execution.rollups_recalled(peer, answer.rollups)
        return answer.marks
