"""`outcry issuer`: the admitted issuers, and the work of one."""

from datetime import UTC, date, datetime, timedelta
from pathlib import Path
from typing import Annotated, Final

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import JsonOption, passphrase
from outcry.cli.output import print_json, print_table, progress
from outcry.features.credentials.cli.options import check_new

VALID_DAYS_MIN: Final = 62  # a shorter credential might not outlast its first claim
VALID_DAYS_DEFAULT: Final = 180
VALID_DAYS_MAX: Final = 730  # no credential can be revoked

app = App(
    help="List the issuers of credentials, or act as one.",
    no_args_is_help=True,
    epilog="Example: outcry issuer list",
)

KeysOption = Annotated[Path, typer.Option("--keys", metavar="FILE", help="The issuer's keys.")]
_KEYS = Path("issuer.keys")


@app.command("list", epilog="Example: outcry issuer list --json")
def list_issuers(options: QueryOptions) -> None:
    """List the issuers that operators have admitted."""
    found = ask(options.node, lambda viewer: viewer.credentials.issuers())
    if options.as_json:
        print_json({"issuers": found})
    elif found:
        rows = [[it.number, it.name, " ".join(it.jurisdictions), it.fingerprint] for it in found]
        print_table("issuers", ["number>", "name", "jurisdictions", "fingerprint"], rows)
    else:
        typer.echo("no issuer is admitted")


@app.command("new", epilog='Example: outcry issuer new "Example Notary" DE AT')
def new(
    name: Annotated[str, typer.Argument(help="The issuer's public name.")],
    countries: Annotated[list[str], typer.Argument(help="The jurisdictions, such as DE.")],
    keys: KeysOption = _KEYS,
    out: Annotated[
        Path,
        typer.Option("--output", metavar="FILE", help="The file for operators and holders."),
    ] = Path("issuer.json"),
    as_json: JsonOption = False,
) -> None:
    """Make an issuer's keys, encrypted with a passphrase, and its public file."""
    from outcry.features.credentials.lib.issuer import IssuerKeys

    check_new(keys, out)
    secret = passphrase(of="the issuer's keys", confirm=True)
    with progress("searching for primes, which can take a minute"):
        made = IssuerKeys.generate(name, countries)
        made.save(keys, secret)
    made.public.save(out)
    fingerprint = made.public.issuer.fingerprint
    if as_json:
        print_json({"keys": keys, "public": out, "fingerprint": fingerprint})
    else:
        typer.echo(f"wrote {keys}; publish {out} and its fingerprint {fingerprint}")


@app.command("issue", epilog='Example: outcry issuer issue request.json "Ada Roe" 1990-01-02 DE')
def issue(
    request: Annotated[Path, typer.Argument(metavar="FILE", help="The holder's request.")],
    name: Annotated[str, typer.Argument(help="The person's name.")],
    born: Annotated[str, typer.Argument(help="The date of birth, such as 1990-01-02.")],
    country: Annotated[str, typer.Argument(help="The country of residence, such as DE.")],
    days: Annotated[
        int,
        typer.Option("--days", min=VALID_DAYS_MIN, max=VALID_DAYS_MAX, help="Days of validity."),
    ] = VALID_DAYS_DEFAULT,
    keys: KeysOption = _KEYS,
    out: Annotated[
        Path, typer.Option("--output", metavar="FILE", help="The file for the holder.")
    ] = Path("issued.json"),
    as_json: JsonOption = False,
) -> None:
    """Sign a credential after you have checked a person's documents. It cannot be revoked."""
    from outcry.features.credentials.lib.files import CredentialRequest
    from outcry.features.credentials.lib.issuer import IssuerKeys

    try:
        birth = date.fromisoformat(born)
    except ValueError:
        raise typer.BadParameter(
            "the date of birth is not a valid date; write it as 1990-01-02"
        ) from None
    check_new(out)
    asked, until = CredentialRequest.load(request), datetime.now(UTC).date() + timedelta(days)
    issuer = IssuerKeys.load(keys, passphrase(of="the issuer's keys"))
    issuer.issue(asked, name=name, born=birth, country=country.upper(), valid_until=until).save(out)
    if as_json:
        print_json({"issued": out, "valid_until": until})
    else:
        typer.echo(f"wrote {out}, valid until {until}; it has personal data, so send it privately")
