"""The commands that a user can type in a room, such as /answer, /buy and /help."""

import re
import time
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

import trio

from outcry.chat import Ban, Edit, Hide, Pin, React, Retract, Say, Share
from outcry.chat.faults import UnknownCursor
from outcry.chat.timeline import BANNED, Line
from outcry.cli.chat.terminal.conversation import typed_number
from outcry.cli.chat.terminal.pictures import PictureRefused, sketched
from outcry.cli.chat.terminal.rooms import PrivateRoom, speaker
from outcry.cli.options import leading_span
from outcry.cli.order.accounts import orders_remark, remaining_orders, unlisted_remarks
from outcry.exchange.types.actions import Lifetime
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.chat import Body
    from outcry.cli.chat.terminal.session import Session
    from outcry.cli.chat.terminal.trading_panel import TradingPanel
    from outcry.client import ChatView, Trader

PAGE_MESSAGES: Final = 50  # of one page that /more shows
FOUND_ITEMS_MAX: Final = 20  # shown of the results of /search, the newest


class Misused(Exception):
    """A command that cannot be executed as typed."""


class Command(NamedTuple):
    """The arguments of a command, its help text, and its function."""

    usage: str
    help: str
    work: "Callable[[Commands, str], Awaitable[None]]"


COMMANDS: Final[dict[str, Command]] = {}


def _command(
    name: str, usage: str, text: str
) -> "Callable[[Callable[[Commands, str], Awaitable[None]]], None]":
    def register(work: "Callable[[Commands, str], Awaitable[None]]") -> None:
        COMMANDS[name] = Command(usage, text, work)

    return register


class Commands:
    """Executes what the user types in a session."""

    def __init__(self, session: "Session") -> None:
        self.session = session
        self.last_order: bytes | None = None

    async def obey(self, typed: str) -> None:
        """Execute a line of input. An error is shown, and the session continues."""
        from typer import BadParameter

        name, _, rest = typed.partition(" ")
        try:
            if not typed.startswith("/"):
                await self.say(Say(typed))
            elif name in COMMANDS:
                await COMMANDS[name].work(self, rest.strip())
            else:
                raise Misused(f"there is no command {name}; /help lists all commands")
        except Misused as error:
            self.session.notice(str(error))
        except BadParameter as error:
            self.session.notice(error.message)
        except Fault as fault:
            self.session.notice(f"{fault.code} {fault.sentence}")

    async def say(self, body: "Body", *, lasts_s: float = 0) -> None:
        """Send a message to the room."""
        await self.session.room.say(body, lasts_s)

    @property
    def trader(self) -> "Trader":
        """The user's trader. Errors: BadParameter without a wallet."""
        return speaker(self.session.room)

    @property
    def group(self) -> PrivateRoom:
        """The session's private room. Errors: `Misused` in a public room."""
        if not isinstance(self.session.room, PrivateRoom):
            raise Misused("this works only in private rooms, such as +friends or @alice")
        return self.session.room

    @property
    def panel(self) -> "TradingPanel":
        """The trading desk of the room's market. Errors: `Misused` in a room without a market."""
        if self.session.panel is None:
            raise Misused("this room has no market; leave, and join it again with --market XOM-USD")
        return self.session.panel

    def line(self, number: str) -> Line:
        """The message with a number. Errors: `Misused`."""
        line = self.session.conversation.find(number)
        if line is None:
            raise Misused(
                f"there is no message {number[:20] or 'without a number'}; see the numbers in []"
            )
        return line

    def check_own(self, line: Line) -> None:
        """Raise `Misused` if the message belongs to another account."""
        if line.account != self.trader.address:
            who = self.session.conversation.who("0x" + line.account.hex())
            raise Misused(f"only {who} can change that message; to hide it, use /block or /hide")

    def about(self, rest: str, what: str) -> tuple[Line, str]:
        """A message by its number, and the words after the number. Errors: `Misused`."""
        number, _, words = rest.partition(" ")
        line = self.line(number)
        if not words.strip():
            raise Misused(f"{what} is missing; type it after the number")
        return line, words.strip()


@_command("/help", "", "list all commands")
async def _help(self: Commands, _rest: str) -> None:
    width = max(len(f"{name} {command.usage}") for name, command in COMMANDS.items())
    for name, command in COMMANDS.items():
        self.session.notice(f"{f'{name} {command.usage}':{width}}  {command.help}")


@_command("/answer", "N WORDS", "answer message N")
async def _answer(self: Commands, rest: str) -> None:
    line, words = self.about(rest, "the answer")
    await self.say(Say(words, line.cid))


@_command("/edit", "N WORDS", "change your message N")
async def _edit(self: Commands, rest: str) -> None:
    line, words = self.about(rest, "the new text")
    self.check_own(line)
    await self.say(Edit(line.cid, words), lasts_s=self.session.conversation.rest_s(line))


