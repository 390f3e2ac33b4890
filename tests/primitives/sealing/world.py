"""Validators with sealing keys, and what their boxes hold."""

import random
from collections.abc import Iterable, Sequence

from hypothesis import strategies as st
from nacl.bindings import crypto_scalarmult_base

from outcry.primitives.sealing import Group, Sealed, allocate, open_box

CONTEXT = b"c" * 32
PRIVATE = [bytes([place + 1]) * 32 for place in range(64)]
PUBLIC = [crypto_scalarmult_base(private) for private in PRIVATE]

some_powers = st.lists(st.integers(0, 60), min_size=1, max_size=7).filter(any)


def make_group(powers: Sequence[int]) -> Group:
    keys = tuple(PUBLIC[place] if power else b"" for place, power in enumerate(powers))
    return Group(7, keys, allocate(powers))


# Place 1 is vacant, the power at place 3 is too small for a share, others hold one or two.
GROUP = make_group([11, 0, 9, 1, 8, 5])


def seeded(seed: int = 1):
    return random.Random(seed).randbytes


def boxes(sealed: Sealed, group: Group, places: Iterable[int] | None = None) -> dict[int, bytes]:
    """The shares that these places find in their boxes, or all places."""
    return {
        place: open_box(sealed, CONTEXT, group, place, PRIVATE[place])
        for place in (group.allocation.holders if places is None else places)
    }


@st.composite
def openers(draw, group: Group) -> list[int]:
    """Places in any order whose shares reach the threshold; now and then more than needed."""
    order = draw(st.permutations(group.allocation.holders))
    held = [sum(group.allocation.shares[p] for p in order[:n]) for n in range(len(order) + 1)]
    fewest = next(n for n, shares in enumerate(held) if shares >= group.allocation.threshold)
    return order[: draw(st.integers(fewest, len(order)))]
