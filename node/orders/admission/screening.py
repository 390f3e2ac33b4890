"""The cryptography of admission: the signature of each envelope, and this node's box in it."""

from collections.abc import Callable, Collection, Iterable
from functools import partial

import structlog

from outcry.exchange import Admitted, Refused, Unproved, claimed, screen, screen_many
from outcry.node.orders.admission.lane import Lane
from outcry.node.orders.admission.workers import Workers
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.primitives import batching
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault
from outcry.primitives.sealing import BadBox, BadSeal

log = structlog.get_logger(__name__)

AT_ONCE_ITEMS_MAX = 12  # are verified without a thread, in about a millisecond
VOUCHED_AT_ONCE_ITEMS_MAX = 32  # that workers have found right are read without a thread
BOXES_AT_ONCE_ITEMS_MAX = 20  # boxes that are tried again at once; more take a thread

Verdict = Admitted | Unproved | RemoteFault
Screened = list[Verdict]


class Screening:
    """Screens envelopes in a `Lane`, after `workers` have done what they can, if there are any."""

    def __init__(self, domain: Domain, unsealing: Unsealing) -> None:
        self._domain = domain
        self._unsealing = unsealing
        self.workers = Workers()
        if batching.library() is None:  # loaded now, so that no envelope waits for a compiler
            log.info("batching_missing", meaning="envelopes are checked and opened one by one")

    async def offered(self, wires: Collection[bytes], lane: Lane) -> Screened:
        """Verdicts on what a client has sent; a box that this node cannot open is a fault."""
        return await self._screen(wires, lane, self._vouch)

    async def gossiped(self, wires: Collection[bytes], lane: Lane) -> Screened:
        """Verdicts on envelopes from gossip, which get no time of the workers.

        They are verified one by one, so that a packet of forgeries costs a single signature.
        Errors: those that are fatal in `lane`.
        """

        def check(wire: bytes) -> Admitted | Unproved:
            verdict = screen(wire, self._domain)
            if isinstance(verdict, Admitted):
                self._vouch(verdict, b"")
            return verdict

        return await lane.run(check, wires)

    async def pushed(self, wires: Collection[bytes], lane: Lane) -> Screened:
        """Verdicts on what validators have pushed; the others may open what this node cannot."""
        return await self._screen(wires, lane, self._try_box)

    async def shut(self, verdicts: Iterable[Verdict | Refused], lane: Lane) -> set[bytes]:
        """The ids of those that this node could not help to open; its report says so."""
        admitted = [verdict for verdict in verdicts if isinstance(verdict, Admitted)]
        unsealing, epoch, failed = self._unsealing, -1, set[bytes]()
        while epoch != unsealing.groups.newest:  # an epoch may begin meanwhile
            epoch, unchecked = unsealing.groups.newest, unsealing.unchecked(admitted)
            helps = partial(unsealing.helps, epoch=epoch)
            found = await lane.run(helps, unchecked, BOXES_AT_ONCE_ITEMS_MAX)
            pairs = zip(unchecked, found, strict=True)
            failed = {verdict.id for verdict, is_open in pairs if is_open is not True}
        return failed | unsealing.without_part(admitted, epoch)

    def without_part(self, verdicts: Iterable[Verdict]) -> set[bytes]:
        """`shut` of what was `offered` or `gossiped`, where a wrong box is a fault."""
        admitted = (verdict for verdict in verdicts if isinstance(verdict, Admitted))
        return self._unsealing.without_part(admitted, self._unsealing.groups.newest)

    async def _screen(
        self,
        wires: Collection[bytes],
        lane: Lane,
        look_at_box: Callable[[Admitted, bytes], None],
    ) -> Screened:
        secrets = await self.workers.check(wires)

        def check(batch: Collection[bytes]) -> Screened:
            verdicts = screen_many([wire for wire in batch if wire not in secrets], self._domain)
            self._unsealing.prepare(
                verdict for verdict in verdicts.values() if isinstance(verdict, Admitted)
            )
            verdicts |= {wire: claimed(wire, self._domain) for wire in secrets}
            for wire, verdict in verdicts.items():
                if isinstance(verdict, Admitted):
                    try:
                        look_at_box(verdict, secrets.get(wire, b""))
                    except (BadSeal, BadBox) as fault:
                        verdicts[wire] = fault
            return [verdicts[wire] for wire in batch]

        is_light = len(wires) - len(secrets) <= AT_ONCE_ITEMS_MAX
        at_once_max = VOUCHED_AT_ONCE_ITEMS_MAX if is_light else AT_ONCE_ITEMS_MAX
        return await lane.run_batch(check, wires, at_once_max)

    def _vouch(self, verdict: Admitted, secret: bytes) -> None:
        """Verify a sealed envelope against the newest validator group, and vouch for it.

        Errors: `BadSeal`, `BadBox`.
        """
        self._unsealing.vouch(verdict, self._unsealing.groups.newest, secret)

    def _try_box(self, verdict: Admitted, secret: bytes) -> None:
        """Open this node's box now, so that later checks of whether it can help find it open."""
        try:
            self._vouch(verdict, secret)
        except (BadSeal, BadBox):
            return
