"""`outcry credential`: getting a credential, and showing a part of it."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import as_trader, ask, finish, sending_may_end, whose
from outcry.cli.opened_wallet import warn_by_node
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.options import JsonOption, passphrase
from outcry.cli.output import confirm, instant, print_json, print_table, progress, say
from outcry.features.credentials.cli.options import check_new
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Trader, Viewer
    from outcry.features.credentials.lib.holder import HeldCredential
    from outcry.features.credentials.types.queries import OwnerClaimsView

app = App(
    help="Show your age or country, without your name.",
    no_args_is_help=True,
    epilog="Example: outcry credential show --age 18",
)

CredentialOption = Annotated[
    Path, typer.Option("--credential", metavar="FILE", help="Your encrypted credential.")
]
_CREDENTIAL = Path("credential.keys")


@app.command("request", epilog="Example: outcry credential request issuer.json")
def request(
    issuer: Annotated[Path, typer.Argument(metavar="FILE", help="The issuer's public file.")],
    credential: CredentialOption = _CREDENTIAL,
    out: Annotated[
        Path, typer.Option("--output", metavar="FILE", help="The request for the issuer.")
    ] = Path("request.json"),
    as_json: JsonOption = False,
) -> None:
    """Write a request for an issuer. It says nothing about your wallet."""
    from outcry.features.credentials.lib.files import IssuerOffer
    from outcry.features.credentials.lib.holder import HeldCredential

    check_new(credential, out)
    held, asked = HeldCredential.request(IssuerOffer.load(issuer))
    held.save(credential, passphrase(of="the credential", confirm=True))
    asked.save(out)
    name, fingerprint = held.issuer.name, held.issuer.fingerprint
    if as_json:
        print_json({"credential": credential, "request": out, "fingerprint": fingerprint})
    else:
        typer.echo(f"wrote {credential}; give {out} to {name}, fingerprint {fingerprint}")


@app.command("accept", epilog="Example: outcry credential accept issued.json")
def accept(
    issued: Annotated[Path, typer.Argument(metavar="FILE", help="The issuer's answer.")],
    credential: CredentialOption = _CREDENTIAL,
    as_json: JsonOption = False,
) -> None:
    """Check an issuer's answer, and store it in your encrypted credential."""
    from outcry.features.credentials.lib.files import IssuedCredential
    from outcry.features.credentials.lib.holder import HeldCredential

    answer, secret = IssuedCredential.load(issued), passphrase(of="the credential")
    with progress("checking the credential"):
        HeldCredential.load(credential, secret).accept(answer).save(credential, secret)
    if as_json:
        print_json({"credential": credential})
    else:
        typer.echo(f"{credential} is ready to be shown; delete {issued}, which is not encrypted")


@app.command("show", epilog="Example: outcry credential show --age 18 --country")
def show(
    options: OwnerOptions,
    age: Annotated[
        int, typer.Option("--age", min=0, max=99, help="Show that you are at least this old.")
    ] = 0,
    country: Annotated[bool, typer.Option("--country", help="Show where you live.")] = False,
    credential: CredentialOption = _CREDENTIAL,
    yes: Annotated[bool, typer.Option("--yes", help="Pay and publish without asking.")] = False,
) -> None:
    """Get a public claim for all your accounts, until the end of the next month, for a fee."""
    from outcry.features.credentials.lib.holder import HeldCredential

    async def fee(viewer: "Viewer") -> str:
        return viewer.stake_text(await viewer.pricing.fee_max(viewer.pricing.table.showing))

    async def work(trader: "Trader") -> "OwnerClaimsView":
        found = await trader.credentials.claims_of(trader.address)
        if await _has_claim(trader, found, held, age, held.country if country else None):
            say("you have this claim already, so nothing is paid")
            return found
        sent = await trader.credentials.show(held, age=age, country=country)
        await finish(trader, sent, wait=True)
        with progress("validators are checking the proof"):
            return await trader.credentials.wait_checked()

    held = HeldCredential.load(credential, passphrase(of="the credential"))
    if not yes:
        shown = "your issuer", age and f"age {age} or more", country and "your country"
        words = ", ".join(part for part in shown if isinstance(part, str))
        confirm(f"Pay about {ask(options.node, fee)}, and publish for good: {words}?")
    with sending_may_end("Before you repeat it, check: outcry credential claims"):
        _print_claims(as_trader(options, work), options)


async def _has_claim(
    viewer: "Viewer",
    found: "OwnerClaimsView",
    held: "HeldCredential",
    age: int,
    country: str | None,
) -> bool:
    """Whether showing this today would give a claim that the owner has, with the same end."""
    from outcry.exchange.money.conservation import DAY_MS
    from outcry.features.credentials.types.actions import Claim

    numbers = {one.fingerprint: one.number for one in await viewer.credentials.issuers()}
    until_ms = Claim(0, age, country, found.time_ms // DAY_MS).until_ms
    wanted = numbers.get(held.issuer.fingerprint), age, country, until_ms
    return any((it.issuer, it.age, it.country, it.until_ms) == wanted for it in found.claims)


@app.command("claims", epilog="Example: outcry credential claims --json")
def claims(
    options: OwnerOptions,
    address: Annotated[str | None, typer.Argument(help="An address; default: yours.")] = None,
) -> None:
    """List an owner's claims, and say why the newest showing waits or has failed."""
    owner, _ = whose(address, options.account, options.wallet)

    async def work(viewer: "Viewer") -> "OwnerClaimsView":
        await warn_by_node(viewer)
        return await viewer.credentials.claims_of(owner)

    _print_claims(ask(options.node, work), options)


@app.command("required", epilog="Example: outcry credential required --json")
def required(options: QueryOptions) -> None:
    """List the markets and rooms that require a claim."""
    from outcry.features.credentials.types.requirements import ClaimRequirement

    found = ask(options.node, lambda viewer: viewer.credentials.restrictions())
    rows = [
        [name, ClaimRequirement(it.age, it.countries, it.issuers).text()]
        for name, it in (found.markets | found.rooms).items()
    ]
    if options.as_json:
        print_json(found)
    elif rows:
        print_table("requirements", ["market or room", "requires"], rows)
    else:
        typer.echo("no market or room requires a claim")


def _print_claims(found: "OwnerClaimsView", options: QueryOptions) -> None:
    if options.as_json:
        print_json(found)
        return
    rows = [
        [it.issuer_name, it.age or "-", it.country or "-", instant(it.until_ms)]
        for it in found.claims
    ]
    if rows:
        print_table("claims", ["issuer", "age at least>", "country", "until"], rows)
    else:
        typer.echo("no valid claim")
    if (showing := found.showing) is not None and showing.reason:
        typer.echo(harmless(f"showing {showing.number} is {showing.state}: {showing.reason}"))
