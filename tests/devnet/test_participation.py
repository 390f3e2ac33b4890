"""Participation over many epochs: what a run shows, and that each check can fail."""

from dataclasses import asdict, replace
from statistics import mean

import msgspec
import pytest

import outcry.node.validators.participation
from outcry.consensus.participation import POWER_TOTAL, SCORE_ONE
from outcry.devnet.faults import ParticipationStalled
from outcry.devnet.lab.participation import check_all, draw, full_cast, short_cast, simulate
from outcry.devnet.lab.participation.cast import FULL, SHORT, Cast, Part
from outcry.devnet.lab.participation.check import Check
from outcry.devnet.lab.participation.fault_checks import (
    check_equivocator,
    check_margin,
    check_shirking,
)
from outcry.devnet.lab.participation.history import Seat
from outcry.devnet.lab.participation.ledger_checks import check_agreement, check_money
from outcry.devnet.lab.participation.membership_checks import check_newcomer, check_sybils
from outcry.devnet.lab.participation.operators import Operator
from outcry.devnet.lab.participation.power_checks import cap_for, check_caps, check_change
from outcry.devnet.lab.participation.profiles import Habit, Joining, Stopping, Window
from outcry.devnet.lab.participation.recomputation import measure_recomputation
from outcry.devnet.lab.participation.report import check_recomputation, make_report
from outcry.devnet.lab.participation.run import BLOCKS_MIN
from outcry.devnet.lab.participation.world import World
from tests.devnet.made_up_history import change

pytestmark = pytest.mark.long

EPOCHS = 20


@pytest.fixture(scope="module")
def short():
    return simulate(epochs=EPOCHS, blocks=BLOCKS_MIN, seed=3, cast=short_cast(), recompute=False)


@pytest.fixture(scope="module")
def history(short):
    return short.history


def powers(record, **given):
    """The seats of a record with other powers; names with a dash are written with _."""
    named = {name.replace("_", "-"): power for name, power in given.items()}
    seats = {
        name: replace(seat, power=named.get(name, seat.power))
        for name, seat in record.seats.items()
    }
    return seats | {
        name: Seat(31, power, record.epoch) for name, power in named.items() if name not in seats
    }


# ---- what a run shows -------------------------------------------------------------------------


def test_a_short_run_passes_every_check_that_it_reaches(short):
    broken = [check for check in short.report.checks if check.passed is False]
    assert broken == []
    reached = {check.name for check in short.report.checks if check.passed}
    expected = {"sybils", "newcomer", "equivocator", "shirking", "margin"}
    assert reached == expected | {"change", "caps", "agreement", "money"}


def test_the_chain_is_one_of_real_blocks_with_real_requests(history):
    assert history.blocks > 10 * EPOCHS
    assert history.sybils_held == 50
    statuses = history.epochs[-1].statuses
    assert statuses["newcomer"] == "member"
    assert statuses["shirking-1"] == statuses["shirking-2"] == "jailed"
    sybils = history.profiles["sybils"]
    assert len(history.epochs[-1].seats.keys() & sybils) == 2, "in the seats of the shirking"


def test_the_same_seed_gives_the_same_report():
    one, other = (
        simulate(epochs=2, blocks=BLOCKS_MIN, seed=11, cast=short_cast(3), recompute=False)
        for _ in range(2)
    )
    assert msgspec.json.encode(one.report) == msgspec.json.encode(other.report)


def test_a_run_has_bounds():
    with pytest.raises(ValueError, match="out of bounds"):
        simulate(epochs=1)
    with pytest.raises(ValueError, match="out of bounds"):
        simulate(blocks=BLOCKS_MIN - 1)


def test_the_report_has_a_row_for_each_profile(short):
    rows = {row.profile: row for row in short.report.rows}
    assert list(rows) == ["diligent", "equivocator", "shirking", "newcomer", "sybils"]
    assert rows["diligent"].yield_yearly > rows["shirking"].yield_yearly > 0
    assert rows["sybils"].yield_yearly == 0
    assert rows["equivocator"].slashed == rows["equivocator"].jailed != []
    assert rows["shirking"].last == rows["shirking"].lowest == 0 < rows["shirking"].first


