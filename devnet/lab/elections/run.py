"""One simulation, epoch by epoch, with each profile's answers to its checks."""

from collections import Counter
from collections.abc import Callable, Mapping
from random import Random

from outcry.consensus.participation import POWER_TOTAL
from outcry.devnet.lab.elections.population import Population, Profile, Settings
from outcry.devnet.lab.elections.report import Epoch, Report, make_report
from outcry.exchange import Exchange
from outcry.exchange.due import NEVER
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.checks import AnswerCheck

LAZY_CHANCE = 0.5  # that a lazy attester answers


def simulate(settings: Settings, progress: Callable[[int], None] = lambda _: None) -> Report:
    """Run all epochs after the one in which validators register; `progress` gets their count."""
    rng = Random(settings.seed)
    population = Population(settings, rng)
    chain, epochs = population.chain, list[Epoch]()
    chain.begin_epoch(population.votes())
    for done in range(1, settings.epochs + 1):
        before, stakes = chain.in_force, _by_profile(population, population.stakes)
        population.act()
        chain.run_block(chain.exchange.time_ms + settings.epoch_ms // 2)
        answers = _answer_checks(population, rng)
        chain.begin_epoch(population.votes())
        powers = {member.operator: member.power for member in chain.in_force.members}
        result = chain.exchange.context.the(Elections).adopted
        epochs.append(
            Epoch(
                day=done * settings.epoch_hours / 24,
                voters=len(powers),
                entered=sum(before.member(operator) is None for operator in powers),
                jailed=chain.exchange.context.the(Staking).statistics().jailed,
                largest=max(powers.values()) / POWER_TOTAL,
                idle=result.idle / max(1, result.weight),
                stake=stakes,
                power=_by_profile(population, powers),
                answers=_by_profile(population, answers),
                pay=_by_profile(population, chain.pay),
            )
        )
        progress(done)
    chain.exchange.audit()
    sizes = _by_profile(population, dict.fromkeys(population.stakes, 1))
    return make_report(settings, sizes, epochs)


def _answer_checks(population: Population, rng: Random) -> Counter[bytes]:
    """Run an epoch's rounds of checks up to their deadline, and count the answers that are sent."""
    chain, exchange = population.chain, population.chain.exchange
    checks, sent = exchange.context.the(Checks), Counter[bytes]()
    seen, late = set[bytes](), list[bytes]()

    def send(operator: bytes, answer: bytes) -> None:
        chain.send(operator, AnswerCheck(operator, answer))
        sent[operator] += 1

    exchange.hear_beacon(rng.randbytes(32))
    due_ms = 0
    while due_ms != NEVER:
        chain.run_block(due_ms)
        opened = [one for one in checks.open if one not in seen and not population.is_down(one)]
        seen.update(opened)
        for operator in opened:
            profile = population.profiles[operator]
            if profile is Profile.LATE:
                late.append(operator)
            elif profile is Profile.COPYING:
                others = (checks.answers[one] for one in opened if one != operator)
                send(operator, next(others, exchange.root))
            elif profile is Profile.SNAPSHOT:
                send(operator, _from_snapshot(exchange, operator))
            elif profile is not Profile.LAZY or rng.random() < LAZY_CHANCE:
                send(operator, checks.answers[operator])
        chain.run_block()
        due_ms = checks.due_ms()
    for operator in late:
        send(operator, checks.answers[operator])
    chain.run_block()
    return sent


def _from_snapshot(exchange: Exchange, operator: bytes) -> bytes:
    """The answer by the right formula, from the state just after the check's block.

    That block has changed no account, so only the history before it is missing.
    """
    checks, (_, history, _) = exchange.context.the(Checks), exchange.root_parts
    return checks.answer(checks.block_digest(history, ()), operator)


def _by_profile(population: Population, amounts: Mapping[bytes, int]) -> dict[Profile, int]:
    sums = dict.fromkeys(Profile, 0)
    for operator, amount in amounts.items():
        sums[population.profiles[operator]] += amount
    return sums
