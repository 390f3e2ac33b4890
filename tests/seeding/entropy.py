"""Replaces the system's entropy in this process with bytes that depend only on a name and a seed.

    with seeded("a name"):
        Wallet.create()  # the same wallet in every run

This reaches `os.urandom`, `secrets`, `uuid`, `random`, trio's scheduler, and the libraries that
make keys with them. Import it first, because some modules keep their own reference to `os.urandom`.
Child processes, and C libraries that ask the kernel themselves, have the system's entropy.
"""

import os
import random
import sys
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache

from trio._core._run import _r as scheduler

from tests.seeding.seed import SEED

_system_urandom = os.urandom
_process = os.getpid()
_uses: Counter[str] = Counter()
# For each active `seeded`, a generator for the thread that entered it and one for all others.
_scopes: list[tuple[int, random.Random, random.Random]] = []


@contextmanager
def seeded(name: str) -> Iterator[None]:
    """Draw all randomness from `name`, and afterwards go on as if nothing had been drawn.

    A name gives other bytes each time that it is used, so a shared network never sees a key twice.
    As a decorator below `@cache`, it makes a result independent of the test that asks first.
    """
    _uses[name] += 1
    seed = f"{SEED} {name} {_uses[name]}"
    states = {generator: generator.getstate() for generator in (random, scheduler)}
    random.seed(f"{seed} random")
    scheduler.seed(f"{seed} scheduler")
    scope = threading.get_ident(), random.Random(seed), random.Random(f"{seed} threads")
    _scopes.append(scope)
    try:
        yield
    finally:
        _scopes.remove(scope)
        for generator, state in states.items():
            generator.setstate(state)


def urandom(size: int, /) -> bytes:
    """The replacement of `os.urandom`."""
    if os.getpid() != _process:  # a forked child would repeat its parent's keys
        return _system_urandom(size)
    if module := _module_being_imported():
        return _generator_of(module).randbytes(size)
    match _scopes[-1:]:
        case [(thread, own, others)]:
            return (own if thread == threading.get_ident() else others).randbytes(size)
    return _system_urandom(size)


def _module_being_imported() -> str | None:
    """The innermost running import. Its constants must not depend on which test caused it."""
    frame = sys._getframe()
    while frame := frame.f_back:
        if frame.f_code.co_name == "<module>" and frame.f_globals.get("__spec__"):
            name = frame.f_globals["__name__"]
            return None if name == "__main__" else name
    return None


@cache
def _generator_of(module: str) -> random.Random:
    return random.Random(f"{SEED} import {module}")


os.urandom = random._urandom = urandom
