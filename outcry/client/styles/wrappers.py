"""The SDK for programs that do not run on trio: the same classes, methods and arguments.

    Trader = wrapper_of(client.Trader, Blocking)       # `client.synchronous`
    Trader = wrapper_of(client.Trader, Awaited)        # `client.aio`

A wrapper has every public method of the class behind it, because it is made from that class.
Results are converted in the same way: a coroutine is awaited in the SDK's own thread
(`client.styles.portal`), context managers and iterators become those of the program's style, and
values are what they are.
"""

import asyncio
import inspect
import sys
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Mapping
from contextlib import (
    AbstractAsyncContextManager,
    AbstractContextManager,
    asynccontextmanager,
    contextmanager,
)
from functools import cache, partial, wraps
from typing import Any, ClassVar

from anyio.from_thread import BlockingPortal

from outcry.client._features import NamespaceAttribute
from outcry.client.namespace import Namespace
from outcry.client.styles.portal import PORTALS, BlockingCall, Body

Work = Callable[[], Awaitable[Any]]
"""A function that is called in the SDK's thread, and its result awaited there."""


class Style(ABC):
    """A calling style: how a program waits for what happens in the SDK's thread."""

    home: ClassVar[str]  # the module where people find these classes
    steps: ClassVar[Mapping[str, Any]]  # what makes a class one of this style's iterators

    def __init__(self, portal: BlockingPortal) -> None:
        self.portal = portal

    @classmethod
    @abstractmethod
    def connecting(cls, connect: Callable[[], AbstractAsyncContextManager[Any]]) -> Any:
        """The context manager of the program's style that connects."""

    @abstractmethod
    def wait(self, work: Work) -> Any:
        """The result of `work`, or a coroutine that gives it."""

    @abstractmethod
    def hold(self, manager: AbstractAsyncContextManager[Any]) -> Any:
        """A context manager for a body in the program's style."""

    def show(self, value: Any) -> Any:
        """A result of the SDK, as the program uses it."""
        if inspect.isawaitable(value):
            return self.wait(lambda: value)
        if isinstance(value, AbstractAsyncContextManager):
            return self.hold(value)
        if isinstance(value, AbstractContextManager):
            return self._within(value)
        if type(value) is dict and any(map(_acts, map(type, value.values()))):
            return {key: self.show(item) for key, item in value.items()}
        kind: Any = type(value)
        return wrapper_of(kind, type(self))(value, self) if _acts(kind) else value

    @contextmanager
    def _within(self, manager: AbstractContextManager[Any]) -> Iterator[Any]:
        with manager as value:
            yield self.show(value)


class Blocking(Style):
    """The synchronous style: every method blocks. Ctrl-C ends what it waits for, too."""

    home = "outcry.client.synchronous"

    @classmethod
    @contextmanager
    def connecting(cls, connect: Callable[[], AbstractAsyncContextManager[Any]]) -> Iterator[Any]:
        with PORTALS as portal, cls(portal).hold(connect()) as connected:
            yield connected

    def wait(self, work: Work) -> Any:
        return self.show(BlockingCall(work).result(self.portal))

    @contextmanager
    def hold(self, manager: AbstractAsyncContextManager[Any]) -> Iterator[Any]:
        body = Body(manager)
        entered = self.wait(body.enter)
        try:
            yield entered
        except BaseException as raised:
            if self.wait(partial(body.leave, raised)):
                return
            raise
        else:
            self.wait(partial(body.leave, None))


