"""The register of arbiters: their bonds, penalties, and the draw.

A bond counts only as far as it is older than the purchase, and unbonds slowly. Otherwise a party
could post one just for its own draw.

The draw uses the beacon. With a block's hash, the party that appeals could try until it gets its
own arbiter. Chances follow bonds, and a displaced arbiter is not drawn until it returns.
"""

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import accumulate, groupby, islice, takewhile
from typing import Final

from msgspec.structs import replace

from outcry.exchange.deadlines import DUE_PER_BLOCK_ITEMS_MAX
from outcry.exchange.due import NEVER
from outcry.exchange.money.accounts import Account
from outcry.features.marketplace.rules.custody import ShopCustody
from outcry.features.marketplace.rules.state import Arbiter, ShopPurchase
from outcry.features.marketplace.types.actions import SetArbiter
from outcry.features.marketplace.types.errors import ArbiterRefused
from outcry.features.marketplace.types.events import ArbiterSet
from outcry.features.marketplace.types.terms import UNBONDING_MS

ARBITERS_ITEMS_MAX: Final = 256  # active ones; a larger bond retires the smallest
RAISES_ITEMS_MAX: Final = 4  # of one bond; then its two oldest count as one, at the later time
PENALTY_PARTS: Final = 10  # a missed deadline costs at most one such part of the bond


class ArbiterDraw:
    """Draws of an arbiter, each as likely as its bond is large."""

    def __init__(self, arbiters: Iterable[Arbiter]) -> None:
        self._arbiters = sorted(arbiters, key=lambda one: one.address)
        self._places = {one.address: place for place, one in enumerate(self._arbiters)}
        self._starts = list(accumulate((one.bond for one in self._arbiters), initial=0))

    def pick(self, seed: bytes, excluded: set[bytes]) -> Arbiter | None:
        """The arbiter for 32 random bytes; None if all are excluded."""
        skipped = sorted(self._places[address] for address in excluded if address in self._places)
        total = self._starts[-1] - sum(self._arbiters[place].bond for place in skipped)
        if not total:
            return None
        point = int.from_bytes(seed, "big") % total
        for place in skipped:
            if point >= self._starts[place]:
                point += self._arbiters[place].bond
        return self._arbiters[bisect_right(self._starts, point) - 1]


