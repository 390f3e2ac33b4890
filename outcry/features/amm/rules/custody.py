"""The money of all pools, and each account's part of it for rollup blocks.

All of it is in the wallets of one account. A swap touches no provider: it only widens the interval
of pool ticks that were visited, and a rollup block values the positions that meet it. What rounding
leaves stays in the leaf of the pools' own account, so all leaves add up exactly.

The values are a cache and no part of the state: after a restart all count as changed.
"""

from collections import Counter
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.amm.rules.claims import Position, Reward
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.types.events import PoolTransfer
from outcry.features.amm.types.terms import DISPLACEMENT_PPM, pools_address
from outcry.primitives.liquidity.arithmetic import PPM

CLAIM_WORK: Final = 2  # for valuing a position or a reward, beside a unit for each counter


class Custody:
    """The pools' `account`, and the claims of other accounts on it."""

    def __init__(self, context: ExchangeContext) -> None:
        self.context = context
        self.account = context.accounts.open(pools_address(context.network))
        self._claims: dict[Account, list[Position | Reward]] = {}
        self._cover: dict[Account, Counter[int]] = {}  # free and set aside, by token
        self._values: dict[Account, dict[int, int]] = {}
        self._total: Counter[int] = Counter()  # of those values
        self._valued_ms = -1
        self._rewarded: Counter[Pool] = Counter()
        self._visited: dict[Pool, tuple[int, int]] = {}
        self._stale: set[Account] = set()
        self._unpublished: set[Account] = set()

    def transfer(
        self,
        account: Account,
        pool: Pool,
        token: int,
        units: int,
        reason: str,
        source: bytes,
        position: int = 0,
    ) -> None:
        """Pay an account, or below 0 take its free units. Effects: `PoolTransfer` unless 0."""
        self._stale.add(account)
        if units:
            payer, payee = (self.account, account) if units > 0 else (account, self.account)
            self.context.money.pay(payer, payee, token, abs(units))
            self.context.engine.emit(
                PoolTransfer(
                    source, account.address, pool.book.market, position, token, units, reason
                )
            )

    def is_separate(self, token: int) -> bool:
        """Whether deposits of a token may displace only deposits of the same token.

        A later token's size is fixed at its admission, but it may lose its value, or its issuer may
        mint it.
        """
        return token in self.context.later_tokens

    def displacement_fee(self, displaced: int) -> int:
        """The units that go from a sponsor's deposit to the network if it displaces so many."""
        return displaced * DISPLACEMENT_PPM // PPM

    def pay_displacement(self, pool: Pool, token: int, fee: int, source: bytes) -> None:
        """Pay that fee out of a deposit that the pools have received. Effects: `PoolTransfer`."""
        if fee:
            self.transfer(self.context.accounts.fees, pool, token, fee, "forfeit", source)

    # ---- claims -------------------------------------------------------------------------------

    def add(self, claim: Position | Reward) -> None:
        """Count a claim for its account."""
        self._claims.setdefault(claim.account, []).append(claim)
        self._stale.add(claim.account)
        if isinstance(claim, Reward):
            self._rewarded[claim.pool] += 1

    def remove(self, claim: Position | Reward) -> None:
        """Count a claim no more."""
        self._claims[claim.account].remove(claim)
        self._stale.add(claim.account)
        self.context.touched.add(claim.account)  # a restart must not forget its leaf
        if isinstance(claim, Reward):
            self.visit(claim.pool, claim.pool.curve.point.tick)
            self._rewarded[claim.pool] -= 1

    def add_cover(self, sponsor: Account, token: int, units: int) -> None:
        """Count more cover for a sponsor, or below 0 less."""
        self._cover.setdefault(sponsor, Counter())[token] += units
        self._stale.add(sponsor)

    def claims(self, account: Account) -> list[Position | Reward]:
        """An account's positions, and the rewards that it sponsors."""
        return list(self._claims.get(account, ()))

    def cover(self, sponsor: Account) -> Counter[int]:
        """A sponsor's cover by token, free and set aside."""
        return +self._cover.get(sponsor, Counter())

    def positions(self, account: Account) -> list[Position]:
        """An account's positions, the oldest first."""
        return [claim for claim in self._claims.get(account, ()) if isinstance(claim, Position)]

    def has_cover(self, sponsor: Account) -> bool:
        """Whether an account has any cover, free or set aside."""
        return any(self._cover.get(sponsor, Counter()).values())

    def holders(self) -> set[Account]:
        """The pools' own account, and all that have a claim or cover."""
        claimants = (account for account, claims in self._claims.items() if claims)
        return {self.account, *claimants, *filter(self.has_cover, self._cover)}

    # ---- values -------------------------------------------------------------------------------

    def visit(self, pool: Pool, tick: int) -> None:
        """Note that the positions between this pool tick and the pool's price have changed."""
        low, high = self._visited.get(pool, (tick, tick))
        now = pool.curve.point.tick
        self._visited[pool] = min(low, tick, now), max(high, tick, now)

    def revalued(self) -> set[Account]:
        """Bring all values up to date; the accounts whose leaves may have to change."""
        for pool in +self._rewarded if self._valued_ms != self.context.time_ms else ():
            self.visit(pool, pool.curve.point.tick)
            self._stale.update(reward.account for reward in pool.rewards)
        for pool, (low, high) in self._visited.items():
            positions = pool.positions.values()
            self._stale.update(
                one.account for one in positions if one.lower <= high and low < one.upper
            )
        for account in self._stale:
            self._total.subtract(self._values.get(account, {}))
            self._values[account] = self._value(account)
            self._total.update(self._values[account])
        self._unpublished.update(self._stale, [self.account])
        self._stale.clear()
        self._visited.clear()
        self._valued_ms = self.context.time_ms
        return self._unpublished

    def note_published(self) -> None:
        """A rollup block has all values."""
        self._unpublished = set()

    def holdings(self, account: Account) -> dict[int, int]:
        """An account's units by token; for the pools' own account, what it owes as negative."""
        if account is self.account:
            self.revalued()
            return {token: -units for token, units in self._total.items()}
        if self._stale or self._visited or self._valued_ms != self.context.time_ms:
            return self._value(account)
        return self._values.get(account, {})

    def count_valuation(self, account: Account) -> None:
        """Count the work of valuing an account's claims, whether or not the values are cached."""
        claims = self._claims.get(account, ())
        self.context.engine.meter.add(sum(CLAIM_WORK + len(one.pool.tokens) for one in claims))

    def _value(self, account: Account) -> dict[int, int]:
        found = dict(+self._cover[account]) if account in self._cover else {}
        for claim in self._claims.get(account, ()):
            for token, units in claim.holdings():
                if units:
                    found[token] = found.get(token, 0) + units
        return found

    def audit(self) -> None:
        """Raise `StateCorrupt` if a valuation is stale or the pools cannot pay all claims."""
        self.revalued()
        for account in {*self._claims, *self._cover}:
            if self._values[account] != self._value(account):
                raise StateCorrupt(f"the pools have not revalued account {account.index}")
        for token, units in self._total.items():
            if units > self.account.wallets.free(token):
                raise StateCorrupt(f"the pools owe {units} units of token {token}, and have fewer")
