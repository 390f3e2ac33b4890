"""Mistakes with stakes, rewards and who reports deposits."""

from collections import Counter
from contextlib import AbstractContextManager

from outcry.exchange.money.fees import Fees
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.types.genesis import PPM
from outcry.features.staking.rules.rewards import YEAR_MS, Rewards
from outcry.features.staking.rules.stakes import Staking
from tests.mutants.registry import Mutant, patched
from tests.mutants.treasury import Treasury


def forget_what_is_unbonding() -> AbstractContextManager[None]:
    punish = Staking._punish

    def punish_bonded(self, verdict):
        registrant = self.registry.get(verdict.operator)
        if registrant is not None and not registrant.account.bonded:
            return
        punish(self, verdict)

    return patched((Staking, "_punish", punish_bonded))


def burn_what_is_slashed() -> AbstractContextManager[None]:
    punish = Staking._punish

    def punish_and_burn(self, verdict):
        wallet = self.rewards.reserve.wallets[self.token]
        before = wallet.free
        punish(self, verdict)
        wallet.free = before

    return patched((Staking, "_punish", punish_and_burn))


def release_at_once() -> AbstractContextManager[None]:
    end = Staking.end

    def end_and_release(self, registrant, reason):
        end(self, registrant, reason)
        if registrant.is_listed:
            self._release(registrant)

    return patched((Staking, "end", end_and_release))


def release_an_epoch_early() -> AbstractContextManager[None]:
    age = Staking._age

    def age_faster(self, registrant, is_member, *rollups):
        age(self, registrant, is_member, *rollups)
        if registrant.release_epoch is not None and registrant.release_epoch == self.epoch + 1:
            self._release(registrant)

    return patched((Staking, "_age", age_faster))


def _splitting(split):
    return patched((Rewards, "_split", split))


def pay_by_stake() -> AbstractContextManager[None]:
    split = Rewards._split

    def by_stake(self, payer, token, units, weights, source):
        staked = [
            type(item)(item.operator, account.bonded)
            for item in weights
            if (account := self._context.accounts.get(item.operator)) is not None
        ]
        return split(self, payer, token, units, staked, source)

    return _splitting(by_stake)


def lose_what_is_left() -> AbstractContextManager[None]:
    """What the parts leave over is taken from the payer all the same."""
    split = Rewards._split

    def whole(self, payer, token, units, weights, source):
        paid = split(self, payer, token, units, weights, source)
        if paid:
            payer.wallets[token].free -= units - paid
        return paid

    return _splitting(whole)


def emit_without_a_reserve() -> AbstractContextManager[None]:
    def pay(self, weights, time_ms):
        token, since = self._genesis.token, self.since_ms
        elapsed = 0 if since is None else time_ms - since
        self.since_ms = time_ms
        supply = self._context.supply[token] - self.reserve.wallets[token].free
        due = supply * self._genesis.inflation_ppm * elapsed // (YEAR_MS * PPM)
        emitted = self._split(self.reserve, token, due, weights, "emission")
        fees = [
            self._split(self.pool, number, wallet.free, weights, "fees")
            for number, wallet in enumerate(self.pool.wallets)
        ]
        return emitted, fees

    return patched((Rewards, "pay", pay))


def emit_since_the_beginning() -> AbstractContextManager[None]:
    pay = Rewards.pay

    def pay_again(self, weights, time_ms):
        since = self.since_ms
        paid = pay(self, weights, time_ms)
        self.since_ms = since
        return paid

    return patched((Rewards, "pay", pay_again))


def share_each_blocks_fees() -> AbstractContextManager[None]:
    """Each block's fees are shared and rounded by themselves."""

    def shares(self, token):
        seen = self.__dict__.setdefault("seen", Counter())
        units = self.context.engine.collected[token]
        new, seen[token] = units - seen[token], units
        return self._to_pool[token] + new * self.validators_ppm // PPM, 0

    return patched((Fees, "_shares", shares))


def keep_reports_by_place() -> AbstractContextManager[None]:
    def begin_epoch(self, epoch):
        holders, powers = epoch.holders, epoch.powers
        missing = len(holders) - len(self._reported)
        self._reported = [*self._reported, *([] for _ in range(missing))][: len(holders)]
        self._rollups = [*self._rollups, *([0] * missing)][: len(holders)]
        self._holders, self._powers = list(holders), tuple(powers)
        self._power_total = sum(powers)

    return patched((Inbox, "begin_epoch", begin_epoch))


def _mutant(name: str, mistake: str, plant, check: str) -> Mutant:
    return Mutant(name, mistake, "own", plant, Treasury(), check)


MUTANTS = [
    _mutant(
        "unbonding-not-slashed",
        "Who is leaving cannot be slashed any more.",
        forget_what_is_unbonding,
        "slashes",
    ),
    _mutant(
        "slashed-units-lost",
        "What is slashed goes nowhere.",
        burn_what_is_slashed,
        "books",
    ),
    _mutant(
        "stake-free-while-in-the-set",
        "A stake is free as soon as its operator says that it leaves.",
        release_at_once,
        "unbonding",
    ),
    _mutant(
        "unbonding-too-short",
        "A stake is free one epoch early.",
        release_an_epoch_early,
        "unbonding",
    ),
    _mutant(
        "rewards-by-stake",
        "Rewards go by stake, whatever somebody did for them.",
        pay_by_stake,
        "rewards",
    ),
    _mutant(
        "rewards-remainder-lost",
        "What rounding leaves of a payment is taken from the reserve, and nobody gets it.",
        lose_what_is_left,
        "books",
    ),
    _mutant(
        "emission-without-reserve",
        "More is emitted than the reserve holds.",
        emit_without_a_reserve,
        "books",
    ),
    _mutant(
        "emission-since-the-beginning",
        "Each epoch emits for all the time since the first one.",
        emit_since_the_beginning,
        "emission",
    ),
    _mutant(
        "fee-share-per-block",
        "The validators' share of the fees is rounded in every block by itself.",
        share_each_blocks_fees,
        "fee-share",
    ),
    _mutant(
        "reports-kept-by-place",
        "What a place reported counts on when somebody else has it.",
        keep_reports_by_place,
        "reporters",
    ),
]
