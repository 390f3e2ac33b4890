"""Charges the payments of dropped rollup blocks to their receivers.

    charges = Charges(exits, losses)
    for charge in charges.calls(charges.overpayments()):
        ...                                       # send `charge.data` to `charges.guard`

Otherwise a receiver is paid twice, at all holders' expense. Synchronous: run it in a thread.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import Any, NamedTuple

from msgspec.structs import astuple

from outcry.primitives.evm.anchors import word
from outcry.primitives.evm.calldata import calldata
from outcry.settlement import publication
from outcry.settlement._posted import COMMITTED, read_posted
from outcry.settlement.ending.losses import Losses
from outcry.settlement.exits import Exits
from outcry.settlement.faults import PublicationInvalid
from outcry.settlement.publication import PublishedWithdrawal
from outcry.settlement.reading import Event, LogReader, read_block, view

CHARGES_PER_CALL_MAX = 64  # more take further calls
PARTS_MAX = 128  # a dropped rollup block that has published more is not read
CHARGE = "charge(uint256,(address,uint256,uint256,uint256)[],uint256)"
WITHDRAWN = Event(
    "Withdrawn(uint256 indexed,uint256 indexed,address indexed,uint256,uint256,uint256)"
)


class Overpayment(NamedTuple):
    """The withdrawal at `place` in the dropped rollup block `number`, paid in `block`."""

    number: int
    place: int
    withdrawal: PublishedWithdrawal
    block: int

    @property
    def holding(self) -> tuple[bytes, int]:
        """Its receiver and its token."""
        return self.withdrawal.account, self.withdrawal.token

    @property
    def debt(self) -> int:
        """The units that its receiver got, without the sender's fee."""
        return self.withdrawal.units - min(self.withdrawal.fee, self.withdrawal.units // 2)


class Charge(NamedTuple):
    """A call of the guard that makes debts of some `overpayments`."""

    overpayments: Sequence[Overpayment]
    data: bytes


class Charges:
    """Finds what can be charged. Errors of all methods: `ChainFault`."""

    def __init__(self, exits: Exits, losses: Losses) -> None:
        self._exits, self._losses = exits, losses
        self._logs = LogReader(exits.web3, exits.deployment.vault)
        self.guard = bytes.fromhex(losses.guard[2:])
        self.withheld: set[int] = set()
        """Rollup blocks that `calls` has skipped, because their withdrawals are not published."""

    def overpayments(self) -> list[Overpayment]:
        """Return all payments of dropped rollup blocks, whether they are charged or not."""
        dropped_s = self._losses.charges_until_s - self._view("window_s()(uint256)")
        first = self._block_at(self._committed_s(self._losses.dropped))
        found = []
        for _, logs in self._logs.spans([WITHDRAWN.topic], first, self._block_at(dropped_s + 1)):
            for log in logs:
                number, place, account, *amounts = WITHDRAWN.read(log)
                if number >= self._losses.dropped:
                    withdrawal = PublishedWithdrawal(bytes.fromhex(account[2:]), *amounts)
                    found.append(Overpayment(number, place, withdrawal, log.block))
        return found

    def calls(self, wanted: Iterable[Overpayment]) -> Iterator[Charge]:
        """Yield the calls for those that nobody has charged, the largest part of a loss first."""
        groups = defaultdict[int, list[Overpayment]](list)
        for one in sorted(wanted, key=self._part_of_loss, reverse=True):
            groups[one.number].append(one)
        for number, group in groups.items():
            charged = self._losses.charged(number)
            if not (left := [one for one in group if not charged >> one.place & 1]):
                continue
            if not (rows := list(map(astuple, self._published(number, left[0].block)))):
                self.withheld.add(number)
                continue
            for start in range(0, len(left), CHARGES_PER_CALL_MAX):
                some = left[start : start + CHARGES_PER_CALL_MAX]
                chosen = sum({1 << one.place for one in some})
                yield Charge(some, calldata(CHARGE, number, rows, chosen))

    def _part_of_loss(self, one: Overpayment) -> float:
        return one.debt / max(1, self._losses.overpaid(one.withdrawal.token))

    def _published(self, number: int, paid_in: int) -> list[PublishedWithdrawal]:
        """Return all withdrawals of a rollup block; none if it has published something else."""
        log = self._logs.newest(
            [COMMITTED.topic, "0x" + word(number).hex()],
            self._exits.deployment.block,
            paid_in,
            lambda block: self._committed_s(number, block) > 0,
        )
        posted = read_posted(log)
        parts = islice(self._exits.rebuild.parts(posted.before, log.block), PARTS_MAX)
        try:
            found = publication.read(reversed([posted.data, *parts])).withdrawals
        except PublicationInvalid:
            return []
        is_signed = publication.withdrawal_tree(number, found).root == posted.withdrawal_root
        return found if is_signed else []

    def _committed_s(self, number: int, at: str = "latest") -> int:
        return int(self._view("committed_at(uint256)(uint256)", number, at=at))

    def _block_at(self, time_s: int) -> int:
        """Return the first block that is not older than this time, or else the newest one."""
        web3, first = self._exits.web3, self._exits.deployment.block
        blocks = range(first, read_block(web3).number)
        return first + bisect_left(blocks, time_s, key=lambda at: read_block(web3, hex(at)).time_s)

    def _view(self, function: str, *arguments: Any, at: str = "latest") -> Any:
        return view(self._exits.web3, self._exits.deployment.vault, function, *arguments, at=at)
