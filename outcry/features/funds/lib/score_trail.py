"""The record of each provider of funds in the pool's public log, by owner.

It is the same for all wallets. web/protocol/src/funds/trail.ts must give the same results.
"""

from bisect import bisect_left, insort
from collections import defaultdict
from collections.abc import Awaitable, Callable, Sequence
from typing import Final, NamedTuple

from msgspec.structs import replace

from outcry.features.funds.types.queries import OWNERS, OWNERS_PAGE_ITEMS_MAX
from outcry.features.funds.types.responses import ShieldingOwners
from outcry.features.notes.lib.clues import TokenTrail, Withdrawal, similar_to, withdrawal_in
from outcry.primitives.notes.entries import FundOpening, FundTrade, PoolEntry, Shielding

OWNERS_ITEMS_MAX: Final = 1_000_000  # further subaccounts count as owners


class Outflow(NamedTuple):
    """The units of a token that a proof makes public: `out`, which includes its `fee`."""

    token: int
    out: int
    fee: int


class Acquisition(NamedTuple):
    """A purchase of shares by an `owner` in a batch, or for None from notes."""

    time_ms: int
    owner: bytes | None


class AccountOwners:
    """The owners of the `subaccounts` in the log, and the `treasury`, as a node tells them."""

    def __init__(self) -> None:
        self.subaccounts: dict[bytes, bytes] = {}
        self.treasury: bytes | None = None

    def of(self, account: bytes) -> bytes:
        """The main account of an account's owner."""
        return self.subaccounts.get(account, account)

    async def update(self, query: Callable[..., Awaitable[ShieldingOwners]]) -> None:
        """Fetch what is new with `Viewer.query`, after fetching entries and before reading them."""
        for offset in range(len(self.subaccounts), OWNERS_ITEMS_MAX, OWNERS_PAGE_ITEMS_MAX):
            page = await query(OWNERS, offset=offset)
            self.treasury = None if page.treasury is None else bytes.fromhex(page.treasury[2:])
            for account, owner in page.subaccounts[:OWNERS_PAGE_ITEMS_MAX]:
                self.subaccounts[bytes.fromhex(account[2:])] = bytes.fromhex(owner[2:])
            if len(page.subaccounts) < OWNERS_PAGE_ITEMS_MAX:
                return


class FundTrail:
    """An observer's record of the log so far.

    pairs      by fund, its two tokens
    supply     by fund, its shares
    bought     by fund and size
    redeemed   by fund and size, how often
    proceeds   by token, those of redemptions that were not withdrawn whole, ascending
    paid_ms    by owner, the time of the last withdrawal to it
    """

    def __init__(self) -> None:
        self.owners = AccountOwners()
        self.tokens: defaultdict[int, TokenTrail] = defaultdict(TokenTrail)
        self.pairs: dict[int, tuple[int, int]] = {}
        self.supply: defaultdict[int, int] = defaultdict(int)
        self.bought: defaultdict[tuple[int, int], list[Acquisition]] = defaultdict(list)
        self.redeemed: defaultdict[tuple[int, int], int] = defaultdict(int)
        self.proceeds: defaultdict[int, list[int]] = defaultdict(list)
        self.paid_ms: dict[bytes, int] = {}
        self._base = Outflow(0, 0, 0)

    def read(self, entry: PoolEntry) -> None:
        """Take in the log's next entry."""
        if isinstance(entry, FundOpening):
            self.pairs[entry.fund] = entry.base, entry.quote
        elif isinstance(entry, Shielding):
            owner = self.owners.of(entry.account)
            if entry.token in self.pairs:
                self._issue(entry.token, entry.units, Acquisition(entry.time_ms, owner))
            else:
                self.tokens[entry.token].shield(replace(entry, account=owner))
        elif isinstance(entry, FundTrade):
            self._trade(entry)
        elif withdrawal := withdrawal_in(entry):
            self._withdraw(withdrawal._replace(recipient=self.owners.of(withdrawal.recipient)))

    def outflows(self, second: FundTrade) -> list[Outflow]:
        """Both outflows of a purchase whose first entry was read last."""
        return [self._base, Outflow(second.token, second.out, second.fee)]

    def can_pay(self, owner: bytes, outflows: Sequence[Outflow]) -> bool:
        """Whether an owner has shielded enough, and has not plainly spent it."""
        return all(self.tokens[token].left.get(owner, 0) >= out for token, out, _ in outflows)

    def is_revealed(self, owner: bytes, since_ms: int) -> bool:
        """Whether an owner has got a withdrawal since then, which may show what its steps were."""
        return self.paid_ms.get(owner, -1) >= since_ms

    def _issue(self, fund: int, shares: int, acquisition: Acquisition) -> None:
        self.supply[fund] += shares
        self.bought[fund, shares].append(acquisition)

    def _trade(self, entry: FundTrade) -> None:
        if entry.token == entry.fund:
            self.supply[entry.fund] -= entry.out
            self.redeemed[entry.fund, entry.out] += 1
            for token, units in entry.proceeds:
                insort(self.proceeds[token], units)
        elif entry.proceeds:
            self._issue(*entry.proceeds[-1], Acquisition(entry.time_ms, None))
            self._charge(self.outflows(entry), entry.time_ms)
        else:
            self._base = Outflow(entry.token, entry.out, entry.fee)

    def _charge(self, outflows: Sequence[Outflow], now_ms: int) -> None:
        """Debit one owner that a purchase's amount or time points to: it now hides others less."""
        clues = [self.tokens[token].had(similar_to(*rest), now_ms) for token, *rest in outflows]
        clues += [self.tokens[token].recent(now_ms) for token, _, _ in outflows]
        suspects = (owner for clue in clues for owner in sorted(clue))
        if payer := next((owner for owner in suspects if self.can_pay(owner, outflows)), None):
            for token, out, _ in outflows:
                self.tokens[token].change(payer, -out, now_ms)

    def _withdraw(self, withdrawal: Withdrawal) -> None:
        self.paid_ms[withdrawal.recipient] = withdrawal.time_ms
        self.tokens[withdrawal.token].withdraw(withdrawal)
        proceeds = self.proceeds[withdrawal.token]
        place = bisect_left(proceeds, withdrawal.out)
        if place < len(proceeds) and proceeds[place] in similar_to(withdrawal.out, withdrawal.fee):
            del proceeds[place]
