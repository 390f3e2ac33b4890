"""`outcry chat`: reading and writing messages in rooms."""

import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.chat import group
from outcry.cli.connect import as_viewer
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions, TraderOptions
from outcry.cli.options import (
    MAIN_ACCOUNT,
    NODE_DEFAULT,
    WALLET_DEFAULT,
    AccountOption,
    NodeOption,
    WalletOption,
    span,
)
from outcry.cli.output import check_target, print_json, print_json_line
from outcry.primitives.text.wording import quoted

if TYPE_CHECKING:
    from outcry.client import ChatView, Viewer, Wallet

app = App(
    help="Read and write messages in rooms: XOM-USD belongs to a market, #lounge to a community. "
    "Only members can read groups (+friends) and direct messages (@alice).",
    epilog="Example: outcry chat join XOM-USD",
    no_args_is_help=True,
)

ROWS_DEFAULT = 50
ROWS_MAX = 200

app.add_typer(group.app, name="group")

RoomArgument = Annotated[
    str,
    typer.Argument(
        help="Room of a market (XOM-USD) or a community ('#lounge', in quotes), a group "
        "(+friends), or an account (@alice)."
    ),
]


@app.command("join", epilog="Example: outcry chat join XOM-USD")
def join(
    room: RoomArgument,
    market: Annotated[
        str, typer.Option("--market", help="Market to trade in, if the room belongs to no market.")
    ] = "",
    node: NodeOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    account: AccountOption = MAIN_ACCOUNT,
    quiet: Annotated[
        bool,
        typer.Option(
            "--quiet", help="Do not show others when you are writing, and what you have read."
        ),
    ] = False,
) -> None:
    """Join a room: read, write, and trade. In the room, /help lists the commands.

    Without a wallet, you can only read.
    """
    from outcry.cli.chat.terminal.commands import COMMANDS, Commands
    from outcry.cli.chat.terminal.rooms import check_room, is_private, open_room
    from outcry.cli.chat.terminal.screen import Screen
    from outcry.cli.chat.terminal.session import Session
    from outcry.cli.chat.terminal.trading_panel import TradingPanel
    from outcry.cli.running import run

    if not (sys.stdin.isatty() and sys.stdout.isatty()):
        raise typer.BadParameter(
            "chat join needs a terminal; in programs, use chat listen, history and say"
        )
    opened = open_wallet(wallet) if wallet.exists() else _opened(room, wallet)

    async def work() -> None:
        async with open_room(room, node, opened, wallet, account) as place:
            await check_room(place)
            await place.enter()
            has_market = not (
                place.name.startswith("#") or place.name.islower() or is_private(room)
            )
            traded = market.upper() or (place.name if has_market else "")
            session = Session(
                place, TradingPanel(place.viewer, traded) if traded else None, quiet=quiet
            )
            screen = Screen(session.below, COMMANDS)
            with screen.shared():
                await session.run(screen, Commands(session).obey)

    run(work)


def _opened(room: str, wallet: Path) -> "Wallet | None":
    """The wallet, if reading needs one."""
    from outcry.cli.chat.terminal.rooms import is_private

    return open_wallet(wallet) if is_private(room) else None


@app.command("history", epilog="Example: outcry chat history XOM-USD --limit 10")
def history(
    options: OwnerOptions,
    room: RoomArgument,
    limit: Annotated[
        int, typer.Option("--limit", min=1, max=ROWS_MAX, help="Number of messages to show.")
    ] = ROWS_DEFAULT,
) -> None:
    """Show the newest messages of a room, oldest first, with their edits."""
    from outcry.cli.chat.terminal.rooms import open_room
    from outcry.cli.running import run

    opened = _opened(room, options.wallet)

    async def work() -> "tuple[str, list[ChatView], dict[str, str], list[ChatView]]":
        async with open_room(room, options.node, opened, options.wallet) as place:
            messages, decisions = await place.history(limit), await place.decisions()
            names = await place.viewer.names(item.account for item in messages)
            return place.name, messages, names, decisions

    name, found, names, decisions = run(work)
    if options.as_json:
        print_json({"room": name, "messages": [message_row(item) for item in found]})
    else:
        print_messages(found, names, decisions)


def print_messages(
    found: "list[ChatView]", names: dict[str, str], decisions: "Sequence[ChatView]" = ()
) -> None:
    """Print messages with their edits, but not those that moderators' `decisions` hide."""
    from outcry.cli.chat.terminal.conversation import Conversation, plain
    from outcry.primitives.ipfs.cid import from_text

    conversation = Conversation(is_numbered=False)
    for decision in decisions:
        conversation.hear(decision)
    conversation.call({item.account for item in found}, names)
    for item in found:
        conversation.hear(item)
    for item in found:
        line = conversation.timeline.line(from_text(item.cid))
        if line is not None and line.hidden is None:
            typer.echo(plain(conversation.shown(line)))


