"""Mistakes with stakes, rewards and who reports deposits."""

from collections import Counter
from contextlib import AbstractContextManager

from outcry.exchange.money.fees import Fees
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.types.genesis import PPM
from outcry.features.staking.rules.checks import Checks, Merit
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.rules.rewards import EMISSION, YEAR_MS, Rewards
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.election.scores import SCORE_ONE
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


def pay_by_stake() -> AbstractContextManager[None]:
    return patched((Checks, "merit", lambda _checks, _operator: Merit(SCORE_ONE, SCORE_ONE)))


def lose_what_is_left() -> AbstractContextManager[None]:
    """What nobody has earned is taken from the reserve all the same."""
    close = Payouts._close

    def close_whole(self, epoch):
        emitted, fees = close(self, epoch)
        offered = sum(one.units for one in self.period.incomes if one.source == EMISSION)
        self._rewards.reserve.wallets[self._staking.token].free -= offered - emitted
        return emitted, fees

    return patched((Payouts, "_close", close_whole))


def emit_without_a_reserve() -> AbstractContextManager[None]:
    def emit(self, time_ms):
        token, elapsed = self._genesis.token, time_ms - self.since_ms
        self.since_ms = time_ms
        supply = self._context.supply[token] - self.reserve.wallets[token].free
        return supply * self._genesis.inflation_ppm * elapsed // (YEAR_MS * PPM)

    return patched((Rewards, "emit", emit))


def emit_since_the_beginning() -> AbstractContextManager[None]:
    emit = Rewards.emit

    def emit_again(self, time_ms):
        since = self.since_ms
        units = emit(self, time_ms)
        self.since_ms = since
        return units

    return patched((Rewards, "emit", emit_again))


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
        "Emission that was not earned is taken from the reserve, and nobody gets it.",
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