def test_the_report_is_json_with_every_epoch_and_operator(short):
    found = msgspec.json.decode(msgspec.json.encode(short.report))
    assert [item["epoch"] for item in found["epochs"]] == list(range(1, EPOCHS + 1))
    last = found["epochs"][-1]
    everybody = *last["operators"].values(), last["sybils"]
    assert sum(item["power"] for item in everybody) == POWER_TOTAL
    assert last["sybils"]["registered"] == 50
    assert found["seed"] == 3
    assert set(found["versions"]) == {"outcry", "python"}


def test_the_plot_is_a_picture(short, tmp_path):
    pytest.importorskip("matplotlib")
    path = tmp_path / "plot.png"
    draw(short.history, short.cast.calendar, path)
    assert path.read_bytes().startswith(b"\x89PNG")


def test_in_the_full_cast_those_who_fail_take_turns():
    cast = full_cast()
    failing = [
        sum(part.habit.fails(epoch) and part.habit.runs(1) for part in cast.parts if part.has_node)
        for epoch in range(1, 201)
    ]
    founders = len(cast.founders)
    assert founders == 25
    assert len(cast.of("sybils")) == 50
    for epoch, count in enumerate(failing, 1):
        gone = sum(epoch >= start for start in (FULL.leave + 5, FULL.stopped + 5))
        assert 3 * (count - gone) <= founders - gone + 3


@pytest.fixture(scope="module")
def crowded():
    world = World(full_cast(0), blocks=BLOCKS_MIN, seed=8)
    assert list(world.run(5)) == [1, 2, 3, 4, 5]
    return world


def test_blocks_of_censors_hold_links_of_their_friends_only_and_votes_that_certificates_show(
    crowded,
):
    cast = full_cast(0)
    places = {part.profile: set() for part in cast.parts}
    for place, part in enumerate(cast.founders):
        places[part.profile].add(place)
    seen = {"censoring": 0, "colluding": 0, "diligent": 0}
    late = {"censoring": [], "colluding": [], "diligent": []}
    for block in crowded.members[0].decoded_blocks():
        named = {link.author for link in block.links}
        for profile in seen:
            if block.author in places[profile]:
                assert profile == "diligent" or named <= places[profile]
                seen[profile] += profile != "diligent" or len(named) > 3
                late[profile].append(len({vote.voter for vote in block.late} - places[profile]))
    assert min(seen.values()) > 0
    assert all(mean(late[who]) < mean(late["diligent"]) for who in ("censoring", "colluding"))


def test_an_epoch_is_computed_again_from_its_blocks():
    found = measure_recomputation(blocks=200)
    assert found.blocks == 200
    assert found.validators == 32
    assert found.seconds > 0
    assert check_recomputation(replace(found, seconds=0.9)).passed
    assert check_recomputation(replace(found, seconds=1.1)).passed is False


# ---- each check can fail: who has a vote ------------------------------------------------------


