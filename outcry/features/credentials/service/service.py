"""The service by which a validator reports on showings, and any node restricts rooms."""

from contextlib import suppress
from typing import Final

import structlog
import trio

from outcry.features.credentials.lib import scheme
from outcry.features.credentials.rules import Credentials, Restrictions
from outcry.features.credentials.rules.showings import Showing
from outcry.features.credentials.service.checking import check_proof
from outcry.features.credentials.types.errors import AnonCredsMissing
from outcry.features.credentials.types.reports import ShowingReport, ShowingVerdict
from outcry.node.files.downloads import FETCHES_MAX, Downloads
from outcry.node.node import Node
from outcry.node.reading import read
from outcry.node.service import Service
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import is_cid
from outcry.primitives.runtime.ticks import next_tick
from outcry.storage.faults import BlockDamaged

log = structlog.get_logger(__name__)

LOOK_S: Final = 1.0  # between two looks at the showings that wait
FETCH_ATTEMPTS_MAX: Final = 3  # then a proof counts as missing


class CredentialsService(Service):
    """The checks of showings: a few proofs are fetched at a time, and one is checked."""

    def __init__(self, node: Node) -> None:
        super().__init__(node)
        self._verdicts: dict[int, ShowingVerdict | None] = {}  # None while it is being checked
        self._processor = trio.Lock()
        node.chat_node.speakers.restriction = self._missing_claim

    def _missing_claim(self, room: str, address: bytes, time_ms: int) -> str:
        """See `Authority.missing_claim`. Runs in the chat's thread."""
        context = self._node.exchange.context
        restrictions = context.get(Restrictions) if room.startswith("#") else None
        if restrictions is None or (required := restrictions.of_room(room[1:])) is None:
            return ""
        account = context.accounts.get(address)
        claims = [] if account is None else context.the(Credentials).claims(account, time_ms)
        return "" if any(claim.meets(required) for claim in claims) else required.text()

    async def run(self) -> None:
        node = self._node
        if node.role != "validator":
            return
        async with trio.open_nursery() as checks:
            while True:
                await next_tick(LOOK_S)
                credentials = node.exchange.context.get(Credentials)
                if credentials is not None and (operator := node.reports.operator) is not None:
                    self._look(credentials, operator, checks)

    def _look(self, credentials: Credentials, operator: bytes, checks: trio.Nursery) -> None:
        """Begin to check the oldest showings, and report what the state does not know yet."""
        waiting = credentials.waiting()
        self._verdicts = {number: it for number, it in self._verdicts.items() if number in waiting}
        for number, showing in sorted(waiting.items()):
            if number not in self._verdicts and len(checks.child_tasks) < FETCHES_MAX:
                self._verdicts[number] = None
                key = credentials.issuers[showing.claim.issuer].key
                checks.start_soon(self._check, showing, key)
            verdict = self._verdicts.get(number)
            if verdict is not None and (operator, verdict) not in showing.reports:
                self._node.reports.send(ShowingReport(number, verdict))

    async def _check(self, showing: Showing, key: bytes) -> None:
        verdict: ShowingVerdict = "missing"
        if not scheme.is_installed():
            verdict = "unchecked"
            log.warning("showing_unchecked", reason=f"no anoncreds; {AnonCredsMissing.advice}")
        elif is_cid(showing.proof) and (proof := await self._fetch(showing.proof)) is not None:
            async with self._processor:
                verdict = await check_proof(self._node.network, key, showing, proof)
        self._verdicts[showing.number] = verdict
        log.info("showing_checked", showing=showing.number, verdict=verdict)

    async def _fetch(self, cid: bytes) -> bytes | None:
        """A proof's only block, from here or a peer, without waiting for clients' downloads."""
        blocks = self._node.index.blocks
        for _ in range(FETCH_ATTEMPTS_MAX):
            with suppress(RemoteFault, BlockDamaged):
                if (found := await read(blocks.get, cid)) is not None:
                    return found
            with suppress(RemoteFault):
                fetched, _peer = await Downloads(blocks, self._node.p2p).fetch([cid], "")
                return fetched[cid]
        return None
