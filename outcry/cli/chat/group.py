"""`outcry chat group`: the members of private rooms."""

from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, TypeVar

import typer

from outcry.cli.account_names import address_of
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import passphrase
from outcry.cli.output import if_unfinished, person, print_json, print_table, who_text

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.client.private_chat import Private

app = App(
    help="Create private rooms, such as +friends, and manage their members. To talk there: "
    "outcry chat join.",
    epilog="Example: outcry chat group new friends alice bob",
    no_args_is_help=True,
)

T = TypeVar("T")
_MODE = 0o600

GroupArgument = Annotated[str, typer.Argument(help="Private room, such as +friends.")]
WhoArgument = Annotated[str, typer.Argument(help="Name or address of the account.")]


def _do(work: "Callable[[Trader, Private], Awaitable[T]]", options: OwnerOptions) -> T:
    """The result of `work` with the wallet's private rooms."""
    from outcry.cli.chat.terminal.rooms import open_private
    from outcry.cli.running import run

    opened = open_wallet(options.wallet)

    async def doing() -> T:
        async with open_private(options.node, opened, options.wallet) as (trader, private):
            return await work(trader, private)

    return run(doing)


def _print_result(done: str, result: dict[str, Any], *, as_json: bool) -> None:
    """Print what was done, or the `result` as JSON."""
    if as_json:
        print_json(result)
    else:
        typer.echo(done)


@app.command("new", epilog="Example: outcry chat group new friends alice bob")
def new(
    options: OwnerOptions,
    name: Annotated[str, typer.Argument(help="Name of the group, such as friends.")],
    who: Annotated[
        list[str] | None, typer.Argument(help="Names or addresses of accounts to invite.")
    ] = None,
) -> None:
    """Create a group, and invite accounts. Only you can invite and remove members."""

    async def work(trader: "Trader", private: "Private") -> str:
        guests = who or []
        for one in guests:
            await address_of(trader, one)  # a misspelt name creates no group
        room = await private.found(name)
        for place, one in enumerate(guests):
            missing = ", ".join(guests[place:])
            with if_unfinished(f"{room} exists, without {missing}; see: outcry chat group invite"):
                await private.invite(room, one)
        return room

    room = _do(work, options)
    done = f"{room} is ready; to talk there: outcry chat join {room}"
    _print_result(done, {"room": room}, as_json=options.as_json)


@app.command("invite", epilog="Example: outcry chat group invite +friends carol")
def invite(options: OwnerOptions, room: GroupArgument, who: WhoArgument) -> None:
    """Invite an account to your group. In any group, you can invite your own further devices."""
    _do(lambda _, private: private.invite(room, who), options)
    _print_result(
        f"{who} is invited to {room}", {"room": room, "who": who}, as_json=options.as_json
    )


@app.command("accept", epilog="Example: outcry chat group accept +friends")
def accept(options: OwnerOptions, room: GroupArgument) -> None:
    """Accept an invitation. `outcry chat join` also accepts it."""
    _do(lambda _, private: private.join(room), options)
    _print_result(f"you are in {room}", {"room": room}, as_json=options.as_json)


@app.command("remove", epilog="Example: outcry chat group remove +friends carol")
def remove(options: OwnerOptions, room: GroupArgument, who: WhoArgument) -> None:
    """Remove a member from your group. Former members cannot read new messages."""
    _do(lambda _, private: private.remove(room, who), options)
    _print_result(
        f"{who} is removed from {room}", {"room": room, "who": who}, as_json=options.as_json
    )


@app.command("leave", epilog="Example: outcry chat group leave +friends")
def leave(options: OwnerOptions, room: GroupArgument) -> None:
    """Leave a group with all your devices, and delete its messages here."""
    _do(lambda _, private: private.leave(room), options)
    _print_result(f"you have left {room}", {"room": room}, as_json=options.as_json)


@app.command("list", epilog="Example: outcry chat group list --json")
def list_groups(options: OwnerOptions) -> None:
    """List your private rooms with their members, and your invitations."""

    async def work(trader: "Trader", private: "Private") -> dict[str, Any]:
        groups, invitations = private.groups, private.invitations
        accounts = [who for one in groups for who in one.members]
        names = await trader.names([*accounts, *(one.account for one in invitations)])

        return {
            "groups": [
                {
                    "room": one.room,
                    "owner": person(one.owner, names),
                    "members": [person(who, names) for who in one.members],
                }
                for one in groups
            ],
            "invitations": [
                {"room": one.room, "by": person(one.account, names)} for one in invitations
            ],
        }

    found = _do(work, options)
    if options.as_json:
        print_json(found)
        return
    rows = [
        [one["room"], who_text(one["owner"]), ", ".join(map(who_text, one["members"]))]
        for one in found["groups"]
    ]
    rows += [[one["room"], who_text(one["by"]), "invites you"] for one in found["invitations"]]
    print_table("private rooms", ["room", "owner", "members"], rows)


@app.command("backup", epilog="Example: outcry chat group backup rooms.backup")
def backup(
    options: OwnerOptions, file: Annotated[Path, typer.Argument(help="File to write.")]
) -> None:
    """Back up your groups and the keys to their history in a file with a passphrase."""
    from outcry.primitives.runtime.durable import replace_file

    if file.exists():
        raise typer.BadParameter(f"{file} exists; choose another file, or move this one away")
    secret = passphrase(confirm=True, of="the backup")
    data = _do(lambda _, private: private.backup(secret), options)
    replace_file(file, data, mode=_MODE)
    _print_result(f"written to {file}", {"file": str(file)}, as_json=options.as_json)


@app.command("restore", epilog="Example: outcry chat group restore rooms.backup")
def restore(
    options: OwnerOptions,
    file: Annotated[Path, typer.Argument(help="File that `backup` wrote.", exists=True)],
) -> None:
    """Restore the groups of a backup, on another device of the same account or after a loss."""
    data, secret = file.read_bytes(), passphrase(of="the backup")

    async def work(_trader: "Trader", private: "Private") -> list[str]:
        await private.restore(data, secret)
        return [one.room for one in private.groups]

    rooms = _do(work, options)
    _print_result(
        f"you are in {', '.join(rooms) or 'no group'}", {"rooms": rooms}, as_json=options.as_json
    )
