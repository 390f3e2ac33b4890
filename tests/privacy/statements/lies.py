"""For each guard of each statement, a lie that only this guard stops."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from outcry.primitives.bn254.field import ORDER
from outcry.primitives.notes import formulas
from outcry.primitives.notes.tree import LEAVES_MAX
from outcry.privacy.circuit import gadgets, numbered
from tests.privacy.statements.scenes import (
    CLEAN,
    ONE,
    OWNERSHIP,
    PLEDGES,
    TAINTED,
    TOKEN,
    WORTH,
    Scene,
    association,
    blank,
    liquidation,
    loan,
    opening,
    payment,
    planted,
)

Lie = Callable[[], Scene]


def claiming_another(true: Lie, field: str) -> Lie:
    def lie():
        scene = true()
        return scene.claiming(**{field: getattr(scene.claim, field) + 1})

    return lie


def choosing_more(true: Lie, more: dict[str, int]) -> Lie:
    def lie():
        scene = true()
        return scene.choosing({name: scene.chosen[name] + each for name, each in more.items()})

    return lie


# ---- transactions -----------------------------------------------------------------------------


def one_note_twice():
    scene = payment(spent=(900, 900), made=(1000, 790))
    first = scene.secrets.spent[0]
    path = gadgets.path_secrets("leaf 1", first.place, first.path)
    return scene.choosing(path | {"spent note 1 randomness": first.randomness})


def a_position_half_used():
    """The second leaf is a mixture of a note and a position that comes out as anybody's leaf."""
    scene, tree = payment(spent=(900,), made=(890, 0)), planted(0)
    note = formulas.note_of(TOKEN, 0, blank(0, scene.chosen["spent note 1 randomness"]))
    empty = formulas.position_of([0] * 4, 0, blank(0, scene.chosen["position randomness"]), 0)
    used = (tree.leaf(0) - note) * pow(empty - note, -1, ORDER)
    spent = formulas.note_of(TOKEN, 900, blank(CLEAN, scene.chosen["spent note 0 randomness"]))
    path = gadgets.path_secrets("leaf 1", 0, planted(spent).path(0))
    return scene.choosing(path | {"position used": used})


def pledges_of_no_position():
    scene = payment().claiming(gains=0, slot_0=1)
    return scene.choosing({"pledge 0": 50, "pledged": -50, "new note 0 units": 1050})


def a_loan_on_no_position():
    scene = payment().claiming(gains=0, lent=70, debt=70, limit=ONE, price_0=ONE)
    return scene.choosing({"pledge 0": 100, "new note 0 units": 1070})


def washing_in_a_position():
    """Whoever opens a position can give it any origin."""
    return loan(pledged=800, origins=(TAINTED, CLEAN)).choosing({"kept origin": TAINTED})


def of_note(number: int) -> dict[str, Lie]:
    spent, new, other = f"spent note {number}", f"new note {number}", f"new note {1 - number}"
    mixed = (TAINTED, CLEAN) if number == 0 else (CLEAN, TAINTED)
    return {
        f"{spent} has the kept origin": lambda: payment(origins=mixed, kept=(CLEAN, 0, 0)),
        f"{spent} is in the tree": choosing_more(payment, {f"{spent} units": 5, f"{new} units": 5}),
        f"{spent} has the claimed nullifier": claiming_another(payment, f"nullifier_{number}"),
        f"the place of leaf {number} is one of the tree": choosing_more(
            payment, {f"leaf {number} place": LEAVES_MAX}
        ),
        f"{new} holds an amount": choosing_more(
            payment, {f"{new} units": -5000, f"{other} units": 5000}
        ),
        f"{new} has the kept origin or none": choosing_more(payment, {f"{new} origin": 9}),
        f"{new} is the claimed leaf": claiming_another(payment, f"note_{number}"),
    }


_pledging = partial(loan, pledged=5)

