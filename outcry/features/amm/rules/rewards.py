"""Rewards: a sponsor's deposit flows evenly to a pool's liquidity in range.

A sponsor cannot end a reward. Otherwise large ones could displace all others and be taken back at
once, and providers could not count on any. What has reached nobody returns at the end.
"""

from bisect import bisect_left, insort
from operator import attrgetter

from outcry.exchange.due import NEVER
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.events import NO_SOURCE
from outcry.features.amm.rules.claims import Reward
from outcry.features.amm.rules.custody import Custody
from outcry.features.amm.rules.deposits import check_size, size_of
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.types.actions import FundReward
from outcry.features.amm.types.errors import DepositTooSmall
from outcry.features.amm.types.events import RewardFunded
from outcry.features.amm.types.terms import DAY_MS, SPONSORS_MAX

_turn = attrgetter("until_ms", "pool.book.market")


class Rewards:
    """The rewards of all pools."""

    def __init__(self, custody: Custody) -> None:
        self._context, self._custody = custody.context, custody
        self._ending: list[Reward] = []  # the soonest first

    def fund(self, account: Account, pool: Pool, action: FundReward, source: bytes) -> None:
        """Begin a reward.

        From: an envelope of the account with the scopes TRANSFER and WITHDRAW.
        Effects: the smallest of too many rewards ends, for a fee; `PoolTransfer`, `RewardFunded`.
        Errors: `UnknownToken`, `DepositTooSmall`, `InsufficientFunds`; then nothing changed.
        """
        context, token, units = self._context, action.token, action.units
        context.check_token(token)
        check_size(context, (token, units))
        context.money.check_free(account, token, units, "the reward")
        fee = 0
        if len(pool.rewards) >= SPONSORS_MAX:
            smallest = self._smallest_rival(pool, token)
            least = (size_of(context, *smallest.holdings()) + 1) * context.size_units(token)
            if units < least:
                raise DepositTooSmall(
                    f"the pool has {SPONSORS_MAX} rewards; "
                    f"give {least} units of token {token} or more"
                )
            self.end(smallest)
            fee = self._custody.displacement_fee(least)
            units -= fee
        pool.accrue()
        until_ms = context.time_ms + action.days * DAY_MS
        self.insert(
            Reward(account, pool, pool.reward_counter(token), units, context.time_ms, until_ms)
        )
        self._custody.transfer(account, pool, token, -action.units, "reward_funding", source)
        self._custody.pay_displacement(pool, token, fee, source)
        context.engine.emit(
            RewardFunded(source, account.address, action.market, token, units, until_ms)
        )

    def _smallest_rival(self, pool: Pool, token: int) -> Reward:
        """The smallest reward that one in this token may displace. Errors: `DepositTooSmall`."""
        is_separate = self._custody.is_separate(token)
        rivals = [
            one for one in pool.rewards if not is_separate or pool.tokens[one.counter] == token
        ]
        if not rivals:
            raise DepositTooSmall(
                f"the pool has {SPONSORS_MAX} rewards in other tokens; "
                "give a token of the genesis, or wait until one of them ends"
            )
        return min(rivals, key=lambda one: size_of(self._context, *one.holdings()))

    def insert(self, reward: Reward) -> None:
        """Keep a reward that is paid for."""
        reward.pool.rewards.append(reward)
        insort(self._ending, reward, key=_turn)
        self._custody.add(reward)

    def due_ms(self) -> int:
        """When the next one ends."""
        return self._ending[0].until_ms if self._ending else NEVER

    def end_due(self) -> None:
        """End those whose time is over."""
        while self.due_ms() <= self._context.time_ms:
            self.end(self._ending[0])

    def end(self, reward: Reward) -> None:
        """Give the sponsor what is unspent. Effects: `PoolTransfer`."""
        pool, ending = reward.pool, self._ending
        pool.accrue()
        pool.rewards.remove(reward)
        del ending[ending.index(reward, bisect_left(ending, _turn(reward), key=_turn))]
        self._custody.remove(reward)
        self._custody.transfer(
            reward.account, pool, reward.token, reward.unspent(), "reward_funding", NO_SOURCE
        )
