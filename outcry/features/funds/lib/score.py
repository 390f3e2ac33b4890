"""The privacy score of a provider's next step: the owners that the best known attack leaves.

    scorer.catch_up(log.entries, {movement.entry for movement in wallet.history})
    score = scorer.redemption(fund, shares, now_ms)
    score.owners, score.advice

A wallet knows which of an observer's clues are true, and counts the owners that all these fit.
They are listed below. web/protocol/src/funds/score.ts must give the same results.

    purchase     those who have shielded enough of both tokens, and no earlier than the wallet;
                 if it shielded about the cost, or within the hour, only those who did so too
    ticket       its level, less the part of earlier buyers who have revealed themselves
    redemption   the owners of its batch or purchase; after an hour, the buyers of its size since,
                 if they are more. For several purchases, the owners that all have in common
    withdrawal   the owners of that redemption or purchase; for a part, and later, those buyers

An owner who gets a withdrawal has revealed itself. Subaccounts count as their owner, and the
treasury does not count. The wallet asks the node for both, without a proof.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final, NamedTuple

from outcry.features.funds.lib.score_trail import FundTrail
from outcry.features.funds.lib.score_trail import Outflow as Outflow
from outcry.features.funds.types.terms import LEVELS
from outcry.features.notes.lib.clues import AT_ONCE_MS, equal_to, similar_to, withdrawal_in
from outcry.primitives.notes.entries import FundTrade, PoolEntry, Shielding, decode_entry

READ_ENTRIES_MAX: Final = 2_000  # in memory at once


class Remedy(StrEnum):
    """A way to raise a privacy score."""

    NEW_ACCOUNT = "new_account"
    SHIELD_MORE = "shield_more"
    ONE_PURCHASE = "one_purchase"
    PART = "part"
    WAIT = "wait"
    QUEUE = "queue"
    LEVEL = "level"
    MORE_BUYERS = "more_buyers"


ADVICE: Final = {
    Remedy.NEW_ACCOUNT: "withdraw to a new account",
    Remedy.SHIELD_MORE: "shield clearly more of both tokens than the shares cost",
    Remedy.ONE_PURCHASE: "redeem no more shares at once than you bought at once",
    Remedy.PART: "withdraw a clearly smaller, round amount, and leave the rest",
    Remedy.WAIT: "wait some hours, better days",
    Remedy.QUEUE: "join a queue, or wait until more owners have shielded both tokens",
    Remedy.LEVEL: "choose a higher level",
    Remedy.MORE_BUYERS: "wait until more owners have bought this size",
}


@dataclass(frozen=True, slots=True)
class PrivacyScore:
    """The number of `owners` among which a step hides, with your own, and what would raise it."""

    owners: int
    remedies: tuple[Remedy, ...]

    @property
    def advice(self) -> list[str]:
        """The remedies in words."""
        return [ADVICE[remedy] for remedy in self.remedies]


@dataclass(frozen=True, slots=True)
class _Crowd:
    """The anonymity set of a step of that time: `named` and `unnamed` others, `most` in all."""

    time_ms: int
    named: frozenset[bytes]
    unnamed: int
    most: int
    remedies: frozenset[Remedy] = frozenset()

    def advising(self, *remedies: Remedy) -> "_Crowd":
        return replace(self, remedies=frozenset(remedies))


class _Lot(NamedTuple):
    """Shares that the wallet has bought at once."""

    fund: int
    shares: int
    crowd: _Crowd


@dataclass(slots=True)
class _Payout:
    """Public units on the wallet's blank: change, or the proceeds of a `lot`."""

    time_ms: int
    units: int
    crowd: _Crowd
    lot: _Lot | None
    withdrawn: int = 0


