"""`outcry terms`: the terms that only nodes can tell, and the wallet's confirmation of them."""

import sys
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_trader, ask, ask_about_terms
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.output import print_json
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import TermSheet, Trader

app = App(
    help="Show and accept the terms of markets and tokens that came after the genesis.",
    no_args_is_help=True,
    epilog="Example: outcry terms show XOM-USD2",
)

SubjectArgument = Annotated[
    str,
    typer.Argument(help="A market or token, or outcome:NUMBER, fund:NUMBER or validator:NAME."),
]


@app.command("show", epilog="Example: outcry terms show XOM-USD2 --node https://node.example")
def show(options: QueryOptions, subject: SubjectArgument) -> None:
    """Show the terms that a node tells, and their fingerprint. All honest nodes tell the same."""
    sheet = ask(options.node, lambda viewer: viewer.term_sheet(subject))
    _print(subject, sheet, "fingerprint", as_json=options.as_json)


@app.command("accept", epilog="Example: outcry terms accept XOM-USD2")
def accept(
    options: OwnerOptions,
    subject: SubjectArgument,
    fingerprint: Annotated[
        str | None, typer.Argument(help="Accept only the terms with this fingerprint.")
    ] = None,
    yes: Annotated[
        bool, typer.Option("--yes", help="Without a fingerprint, take this node's word.")
    ] = False,
) -> None:
    """Accept terms, and store them beside the wallet. A node that tells others is then refused.

    In a script, give the fingerprint from outcry terms show at a node that you trust.
    """
    from outcry.client import TermsUnconfirmed

    async def work(trader: "Trader") -> "TermSheet | None":
        if fingerprint is not None or yes:
            return await trader.accept_terms(subject, fingerprint)
        if (sheet := await trader.term_sheet(subject)) is None:
            return None
        if not (sys.stdin.isatty() and ask_about_terms(sheet)):
            raise TermsUnconfirmed(sheet)
        return await trader.accept_terms(subject, sheet.fingerprint)

    _print(subject, as_trader(options, work), "accepted, fingerprint", as_json=options.as_json)


@app.command("forget", epilog="Example: outcry terms forget XOM-USD2")
def forget(options: OwnerOptions, subject: SubjectArgument) -> None:
    """Delete stored terms, if you have accepted false ones. The next order asks again."""

    async def work(trader: "Trader") -> bool:
        return trader.forget_terms(subject)

    was_stored = as_trader(options, work)
    if options.as_json:
        print_json({"subject": subject, "forgotten": was_stored})
    else:
        state = "are forgotten" if was_stored else "were not stored"
        typer.echo(f"the terms of {harmless(subject)} {state}")


def _print(subject: str, sheet: "TermSheet | None", label: str, *, as_json: bool) -> None:
    if as_json:
        result: dict[str, Any] = {"subject": subject, "fingerprint": None, "terms": []}
        if sheet is not None:
            terms = [
                {"subject": one.subject, "number": one.number, "figures": one.figures}
                for one in sheet.flattened()
            ]
            result = {"subject": sheet.subject, "fingerprint": sheet.fingerprint, "terms": terms}
        print_json(result)
    elif sheet is None:
        typer.echo(f"the terms of {harmless(subject)} follow from the genesis")
    else:
        typer.echo(f"{harmless(str(sheet))}\n{label} {sheet.fingerprint}")
