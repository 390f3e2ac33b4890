"""A scenario: everything that one seed decides before a simulation begins.

    scenario = generate(7)
    scenario == scenario_from(scenario_json(scenario))

Times are milliseconds of the world since its start; `epoch_ms` is 0 for a single epoch. All
faults end at `heal_ms`; liars lie on, and those who are dead stay so, together always below a
third of the power. Where `sets` says who decides in which epoch, `powers` are those of nobody. With
`stakes`, which only full nodes can have, that follows from stakes and from what everybody does.
"""

import random
from dataclasses import dataclass, replace

import msgspec

from outcry.consensus import Timing
from outcry.devnet.lab.simulation.byzantine import HABITS, Liar
from outcry.devnet.lab.simulation.clocks import Drift
from outcry.devnet.lab.simulation.network import Weather
from outcry.devnet.lab.simulation.set_lies import SET_HABITS
from outcry.devnet.lab.simulation.set_plan import SetPlan, drawn_plan

SIZES = (*(4,) * 8, *(5,) * 8, *(7,) * 3, 16)  # how many validators, as often as listed
DISTURBANCES_ITEMS_MAX = 6
ENVELOPES_ITEMS_MAX = 40
PARTITION_MS_MIN = 2_000  # unless all heals before: both sides shall try to go on alone
HEAL_MS_MIN = 1_500
HEAL_MS_MAX = 6_000
PATIENCE_MS = 90_000  # longer after healing: liveness-after-heal fails
POWER_MIN_UNITS, POWER_MAX_UNITS = 60, 108  # the largest ratio of two powers is 1.8
RESTS_PERCENT = 30  # of all seeds have a network that rests
SETS_PERCENT = 25  # of all seeds have a set of validators that changes
SETS_EPOCHS_MS = (2_500, 4_000)  # how long epochs last where the set changes
SETS_EAGER_EPOCHS_MS = (600, 1_000, 2_000)  # and with many more rounds in the same time
STAKES_EPOCH_MS = 800  # with real stakes, while nobody lies or is dead
STAKES_SLOW_EPOCH_MS = 2_500  # the same, with fewer rounds in the same time
STAKES_MARGIN_MS = 1_000  # for clocks that jump: epochs end by block time
STAKES_EPOCHS_WANTED = 3  # a simulation goes on until everybody is so far
FAULTY_PERCENT_MAX = 22  # of the validators, where power is earned
EPOCHS_MS = (0, 0, 700, 2_500)  # how long epochs last, as often as listed; 0: for ever
CRASH_POINTS = ("now", "effects", "lost", "torn", "behind")
CRASH_EFFECTS_MAX = 4  # effects carried out before a crash between two of them
HABITS_ITEMS_MAX = 3
TARGETS_ITEMS_MAX = 3  # nodes that a trader hands one envelope to
EAGER = Timing(
    idle_interval_ms=60, report_idle_ms=80, round_timeout_ms=500, resend_ms=300
)  # many more rounds in the same virtual time
DISTURBANCES = (
    "crash",
    "crash",
    "blackout",
    "partition",
    "partition",
    "partition",
    "one-way",
    "pause",
    "clock-jump",
    "slow-disk",
    "full-disk",
)


@dataclass(frozen=True, slots=True)
class Disturbance:
    """A fault from `at_ms` to `until_ms`.

    crash       `nodes` end (`detail`: where; `amount` effects or permille of a write) and restart
    blackout    all nodes end at once and restart
    partition   `nodes` cannot talk to the others
    one-way     nothing passes from nodes[0] to nodes[1]
    pause       `nodes` do nothing, as by SIGSTOP
    clock-jump  the clocks of `nodes` are set by `amount` ms
    slow-disk   every flush of `nodes` takes `amount` ms longer
    full-disk   nothing more fits on the disks of `nodes`: they end, and restart at the end
    """

    kind: str
    at_ms: int
    until_ms: int
    nodes: tuple[int, ...]
    amount: int = 0
    detail: str = ""


@dataclass(frozen=True, slots=True)
class Submission:
    """A trader's submission of envelope `number` to nodes; nobody may execute a forged one."""

    at_ms: int
    number: int
    to: tuple[int, ...]
    forged: bool = False


@dataclass(frozen=True, slots=True)
class Scenario:
    """All parameters of one simulation. `nodes` is the kind of node, `powers` are by validator."""

    seed: int
    nodes: str
    signatures: str
    powers: tuple[int, ...]
    timing: Timing
    epoch_ms: int
    weather: Weather
    drifts: tuple[Drift, ...]
    liars: tuple[Liar, ...]
    dead: tuple[int, ...]
    disturbances: tuple[Disturbance, ...]
    load: tuple[Submission, ...]
    heal_ms: int
    patience_ms: int = PATIENCE_MS
    sets: SetPlan | None = None
    stakes: bool = False
    rests: bool = False  # whether agreement nodes rest; full ones go by their exchange

    @property
    def epochs_wanted(self) -> int:
        """Which epoch all must reach; the scores of the first make the powers of the third."""
        planned = 0 if self.sets is None else self.sets.epochs_wanted
        return STAKES_EPOCHS_WANTED if self.stakes else planned


