"""A ceremony gives the keys of its contributors' secrets, and refuses all other points."""

from math import prod

import pytest
from msgspec.structs import replace

from outcry.primitives import groth16
from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.notes.keys import NO_CEREMONY
from outcry.privacy.ceremony import Ceremony, arithmetic
from outcry.privacy.ceremony import ceremony as steps
from outcry.privacy.ceremony import keys as second
from outcry.privacy.ceremony.arithmetic import butterflies, unmetered
from outcry.privacy.ceremony.faults import (
    ContributionWrong,
    ContributorMissing,
    OtherStatements,
    OutOfTurn,
    PointsWrong,
)
from outcry.privacy.ceremony.powers import Powers
from outcry.privacy.groth16.setup import Trapdoor, derive
from tests.primitives.bn254.twist import strangers
from tests.privacy.ceremony.tiny import (
    ALICE,
    BOB,
    CIRCUITS,
    EVE,
    SQUARINGS,
    TINY,
    advanced,
    first_round,
    second_round,
    squared,
)
from tests.sizes import sized


def with_point(points, group, place, point=None):
    """With another point at a place, which may count from the end; by default its double."""
    start = place % group.count(points) * group.point_bytes
    stop = start + group.point_bytes
    return points[:start] + (point or group.multiply(points[start:stop], 2)) + points[stop:]


def with_key(**changed):
    ceremony = second_round()
    return replace(ceremony, keys=(*ceremony.keys[:-1], replace(ceremony.keys[-1], **changed)))


@pytest.mark.long
def test_the_keys_prove_each_statement_and_bear_the_hash_of_the_ceremony():
    keys = second_round().result(CIRCUITS)
    assert keys.verifying.ceremony == second_round().standing().second.running
    for statement, times in zip(TINY, SQUARINGS, strict=True):
        claim = [squared(5, times) % ORDER]
        proof, key = keys.prove(statement, claim, 5), getattr(keys.verifying, statement.name)
        assert groth16.verify(key, proof, claim)
        assert not groth16.verify(key, proof, [claim[0] + 1])


@pytest.mark.long
def test_the_keys_are_those_that_one_machine_makes_of_the_products_of_all_secrets(monkeypatch):
    secrets = [pow(7, 1_000 + number, ORDER) for number in range(14)]
    monkeypatch.setattr(steps, "fresh_secret", iter(secrets).__next__)
    monkeypatch.setattr(arithmetic, "PIECE_POINTS_MAX", 5)
    monkeypatch.setattr(arithmetic, "SUM_POINTS_MAX", 7)
    monkeypatch.setattr(second, "BATCH_ENTRIES_MAX", 6)
    ceremony = Ceremony.begin(CIRCUITS).joined(CIRCUITS, ALICE).joined(CIRCUITS, BOB)
    ceremony = ceremony.advanced(CIRCUITS).joined(CIRCUITS, ALICE).joined(CIRCUITS, BOB)

    tau, alpha, beta = (prod(secrets[place:6:3]) % ORDER for place in range(3))
    deltas = [prod(secrets[place::4]) % ORDER for place in range(6, 10)]
    assert list(ceremony.keys) == [
        derive(circuit, Trapdoor(tau, alpha, beta, 1, delta))
        for circuit, delta in zip(CIRCUITS.values(), deltas, strict=True)
    ]


@pytest.mark.long
def test_one_contributor_in_either_round_gives_keys_for_development_only():
    alone_second = advanced().joined(CIRCUITS, ALICE)
    alone_first = Ceremony.begin(CIRCUITS).joined(CIRCUITS, ALICE).advanced(CIRCUITS)
    for ceremony in (alone_second, alone_first.joined(CIRCUITS, ALICE).joined(CIRCUITS, BOB)):
        assert ceremony.result(CIRCUITS).verifying.ceremony == NO_CEREMONY


