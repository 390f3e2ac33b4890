"""Sends the envelopes of a `JoinQueue`, and gives each caller its own `Submission` or error.

A task of its own sends them, so a caller that is cancelled takes no other one's order with it.
"""

from collections.abc import Awaitable, Callable, Iterator, Sequence

import trio

from outcry.client.envelopes.joining import Call, JoinQueue
from outcry.client.envelopes.submission import ONLY_UNSEALED, Submission
from outcry.client.faults import NotSent, OutcomeUnknown, RefusedByNode, Unanswered
from outcry.exchange.admission import check_actions
from outcry.exchange.types.actions import Action, Fence

WAIT_S_MAX = 10.0  # a call that has waited longer is refused with E866, unless it only cancels

Send = Callable[[Sequence[Action], int, bytes], Awaitable[Submission]]
"""Has actions accepted in one envelope with the given lifetime. If it is given the id of a refused
envelope, it takes that one's nonce."""

_CLOSED = "the connection was closed"
_FENCED = "a fence has overtaken it"


class _Caller(Call):
    """A call, and the task that waits for its result."""

    result: Submission | Exception

    def __init__(
        self, account: bytes, actions: Sequence[Action], lifetime_blocks: int, send: Send
    ) -> None:
        super().__init__(account, actions, lifetime_blocks, trio.current_time())
        self.send = send
        self.done = trio.Event()

    def finish(self, result: Submission | Exception) -> None:
        if not self.done.is_set():
            self.result = result
            self.done.set()


class Joiner:
    """Joins the calls of one trading key, for as long as `run` runs."""

    def __init__(self, interval_s: float, needs_seal: Callable[[Action], bool]) -> None:
        self._queue = JoinQueue[_Caller](interval_s)
        self._needs_seal = needs_seal
        self._pause = trio.CancelScope()
        self._is_closed = False

    async def submit(
        self,
        account: bytes,
        actions: Sequence[Action],
        lifetime_blocks: int,
        send: Send,
        *,
        alone: bool = False,
    ) -> Submission:
        """Have actions accepted. If the caller is cancelled while they wait, they are not sent.

        They keep their turn but share no envelope if they travel `alone`.
        Errors: `MalformedEnvelope`, `NotSent`, and those of `send` for the whole envelope.
        """
        await trio.lowlevel.checkpoint_if_cancelled()
        check_actions(list(actions))  # now, so that a mistake is this caller's alone
        if self._is_closed:
            raise NotSent(_CLOSED)
        if Fence in map(type, actions):
            self._drop(lambda call: call.is_joinable and not call.is_cancel, _FENCED)
        caller = _Caller(account, actions, lifetime_blocks, send)
        caller.is_joinable &= not alone
        self._queue.add(caller)
        if (due_s := self._queue.due_s()) < self._pause.deadline:
            self._pause.deadline = due_s
        try:
            await caller.done.wait()
        finally:
            self._queue.remove(caller)
        if isinstance(caller.result, Exception):
            raise caller.result
        return caller.result

    async def run(self) -> None:
        """Send envelopes as they fall due, until cancelled."""
        calls: list[_Caller] = []
        try:
            while True:
                with trio.CancelScope(deadline=self._queue.due_s()) as self._pause:
                    await trio.sleep_forever()
                if self._queue.due_s() <= trio.current_time():
                    calls = self._queue.take(trio.current_time())
                    await self._send(calls)
                    self._queue.answered()
                    self._drop_stale()
        finally:
            self._is_closed = True
            self._drop(lambda _: True, _CLOSED)
            for call in calls:
                call.finish(Unanswered(_CLOSED))

    async def _send(self, calls: list[_Caller], refused: bytes = b"") -> None:
        actions = tuple(action for call in calls for action in call.actions)
        try:
            sent = await calls[0].send(actions, calls[0].lifetime_blocks, refused)
        except OutcomeUnknown as fault:
            if len(calls) == 1:
                calls[0].finish(fault)
            for call, part in _parts(calls, actions, Submission(fault.envelope, 0, None)):
                own = OutcomeUnknown(fault.envelope, fault.reason)
                own.sent = part
                call.finish(own)
        except Exception as error:  # noqa: BLE001  # guard: each caller raises it
            await self._fail(calls, error)
        else:
            for call, part in _parts(calls, actions, sent):
                call.finish(part)

    async def _fail(self, calls: list[_Caller], error: Exception) -> None:
        """Give all callers an error. But calls that could be taken unsealed are sent again."""
        if isinstance(error, RefusedByNode) and error.code in ONLY_UNSEALED and error.envelope:
            exits = [call for call in calls if not any(map(self._needs_seal, call.actions))]
            if 0 < len(exits) < len(calls):
                await self._send(exits, error.envelope)
        for call in calls:
            call.finish(error)

    def _drop_stale(self) -> None:
        oldest_s = trio.current_time() - WAIT_S_MAX
        reason = f"earlier envelopes took more than {WAIT_S_MAX:g} seconds"
        self._drop(lambda call: call.since_s < oldest_s and not call.is_cancel, reason)

    def _drop(self, is_dropped: Callable[[Call], bool], reason: str) -> None:
        for call in filter(is_dropped, self._queue.waiting()):
            self._queue.remove(call)
            call.finish(NotSent(reason))


def _parts(
    calls: list[_Caller], actions: tuple[Action, ...], whole: Submission
) -> Iterator[tuple[_Caller, Submission]]:
    first, joined = 0, actions if len(calls) > 1 else ()
    for call in calls:
        fields = whole.id, whole.last_valid, whole.receipt, len(call.actions), whole.begun_ms
        yield call, Submission(*fields, first=first, joined=joined)
        first += len(call.actions)
