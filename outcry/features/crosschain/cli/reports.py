"""`outcry crosschain quotes` and `solvers`."""

from decimal import Decimal
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_viewer
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.options import ChainsOption
from outcry.cli.output import instant, print_json, print_rows

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.exchange.types.genesis import Token
    from outcry.features.crosschain.client.chains.base import ChainAsset
    from outcry.features.crosschain.types.quotes import SolverQuote
    from outcry.features.crosschain.types.responses import SolverView

_QUOTE_COLUMNS = {
    "chain": "chain",
    "direction": "direction",
    "asset": "asset",
    "token": "token",
    "least": "least>",
    "most": "most>",
    "price": "price>",
    "spread_percent": "spread %>",
    "fee": "fee>",
    "solver": "solver",
}
_COUNTS = ("completed", "cancelled", "missed", "unconfirmed")
_SOLVER_COLUMNS = {"solver": "solver", "since": "since", "bond": "bond>", "volume": "volume $>"}

app = App()


@app.command("quotes", epilog="Example: outcry crosschain quotes base")
def quotes(
    options: OwnerOptions,
    chain: Annotated[str | None, typer.Argument(help="A chain; default: all of yours.")] = None,
    chains: ChainsOption = None,
) -> None:
    """List the solvers' quotes for the chains and assets of your settings.

    A swap costs the spread and the fee. For the cost of one amount, add --dry-run to outcry wallet
    deposit --from-chain or outcry withdraw --to-chain.
    """
    from outcry.features.crosschain.client.chains.settings import find_chain, load_chains
    from outcry.primitives.secp256k1 import checksum_address

    listed = load_chains(chains, options.wallet)
    listed = listed if chain is None else [find_chain(listed, chain)]
    assets = {(one.id, asset.address): (one.name, asset) for one in listed for asset in one.assets}

    async def work(viewer: "Viewer") -> tuple[list[dict[str, Any]], int]:
        rows, sheets = [], [one.sheet for one in await viewer.crosschain.sheets()]
        offers = [(checksum_address(one.solver), quote) for one in sheets for quote in one.quotes]
        for solver, quote in offers:
            name, asset = assets.get((quote.chain, quote.asset), ("", None))
            token = viewer.known_tokens.get(quote.token)
            if asset and token and token.symbol == asset.token and int(quote.payment_max):
                rows.append({"chain": name, **_priced(quote, token, asset), "solver": solver})
        return rows, len(offers) - len(rows)

    rows, others = as_viewer(options.node, work)
    rows.sort(key=_best_first)
    if options.as_json:
        print_json({"quotes": rows, "others": others})
        return
    if rows:
        shown = [row | {"spread_percent": row["spread_percent"] or ""} for row in rows]
        print_rows("quotes; amounts are in the token", _QUOTE_COLUMNS, shown)
    if others:
        typer.echo(f"quotes for other chains or assets: {others}; see: outcry crosschain chains")
    elif not rows:
        typer.echo("no solver quotes at present; see: outcry crosschain solvers")


def _best_first(row: dict[str, Any]) -> tuple[str, str, str, Decimal]:
    sign = -1 if row["direction"] == "deposit" else 1
    return row["chain"], row["direction"], row["asset"], sign * Decimal(row["price"])


def _priced(quote: "SolverQuote", token: "Token", asset: "ChainAsset") -> dict[str, Any]:
    from outcry.client import plain, text

    most = text(quote.units_max, token)
    ratio = Decimal(most) / Decimal(asset.text(int(quote.payment_max)))
    arriving = ratio if quote.direction == "deposit" else 1 / ratio
    return {
        "direction": quote.direction,
        "asset": asset.symbol,
        "token": token.symbol,
        "least": text(quote.units_min, token),
        "most": most,
        "price": plain(Decimal(f"{ratio:.6g}")),
        "spread_percent": f"{100 * (1 - arriving):.2f}" if asset.is_like_token else None,
        "fee": text(quote.fee, token),
    }


@app.command("solvers", epilog="Example: outcry crosschain solvers --json")
def solvers(options: QueryOptions) -> None:
    """List the solvers, with their bonds and how their swaps have ended.

    A swap is missed if the solver let its turn pass. It is unconfirmed if the solver took a
    trader's lock without the trader's confirmation, and so perhaps without paying.
    """

    async def work(viewer: "Viewer") -> list[dict[str, Any]]:
        return [solver_fields(viewer, one) for one in (await viewer.crosschain.solvers()).solvers]

    rows = as_viewer(options.node, work)
    if options.as_json:
        print_json({"solvers": rows})
    elif rows:
        print_rows("solvers", _SOLVER_COLUMNS | {name: f"{name}>" for name in _COUNTS}, rows)
    else:
        typer.echo("this network has no solvers; to become one: outcry solver bond")


def solver_fields(viewer: "Viewer", solver: "SolverView") -> dict[str, Any]:
    """A solver's record for programs; the volume is in dollars."""
    from outcry.client import parse_address, plain
    from outcry.exchange.types.service_prices import DOLLAR
    from outcry.primitives.secp256k1 import checksum_address

    return {
        "solver": checksum_address(parse_address(solver.address)),
        "since": instant(solver.since_ms).partition("T")[0],
        "bond": viewer.stake_text(solver.bond),
        "volume": plain(Decimal(solver.volume) / DOLLAR),
    } | {name: getattr(solver, name) for name in _COUNTS}