TRANSACTION: dict[str, Lie] = {
    **of_note(0),
    **of_note(1),
    "the spent notes are two": one_note_twice,
    "the units add up": lambda: payment(made=(1000, 291)),
    "blank has the kept origin or none": choosing_more(payment, {"blank origin": 9}),
    "the blank is the claimed one": claiming_another(payment, "blank"),
    "a position is used or not": a_position_half_used,
    "a position leaves room for one note": choosing_more(
        _pledging, {"spent note 1 units": 5, "spent note 1 origin": CLEAN, "new note 0 units": 5}
    ),
    "the position has the kept origin": washing_in_a_position,
    "the position is in the tree": choosing_more(_pledging, {"debt": -100}),
    "only a position takes pledges": pledges_of_no_position,
    "only a position has debts": a_loan_on_no_position,
    "a used position changes": lambda: loan(gains=1, limit=0, slot=None, prices=[0] * 4),
    "only a token with a slot is pledged": lambda: loan(pledged=-50, slot=None),
    "a position that gains loses no pledge": lambda: loan(pledged=-500, gains=1, limit=0),
    **{
        f"pledge {slot} is an amount": partial(loan, pledged=-units - 1, slot=slot)
        for slot, units in enumerate(PLEDGES)
    },
    "the debt is an amount": lambda: loan(debt=-101),
    "the debt is covered": lambda: loan(debt=WORTH - 100 + 1),
    "the position has the claimed nullifier": claiming_another(_pledging, "position_nullifier"),
    "the new position is the claimed leaf": claiming_another(_pledging, "position"),
    "watchers are told what was pledged": claiming_another(_pledging, "told"),
}


# ---- the others -------------------------------------------------------------------------------


def a_part_off_by(steps: int, debt: int = WORTH * 87 // 100) -> Scene:
    scene = liquidation(debt)
    part = scene.chosen["part"] + steps
    taken = [-(-units * part // ONE) for units in PLEDGES]
    return scene.choosing({"part": part} | numbered("taken", taken))


def another_remainder(number: int) -> Scene:
    """Modulo the order every number can be divided by 2^32."""
    scene = liquidation()
    taken = (PLEDGES[number] * scene.chosen["part"] + 5) * pow(ONE, -1, ORDER)
    return scene.choosing({f"taken {number}": taken})


def of_position(true: Lie) -> dict[str, Lie]:
    return {
        "the place of the position is one of the tree": choosing_more(
            true, {"the position place": LEAVES_MAX}
        ),
        "the position is in the tree": choosing_more(true, {"since": 1}),
        "the position has the claimed nullifier": claiming_another(true, "nullifier"),
    }


LIQUIDATION: dict[str, Lie] = {
    **of_position(liquidation),
    "the debt is not covered": lambda: liquidation(WORTH * 80 // 100),
    "the part is some or all": lambda: a_part_off_by(1, debt=2 * WORTH),
    "a smaller part would not do": lambda: a_part_off_by(1),
    "the part does, or is all": lambda: a_part_off_by(-1),
    **{f"an amount is taken of pledge {n}": partial(another_remainder, n) for n in range(4)},
    **{
        f"pledge {n} loses its part": choosing_more(liquidation, {f"taken {n}": 1})
        for n in range(4)
    },
    "the rest is the claimed leaf": claiming_another(liquidation, "position"),
    "the sums before are the claimed ones": claiming_another(liquidation, "sums_before"),
    "the sums after are the claimed ones": claiming_another(liquidation, "sums_after"),
}

OPENING: dict[str, Lie] = {
    **of_position(opening),
    "the position is the prover's": lambda: opening(replace(OWNERSHIP, spending=3)),
}

ASSOCIATION: dict[str, Lie] = {
    "the place of the origin is one of the tree": choosing_more(
        association, {"the origin place": 1 << 20}
    ),
    "the origin is in the set": lambda: association(TAINTED),
    "the origin was not given up": lambda: association(0),
    "the blank is the claimed one": claiming_another(association, "blank"),
}

LIES = {
    "transaction": TRANSACTION,
    "liquidation": LIQUIDATION,
    "opening": OPENING,
    "association": ASSOCIATION,
}
