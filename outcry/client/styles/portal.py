"""The SDK's own thread: trio runs there, beside whatever the program itself runs on.

    with PORTALS as portal:
        body = Body(Trader.connect(url, wallet))
        trader = portal.call(body.enter)
        portal.call(trader.status)
        portal.call(body.leave, None)

There is one thread for all who need it, for as long as they do.
"""

from collections.abc import Awaitable, Callable
from concurrent.futures import CancelledError
from contextlib import AbstractAsyncContextManager, suppress
from threading import Lock
from typing import Final, Generic, TypeVar

import trio
from anyio.from_thread import BlockingPortal, BlockingPortalProvider

T = TypeVar("T")

SLEEP_MS_MAX = 200  # a signal that comes just before a thread sleeps is noticed only afterwards

PORTALS: Final = BlockingPortalProvider(backend="trio")


class BlockingCall(Generic[T]):
    """A call in the SDK's thread, whose caller may get Ctrl-C at any moment.

    Inside `Future.result`, Ctrl-C can leave a lock held that the SDK's thread then waits for.
    """

    def __init__(self, work: Callable[[], Awaitable[T]]) -> None:
        self._work = work
        self._scope = trio.CancelScope()
        self._values: list[T] = []
        self._fault: BaseException = CancelledError()
        self._running = Lock()

    def result(self, portal: BlockingPortal) -> T:
        """Start the work and wait for it; an interruption cancels it. Errors: those of the work."""
        self._running.acquire()
        try:
            portal.start_task_soon(self._run)
            while not self._running.acquire(timeout=SLEEP_MS_MAX / 1_000):
                pass
        except BaseException:
            with suppress(RuntimeError):  # the portal has stopped
                portal.start_task_soon(self._scope.cancel)
            raise
        if not self._values:
            raise self._fault
        return self._values[0]

    async def _run(self) -> None:
        try:
            with self._scope:
                self._values.append(await self._work())
        except trio.Cancelled:
            raise
        except BaseException as fault:  # noqa: BLE001 # guard: raised again by `result`
            self._fault = fault
        finally:
            self._running.release()


class Body(Generic[T]):
    """An `async with` of trio whose body runs elsewhere.

    One task enters and leaves the context manager, as its nurseries ask for. If that ends by
    itself, the body goes on, and `leave` says why.
    """

    def __init__(self, manager: AbstractAsyncContextManager[T]) -> None:
        self._manager = manager
        self._scope = trio.CancelScope()
        self._begins, self._ends, self._over = trio.Event(), trio.Event(), trio.Event()
        self._values: list[T] = []
        self._raised: BaseException | None = None
        self._fault: BaseException | None = None

    async def enter(self) -> T:
        """The value of the context manager. Errors: those that it raises."""
        trio.lowlevel.spawn_system_task(self._run)
        try:
            await self._begins.wait()
        except trio.Cancelled:
            self._scope.cancel()
            with trio.CancelScope(shield=True):
                await self._over.wait()
            raise
        if self._fault is not None:
            raise self._fault
        return self._values[0]

    async def leave(self, raised: BaseException | None) -> bool:
        """End the body, which `raised` something or nothing: whether that is dealt with.

        Errors: what the context manager raises instead.
        """
        self._raised = raised
        self._ends.set()
        await self._over.wait()
        if self._fault is None:
            return raised is not None
        if self._fault is raised:
            return False
        raise self._fault

    async def _run(self) -> None:
        try:
            with self._scope:
                async with self._manager as value:
                    self._values.append(value)
                    self._begins.set()
                    await self._ends.wait()
                    if self._raised is not None:
                        raise self._raised
        except BaseException as fault:  # noqa: BLE001 # guard: raised again by `enter` or `leave`
            self._fault = fault
        finally:
            self._begins.set()
            self._over.set()