class Awaited(Style):
    """The asyncio style: methods are awaited. If asyncio cancels a call, it ends here as well."""

    home = "outcry.client.aio"

    @classmethod
    @asynccontextmanager
    async def connecting(
        cls, connect: Callable[[], AbstractAsyncContextManager[Any]]
    ) -> AsyncIterator[Any]:
        portal = PORTALS.__enter__()
        try:
            async with cls(portal).hold(connect()) as connected:
                yield connected
        finally:
            # It waits for the thread to end.
            await asyncio.to_thread(PORTALS.__exit__, *sys.exc_info())

    async def wait(self, work: Work) -> Any:
        return self.show(await self.portal.call_async(work))

    @asynccontextmanager
    async def hold(self, manager: AbstractAsyncContextManager[Any]) -> AsyncIterator[Any]:
        body = Body(manager)
        entered = await self.wait(body.enter)
        try:
            yield entered
        except BaseException as raised:
            if await self.wait(partial(body.leave, raised)):
                return
            raise
        else:
            await self.wait(partial(body.leave, None))


class Wrapper:
    """An object of the SDK in another style. Made by `connect`, or by another one."""

    def __init__(self, real: Any, style: Style) -> None:
        self._real = real
        self._style = style

    def __getattr__(self, name: str) -> Any:
        """Attributes that only the object has and not its class, such as `wallet`."""
        if name.startswith("_"):
            raise AttributeError(name)
        return self._style.show(getattr(self._real, name))

    def __dir__(self) -> list[str]:
        return sorted({*super().__dir__(), *(n for n in dir(self._real) if n[0] != "_")})


class _WrappedNamespace:
    """A feature's namespace in a wrapper's style. On the class it is what the real class has."""

    def __init__(self, real: type, name: str) -> None:
        self._real, self._name = real, name

    def __get__(self, wrapper: Wrapper | None, _owner: type | None = None) -> Any:
        if wrapper is not None:
            return wrapper._style.show(getattr(wrapper._real, self._name))
        member = getattr(self._real, self._name)
        return _method(self._name, member) if callable(member) else self


def _next(wrapper: Wrapper) -> Any:
    try:
        return wrapper._style.wait(lambda: anext(wrapper._real))
    except StopAsyncIteration:
        raise StopIteration from None


async def _anext(wrapper: Wrapper) -> Any:
    return await wrapper._style.wait(lambda: anext(wrapper._real))


Blocking.steps = {"__iter__": lambda wrapper: wrapper, "__next__": _next}
Awaited.steps = {"__aiter__": lambda wrapper: wrapper, "__anext__": _anext}


@cache
def _acts(real: type) -> bool:
    """Whether objects of a class do something that takes time; all else are values."""
    members = inspect.getmembers_static(real, inspect.iscoroutinefunction)
    return issubclass(real, AsyncIterator | Namespace) or any(name[0] != "_" for name, _ in members)


@cache
def wrapper_of(real: type, style: type[Style]) -> type[Wrapper]:
    """The class that shows objects of the class `real` in a style."""
    found: dict[str, Any] = {"__doc__": real.__doc__, "__module__": style.home}
    for name, member in inspect.getmembers_static(real):
        if not name.startswith("_") or name == "__call__":
            found[name] = _shown(real, name, member, style)
    if issubclass(real, AsyncIterator):
        found |= style.steps
    return type(real.__name__, (Wrapper,), found)


def _shown(real: type, name: str, member: Any, style: type[Style]) -> Any:
    """One member of a class, as its wrapper has it."""
    if isinstance(member, staticmethod):
        return member
    if isinstance(member, NamespaceAttribute):
        return _WrappedNamespace(real, name)
    if isinstance(member, property):
        return property(
            lambda wrapper: wrapper._style.show(getattr(wrapper._real, name)), doc=member.__doc__
        )
    if isinstance(member, classmethod):

        @wraps(member.__func__)
        def connect(_: type[Wrapper], *given: Any, **named: Any) -> Any:
            return style.connecting(lambda: member.__get__(None, real)(*given, **named))

        return classmethod(connect)
    return _method(name, member)


def _method(name: str, member: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(member)
    def method(wrapper: Wrapper, *given: Any, **named: Any) -> Any:
        return wrapper._style.show(getattr(wrapper._real, name)(*given, **named))

    return method