@pytest.mark.long
def test_steps_come_in_their_order():
    for step in (
        lambda: Ceremony.begin(CIRCUITS).advanced(CIRCUITS),
        lambda: first_round().joined(CIRCUITS, BOB),
        lambda: first_round().result(CIRCUITS),
        lambda: advanced().advanced(CIRCUITS),
        lambda: advanced().result(CIRCUITS),
        lambda: second_round().joined(CIRCUITS, BOB),
    ):
        with pytest.raises(OutOfTurn):
            step()


def test_a_full_round_takes_nobody_more(monkeypatch):
    ceremony = first_round()
    monkeypatch.setattr(steps, "CONTRIBUTORS_MAX", 2)
    with pytest.raises(OutOfTurn, match="takes no more"):
        ceremony.joined(CIRCUITS, EVE)


def test_only_an_account_that_is_in_both_rounds_is_found():
    second_round().standing().expect(ALICE.address)
    late = advanced().joined(CIRCUITS, EVE)
    for ceremony, key, name in (
        (first_round(), ALICE, "second"),
        (late, ALICE, "second"),
        (late, EVE, "first"),
    ):
        with pytest.raises(ContributorMissing, match=f"the {name} round"):
            ceremony.standing().expect(key.address)


def test_other_statements_are_refused_also_in_another_order():
    changed = {**CIRCUITS, "association": CIRCUITS["opening"]}
    for circuits in (changed, dict(reversed(CIRCUITS.items()))):
        with pytest.raises(OtherStatements):
            first_round().check(circuits)


def test_contributions_cannot_be_dropped_swapped_or_taken_to_another_ceremony():
    ceremony = second_round()
    for changed in (
        {"first": ceremony.first[1:]},
        {"first": ceremony.first[:1]},
        {"first": ceremony.first[::-1]},
        {"second": ceremony.second[1:]},
        {"plan": Ceremony.begin(CIRCUITS).plan},
    ):
        with pytest.raises(ContributionWrong):
            replace(ceremony, **changed).standing()


def test_every_step_checks_what_it_is_given():
    """The powers here are well formed, but of secrets that somebody has chosen."""
    chosen = Powers.of_one(G1.count(first_round().powers.alpha)).times([2, 3, 5], unmetered)
    for step in (
        lambda: replace(first_round(), powers=chosen).joined(CIRCUITS, EVE),
        lambda: replace(first_round(), powers=chosen).advanced(CIRCUITS),
        lambda: replace(second_round(), powers=chosen).result(CIRCUITS),
    ):
        with pytest.raises(PointsWrong, match="secrets do not match the contributions"):
            step()


def test_every_step_checks_what_it_has_made(monkeypatch):
    ceremony, others = first_round(), second_round().keys
    monkeypatch.setattr(Powers, "times", lambda powers, *_: powers)
    monkeypatch.setattr(second, "derive", lambda *_: others)
    with pytest.raises(PointsWrong):
        ceremony.joined(CIRCUITS, EVE)
    with pytest.raises(PointsWrong):
        ceremony.advanced(CIRCUITS)


@pytest.mark.parametrize("secrets", [(2, 1, 1), (1, 2, 1), (1, 1, 2)])
def test_powers_with_a_factor_that_nobody_has_signed_are_refused(secrets):
    powers = first_round().powers.times(secrets, unmetered)
    with pytest.raises(PointsWrong, match="secrets do not match"):
        replace(first_round(), powers=powers).check(CIRCUITS)


@pytest.mark.parametrize("name", Powers.__struct_fields__)
@pytest.mark.exhaustive
def test_each_series_of_powers_is_checked_from_end_to_end(name):
    ceremony, group = first_round(), G2 if name.endswith("g2") else G1
    points = getattr(ceremony.powers, name)
    no_point = strangers()["shifted"] if group is G2 else b"\1" * G1.point_bytes
    wrong = [with_point(points, group, place) for place in (0, 1, 2, 9, -1)]
    wrong += [with_point(points, group, -1, point) for point in (group.infinity, no_point)]
    wrong += [group.multiply_each(points, [2] * group.count(points))]
    wrong += [points[: -group.point_bytes], points + group.generator, points[:-1]]
    for changed in wrong:
        with pytest.raises(PointsWrong, match="first round"):
            replace(ceremony, powers=replace(ceremony.powers, **{name: changed})).check(CIRCUITS)


