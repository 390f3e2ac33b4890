"""Linking a withdrawal to accounts by the shielded pool's public log: the best attack we know.

    trail = Trail()
    for entry in entries:
        trail.read(entry)
    trail.able(withdrawal)     # the accounts that have shielded enough, and not taken it out
    trail.clues(withdrawal)    # accounts to which something points, the most telling first

Wallets warn by it (`features.notes.lib.habits`), and `outcry devnet linking` measures it.
"""

from bisect import bisect_left, insort
from collections import defaultdict, deque
from collections.abc import Iterator
from enum import IntEnum
from itertools import combinations, islice
from typing import Final, NamedTuple

from outcry.primitives.notes.entries import NO_RECIPIENT, PoolEntry, Shielding, Spending

AT_ONCE_MS: Final = 3_600_000  # what is further apart is not connected by its time
EQUAL_FEES_MAX: Final = 4  # an amount that lacks more fees is not the same
SIMILAR_PERCENT_MAX: Final = 1  # an amount that lacks more is not similar
RELATED_WITHDRAWALS_MAX: Final = 8  # of one hour or one recipient; earlier ones give no own clue
BURST_PARTS_MAX: Final = 4  # an amount that leaves in more parts is not put together
MATCHES_TRIED_MAX: Final = 64  # if more shieldings are equal to a withdrawal, nobody is struck off


class Withdrawal(NamedTuple):
    """A withdrawal of `out` units from the pool, of which `recipient` got all but the `fee`."""

    time_ms: int
    token: int
    out: int
    fee: int
    recipient: bytes


class Sign(IntEnum):
    """A reason to link an account to a withdrawal, the most telling first."""

    RECIPIENT = 0  # it gets the withdrawal
    EQUAL = 1  # it shielded this amount, or has this much left
    SUM = 2  # ... the amount of all withdrawals to the recipient
    BURST = 3  # ... the amount of this withdrawal and some others of the last hour
    EARLIER = 4  # it fits an earlier withdrawal to the recipient
    RECENT = 5  # it shielded in the last hour
    SIMILAR = 6  # it shielded a little more than this amount


class Clue(NamedTuple):
    """A clue to a withdrawal's owner: the `accounts` that bear a `sign`."""

    sign: Sign
    accounts: frozenset[bytes]


def withdrawal_in(entry: PoolEntry) -> Withdrawal | None:
    """None for all other entries."""
    if not isinstance(entry, Spending) or entry.recipient == NO_RECIPIENT:
        return None
    return Withdrawal(entry.time_ms, entry.token, entry.out, entry.fee, entry.recipient)


def equal_to(out: int, fee: int) -> range:
    """The amounts of which `out` may be all that fees have left."""
    return range(out, out + EQUAL_FEES_MAX * fee + 1)