def generate(
    seed: int, nodes: str = "agreement", count: int | None = None, *, sets: bool | None = None
) -> Scenario:
    """The scenario of a seed, with `count` validators where that is given.

    The seed decides whether the set of validators changes, unless `sets` does; whatever it is,
    everything else stays the same but the length of epochs and what liars say of sets.
    """
    scenario = _without_sets(seed, nodes, count)
    rng = random.Random(f"outcry/sets/{seed}")
    drawn = rng.randrange(100) < SETS_PERCENT
    if not (drawn if sets is None else sets):
        return scenario
    return _with_sets(rng, scenario)


def _with_sets(rng: random.Random, scenario: Scenario) -> Scenario:
    """The scenario with validators that come and go, and liars that make use of it."""
    if scenario.nodes == "full":
        return _with_stakes(rng, scenario)
    lengths = SETS_EAGER_EPOCHS_MS if scenario.timing == EAGER else SETS_EPOCHS_MS
    epoch_ms = rng.choice(lengths)
    faulty = {*scenario.dead, *(liar.index for liar in scenario.liars)}
    liars = tuple(
        Liar(liar.index, tuple(sorted({*liar.habits, *_set_habits(rng)})))
        for liar in scenario.liars
    )
    plan = drawn_plan(rng, scenario.powers, faulty, epoch_ms)
    return replace(scenario, epoch_ms=epoch_ms, liars=liars, sets=plan)


