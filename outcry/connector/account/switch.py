"""The dead man's switch: the exchange cancels all orders if the bot or the connector dies."""

import math
from collections.abc import Callable

import trio

from outcry.client.amounts import milliseconds
from outcry.client.orders.switch import SIGNS_OF_LIFE
from outcry.connector.account.sender import Sender
from outcry.connector.errors import ApiError
from outcry.exchange.types.actions import Action, CancelAfter, CancelAll

RETRY_PAUSE_S = 1.0  # after a countdown's cancellation has failed


class Switch:
    """Postpones the exchange's switch by `silence_s` while a bot shows signs of life.

    The exchange has one switch for the whole account, so Binance's countdowns for single markets
    run here, and rely on that one if the connector dies.
    """

    def __init__(self, sender: Sender, silence_s: float, warn: Callable[[str], None]) -> None:
        self.silence_s = silence_s
        self._sender = sender
        self._warn = warn
        self._alive = trio.Event()
        self._deadlines_s: dict[int, float] = {}  # by market
        self._timer = trio.CancelScope()

    def note_life(self) -> None:
        self._alive.set()

    def count_down(self, market: int, seconds: float) -> None:
        """Cancel all orders in a market after so many seconds; 0 stops the countdown."""
        self._deadlines_s[market] = trio.current_time() + (seconds or math.inf)
        self._timer.cancel()

    async def run_heartbeat(self) -> None:
        while self.silence_s:
            await self._alive.wait()
            self._alive = trio.Event()
            next_s = trio.current_time() + self.silence_s / SIGNS_OF_LIFE
            if not await self._send(CancelAfter(milliseconds(self.silence_s))):
                self.note_life()
            await trio.sleep_until(next_s)

    async def run_countdowns(self) -> None:
        deadlines = self._deadlines_s
        while True:
            with trio.move_on_at(min(deadlines.values(), default=math.inf)) as self._timer:
                await trio.sleep_forever()
            for market in list(deadlines):
                if deadlines[market] <= trio.current_time():
                    del deadlines[market]
                    if not await self._send(CancelAll(market)):
                        deadlines.setdefault(market, trio.current_time() + RETRY_PAUSE_S)

    async def _send(self, action: Action) -> bool:
        try:
            await self._sender.execute(action, is_futures=False)
        except ApiError as error:
            self._warn(f"the dead man's switch cannot reach the exchange: {error}")
            return False
        return True
