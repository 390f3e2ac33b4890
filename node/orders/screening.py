"""The cryptography of admission: the signature of each envelope, and this node's box in it."""

from collections.abc import Callable, Collection
from contextlib import suppress

from outcry.exchange import Admitted, Unproved, claimed, screen
from outcry.node.orders.lane import AT_ONCE_ITEMS_MAX, Lane
from outcry.node.orders.unsealing import Unsealing
from outcry.node.orders.workers import Workers
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault
from outcry.primitives.sealing import BadBox, BadSeal

VOUCHED_AT_ONCE_ITEMS_MAX = 32  # that workers have found right are read without a thread

Screened = list[Admitted | Unproved | RemoteFault]


class Screening:
    """Screens envelopes in a `Lane`, after `workers` have done what they can, if there are any."""

    def __init__(self, domain: Domain, unsealing: Unsealing) -> None:
        self._domain = domain
        self._unsealing = unsealing
        self.workers = Workers()

    async def offered(self, wires: Collection[bytes], lane: Lane) -> Screened:
        """Verdicts on what a client has sent; a box that this node cannot open is a fault."""
        return await self._screen(wires, lane, self._vouch, await self.workers.check(wires))

    async def gossiped(self, wires: Collection[bytes], lane: Lane) -> Screened:
        """Verdicts on envelopes from gossip, which get no time of the workers.

        Errors: those that are fatal in `lane`.
        """
        return await self._screen(wires, lane, self._vouch, {})

    async def pushed(self, wires: Collection[bytes], lane: Lane) -> Screened:
        """Verdicts on what validators have pushed; the others may open what this node cannot."""
        return await self._screen(wires, lane, self._try_box, await self.workers.check(wires))

    async def _screen(
        self,
        wires: Collection[bytes],
        lane: Lane,
        look_at_box: Callable[[Admitted, bytes], None],
        secrets: dict[bytes, bytes],
    ) -> Screened:
        def check(wire: bytes) -> Admitted | Unproved:
            found = (claimed if wire in secrets else screen)(wire, self._domain)
            if isinstance(found, Admitted):
                look_at_box(found, secrets.get(wire, b""))
            return found

        is_light = len(wires) - len(secrets) <= AT_ONCE_ITEMS_MAX
        at_once_max = VOUCHED_AT_ONCE_ITEMS_MAX if is_light else AT_ONCE_ITEMS_MAX
        return await lane.run(check, wires, at_once_max)

    def _vouch(self, admitted: Admitted, secret: bytes) -> None:
        """Errors: `BadSeal`, `BadBox`."""
        self._unsealing.vouch(admitted, self._unsealing.groups.newest, secret)

    def _try_box(self, admitted: Admitted, secret: bytes) -> None:
        """Open this node's box now, so that later checks of whether it can help find it open."""
        with suppress(BadSeal, BadBox):
            self._vouch(admitted, secret)
