"""`outcry room`: the chat rooms of communities."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_viewer, send
from outcry.cli.option_groups import App, OwnerSendOptions, QueryOptions
from outcry.cli.options import span
from outcry.cli.output import person, print_json, print_table, who_text
from outcry.features.credentials.cli.options import RequireOption, requirement_of

if TYPE_CHECKING:
    from outcry.client import RoomView, Submission, Trader, Viewer

app = App(
    help="Open and manage chat rooms for communities.",
    no_args_is_help=True,
    epilog="Example: outcry room list",
)

_NOBODY = "-"
_HOUR_S = 3_600
_DAY_HOURS = 24

NameArgument = Annotated[str, typer.Argument(help="Name of the room, such as lounge.")]
AboutOption = Annotated[
    str | None,
    typer.Option("--about", metavar="TEXT", help="Purpose of the room, up to 200 characters."),
]
SlowOption = Annotated[
    str | None,
    typer.Option(
        "--slow",
        metavar="TIME",
        help="Pause between two messages of an account, such as 30s; at most 1h.",
    ),
]


KeepOption = Annotated[
    str | None,
    typer.Option(
        "--keep",
        metavar="TIME",
        help="Delete messages after this time, such as 12h or 30d; 0 keeps the newest 10,000.",
    ),
]


@app.command("list", epilog="Example: outcry room list --json")
def list_rooms(options: QueryOptions) -> None:
    """List all rooms with their owners and moderators."""

    async def work(viewer: "Viewer") -> list[dict[str, Any]]:
        rooms = await viewer.rooms()
        people = [who for room in rooms for who in (room.owner, *room.moderators) if who]
        called = await viewer.names(people)
        return [
            {
                "room": room.name,
                "about": room.about,
                "owner": person(room.owner, called) if room.owner else None,
                "moderators": [person(account, called) for account in room.moderators],
                "slow_s": room.slow_ms / 1_000,
                "keep_hours": room.keep_hours,
                "bond": viewer.stake_text(room.bond) if room.bond else None,
            }
            for room in rooms
        ]

    rooms = as_viewer(options.node, work)
    if options.as_json:
        print_json({"rooms": rooms})
        return
    rows = [
        [
            row["room"],
            row["about"] or _NOBODY,
            who_text(row["owner"]) if row["owner"] else _NOBODY,
            ", ".join(map(who_text, row["moderators"])) or _NOBODY,
            f"{row['slow_s']:g} s",
            _hours_text(row["keep_hours"]),
        ]
        for row in rooms
    ]
    print_table("rooms", ["room", "about", "owner", "moderators", "pause>", "kept for>"], rows)


@app.command("open", epilog='Example: outcry room open lounge --about "All are welcome"')
def open_room(
    options: OwnerSendOptions,
    name: NameArgument,
    about: AboutOption = None,
    slow: SlowOption = None,
    keep: KeepOption = None,
    moderator: Annotated[
        list[str] | None,
        typer.Option(
            "--moderator",
            metavar="ACCOUNT",
            help="Name or address of a moderator; repeat it for more, up to 16.",
        ),
    ] = None,
    require: RequireOption = None,
) -> None:
    """Open a room. A tenth of a validator's minimum stake is reserved until you close it."""
    slow_s, keep_hours = span(slow or "0"), _hours(keep or "0")
    requirement = requirement_of(require)

    async def work(trader: "Trader") -> "Submission":
        if await _find(trader, name) is not None:
            raise typer.BadParameter(
                f"{_sign(name)} already exists; if it is yours, change it with: outcry room change"
            )
        await _check_bond(trader)
        moderators = await _accounts(trader, moderator)
        return await trader.rooms.set_room(
            name,
            about or "",
            slow_s=slow_s,
            keep_hours=keep_hours,
            moderators=moderators,
            requirement=requirement,
        )

    send(work, f"{_sign(name)} is open", options)


@app.command("change", epilog="Example: outcry room change lounge --slow 30s --add bob")
def change(
    options: OwnerSendOptions,
    name: NameArgument,
    about: AboutOption = None,
    slow: SlowOption = None,
    keep: KeepOption = None,
    add: Annotated[
        list[str] | None,
        typer.Option(
            "--add",
            metavar="ACCOUNT",
            help="Name or address of a new moderator; repeat it for more.",
        ),
    ] = None,
    remove: Annotated[
        list[str] | None,
        typer.Option(
            "--remove",
            metavar="ACCOUNT",
            help="Name or address of a moderator to remove; repeat it for more.",
        ),
    ] = None,
) -> None:
    """Change your room. Settings that you do not name stay as they are."""
    slow_s = None if slow is None else span(slow)
    keep_hours = None if keep is None else _hours(keep)

    async def work(trader: "Trader") -> "Submission":
        from outcry.features.rooms.client.terms import room_sheet
        from outcry.features.rooms.types import NotYourRoom

        room = await _find(trader, name)
        if room is None or room.owner != "0x" + trader.address.hex():
            raise NotYourRoom(f"{_sign(name)} is not a room of this wallet; see: outcry room list")
        present = await _accounts(trader, room.moderators)
        leaving, joining = await _accounts(trader, remove), await _accounts(trader, add)
        await trader._terms.require(room_sheet(room))
        return await trader.rooms.set_room(
            name,
            room.about if about is None else about,
            slow_s=room.slow_ms / 1_000 if slow_s is None else slow_s,
            keep_hours=room.keep_hours if keep_hours is None else keep_hours,
            moderators=(present | joining) - leaving,
        )

    send(work, f"{_sign(name)} is changed", options)


@app.command("close", epilog="Example: outcry room close lounge")
def close(options: OwnerSendOptions, name: NameArgument) -> None:
    """Close your room, and get its bond back. Others can then use its name."""
    done = f"{_sign(name)} is closed, and its bond is free"
    send(lambda trader: trader.rooms.close_room(name), done, options)


def _hours(text: str) -> int:
    """How long messages are kept, in hours. Errors: BadParameter, exit code 2."""
    hours = span(text) / _HOUR_S
    if hours != int(hours):
        raise typer.BadParameter(
            f"a room keeps messages for whole hours, not {text}; write 12h or 30d, for example"
        )
    return int(hours)


def _hours_text(hours: int) -> str:
    """The same as text: "30 days", "12 hours"."""
    if not hours:
        return _NOBODY
    days, rest = divmod(hours, _DAY_HOURS)
    return f"{hours} hours" if rest else f"{days} days"


def _sign(name: str) -> str:
    """A community room's name as the chat writes it."""
    return "#" + name.removeprefix("#")


async def _check_bond(trader: "Trader") -> None:
    """Check that the account can pay a room's bond.

    Errors: BadParameter (exit code 2) if it cannot; those of `account`.
    """
    from outcry.features.rooms.rules import bond_units

    bond = bond_units(trader.staking.stake_min)
    free = (await trader.account(trader.address)).free(trader.staking.token)
    if free < bond:
        raise typer.BadParameter(
            f"a room needs a bond of {trader.stake_text(bond)}, but only {trader.stake_text(free)} "
            f"are free; first run: outcry wallet deposit AMOUNT {trader.stake_token.symbol}"
        )


async def _find(trader: "Trader", name: str) -> "RoomView | None":
    return next((room for room in await trader.rooms() if room.name == _sign(name)), None)


async def _accounts(trader: "Trader", people: list[str] | None) -> set[bytes]:
    """The addresses of accounts, given by names or addresses.

    Errors: `InvalidKey`; `RefusedByNode` (E474) for an unknown name.
    """
    return {await trader.names.account_of(who) for who in people or []}
