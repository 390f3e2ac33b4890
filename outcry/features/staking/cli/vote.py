"""`outcry vote`: what the operators of validators resolve together."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Literal

import typer

from outcry.cli.connect import ask, open_viewer
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.output import print_json, say
from outcry.features.parts.cli import CliPart
from outcry.features.staking.cli import admission
from outcry.features.staking.cli.casting import cast_vote, show_motions

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.exchange.types.actions import Action
    from outcry.exchange.types.network import NetworkGenesis

app = App(
    help="Vote as an operator: on parameters, tokens, markets, issuers, a move or a pause.",
    no_args_is_help=True,
    epilog="Example: outcry vote list",
)

DAYS_DEFAULT = 90
PAUSE_HOURS_DEFAULT = 24
TERMS_FILE_BYTES_MAX = 65_536  # a larger file is not read


@app.command("list", epilog="Example: outcry vote list --json")
def list_motions(options: QueryOptions) -> None:
    """Show what operators are for, and the successor of this network if there is one."""
    found = ask(options.node, lambda viewer: viewer.validators.resolutions())
    if options.as_json:
        print_json(found)
    else:
        show_motions(found)


@app.command("pool", epilog="Example: outcry vote pool pool.keys --fee 0.05 USD")
def pool(
    options: OwnerOptions,
    keys: Annotated[
        Path, typer.Argument(metavar="FILE", help="The keys that outcry ceremony finish wrote.")
    ],
    fee: Annotated[
        list[str] | None,
        typer.Option(
            "--fee", metavar="AMOUNT TOKEN", help="The network's fee for each private payment."
        ),
    ] = None,
    daily: Annotated[
        list[str] | None,
        typer.Option(
            "--daily",
            metavar="AMOUNT TOKEN",
            help="So much may leave the pool in a day, even if that exceeds a quarter of it.",
        ),
    ] = None,
) -> None:
    """Vote to open private payments, with the keys of a ceremony that you have verified.

    Operators with four fifths of the power have to give the same file and amounts, which never
    change afterwards. Repeat an option for each token; docs/operations/own-network.md has the
    defaults.
    """
    from outcry.exchange.types.resolutions import OpenPool
    from outcry.node.genesis.pool import pool_terms

    async def motion(trader: "Trader") -> "Action":
        genesis = trader.genesis
        fees, days = _units(genesis, fee or []), _units(genesis, daily or [])
        return OpenPool(pool_terms(keys, genesis.exchange.tokens, fees=fees, daily=days))

    cast_vote(motion, options)


def _units(genesis: "NetworkGenesis", given: list[str]) -> dict[str, int]:
    """Units by symbol, from words such as USD=0.05. Errors: `UnknownSymbol`, `AmountOffGrid`."""
    from outcry.client import amounts
    from outcry.client.genesis import find_token

    found = {}
    for word in given:
        symbol, equals, amount = word.partition("=")
        if not equals:
            raise typer.BadParameter(f"{word!r} names no token; write 0.05 USD")
        _, token = find_token(genesis, symbol)
        found[token.symbol] = amounts.units(amount, token)
    return found


@app.command("move", epilog="Example: outcry vote move https://example.org --genesis genesis.json")
def move(
    options: OwnerOptions,
    successor: Annotated[
        str, typer.Argument(metavar="URL", help="A node of the successor that traders can reach.")
    ],
    genesis: Annotated[
        Path,
        typer.Option(
            "--genesis", metavar="FILE", help="The successor's genesis, as you checked it."
        ),
    ],
    days: Annotated[
        int, typer.Option("--days", min=0, help="Days for which this network goes on at least.")
    ] = DAYS_DEFAULT,
) -> None:
    """Vote for the network that succeeds this one.

    Operators with four fifths of the power have to give the same URL, genesis and days. No money
    moves: each trader decides that with outcry move.
    """
    from outcry.exchange.types.resolutions import Move
    from outcry.node.genesis.document import load_genesis

    new_genesis, url = load_genesis(genesis), successor.strip().rstrip("/")

    async def motion(_trader: "Trader") -> "Action":
        async with open_viewer(url, new_genesis.network_id()):  # it runs, and is that network's
            return Move(new_genesis.network_id(), new_genesis.vault, url, days)

    cast_vote(motion, options)


@app.command("terms", epilog="Example: outcry vote terms terms.txt")
def set_terms(
    options: OwnerOptions,
    file: Annotated[Path, typer.Argument(help="The whole terms, as plain text.")],
) -> None:
    """Vote to replace the terms of the marketplace.

    Operators with four fifths of the power have to give the same text.
    """
    from outcry.primitives.text.text_files import TextUnreadable, read_text

    async def motion(trader: "Trader") -> "Action":
        return trader.moderation.terms_motion(text)

    try:
        text = read_text(file, bytes_max=TERMS_FILE_BYTES_MAX)
    except OSError as error:
        raise typer.BadParameter(f"cannot read the terms: {error.strerror}") from None
    except TextUnreadable as error:
        raise typer.BadParameter(f"cannot read the terms: {error}") from None
    cast_vote(motion, options)


@app.command("pause", epilog="Example: outcry vote pause market XOM-USD --hours 6")
def pause(
    options: OwnerOptions,
    part: Annotated[
        Literal["action", "market", "feature"], typer.Argument(help="The kind of part to pause.")
    ],
    name: Annotated[str, typer.Argument(help="Its name, such as FlashLoan, XOM-USD or loans.")],
    hours: Annotated[
        int, typer.Option("--hours", help="How long it lasts, up to three days.")
    ] = PAUSE_HOURS_DEFAULT,
) -> None:
    """Vote to pause a part of the exchange, for example while a fault is being fixed.

    Operators with four fifths of the power have to give the same name and hours. The pause begins
    at once, and ends with the first epoch after that time. Orders can be paused only by market, and
    withdrawals not at all.
    """
    from outcry.exchange.types.resolutions import PAUSE_HOURS_MAX, Suspend

    async def motion(_trader: "Trader") -> "Action":
        return Suspend(part, name.strip().upper() if part == "market" else name.strip(), hours)

    if not 1 <= hours <= PAUSE_HOURS_MAX:
        raise typer.BadParameter(f"give 1 to {PAUSE_HOURS_MAX} hours", param_hint="--hours")
    cast_vote(motion, options)


@app.command("resume", epilog="Example: outcry vote resume 48211")
def resume(
    options: OwnerOptions,
    height: Annotated[
        int, typer.Argument(min=1, help="The block since which outcry status shows the pause.")
    ],
) -> None:
    """Vote to end the pauses that began with a block.

    If operators with four fifths of the power agree, they end when the next epoch begins. If their
    cause is still there, the next block that meets it brings another recovery.
    """
    from outcry.exchange.types.resolutions import Resume

    async def motion(trader: "Trader") -> "Action":
        status = await trader.status()
        heights = sorted({pause.height for pause in status.paused if not pause.is_ending})
        if height not in heights:
            others = f"give {' or '.join(map(str, heights))}" if heights else "no vote is needed"
            raise typer.BadParameter(f"no pause of block {height} waits for a vote; {others}")
        return Resume(height)

    cast_vote(motion, options)


@app.command("token", epilog="Example: outcry vote token 1 0x... --size 0.001 --payout-fee 0.05")
def admit_token(
    options: OwnerOptions,
    proposal: Annotated[int, typer.Argument(min=1, help="Its number in outcry token proposals.")],
    contract: Annotated[
        str, typer.Argument(help="The contract's address, as its issuer gives it.")
    ],
    size: Annotated[
        str,
        typer.Option("--size", metavar="AMOUNT", help="An amount that is worth about a cent."),
    ],
    payout_fee: Annotated[
        str | None,
        typer.Option(
            "--payout-fee",
            metavar="AMOUNT",
            help="Fee for which validators send a withdrawal; default: owners claim their own.",
        ),
    ] = None,
    decimals: Annotated[
        int, typer.Option("--decimals", min=0, max=9, help="Those that its proposer has chosen.")
    ] = 6,
) -> None:
    """Vote to admit a proposed token that has passed its trial.

    Operators with four fifths of the power have to give the same amounts. The size never
    changes. Positions in liquidity pools are compared in multiples of --size. Before the first
    admission, tell all traders to save their exit kits again.
    """
    from outcry.cli.exits.vault import OLD_KITS
    from outcry.client import parse_address

    async def motion(trader: "Trader") -> "Action":
        return await trader.tokens.admission(
            proposal, address, size=size, payout_fee=payout_fee, decimals=decimals
        )

    address = parse_address(contract)
    cast_vote(motion, options)
    say(OLD_KITS)


@app.command(
    "perpetual", epilog="Example: outcry vote perpetual SOL --price-step 0.001 --size-step 0.1"
)
def list_perpetual(
    options: OwnerOptions,
    asset: Annotated[str, typer.Argument(help="The symbol that exchanges have for the asset.")],
    price_step: Annotated[
        str, typer.Option("--price-step", help="Smallest price step, in dollars.")
    ],
    size_step: Annotated[
        str, typer.Option("--size-step", help="Smallest size step: a power of ten.")
    ],
) -> None:
    """Vote to list a further perpetual market.

    Operators with four fifths of the power have to give the same steps. The market opens once
    validators report a good price: check their sources first, as docs/operations/tokens.md says.
    """

    async def motion(trader: "Trader") -> "Action":
        return trader.tokens.perpetual_listing(asset, price_step=price_step, size_step=size_step)

    cast_vote(motion, options)


@app.command("issuer", epilog="Example: outcry vote issuer issuer.json")
def admit_issuer(
    options: OwnerOptions,
    file: Annotated[Path, typer.Argument(metavar="FILE", help="The issuer's public file.")],
) -> None:
    """Vote to admit an issuer of credentials, for the jurisdictions in its file.

    Operators with four fifths of the power have to give the same file. Their validators need the
    package anoncreds: check yours with outcry doctor.
    """
    from outcry.features.credentials.lib.files import IssuerOffer
    from outcry.features.credentials.types.actions import AdmitIssuer

    async def motion(_trader: "Trader") -> "Action":
        return AdmitIssuer(offer.issuer)

    offer = IssuerOffer.load(file)
    cast_vote(motion, options)


@app.command("remove-issuer", epilog="Example: outcry vote remove-issuer 1")
def remove_issuer(
    options: OwnerOptions,
    issuer: Annotated[int, typer.Argument(min=1, help="Its number in outcry issuer list.")],
) -> None:
    """Vote to remove an issuer. With four fifths of the power, all its claims end at once."""
    from outcry.features.credentials.types.actions import RemoveIssuer

    async def motion(_trader: "Trader") -> "Action":
        return RemoveIssuer(issuer)

    cast_vote(motion, options)


@app.command("abstain", epilog="Example: outcry vote abstain")
def abstain(options: OwnerOptions) -> None:
    """Take back your votes for what is not resolved yet."""
    from outcry.exchange.types.resolutions import Abstain

    async def motion(_trader: "Trader") -> "Action":
        return Abstain()

    cast_vote(motion, options)


for further in admission.app, *CliPart.gather(lambda part: part.vote_commands):
    app.add_commands(further)