@_command("/undo", "N", "delete your message N for all readers")
async def _undo(self: Commands, rest: str) -> None:
    line = self.line(rest)
    self.check_own(line)
    await self.say(Retract(line.cid))


@_command("/react", "N SIGN", "react to message N, such as /react 12 👍")
async def _react(self: Commands, rest: str) -> None:
    line, sign = self.about(rest, "a sign")
    await self.say(React(line.cid, sign))


@_command("/brief", "TIME WORDS", "send a message that is deleted after 30s, 10m or 2h")
async def _brief(self: Commands, rest: str) -> None:
    seconds, words = leading_span(rest)
    await self.say(Say(words), lasts_s=seconds)


@_command("/thread", "N", "show message N with all its answers")
async def _thread(self: Commands, rest: str) -> None:
    conversation = self.session.conversation
    for line in conversation.timeline.thread(self.line(rest).cid):
        self.session.show(conversation.shown(line))


@_command("/pins", "", "show pinned messages")
async def _pins(self: Commands, _rest: str) -> None:
    conversation = self.session.conversation
    pinned = conversation.timeline.pinned()
    for line in pinned:
        self.session.show(conversation.shown(line))
    if not pinned:
        self.session.notice("nothing is pinned")


@_command("/more", "", "show earlier messages")
async def _more(self: Commands, _rest: str) -> None:
    session = self.session
    if not session.shown:
        raise Misused("there are no messages here yet")
    earlier = await _before(session)
    if not earlier:
        raise Misused("there are no earlier messages")
    session.shown.appendleft(earlier[0].cid)
    await session.hear(earlier, is_old=True)


async def _before(session: "Session") -> "list[ChatView]":
    """The messages before all that were shown; the oldest of those may be deleted by now."""
    from outcry.client import RefusedByNode

    while True:
        try:
            return await session.room.history(PAGE_MESSAGES, session.shown[0])
        except RefusedByNode as fault:
            if fault.code != UnknownCursor.code or len(session.shown) == 1:
                raise
            session.shown.popleft()


@_command("/search", "WORDS", "search all messages that the room keeps")
async def _search(self: Commands, rest: str) -> None:
    if not rest:
        raise Misused("the words are missing; type them after /search")
    session = self.session
    found = await session.room.search(rest)
    for message in found[-FOUND_ITEMS_MAX:]:
        session.show(session.conversation.quoted(message))
    session.notice(f"{len(found)} found")


@_command("/buy", "SIZE [PRICE]", "buy; shows the order first, and asks")
async def _buy(self: Commands, rest: str) -> None:
    await _order(self, "buy", rest)


@_command("/sell", "SIZE [PRICE]", "sell; shows the order first, and asks")
async def _sell(self: Commands, rest: str) -> None:
    await _order(self, "sell", rest)


async def _order(self: Commands, side: str, rest: str) -> None:
    match re.findall(r"\S+", rest, re.ASCII):  # the page groups digits by other spaces
        case [size]:
            price = None
        case [size, price] | [size, "at", price]:
            pass
        case _:
            raise Misused(f"type a size, and a price if you want a limit: /{side} 5 1.05")
    panel, trader = self.panel, self.trader
    preview = panel.preview(side, size, price)
    if check := await trader.check_price(panel.market, side, size, price):
        self.session.notice(f"warning: {check}" if check.is_bad else str(check))
    limit = price or await panel.worst_price(trader, side)
    preview += "" if price else f", at {limit} or better"
    if not await self.session.confirm(preview + await panel.shortage(trader, side, size, price)):
        self.session.notice("not sent")
        return
    lifetime = Lifetime.GTC if price else Lifetime.IOC
    self.last_order, message = await panel.place(trader, side, size, limit, lifetime)
    self.session.notice(f"{message}; to show it to the room: /show")


@_command("/orders", "", "list your open orders")
async def _orders(self: Commands, _rest: str) -> None:
    panel = self.panel
    orders = await self.trader.orders(panel.market)
    for order in orders:
        self.session.notice(panel.describe(order))
    if not orders:
        self.session.notice("no open orders")
    for remark in await unlisted_remarks(self.trader, panel.market, [one.order for one in orders]):
        self.session.notice(remark)


@_command("/cancel", "N|all", "cancel order N, or all in this market")
async def _cancel(self: Commands, rest: str) -> None:
    panel, trader, number = self.panel, self.trader, typed_number(rest.removeprefix("#"))
    if rest == "all":
        sent = await trader.cancel_all(panel.market)
    elif number >= 0:
        sent = await trader.cancel(panel.market, number)
    else:
        raise Misused("type the number of an order, or all; /orders lists them")
    trader.check_actions(await trader.wait_executed(sent.id), sent.actions)
    self.session.notice(f"cancelled in {panel.market}")
    if rest == "all":
        for row in await remaining_orders(await trader.all_accounts(), None):
            self.session.notice(
                f"{orders_remark(row)}; see: outcry order cancel-all --all-accounts"
            )