class Arbiters:
    """All arbiters `by_address`, those that are `active`, and the number of their open `cases`.

    raises   the last times at which each bond was raised, and from how much
    free_ms  when the bond of a retired one without cases becomes free, the earliest first
    """

    def __init__(self, custody: ShopCustody) -> None:
        self._custody = custody
        self.by_address: dict[bytes, Arbiter] = {}
        self.active: dict[bytes, Arbiter] = {}
        self.cases: Counter[bytes] = Counter()
        self.raises: dict[bytes, list[tuple[int, int]]] = {}
        self.free_ms: dict[bytes, int] = {}

    def restore(self, arbiter: Arbiter) -> None:
        """Add a stored arbiter."""
        self.by_address[arbiter.address] = arbiter
        if arbiter.is_active:
            self.active[arbiter.address] = arbiter
        self._custody.count_bond(arbiter.address, arbiter.bond)

    def find(self, address: bytes) -> Arbiter:
        """An active arbiter. Errors: `ArbiterRefused`."""
        if address not in self.active:
            raise ArbiterRefused(
                f"0x{address.hex()} is not an active arbiter; {ArbiterRefused.advice}"
            )
        return self.active[address]

    def register(self, account: Account, action: SetArbiter, source: bytes) -> None:
        """Register an arbiter, or change its terms for later purchases.

        Effects: `ArbiterSet`, also for one that has to make room.
        Errors: `ArbiterRefused`, `InsufficientFunds`.
        """
        custody, address = self._custody, account.address
        arbiter = self.by_address.get(address) or Arbiter(address)
        least, displaced = max(custody.arbiter_bond_min, arbiter.bond), None
        if address not in self.active and len(self.active) >= ARBITERS_ITEMS_MAX:
            custody.context.engine.meter.look(len(self.active))
            displaced = min(self.active.values(), key=lambda one: (one.bond, one.address))
            least = max(least, displaced.bond + 1)
        if action.bond < least:
            raise ArbiterRefused(
                f"the bond is too small; give {least} units of token {custody.stake_token} or more"
            )
        custody.check_bond(account, action.bond - arbiter.bond)
        if displaced is not None:
            self.retire(displaced, source)
        if action.bond > arbiter.bond:
            self._note_raise(arbiter)
        self.free_ms.pop(address, None)
        arbiter.fee_ppm, arbiter.languages = action.fee_ppm, action.languages
        arbiter.is_active = True
        self.by_address[address] = self.active[address] = arbiter
        self._set_bond(arbiter, action.bond, source)

    def _note_raise(self, arbiter: Arbiter) -> None:
        raises = self.raises.setdefault(arbiter.address, [])
        raises.append((self._custody.context.time_ms, arbiter.bond))
        if len(raises) > RAISES_ITEMS_MAX:
            (_, first), (time_ms, second) = raises[:2]
            raises[:2] = [(time_ms, min(first, second))]

    def retire(self, arbiter: Arbiter, source: bytes) -> None:
        """Give an arbiter no more cases. Effects: `ArbiterSet`; without cases it unbonds."""
        custody, address = self._custody, arbiter.address
        arbiter.is_active = False
        self.active.pop(address, None)
        if not self.cases[address]:
            self.free_ms[address] = custody.context.time_ms + UNBONDING_MS
        self._set_bond(arbiter, arbiter.bond, source)

    def tidy(self, address: bytes, source: bytes) -> None:
        """Let a retired arbiter unbond if its last case has ended."""
        arbiter = None if address in self.free_ms else self.by_address.get(address)
        if arbiter is not None and not arbiter.is_active and not self.cases[address]:
            self.retire(arbiter, source)

    @property
    def next_free_ms(self) -> int:
        """When the next bond becomes free."""
        return next(iter(self.free_ms.values()), NEVER)

    def free_due(self, source: bytes) -> None:
        """Free the bonds whose time has come. Effects: `ArbiterSet`."""
        now_ms = self._custody.context.time_ms
        due = takewhile(lambda address: self.free_ms[address] <= now_ms, self.free_ms)
        for address in list(islice(due, DUE_PER_BLOCK_ITEMS_MAX)):
            del self.free_ms[address]
            self.raises.pop(address, None)
            self._set_bond(self.by_address.pop(address), 0, source)

    def draws(self, cases: Iterable[ShopPurchase]) -> Iterator[tuple[ShopPurchase, ArbiterDraw]]:
        """Each of these ascending purchases, with a draw among the bonds that are older than it."""
        times = sorted(ms for address in self.active for ms, _ in self.raises.get(address, ()))
        for _, group in groupby(cases, lambda purchase: bisect_left(times, purchase.paid_ms)):
            alike = list(group)
            draw = ArbiterDraw(self._before(one, alike[0].paid_ms) for one in self.active.values())
            yield from ((purchase, draw) for purchase in alike)

    def _before(self, arbiter: Arbiter, time_ms: int) -> Arbiter:
        """A copy of an arbiter, with the part of its bond that is older than a time."""
        earlier = (bond for ms, bond in self.raises.get(arbiter.address, ()) if ms >= time_ms)
        return replace(arbiter, bond=min([arbiter.bond, *earlier]))

    def penalize(self, purchase: ShopPurchase, source: bytes) -> None:
        """Pay a part of an absent arbiter's bond to both sides, and retire it below half the least.

        The part is worth no more than the highest fee of the case, or two accounts could drain a
        bond with many tiny disputes.
        """
        custody, arbiter = self._custody, self.by_address[purchase.dispute.arbiter]
        fee = custody.pricing.value(purchase.token, purchase.appeal_deposit)
        bond = max(1, custody.pricing.value(custody.stake_token, arbiter.bond))
        half = min(arbiter.bond // PENALTY_PARTS, arbiter.bond * fee // bond) // 2
        self._set_bond(arbiter, arbiter.bond - 2 * half, source)
        for side in purchase.buyer, purchase.seller:
            custody.pay(arbiter.address, side, custody.stake_token, half, source)
            custody.note(side, "bond_received", custody.stake_token, half, source)
        custody.note(arbiter.address, "bond_lost", custody.stake_token, 2 * half, source)
        if 2 * arbiter.bond < custody.arbiter_bond_min:
            self.retire(arbiter, source)

    def _set_bond(self, arbiter: Arbiter, bond: int, source: bytes) -> None:
        self._custody.change_bond(arbiter.address, bond - arbiter.bond)
        arbiter.bond = bond
        event = ArbiterSet(source, arbiter.address, bond, arbiter.is_active)
        self._custody.context.engine.emit(event)