def test_a_sybil_with_twice_the_power_of_its_stake_is_noticed(history):
    assert check_sybils(history, SHORT).passed
    seated = change(history, 12, seats=powers(history.at(12), sybil_7=POWER_TOTAL // 100))
    assert check_sybils(seated, SHORT).passed is False


def test_sybils_that_could_not_register_prove_nothing(history):
    assert check_sybils(replace(history, sybils_held=49), SHORT).passed is False


def test_a_slow_newcomer_is_noticed(history):
    early = replace(SHORT, newcomer=EPOCHS - 40)
    weak = [
        replace(record, seats=powers(record, newcomer=POWER_TOTAL // 20))
        for record in history.epochs
    ]
    assert check_newcomer(replace(history, epochs=tuple(weak)), early).passed is False
    late = replace(SHORT, newcomer=-60)
    assert check_newcomer(history, late).passed is False


# ---- what faults cost -------------------------------------------------------------------------


def equivocation(history):
    return next(record for record in history.epochs if record.offences)


def test_an_equivocator_without_a_verdict_is_noticed(history):
    assert check_equivocator(history, SHORT).passed
    record = equivocation(history)
    assert check_equivocator(change(history, record.epoch, sentences=()), SHORT).passed is False


def test_a_late_or_a_lenient_verdict_is_noticed(history):
    record = equivocation(history)
    moved = change(history, record.epoch, sentences=())
    moved = change(moved, record.epoch + 2, sentences=record.sentences)
    assert check_equivocator(moved, SHORT).passed is False
    free = tuple(replace(item, jailed=False) for item in record.sentences)
    assert check_equivocator(change(history, record.epoch, sentences=free), SHORT).passed is False
    before = history.at(record.epoch - 1)
    unslashed = change(history, record.epoch, stakes=before.stakes)
    assert check_equivocator(unslashed, SHORT).passed is False


def test_an_equivocator_that_keeps_its_vote_is_noticed(history):
    after = equivocation(history).epoch + 1
    seated = change(history, after, seats=powers(history.at(after), equivocator=1))
    assert check_equivocator(seated, SHORT).passed is False


def test_evidence_that_never_comes_out_is_noticed(history):
    hidden = change(history, equivocation(history).epoch, offences=())
    assert check_equivocator(hidden, SHORT).passed is False


def test_a_score_that_does_not_fall_is_noticed(history):
    assert check_shirking(history, SHORT).passed
    epoch = SHORT.shirking.start + 5
    scores = history.at(epoch).scores | {"shirking-2": SCORE_ONE // 3}
    assert check_shirking(change(history, epoch, scores=scores), SHORT).passed is False


def test_silence_that_is_not_punished_is_noticed(history):
    lenient = [replace(record, sentences=()) for record in history.epochs]
    assert check_shirking(replace(history, epochs=tuple(lenient)), SHORT).passed is False
    last = SHORT.silent + 5
    seated = change(history, last, seats=powers(history.at(last), shirking_1=5))
    assert check_shirking(seated, SHORT).passed is False


def test_too_many_that_fail_at_once_are_noticed(history):
    assert check_margin(history, SHORT).passed
    everybody = tuple(history.at(9).seats)
    assert check_margin(change(history, 9, failing=everybody), SHORT).passed is False


# ---- how power moves --------------------------------------------------------------------------


def test_power_that_moves_too_fast_is_noticed(history):
    assert check_change(history, SHORT).passed
    record = history.at(11)
    seats = record.seats
    moved = powers(
        record,
        diligent_1=seats["diligent-1"].power - 90_000,
        diligent_2=seats["diligent-2"].power + 90_000,
    )
    assert check_change(change(history, 11, seats=moved), SHORT).passed is False


@pytest.mark.parametrize(
    "spoil",
    [
        lambda seats: seats | {"diligent-1": replace(seats["diligent-1"], power=1)},
        lambda seats: {name: replace(seat, place=0) for name, seat in seats.items()},
        lambda seats: seats | {f"more-{n}": Seat(n, 1, 1) for n in range(32)},
        lambda seats: {
            name: replace(seat, power=POWER_TOTAL - len(seats) + 1 if place == 0 else 1)
            for place, (name, seat) in enumerate(seats.items())
        },
    ],
)
def test_a_set_that_breaks_a_rule_is_noticed(history, spoil):
    assert check_caps(history, SHORT).passed
    spoiled = change(history, 7, seats=spoil(history.at(7).seats))
    assert check_caps(spoiled, SHORT).passed is False


def test_the_cap_is_that_of_the_protocol():
    shares = {3: POWER_TOTAL, 4: 300_000, 5: 240_000, 32: 240_000}
    assert {count: cap_for(count) for count in shares} == shares


# ---- that all see the same, and where the money is --------------------------------------------


def test_a_member_that_sees_something_else_is_noticed(history):
    assert check_agreement(history, SHORT).passed
    first, *others = history.members
    roots = replace(first, roots=(*first.roots[:-1], "00"))
    assert check_agreement(replace(history, members=(roots, *others)), SHORT).passed is False
    sets = replace(first, sets=first.sets | {5: "00"})
    assert check_agreement(replace(history, members=(sets, *others)), SHORT).passed is False
    assert check_agreement(replace(history, members=(first,)), SHORT).passed is False
    assert check_agreement(replace(history, doubles=1), SHORT).passed is False


@pytest.mark.parametrize("field", ["held", "reserve", "slashed", "due", "emitted", "elapsed_ms"])
def test_a_unit_that_is_lost_is_noticed(history, field):
    assert check_money(history, SHORT).passed
    money = history.at(8).money
    amount = 10**7 if field == "elapsed_ms" else 1
    for by in (amount, -amount):
        spoiled = replace(money, **{field: getattr(money, field) + by})
        assert check_money(change(history, 8, money=spoiled), SHORT).passed is False


@pytest.mark.parametrize("field", ["pools", "collected", "shared", "fees", "forfeited"])
def test_a_unit_of_a_fee_that_is_lost_is_noticed(history, field):
    money = history.at(8).money
    spoiled = replace(money, **{field: (getattr(money, field)[0] + 2, getattr(money, field)[1])})
    assert check_money(change(history, 8, money=spoiled), SHORT).passed is False


def test_a_reward_from_nowhere_and_books_that_are_wrong_are_noticed(history):
    record = history.at(8)
    paid = record.rewards["diligent-1"]
    more = record.rewards | {"diligent-1": (paid[0] + 1, *paid[1:])}
    assert check_money(change(history, 8, rewards=more), SHORT).passed is False
    wrong = (replace(history.members[0], audited=False), *history.members[1:])
    assert check_money(replace(history, members=wrong), SHORT).passed is False


def test_one_broken_check_breaks_the_report(short):
    assert short.report.passed
    broken = Check("some", "it holds", "it does not", False, {})
    calendar = short.cast.calendar
    checks = [*check_all(short.history, calendar), broken]
    assert not make_report(short.history, calendar, checks, None).passed
    assert asdict(broken)["passed"] is False


# ---- faults planted in what is simulated ------------------------------------------------------


def crowd():
    """Five validators, and three more that ask for entry at the same time."""
    operators = [
        Operator(number, f"v{number}", stake=10**13, genesis=number < 5, funds=10**13)
        for number in range(8)
    ]
    parts = [Part("diligent", who, Habit(who)) for who in operators[:5]]
    parts += [Part("newcomer", who, Joining(who, 3)) for who in operators[5:]]
    traders = tuple(
        Operator(number, f"t{number}", stake=0, genesis=False, funds=10**13) for number in (8, 9)
    )
    calendar = replace(SHORT, newcomer=3)
    return Cast(tuple(parts), (traders[0], traders[1]), calendar)


def sets_of(cast, epochs):
    world = World(cast, blocks=BLOCKS_MIN, seed=1)
    list(world.run(epochs))
    return world.history()


def test_a_judge_that_forgets_contradictions_is_noticed(monkeypatch):
    judge = outcry.node.validators.participation.judge

    def lenient(rules, measured, *others):
        return judge(rules, replace(measured, convicted=()), *others)

    monkeypatch.setattr("outcry.node.validators.participation.judge", lenient)
    history = sets_of(short_cast(0), SHORT.equivocation + 3)
    assert check_equivocator(history, SHORT).passed is False


def test_a_network_that_stands_still_is_reported():
    cast = crowd()
    parts = list(cast.parts)
    for number in (1, 2):
        who = parts[number].operator
        parts[number] = Part("stopped", who, Stopping(who, Window(2, 100)))
    world = World(replace(cast, parts=tuple(parts)), blocks=BLOCKS_MIN, seed=1)
    with pytest.raises(ParticipationStalled, match="has stopped in epoch 2") as caught:
        list(world.run(6))
    assert caught.value.code == "E925"
