"""Generators for ballots, checks and delegations, and the scores with which epochs begin."""

from outcry.exchange.types.actions import Action
from outcry.exchange.types.block import VerdictInput, VoterInput
from outcry.exchange.types.genesis import PPM
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.delegations import Delegations
from outcry.features.staking.types.ballots import SetBallot
from outcry.features.staking.types.checks import AnswerCheck
from outcry.features.staking.types.delegation import Delegate, SetCommission, Unbond
from outcry.primitives.election.scores import SCORE_ONE, SCORE_START, SHARE_FLOOR
from tests.all_features.actions import generates
from tests.all_features.scenario import OWNERS, XOM
from tests.all_features.values import Draw
from tests.exchange.staking.staking_world import STAKE_MIN


def scores_and_length(
    draw: Draw, verdicts: list[VerdictInput]
) -> tuple[list[VoterInput], list[bytes], int]:
    """The last epoch's voters with any qualities and scores, the jailed, and the next length."""
    inbox, shares = draw.exchange.inbox, (SHARE_FLOOR, SCORE_START, SCORE_ONE, SCORE_ONE)
    voters = [
        VoterInput(holder, power, draw.one(0, *shares), draw.one(*shares))
        for holder, power in zip(inbox.holders, inbox.powers, strict=True)
        if holder
    ]
    jailed = [one.operator for one in verdicts if one.jailed]
    length_ms = draw.one(1_000, 20_000, 20_000, 3_600_000)
    return voters, jailed, length_ms


def _operator(draw: Draw) -> bytes:
    """Usually the operator of a validator that stays."""
    staking = draw.exchange.staking
    staying = [one.operator for one in staking.registry.all() if not one.leaving] if staking else []
    return draw.choice(staying if staying and draw.chance(0.95) else OWNERS)


@generates(SetBallot, "staking", 1, "owner")
def _set_ballot(draw: Draw) -> Action:
    return SetBallot([_operator(draw) for _ in range(draw.one(1, 2, 5))])


@generates(SetCommission, "staking", 0.5, "owner")
def _set_commission(draw: Draw) -> Action:
    return SetCommission(draw.one(0, 50_000, 200_000, PPM))


@generates(AnswerCheck, "staking", 2, "owner")
def _answer_check(draw: Draw) -> Action:
    checks = draw.exchange.context.get(Checks)
    if checks is None or not checks.answers:
        return AnswerCheck(draw.account.address, bytes(32))
    operator, answer = draw.one(*checks.answers.items())
    if draw.chance(0.9):
        draw.account = draw.exchange.accounts.known(operator)
    return AnswerCheck(operator, answer if draw.chance(0.9) else bytes(32))


@generates(Delegate, "staking", 2)
def _delegate(draw: Draw) -> Action:
    return Delegate(_operator(draw), draw.one(STAKE_MIN // 10, 7 * STAKE_MIN, draw.units(XOM)))


@generates(Unbond, "staking", 1.5)
def _unbond(draw: Draw) -> Action:
    delegations = draw.exchange.context.get(Delegations)
    own = [] if delegations is None else delegations.of(draw.account)
    if not own or draw.chance(0.2):
        return Unbond(draw.account.address, draw.one(0, 1, STAKE_MIN))
    item = draw.choice(own)
    return Unbond(item.pool.operator, draw.one(0, 1, item.staked // 3, item.staked))