@app.command("say", epilog='Example: outcry chat say XOM-USD "good morning"')
def say(
    options: TraderOptions,
    room: RoomArgument,
    text: Annotated[str, typer.Argument(help="Text of the message.")],
    lasts: Annotated[
        str | None,
        typer.Option(
            "--lasts",
            metavar="TIME",
            help="Delete the message after this time, such as 30s, 10m or 2h.",
        ),
    ] = None,
    answers: Annotated[
        str | None,
        typer.Option("--answers", metavar="CID", help="CID of the message that this one answers."),
    ] = None,
) -> None:
    """Send a message to a room, signed by the wallet's trading key."""
    from outcry.cli.chat.terminal.rooms import open_room
    from outcry.cli.running import run
    from outcry.primitives.ipfs.cid import from_text

    lasts_s = 0.0 if lasts is None else span(lasts)
    try:
        answered = None if answers is None else from_text(answers)
    except ValueError:
        raise typer.BadParameter(
            f"{answers!r} is not a CID; outcry chat history --json shows CIDs"
        ) from None
    opened = open_wallet(options.wallet)

    async def work() -> str:
        from outcry.chat import Say

        async with open_room(room, options.node, opened, options.wallet, options.account) as place:
            return await place.say(Say(text, answered), lasts_s)

    cid = run(work)
    if options.as_json:
        print_json({"cid": cid})
    else:
        typer.echo(f"said: {cid}")


@app.command("listen", epilog="Example: outcry chat listen XOM-USD")
def listen(options: OwnerOptions, room: RoomArgument) -> None:
    """Show the newest messages of a room, then each new one, until you press Ctrl-C."""
    from outcry.cli.chat.terminal.conversation import Conversation, plain
    from outcry.cli.chat.terminal.rooms import open_room
    from outcry.cli.running import run
    from outcry.client import NodeUnreachable

    opened, conversation = _opened(room, options.wallet), Conversation(is_numbered=False)

    async def work() -> None:
        async with (
            open_room(room, options.node, opened, options.wallet) as place,
            place.listen() as messages,
        ):
            for decision in await place.decisions():
                conversation.hear(decision)
            async for item in messages:
                if options.as_json:
                    print_json_line(message_row(item))
                    continue
                if strangers := conversation.strangers([item]):
                    with suppress(NodeUnreachable):  # the message is shown with its address
                        conversation.call(strangers, await place.viewer.names(strangers))
                if text := conversation.hear(item):
                    typer.echo(plain(text))

    run(work)


@app.command("search", epilog="Example: outcry chat search XOM-USD rollup")
def search(
    options: OwnerOptions,
    room: RoomArgument,
    words: Annotated[
        str, typer.Argument(help="Words to find, in this order; capitals do not matter.")
    ],
) -> None:
    """Search all messages that a room keeps, up to 10,000."""
    from outcry.cli.chat.terminal.conversation import Conversation, plain
    from outcry.cli.chat.terminal.rooms import open_room
    from outcry.cli.running import run

    opened, conversation = _opened(room, options.wallet), Conversation(is_numbered=False)

    async def work() -> "list[ChatView]":
        async with open_room(room, options.node, opened, options.wallet) as place:
            found = await place.search(words)
            strangers = conversation.strangers(found)
            conversation.call(strangers, await place.viewer.names(strangers))
            return found

    found = run(work)
    for item in found:
        if options.as_json:
            print_json_line(message_row(item))
        else:
            typer.echo(plain(conversation.quoted(item)))
    if not found:
        typer.echo(f"no message in {room} contains {quoted(words)}", err=True)


@app.command("export", epilog="Example: outcry chat export XOM-USD room.car")
def export(
    options: QueryOptions,
    room: RoomArgument,
    path: Annotated[Path, typer.Argument(help="CAR file to write.")],
) -> None:
    """Export all messages of a public room to a file that IPFS tools can read.

    Each message is a block with its author's signature; the file's root links to all of them.
    """
    from outcry.cli.chat.terminal.rooms import is_private
    from outcry.client import room_name
    from outcry.primitives.ipfs.cid import cid_of, from_text, to_text
    from outcry.primitives.ipfs.dagcbor import Link, encode
    from outcry.primitives.runtime.durable import replacing
    from outcry.storage.archive import write_archive

    if is_private(room):
        raise typer.BadParameter(
            "private rooms cannot be exported; to back them up: outcry chat group backup"
        )
    check_target(path)

    async def work(viewer: "Viewer") -> "tuple[bytes, list[ChatView]]":
        return viewer.network, await viewer.search(room, "")

    network, found = as_viewer(options.node, work)
    blocks = [(from_text(item.cid), item.block) for item in found]
    root = encode(["outcry/room/1", network, room_name(room), [Link(cid) for cid, _ in blocks]])
    with replacing(path.absolute(), mode=0o666) as file:
        write_archive(file, cid_of(root), [(cid_of(root), root), *blocks])
    result = {"root": to_text(cid_of(root)), "messages": len(found), "file": str(path)}
    if options.as_json:
        print_json(result)
    else:
        typer.echo(f"wrote {len(found)} messages to {path}; root {result['root']}")


def message_row(item: "ChatView") -> dict[str, Any]:
    """A message for programs."""
    from outcry.chat.bodies import described

    fields = {"cid": item.cid, "account": item.account, "time_ms": item.time_ms}
    return fields | ({"until_ms": item.until_ms} if item.until_ms else {}) | described(item.body)
