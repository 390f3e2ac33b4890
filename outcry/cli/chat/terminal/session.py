"""A room in the terminal: messages, the market's prices, and the user's input."""

import time
from collections import deque
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Final

import msgspec
import trio

from outcry.chat import Share
from outcry.chat.bodies import Passing
from outcry.cli.chat.terminal.conversation import Conversation, Text
from outcry.cli.chat.terminal.orders import shown_order
from outcry.cli.chat.terminal.presence import Presence
from outcry.cli.chat.terminal.record import Records
from outcry.cli.chat.terminal.rooms import PrivateRoom, Room
from outcry.cli.chat.terminal.trading_panel import TradingPanel
from outcry.primitives.faults import Fault, RemoteFault
from outcry.primitives.seen import SeenKeys

if TYPE_CHECKING:
    from outcry.cli.chat.terminal.screen import Screen
    from outcry.client import ChatView, Trader

SHOWN_ITEMS_MAX: Final = 50  # remembered for /more, because the oldest may be deleted meanwhile
HEARD_ITEMS_MAX: Final = 2_048  # remembered, more than a node sends again
AGAIN_S: Final = 3.0  # between two attempts to reach a node
LOOK_S: Final = 1.0  # between two checks whether the user is typing
MARKED_MEMBERS_MAX: Final = 5  # larger groups get no read receipts


