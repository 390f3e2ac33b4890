"""The engine agrees with the slow book on up to a million random messages of all outcomes."""

from collections import Counter
from collections.abc import Iterator
from random import Random

import pytest

from outcry.exchange.types.actions import (
    Action,
    Cancel,
    CancelAll,
    CancelClient,
    Lifetime,
    Place,
    Replace,
    SelfTrade,
    Side,
)
from tests.exchange.matching.reference_book import ReferenceBook
from tests.exchange.matching.test_engine_invariants import ACCOUNTS, BothBooks
from tests.sizes import sized

BOOKS = sized(80, 200)  # a seed; each begins anew, before fees have eaten all money
MESSAGES = 250  # a book
SEEDS = range(sized(20_000, 1_000_000) // (BOOKS * MESSAGES))
RARE = BOOKS * MESSAGES // 1_000  # what happens less often a seed is hardly tried

OUTCOMES = {
    *("GTC done", "GTC E105", "GTC E204", "GTC E207"),
    *("IOC done", "IOC E105", "IOC E204", "IOC E209"),
    *("FOK done", "FOK E105", "FOK E204", "FOK E206", "FOK E209"),
    *("POST_ONLY done", "POST_ONLY E105", "POST_ONLY E204", "POST_ONLY E205", "POST_ONLY E207"),
    *("Cancel done", "Cancel E203", "CancelClient done", "CancelClient E203", "CancelAll done"),
    *("Replace done", "Replace E105", "Replace E203", "Replace E205"),
    *("placed", "filled", "resized", "replaced"),
    *("closed filled", "closed unfilled", "closed cancelled", "closed replaced", "closed self"),
    *(f"self {mode.name}" for mode in SelfTrade),
}


@pytest.mark.parametrize("seed", SEEDS, ids="seed-{}".format)
@pytest.mark.long
def test_both_books_agree_and_nothing_is_rare(seed):
    source, seen = Random(seed), Counter()
    for _ in range(BOOKS):
        both = BothBooks()
        for _ in range(MESSAGES):
            number = source.randrange(ACCOUNTS)
            action = message(source, both.slow, number)
            seen.update(outcomes(action, both.ask(number, action), both.slow.said))
        both.compare()
    assert set(seen) == OUTCOMES
    assert min(seen.values()) >= RARE, seen


def message(source: Random, book: ReferenceBook, account: int) -> Action:
    """What an account asks for next; mostly about orders that it has."""
    size, mode = source.choice([1, 2, 3, 5, 8, 20]), source.choice(list(SelfTrade))
    mine = [order for order in book.resting if order.account == account]
    kind = source.random()
    if kind < 0.6 or not mine:
        lifetime = source.choice([Lifetime.GTC, Lifetime.GTC, Lifetime.GTC, *Lifetime])
        waits = lifetime in (Lifetime.GTC, Lifetime.POST_ONLY)
        side = source.choice(list(Side))
        price = source.randint(1, 5) + (side is Side.SELL)
        if source.random() < (0.03 if waits else 0.4):
            price = 0
        return Place(0, side, price, size, lifetime, mode, source.choice(["", "", *"wxyz"]))
    if kind < 0.61:
        return CancelAll(source.choice([None, 0]))
    order = source.choice(mine if source.random() < 0.9 else book.resting)
    if kind < 0.70:
        return Cancel(0, order.number)
    if kind < 0.78:
        return CancelClient(0, order.client_id or source.choice("wxyz"))
    price = source.choice([order.price, source.randint(1, 6)])
    name = order.client_id or order.number
    return Replace(0, name, price, size, source.random() < 0.3, mode)


def outcomes(action: Action, refused: str, said: list[tuple[object, ...]]) -> Iterator[str]:
    """Each kind of thing that came of a message."""
    name = action.lifetime.name if isinstance(action, Place) else type(action).__name__
    yield f"{name} {refused or 'done'}"
    kinds = [f"closed {event[3]}" if event[0] == "closed" else str(event[0]) for event in said]
    yield from kinds
    if "closed self" in kinds:
        assert isinstance(action, Place | Replace)
        yield f"self {action.self_trade.name}"
