"""Runs logic that does no I/O itself, either in a thread or under trio.

Such logic is a generator. It yields each effect that it needs, such as a request, and receives the
effect's result. If the effect fails, the exception is raised at the `yield`.
"""

from collections.abc import Awaitable, Callable, Generator
from typing import Any, TypeVar, cast

E = TypeVar("E")
T = TypeVar("T")


def run_steps(steps: Generator[E, Any, T], perform: Callable[[E], Any]) -> T:
    """Perform each effect that `steps` yields, and return the generator's result."""
    try:
        effect = next(steps)
        while True:
            try:
                result = perform(effect)
            except Exception as error:  # noqa: BLE001 # guard: it is raised again in the generator
                effect = steps.throw(error)
            else:
                effect = steps.send(result)
    except StopIteration as end:
        return cast(T, end.value)


async def run_steps_async(steps: Generator[E, Any, T], perform: Callable[[E], Awaitable[Any]]) -> T:
    """Await each effect that `steps` yields, and return the generator's result."""
    try:
        effect = next(steps)
        while True:
            try:
                result = await perform(effect)
            except Exception as error:  # noqa: BLE001 # guard: it is raised again in the generator
                effect = steps.throw(error)
            else:
                effect = steps.send(result)
    except StopIteration as end:
        return cast(T, end.value)