def similar_to(out: int, fee: int) -> range:
    """The amounts that are equal to `out`, or a little more."""
    return range(out, equal_to(out, fee).stop + out * SIMILAR_PERCENT_MAX // 100)


class _Amount(NamedTuple):
    units: int
    time_ms: int
    account: bytes


class TokenTrail:
    """What is public of one token. `left` is what each account has not visibly taken out."""

    def __init__(self) -> None:
        self.left: dict[bytes, int] = {}
        self.latest: deque[Withdrawal] = deque(maxlen=RELATED_WITHDRAWALS_MAX)
        self._shieldings: list[Shielding] = []
        self._shelves: defaultdict[int, list[_Amount]] = defaultdict(list)

    def shield(self, entry: Shielding) -> None:
        """Credit a shielding to its account."""
        self._shieldings.append(entry)
        if entry.account in self.left:
            self._remember(_Amount(entry.units, entry.time_ms, entry.account))
        self.change(entry.account, entry.units, entry.time_ms)

    def withdraw(self, withdrawal: Withdrawal) -> None:
        """If it is plain whose it is, that account hides others less from now on."""
        self.latest.append(withdrawal)
        if (account := self._evident_owner(withdrawal)) is not None:
            self.change(account, -withdrawal.out, withdrawal.time_ms)

    def had(self, amounts: range, until_ms: int) -> frozenset[bytes]:
        """Who had shielded one of these amounts by then, or had it left."""
        return frozenset(each.account for each in self._among(amounts) if each.time_ms <= until_ms)

    def recent(self, until_ms: int, span_ms: int = AT_ONCE_MS) -> frozenset[bytes]:
        """Who shielded in the span before, by default an hour."""
        start, stop = (
            bisect_left(self._shieldings, time_ms, key=lambda entry: entry.time_ms)
            for time_ms in (until_ms - span_ms, until_ms + 1)
        )
        return frozenset(entry.account for entry in self._shieldings[start:stop])

    def _evident_owner(self, withdrawal: Withdrawal) -> bytes | None:
        if self.left.get(withdrawal.recipient, 0) >= withdrawal.out:
            return withdrawal.recipient
        equal = self._among(equal_to(withdrawal.out, withdrawal.fee))
        matches = list(islice(equal, MATCHES_TRIED_MAX + 1))
        able = {each.account for each in matches if self.left[each.account] >= withdrawal.out}
        return able.pop() if len(able) == 1 and len(matches) <= MATCHES_TRIED_MAX else None

    def change(self, account: bytes, units: int, time_ms: int) -> None:
        """Add to what an account has left, or below 0 take from it."""
        self.left[account] = self.left.get(account, 0) + units
        self._remember(_Amount(self.left[account], time_ms, account))

    def _remember(self, amount: _Amount) -> None:
        """Amounts of one length share a sorted shelf, so that few move to make room."""
        insort(self._shelves[amount.units.bit_length()], amount)

    def _among(self, amounts: range) -> Iterator[_Amount]:
        for bits in range(amounts.start.bit_length(), amounts.stop.bit_length() + 1):
            cache = self._shelves[bits]
            start, stop = bisect_left(cache, (amounts.start,)), bisect_left(cache, (amounts.stop,))
            yield from map(cache.__getitem__, range(start, stop))


class Trail:
    """An observer's record of all that the pool's log has shown so far."""

    def __init__(self) -> None:
        self._tokens: defaultdict[int, TokenTrail] = defaultdict(TokenTrail)
        self._received: defaultdict[bytes, list[Withdrawal]] = defaultdict(list)

    def read(self, entry: PoolEntry) -> None:
        """Take in the log's next entry."""
        if isinstance(entry, Shielding):
            self._tokens[entry.token].shield(entry)
        elif withdrawal := withdrawal_in(entry):
            self._tokens[withdrawal.token].withdraw(withdrawal)
            self._received[withdrawal.recipient].append(withdrawal)

    def able(self, withdrawal: Withdrawal) -> frozenset[bytes]:
        """The accounts whose own money would do; if there is none, all that shielded the token."""
        left = self._tokens[withdrawal.token].left
        enough = frozenset(account for account, units in left.items() if units >= withdrawal.out)
        return enough or frozenset(left)

    def clues(self, withdrawal: Withdrawal) -> list[Clue]:
        """For a withdrawal that comes after all entries so far. Any may be a coincidence."""
        token, (now_ms, _, out, fee, recipient) = self._tokens[withdrawal.token], withdrawal
        has_shielded = any(recipient in each.left for each in self._tokens.values())
        found = [
            Clue(Sign.RECIPIENT, frozenset([recipient] if has_shielded else [])),
            Clue(Sign.EQUAL, token.had(equal_to(out, fee), now_ms)),
            Clue(Sign.BURST, self._in_burst(withdrawal)),
            Clue(Sign.RECENT, token.recent(now_ms)),
            Clue(Sign.SIMILAR, token.had(similar_to(out, fee), now_ms)),
            *self._by_recipient(withdrawal),
        ]
        return sorted((clue for clue in found if clue.accounts), key=lambda clue: clue.sign)

    def _in_burst(self, last: Withdrawal) -> frozenset[bytes]:
        token = self._tokens[last.token]
        near = [each.out for each in token.latest if last.time_ms - each.time_ms <= AT_ONCE_MS]
        others = (
            parts for count in range(1, BURST_PARTS_MAX) for parts in combinations(near, count)
        )
        sums = {last.out + sum(parts) for parts in others}
        return frozenset().union(
            *(token.had(equal_to(out, last.fee), last.time_ms) for out in sums)
        )

    def _by_recipient(self, last: Withdrawal) -> Iterator[Clue]:
        """Withdrawals to one account are taken for one owner's."""
        earlier = self._received.get(last.recipient, [])
        if before := sum(each.out for each in earlier if each.token == last.token):
            token, total = self._tokens[last.token], before + last.out
            yield Clue(Sign.SUM, token.had(equal_to(total, last.fee), last.time_ms))
        for each in earlier[-RELATED_WITHDRAWALS_MAX:]:
            token = self._tokens[each.token]
            yield Clue(Sign.EARLIER, token.had(equal_to(each.out, each.fee), each.time_ms))
            yield Clue(Sign.EARLIER, token.recent(each.time_ms))
        for other in sorted({each.token for each in earlier} - {last.token}):
            yield Clue(Sign.EARLIER, frozenset(self._tokens[other].left))