@_command("/show", "[WORDS]", "show your last order to the room")
async def _show(self: Commands, rest: str) -> None:
    if self.last_order is None:
        raise Misused("you have not placed an order here yet; to place one: /buy or /sell")
    await self.say(Share(self.last_order, rest))


@_command("/verify", "N", "show how to verify the order in message N")
async def _verify(self: Commands, rest: str) -> None:
    transaction = self.line(rest).transaction
    if transaction is None:
        raise Misused(f"message {rest} shows no order")
    found = await self.session.room.viewer.envelope(transaction)
    if found.height is None:
        raise Misused(f"no block contains that order yet; it is {found.state}")
    self.session.notice(
        f"to verify it: outcry verify-order {found.height} lists 0x{transaction.hex()}"
    )


@_command("/record", "N", "show what the author of message N has gained by trading")
async def _record(self: Commands, rest: str) -> None:
    account = self.line(rest).account
    who = self.session.conversation.who("0x" + account.hex())
    self.session.notice(f"{who}: {await self.session.records.of(account)}")


@_command("/alert", "PRICE", "tell you when the market reaches a price")
async def _alert(self: Commands, rest: str) -> None:
    self.session.notice(self.panel.alert(rest))


@_command("/file", "FILE", "store a file on a node, and share it")
async def _file(self: Commands, rest: str) -> None:
    try:
        path = await trio.Path(rest).expanduser()
        await self.session.room.share(Path(path))
    except OSError as error:
        raise Misused(f"{rest}: {error.strerror}") from None
    except (RuntimeError, ValueError) as error:  # ~nobody/here, and names that no file can have
        raise Misused(f"{rest}: {error}") from None


@_command("/look", "N", "show the picture that message N shares")
async def _look(self: Commands, rest: str) -> None:
    shared = self.session.conversation.shared(self.line(rest))
    if shared is None:
        raise Misused(f"message {rest} shares no file")
    try:
        self.session.show(await sketched(self.session.room.viewer, *shared))
    except (PictureRefused, OSError) as error:
        raise Misused(f"message {rest} cannot be shown: {error}") from None


@_command("/who", "", "list the members of a private room")
async def _who(self: Commands, _rest: str) -> None:
    members = await self.group.members()
    self.session.notice(", ".join(members))


@_command("/invite", "ACCOUNT", "invite a name or an address to your group")
async def _invite(self: Commands, rest: str) -> None:
    await self.group.private.invite(self.group.name, rest)
    self.session.notice(f"{rest} is invited")


@_command("/remove", "ACCOUNT", "remove a member from your group")
async def _remove(self: Commands, rest: str) -> None:
    await self.group.private.remove(self.group.name, rest)
    self.session.notice(f"{rest} is removed")


@_command("/block", "N", "hide the author of message N on this terminal; again: show")
async def _block(self: Commands, rest: str) -> None:
    line = self.line(rest)
    account = "0x" + line.account.hex()
    if self.session.room.trader is not None and line.account == self.trader.address:
        raise Misused("you cannot block yourself")
    blocked = self.session.conversation.blocked
    blocked ^= {account}
    who = self.session.conversation.who(account)
    self.session.notice(
        f"{who} is {'blocked' if account in blocked else 'no longer blocked'} on this terminal"
    )


@_command("/pin", "N", "for moderators: pin message N; again: unpin")
async def _pin(self: Commands, rest: str) -> None:
    line = self.line(rest)
    await self.say(Pin(line.cid, not line.is_pinned))


@_command("/hide", "N [REASON]", "for moderators: hide message N; again: show")
async def _hide(self: Commands, rest: str) -> None:
    number, _, reason = rest.partition(" ")
    line = self.line(number)
    await self.say(Hide(line.cid, line.hidden in (None, BANNED), reason.strip()))


@_command("/ban", "N TIME [REASON]", "for moderators: hide the author of N for a time; 0s ends it")
async def _ban(self: Commands, rest: str) -> None:
    line, more = self.about(rest, "the time")
    seconds, reason = leading_span(more)
    until_ms = time.time_ns() // 1_000_000 + int(seconds * 1_000) if seconds else 0
    await self.say(Ban(line.account, until_ms, reason))


@_command("/quit", "", "leave the room, as Ctrl-C and Ctrl-D do")
async def _quit(_self: Commands, _rest: str) -> None:
    """Never called: the session ends before."""