def test_each_power_in_g2_is_checked_for_its_group_because_a_random_sum_may_miss_small_orders():
    ceremony = first_round()
    points = ceremony.powers.tau_in_g2
    points = with_point(points, G2, -1, G2.add(points[-G2.point_bytes :], strangers()["small"]))
    with pytest.raises(PointsWrong, match="not in G2"):
        replace(ceremony, powers=replace(ceremony.powers, tau_in_g2=points)).check(CIRCUITS)


def test_two_wrong_powers_do_not_cancel():
    ceremony = first_round()
    alpha = ceremony.powers.alpha
    for place, error in ((3, G1.generator), (4, G1.negate(G1.generator))):
        moved = G1.add(arithmetic.cut(G1, alpha, place, place + 1), error)
        alpha = with_point(alpha, G1, place, moved)
    with pytest.raises(PointsWrong, match="not powers of tau"):
        replace(ceremony, powers=replace(ceremony.powers, alpha=alpha)).check(CIRCUITS)


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", sized(["b", "quotient"], ["a", "b", "private", "quotient"]))
def test_each_series_of_a_key_is_checked_from_end_to_end(name):
    points, group = getattr(second_round().keys[-1], name), G2 if name == "b" else G1
    wrong = [with_point(points, group, place, group.generator) for place in (0, -1)]
    for changed in (*wrong, points[: -group.point_bytes]):
        with pytest.raises(PointsWrong, match="'association'"):
            with_key(**{name: changed}).check(CIRCUITS)


def test_a_point_for_b_outside_its_group_is_refused():
    points = with_point(second_round().keys[-1].b, G2, 0, strangers()["small"])
    with pytest.raises(PointsWrong, match="not in G2"):
        with_key(b=points).check(CIRCUITS)


@pytest.mark.long
def test_each_point_of_a_verifying_key_is_checked():
    key, start = second_round().keys[-1].verifying, 0
    wrong = [key[: -G1.point_bytes], key + G1.generator, key[:400], b""]
    for group in (G1, G2, G2, G2, G1, G1):
        wrong.append(key[:start] + with_point(key[start : start + group.point_bytes], group, 0))
        start += group.point_bytes
        wrong[-1] += key[start:]
    assert start == len(key)
    for changed in wrong:
        with pytest.raises(PointsWrong, match="'association'"):
            with_key(verifying=changed).check(CIRCUITS)


def test_keys_of_another_delta_or_other_rows_are_refused():
    ceremony = second_round()
    chosen = second.times(advanced().keys, [2, 3, 5, 7], unmetered)
    for changed, why in (
        (replace(ceremony, keys=chosen), "delta does not match"),
        (replace(ceremony, keys=ceremony.keys[:-1]), "has 3 keys"),
        (replace(ceremony, keys=()), "has 0 keys"),
        (with_key(rows=CIRCUITS["opening"].encode()), "other rows"),
    ):
        with pytest.raises(PointsWrong, match=why):
            changed.check(CIRCUITS)


@pytest.mark.parametrize("group", [G1, G2], ids=["G1", "G2"])
def test_butterflies_take_equal_and_opposite_points_and_infinity(group):
    first, other = [5, 5, 5, 0, 5, 0], [2, 5, -5, 2, 0, 0]
    found = butterflies(group, *(group.multiples(group.generator, row) for row in (first, other)))
    assert found.sums == group.multiples(group.generator, [7, 10, 0, 2, 5, 0])
    assert found.differences == group.multiples(group.generator, [3, 0, 10, -2, 5, 0])
    for wrong in (b"", b"\1" * group.point_bytes):
        with pytest.raises(ValueError, match="not pairs"):
            butterflies(group, group.generator, wrong)