def _with_stakes(rng: random.Random, scenario: Scenario) -> Scenario:
    """The scenario with power that is earned.

    By scores, 22% of the validators or more can have a third of the power
    (docs/internals/participation.md): so no more of them are faulty. And honest validators that
    faults keep away must not be jailed as idle until the rest is too few: if any validator is
    faulty, three epochs last longer than all faults. If none is, those that are left make a sound
    set, and epochs are short.
    """
    allowed = len(scenario.powers) * FAULTY_PERCENT_MAX // 100
    liars = tuple(
        Liar(liar.index, tuple(sorted({*liar.habits, *_set_habits(rng)})))
        for liar in scenario.liars[:allowed]
    )
    dead = scenario.dead[: allowed - len(liars)]
    epoch_ms = STAKES_EPOCH_MS if scenario.timing == EAGER else STAKES_SLOW_EPOCH_MS
    if liars or dead:
        epoch_ms = max(STAKES_SLOW_EPOCH_MS, scenario.heal_ms // 2 + STAKES_MARGIN_MS)
    return replace(scenario, epoch_ms=epoch_ms, liars=liars, dead=dead, stakes=True)


def _set_habits(rng: random.Random) -> list[str]:
    return rng.sample(SET_HABITS, rng.randint(0, len(SET_HABITS)))


def _without_sets(seed: int, nodes: str, count: int | None) -> Scenario:
    rng = random.Random(f"outcry/scenario/{seed}")
    count = count or rng.choice(SIZES)
    powers = _powers(rng, count)
    heal_ms = rng.randint(HEAL_MS_MIN, HEAL_MS_MAX)
    liars, dead = _faulty(rng, powers)
    disturbances = [
        _disturbance(rng, count, heal_ms) for _ in range(rng.randint(0, DISTURBANCES_ITEMS_MAX))
    ]
    return Scenario(
        seed=seed,
        nodes=nodes,
        rests=random.Random(f"outcry/rests/{seed}").randrange(100) < RESTS_PERCENT,
        signatures="stand-in",
        powers=powers,
        timing=Timing() if rng.random() < 0.4 else EAGER,
        epoch_ms=rng.choice(EPOCHS_MS),
        weather=_weather(rng),
        drifts=tuple(_drift(rng) for _ in range(count)),
        liars=liars,
        dead=dead,
        disturbances=tuple(sorted(disturbances, key=lambda item: (item.at_ms, item.until_ms))),
        load=_load(rng, count, heal_ms),
        heal_ms=heal_ms,
    )


def _powers(rng: random.Random, count: int) -> tuple[int, ...]:
    if rng.random() < 0.5:
        return (1,) * count
    return tuple(rng.randint(POWER_MIN_UNITS, POWER_MAX_UNITS) for _ in range(count))


def _faulty(
    rng: random.Random, powers: tuple[int, ...]
) -> tuple[tuple[Liar, ...], tuple[int, ...]]:
    """Liars and dead ones; together below a third of the power and of the validators."""
    if rng.random() < 0.3:
        return (), ()
    wanted = rng.randint(1, max(1, (len(powers) - 1) // 3))
    liars, dead, spent = [], [], 0
    for index in rng.sample(range(len(powers)), wanted):
        if 3 * (spent + powers[index]) >= sum(powers):
            break
        spent += powers[index]
        if rng.random() < 0.2:
            dead.append(index)
        else:
            habits = rng.sample(HABITS, rng.randint(1, HABITS_ITEMS_MAX))
            liars.append(Liar(index, tuple(sorted(habits))))
    return tuple(sorted(liars, key=lambda liar: liar.index)), tuple(sorted(dead))


def _weather(rng: random.Random) -> Weather:
    nearest = rng.choice((1, 1, 2, 10))
    return Weather(
        drop_ppm=rng.choice((0, 0, 1_000, 20_000, 100_000)),
        duplicate_ppm=rng.choice((0, 10_000, 200_000)),
        slow_ppm=rng.choice((0, 0, 20_000, 100_000)),
        slow_ms=rng.choice((50, 300, 2_000)),
        delay_ms=(nearest, nearest + rng.choice((2, 10, 80))),
        ordered=rng.random() < 0.5,
    )


def _drift(rng: random.Random) -> Drift:
    return Drift(rng.randint(-300, 300), rng.randint(-200, 200))


def _disturbance(rng: random.Random, count: int, heal_ms: int) -> Disturbance:
    kind = rng.choice(DISTURBANCES)
    at_ms = rng.randrange(0, heal_ms - 100)
    until_ms = rng.randint(at_ms + 50, heal_ms)
    some = tuple(sorted(rng.sample(range(count), rng.randint(1, max(1, count // 2)))))
    one = (rng.randrange(count),)
    match kind:
        case "crash":
            point = rng.choice(CRASH_POINTS)
            amount = rng.randint(0, CRASH_EFFECTS_MAX if point == "effects" else 1_000)
            return Disturbance(kind, at_ms, until_ms, one, amount, point)
        case "blackout":
            point = rng.choice(CRASH_POINTS)
            amount = rng.randint(0, CRASH_EFFECTS_MAX if point == "effects" else 1_000)
            return Disturbance(kind, at_ms, until_ms, tuple(range(count)), amount, point)
        case "partition":
            half = tuple(sorted(rng.sample(range(count), count // 2)))
            until_ms = max(until_ms, min(heal_ms, at_ms + PARTITION_MS_MIN))
            return Disturbance(kind, at_ms, until_ms, rng.choice((some, half)))
        case "one-way":
            return Disturbance(kind, at_ms, until_ms, tuple(rng.sample(range(count), 2)))
        case "clock-jump":
            return Disturbance(kind, at_ms, until_ms, one, rng.randint(-2_000, 2_000))
        case "slow-disk":
            return Disturbance(kind, at_ms, until_ms, some, rng.randint(5, 300))
        case _:
            return Disturbance(kind, at_ms, until_ms, one)


def _load(rng: random.Random, count: int, heal_ms: int) -> tuple[Submission, ...]:
    submissions = []
    for number in range(rng.randint(1, ENVELOPES_ITEMS_MAX)):
        to = rng.sample(range(count), rng.randint(1, min(count, TARGETS_ITEMS_MAX)))
        forged = rng.random() < 0.1
        submissions.append(Submission(rng.randrange(heal_ms), number, tuple(to), forged))
    return tuple(sorted(submissions, key=lambda item: item.at_ms))


def scenario_json(scenario: Scenario) -> bytes:
    """The scenario as indented JSON."""
    return msgspec.json.format(msgspec.json.encode(scenario), indent=2)


def scenario_from(data: bytes) -> Scenario:
    """The scenario in the output of `scenario_json`. Errors: `msgspec.DecodeError`."""
    return msgspec.json.decode(data, type=Scenario)


def in_words(scenario: Scenario) -> list[str]:
    """The scenario as sentences, one a line."""
    weather = scenario.weather
    lines = [
        f"seed {scenario.seed}: {len(scenario.powers)} {scenario.nodes} nodes "
        f"of power {', '.join(map(str, scenario.powers))}",
        f"messages take {weather.delay_ms[0]} to {weather.delay_ms[1]} ms, "
        f"{weather.drop_ppm / 10_000:g}% are lost, {weather.duplicate_ppm / 10_000:g}% arrive "
        f"twice, {weather.slow_ppm / 10_000:g}% take up to {weather.slow_ms} ms longer; links "
        + ("keep the order" if weather.ordered else "reorder"),
        f"rounds time out after {scenario.timing.round_timeout_ms} ms; "
        + (f"epochs last {scenario.epoch_ms} ms" if scenario.epoch_ms else "one epoch"),
    ]
    if scenario.sets is not None:
        lines += scenario.sets.in_words()
    if scenario.stakes:
        lines.append("power follows from stakes and from how validators do their duties")
    lines += [f"v{liar.index} lies: {', '.join(liar.habits)}" for liar in scenario.liars]
    lines += [f"v{index} never starts" for index in scenario.dead]
    for item in scenario.disturbances:
        who = ", ".join(f"v{index}" for index in item.nodes)
        detail = f" {item.detail}" if item.detail else ""
        amount = f" ({item.amount})" if item.amount else ""
        lines.append(f"{item.at_ms} to {item.until_ms} ms: {item.kind}{detail}{amount} of {who}")
    forged = sum(item.forged for item in scenario.load)
    lines.append(f"traders submit {len(scenario.load)} envelopes, {forged} of them forged")
    lines.append(
        f"all faults end at {scenario.heal_ms} ms; everything accepted must be executed within "
        f"{scenario.patience_ms // 1_000} s"
    )
    return lines