class Session:
    """One user's terminal session in a room. Without a `panel` there is no trading. If `quiet`,
    others do not see when the user is typing, or what the user has read."""

    def __init__(self, room: Room, panel: TradingPanel | None, *, quiet: bool = False) -> None:
        self.room = room
        self.panel = panel
        self._market = "" if panel is None else panel.market
        self.records = Records(room.viewer)
        trader = room.trader
        own = "" if trader is None else "0x" + trader.address.hex()
        self.conversation = Conversation(own)
        self._presence = Presence(own)
        self._is_seen = trader is not None and not quiet
        self.shown: deque[str] = deque()
        """The first messages that were shown, the oldest first."""
        self._heard = SeenKeys(HEARD_ITEMS_MAX)
        self._is_cut_off = False
        self._screen: Screen | None = None

    def below(self) -> str:
        """The text below the line of input."""
        market = "" if self.panel is None else self.panel.price_line()
        name = self.room.name
        room = "" if market.startswith(name) else name
        others = self._presence.line(time.monotonic(), self.conversation.who)
        return "  ".join(filter(None, (room, market, others, "/help")))

    async def run(self, screen: "Screen", obey: Callable[[str], Awaitable[None]]) -> None:
        """Give each typed line to `obey` until the user leaves. Errors: those of the streams."""
        self._screen = screen
        self.room.viewer.on_outage(lambda _: self._note_outage())
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._steadily, self._listen)
            nursery.start_soon(self._hear_notices)
            if self._is_seen:
                nursery.start_soon(self._be_seen, screen)
            if self.panel is not None:
                nursery.start_soon(self._steadily, self._watch_prices, self.panel)
                if self.panel.is_perpetual:
                    nursery.start_soon(self._steadily, self._watch_mark, self.panel)
                if self.room.trader is not None:
                    who = self.panel, self.room.trader
                    nursery.start_soon(self._steadily, self._watch_account, *who)
            while (typed := await screen.ask("> ")) is not None and typed.split()[:1] != ["/quit"]:
                if typed.strip():
                    await obey(typed.strip())
            nursery.cancel_scope.cancel()

    def show(self, text: Text) -> None:
        """Print something above the line of input."""
        assert self._screen is not None
        self._screen.show(text)

    def notice(self, text: str) -> None:
        """Show a notice of the program, not of the room."""
        self.show([("notice", f"  {text}")])

    async def confirm(self, question: str) -> bool:
        """Whether the user answers yes."""
        assert self._screen is not None
        answer = await self._screen.ask(f"{question} [y/N] ")
        return answer is not None and answer.strip().lower() in ("y", "yes")

    async def hear(self, messages: "list[ChatView]", *, is_old: bool = False) -> None:
        """Show messages, with the names of their authors if the node knows them."""
        strangers = self.conversation.strangers(messages)
        if strangers:
            with suppress(RemoteFault):
                self.conversation.call(strangers, await self.room.viewer.names(strangers))
        for message in messages:
            if not is_old and message.account not in self.conversation.blocked:
                self._presence.hear(message, time.monotonic())
            if not (text := self.conversation.hear(message)):
                continue
            self.show(text)
            if isinstance(message.body, Share):
                account = bytes.fromhex(message.account[2:])
                shown = account, message.body.transaction, self._market
                try:
                    self.notice(await shown_order(self.room.viewer, *shown))
                    self.notice(f"gained by trading: {await self.records.of(account)}")
                except RemoteFault as fault:
                    self.notice(f"{fault.code} {fault.sentence}")

    async def _steadily(self, watch: Callable[..., Awaitable[None]], *about: Any) -> None:
        """Repeat `watch` until a node answers again, so that the user stays in the room."""
        from outcry.client import NodeUnreachable, StreamBroken

        while True:
            try:
                await watch(*about)
            except (NodeUnreachable, StreamBroken):
                self._note_outage()
                await trio.sleep(AGAIN_S)

    def _note_outage(self) -> None:
        if not self._is_cut_off:
            self.notice(
                "no node answers; trying again. If OUTCRY_NODE lists several, separated "
                "by commas, another one takes over at once"
            )
        self._is_cut_off = True

    async def _listen(self) -> None:
        for decision in await self.room.decisions():
            self.conversation.hear(decision)
        async with self.room.listen() as messages:
            async for message in messages:
                self._is_cut_off = False
                if not self._heard.add(
                    message.cid
                ):  # after an interruption, the newest messages come again
                    continue
                is_kept = not isinstance(message.body, Passing)
                if is_kept and len(self.shown) < SHOWN_ITEMS_MAX:
                    self.shown.append(message.cid)
                await self.hear([message])

    async def _be_seen(self, screen: "Screen") -> None:
        """Tell others when the user is typing and, in small private rooms, has read a message."""
        if isinstance(self.room, PrivateRoom):
            with suppress(Fault):
                members = await self.room.members()
                self._presence.marks = len(members) <= MARKED_MEMBERS_MAX
        self._presence.enter(time.monotonic())
        while True:
            await trio.sleep(LOOK_S)
            if (sign := self._presence.due(screen.typed, time.monotonic())) is not None:
                with suppress(Fault):  # not important: the next one may succeed
                    await self.room.say(sign)

    async def _hear_notices(self) -> None:
        async for text in self.room.notices():
            self.notice(text)

    async def _watch_prices(self, panel: TradingPanel) -> None:
        from outcry.client import StatisticsView

        async with self.room.viewer.stream("statistics", market=panel.market) as updates:
            async for update in updates:
                for reached in panel.follow(msgspec.convert(update.data, StatisticsView)):
                    self.notice(f"{panel.market} has reached {reached}")

    async def _watch_mark(self, panel: TradingPanel) -> None:
        async with self.room.viewer.stream("perpetual", market=panel.market) as updates:
            async for update in updates:
                for reached in panel.follow_mark(update.data["mark"]):
                    self.notice(f"{panel.market} has reached {reached}")

    async def _watch_account(self, panel: TradingPanel, trader: "Trader") -> None:
        """Show the user's own trades, and what the exchange has closed of their position."""
        async with trader.stream("account", account=trader.address) as updates:
            async for update in updates:
                for event in [] if update.is_snapshot else update.data["events"]:
                    if event.get("market") != panel.market:
                        continue
                    if event["type"] == "filled":
                        self.notice(panel.traded(event))
                    elif event["type"] == "position_changed" and event["cause"] != "trade":
                        self.notice(panel.closed(event))