class Scorer:
    """The scores of one wallet, after the log's first `entries`. It asks no node."""

    def __init__(self, trail: FundTrail | None = None) -> None:
        self.trail = trail or FundTrail()
        self.entries = 0
        self._own: set[bytes] = set()
        self._shielded_ms: dict[int, int] = {}
        self._shares: defaultdict[int, int] = defaultdict(int)
        self._purchases: defaultdict[int, list[tuple[int, int, _Crowd | None]]] = defaultdict(list)
        self._payouts: defaultdict[int, list[_Payout]] = defaultdict(list)
        self._recipients: dict[bytes, _Crowd] = {}

    # ---- reading ------------------------------------------------------------------------------

    def catch_up(self, wires: Sequence[bytes], own: Container[int]) -> None:
        """Read the new entries of a log, in which those with the numbers `own` are the wallet's."""
        while page := wires[self.entries : self.entries + READ_ENTRIES_MAX]:
            for entry in map(decode_entry, page):
                if self.entries in own:
                    self.remember(entry)
                self.trail.read(entry)
                self.entries += 1

    def remember(self, entry: PoolEntry) -> None:
        """Note one of the wallet's own entries, before the trail reads it."""
        if isinstance(entry, Shielding):
            self._own.add(self.trail.owners.of(entry.account))
            self._shielded_ms[entry.token] = entry.time_ms
            if entry.token in self.trail.pairs:
                self._acquire(entry.token, entry.units, entry.time_ms, None)
        elif isinstance(entry, FundTrade) and entry.proceeds:
            self._remember_trade(entry)
        elif (made := withdrawal_in(entry)) and self._payouts[made.token]:
            outflow, recipient = Outflow(made.token, made.out, made.fee), made.recipient
            self._recipients[recipient] = self._withdrawers(outflow, recipient, made.time_ms)
            for payout in self._payouts[made.token]:
                payout.withdrawn += made.out

    def _remember_trade(self, entry: FundTrade) -> None:
        fund, now_ms, lot = entry.fund, entry.time_ms, None
        if entry.token == fund:
            crowd = self._redeemers(fund, entry.out, now_ms)
            lot = max(self._lots(fund), key=lambda each: each.shares, default=None)
            self._shares[fund] -= entry.out
            if self._shares[fund] <= 0:
                self._purchases[fund].clear()
        else:
            crowd = self._buyers(self.trail.outflows(entry), now_ms)
            self._acquire(*entry.proceeds[-1], now_ms, crowd.advising())
        for token, units in entry.proceeds[:2]:
            self._payouts[token].append(_Payout(now_ms, units, crowd.advising(), lot))

    def _acquire(self, fund: int, shares: int, time_ms: int, crowd: _Crowd | None) -> None:
        self._shares[fund] += shares
        self._purchases[fund].append((shares, time_ms, crowd))

    def _lots(self, fund: int) -> Iterator[_Lot]:
        """The purchases since the wallet last had no shares. A ticket's crowd is its batch."""
        for shares, time_ms, crowd in self._purchases[fund]:
            batch = (one.owner for one in self.trail.bought[fund, shares] if one.time_ms == time_ms)
            yield _Lot(fund, shares, crowd or self._crowd(time_ms, batch))

    # ---- scores -------------------------------------------------------------------------------

    def purchase(self, outflows: Sequence[Outflow], now_ms: int) -> PrivacyScore:
        """The score of buying from notes, with an outflow of each of the fund's tokens."""
        return self._score(self._buyers(outflows, now_ms), Remedy.QUEUE)

    def ticket(self, fund: int, shares: int, level: int) -> PrivacyScore:
        """The score of a ticket's shares, if its batch reveals as many owners as earlier ones."""
        trail = self.trail
        earlier = [trail.is_revealed(who, when) for when, who in trail.bought[fund, shares] if who]
        others = (level - 1) * earlier.count(False) // len(earlier) if earlier else level - 1
        return PrivacyScore(1 + others, (Remedy.LEVEL,) if level < max(LEVELS) else ())

    def redemption(self, fund: int, shares: int, now_ms: int) -> PrivacyScore:
        """The score of redeeming some of the wallet's shares."""
        return self._score(self._redeemers(fund, shares, now_ms), Remedy.MORE_BUYERS)

    def withdrawal(self, outflow: Outflow, recipient: bytes, now_ms: int) -> PrivacyScore | None:
        """The score of a withdrawal; None if no fund has paid this token to the wallet."""
        if not self._payouts[outflow.token]:
            return None
        return self._score(self._withdrawers(outflow, recipient, now_ms), Remedy.MORE_BUYERS)

    def _score(self, crowd: _Crowd, if_small: Remedy) -> PrivacyScore:
        owners = self._size(crowd)
        remedies = crowd.remedies or ({if_small} if owners < min(LEVELS) else set())
        return PrivacyScore(owners, tuple(remedy for remedy in Remedy if remedy in remedies))

    # ---- anonymity sets -----------------------------------------------------------------------

    def _buyers(self, outflows: Sequence[Outflow], now_ms: int) -> _Crowd:
        """Those who could pay; if the money may be a fund's payout, no more than it hides among."""
        paid = (crowd for outflow in outflows for crowd in self._payees(outflow, now_ms))
        crowds = [crowd.advising(*crowd.remedies - {Remedy.PART}) for crowd in paid]
        return min([self._shielders(outflows, now_ms), *crowds], key=self._size)

    def _shielders(self, outflows: Sequence[Outflow], now_ms: int) -> _Crowd:
        """Those who have shielded enough, no earlier than the wallet, and fit each true clue.

        If others have paid the wallet, it cannot know which clues are true, and follows them all.
        """
        trail, remedies = self.trail, []
        able = {one for one in trail.tokens[outflows[0].token].left if trail.can_pay(one, outflows)}
        suspects, is_paid = able, able.isdisjoint(self._own)
        for token, out, fee in outflows:
            if (age_ms := now_ms - self._shielded_ms.get(token, now_ms)) > AT_ONCE_MS:
                suspects = suspects & trail.tokens[token].recent(now_ms, age_ms)
            for remedy, fitting in (
                (Remedy.SHIELD_MORE, trail.tokens[token].had(equal_to(out, fee), now_ms)),
                (Remedy.SHIELD_MORE, trail.tokens[token].had(similar_to(out, fee), now_ms)),
                (Remedy.WAIT, trail.tokens[token].recent(now_ms)),
            ):
                if fitting & self._own or (is_paid and fitting & suspects):
                    suspects = suspects & fitting
                    remedies.append(remedy)
        return replace(self._crowd(now_ms, suspects), most=len(suspects)).advising(*remedies)

    def _redeemers(self, fund: int, shares: int, now_ms: int) -> _Crowd:
        lots = list(self._lots(fund))
        if all(lot.shares < shares for lot in lots):
            crowds = [lot.crowd for lot in lots] or [self._crowd(now_ms, ())]
            return _common(crowds).advising(Remedy.ONE_PURCHASE)
        return min((self._holders(lot, len(lots), now_ms) for lot in lots), key=self._size)

    def _holders(self, lot: _Lot, own_lots: int, now_ms: int) -> _Crowd:
        if now_ms - lot.crowd.time_ms <= AT_ONCE_MS:
            return lot.crowd.advising(Remedy.WAIT)
        trail, size = self.trail, (lot.fund, lot.shares)
        held = len(trail.bought[size]) - trail.redeemed[size]
        most = min(held, trail.supply[lot.fund] // lot.shares) // own_lots
        return max(lot.crowd, self._later_buyers(lot, now_ms, most), key=self._size)

    def _later_buyers(self, lot: _Lot, now_ms: int, most: int) -> _Crowd:
        """The buyers of a lot's size since it; from notes, at most all who shielded both tokens."""
        trail, since_ms = self.trail, lot.crowd.time_ms
        bought = [one for one in trail.bought[lot.fund, lot.shares] if one.time_ms >= since_ms]
        hidden = (who for when, who in bought if who and not trail.is_revealed(who, when))
        from_notes = sum(not who and when > since_ms for when, who in bought)
        base, quote = (trail.tokens[token].left.keys() for token in trail.pairs[lot.fund])
        named = self._others(hidden)
        return _Crowd(now_ms, named, min(from_notes, len(self._others(base & quote) - named)), most)

    def _withdrawers(self, outflow: Outflow, recipient: bytes, now_ms: int) -> _Crowd:
        if self.trail.owners.of(recipient) in self._own:
            return self._crowd(now_ms, ()).advising(Remedy.NEW_ACCOUNT)
        crowds = list(self._payees(outflow, now_ms))
        if not crowds or any(self.trail.can_pay(owner, [outflow]) for owner in self._own):
            shielders = self._shielders([outflow], now_ms)
            remedies = (one if one is Remedy.WAIT else Remedy.PART for one in shielders.remedies)
            crowds.append(shielders.advising(*remedies))
        crowd = min(crowds, key=self._size)
        if earlier := self._recipients.get(recipient):
            return _common([crowd, earlier]).advising(Remedy.NEW_ACCOUNT, *crowd.remedies)
        return crowd

    def _payees(self, outflow: Outflow, now_ms: int) -> Iterator[_Crowd]:
        """For each payout that an outflow may spend, the owners among which it would hide."""
        token, out, fee = outflow
        proceeds, payouts = self.trail.proceeds[token], self._payouts[token]
        redemptions = sum(payout.lot is not None for payout in payouts)
        for payout in payouts:
            remedies = [Remedy.WAIT] if now_ms - payout.time_ms <= AT_ONCE_MS else []
            if any(payout.units in similar_to(out + more, fee) for more in (0, payout.withdrawn)):
                remedies.append(Remedy.PART)
            if remedies:
                yield payout.crowd.advising(*remedies)
            elif payout.lot:
                most = (len(proceeds) - bisect_left(proceeds, out)) // redemptions
                yield max(
                    payout.crowd, self._later_buyers(payout.lot, now_ms, most), key=self._size
                )

    def _others(self, owners: Iterable[bytes | None]) -> frozenset[bytes]:
        return frozenset(filter(None, owners)) - self._own - {self.trail.owners.treasury}

    def _crowd(self, time_ms: int, owners: Iterable[bytes | None]) -> _Crowd:
        named = self._others(owners)
        return _Crowd(time_ms, named, 0, 1 + len(named))

    def _size(self, crowd: _Crowd) -> int:
        """The owners in a crowd, without those who have revealed themselves since its time."""
        if any(self.trail.is_revealed(owner, crowd.time_ms) for owner in self._own):
            return 1
        hidden = sum(not self.trail.is_revealed(owner, crowd.time_ms) for owner in crowd.named)
        return max(1, min(crowd.most, 1 + hidden + crowd.unnamed))


def _common(crowds: Sequence[_Crowd]) -> _Crowd:
    """The crowd of steps that are known to have one owner."""
    named = frozenset.intersection(*(crowd.named for crowd in crowds))
    return _Crowd(min(one.time_ms for one in crowds), named, 0, min(one.most for one in crowds))
