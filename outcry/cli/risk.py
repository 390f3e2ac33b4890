"""`outcry risk`: the value and the risk of an account."""

from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.extensions import remarks_on
from outcry.cli.option_groups import App
from outcry.cli.options import ShownArgument
from outcry.cli.other_balances import remark_fields
from outcry.cli.output import print_json, print_table
from outcry.cli.portfolio.reading import ValueOptions, read_holdings, with_account
from outcry.cli.portfolio.texts import holdings_fields, summary_lines, value_places
from outcry.cli.remarks import Remark, reserved_in
from outcry.cli.scores import ppm_percent

if TYPE_CHECKING:
    from outcry.client import MeasureView, RiskView, Viewer

_PERCENT_DIGITS = 2

app = App()


@app.command("risk", epilog="Example: outcry risk --in USD --account 2")
def risk(options: ValueOptions, address: ShownArgument = None) -> None:
    """Show the total value and PnL, and an account's value at risk, Sharpe ratio and drawdown."""

    async def work(viewer: "Viewer", at: bytes) -> dict[str, Any]:
        found = await viewer.account_risk(at, reference=options.reference)
        remarks = await remarks_on(viewer, at)
        whole = holdings_fields(viewer, await read_holdings(viewer, at, options.reference))
        totals = {"total": whole["total"], "portfolio": whole}
        return _as_json(viewer, found, remarks) | remark_fields(remarks) | totals

    result = with_account(options, address, work)
    if options.as_json:
        print_json(result)
        return
    whole = result["portfolio"]
    lines = summary_lines(whole, value_places(whole, options.reference))
    typer.echo("\n".join(lines))
    token = result["reference"]
    rows = [["-" if cell is None else cell for cell in row.values()] for row in result["holdings"]]
    title = f"balances of {result['address']}"
    print_table(title, ["token", "held>", f"in {token}>", "share %>"], rows)
    typer.echo(
        f"these balances are worth {result['value']} {token}; {result['in_orders']} of it in "
        f"orders, {result['exposure']} in other tokens"
    )
    for remark in result["remarks"]:
        typer.echo(remark)
    at_risk = result["value_at_risk"]
    figures = {
        "value at risk, 95%, one day": (at_risk, f"{at_risk['loss']} {token}"),
        "Sharpe ratio, a year": (result["sharpe_ratio"], result["sharpe_ratio"]["figure"]),
        "maximum drawdown": (
            result["maximum_drawdown"],
            f"{result['maximum_drawdown']['percent']}%",
        ),
    }
    rows = [
        [name, "-" if measure["reason"] else shown, measure["reason"] or measure["days"]]
        for name, (measure, shown) in figures.items()
    ]
    print_table("risk of these balances", ["measure", "figure>", "days"], rows)


def _as_json(viewer: "Viewer", found: "RiskView", remarks: list[Remark]) -> dict[str, Any]:
    from outcry.client import text

    tokens = viewer.known_tokens
    reference = next(token for token in tokens.values() if token.symbol == found.reference)

    def worth(units: int | None) -> str | None:
        return None if units is None else text(units, reference)

    holdings = (*found.holdings, *found.later_holdings)
    not_ordered = sum(  # rounded up, as the node rounds only the sum
        -(-item.value * reserved_in(remarks, item.token) // item.units)
        for item in holdings
        if item.value
    )
    at_risk = found.value_at_risk.figure
    return {
        "address": found.address,
        "height": found.height,
        "reference": found.reference,
        "value": worth(found.value),
        "in_orders": worth(max(0, found.in_orders - not_ordered)),
        "exposure": worth(found.exposure),
        "holdings": [
            {
                "token": item.symbol,
                "held": text(item.units, tokens[item.token]),
                "value": worth(item.value),
                "share_percent": None
                if item.share_ppm is None
                else round(ppm_percent(item.share_ppm), _PERCENT_DIGITS),
            }
            for item in holdings
        ],
        "value_at_risk": {
            "loss": None if at_risk is None else worth(round(at_risk * found.value)),
            **_part(found.value_at_risk),
        },
        "sharpe_ratio": {
            "figure": _rounded(found.sharpe_ratio.figure),
            "days": found.sharpe_ratio.days,
            "reason": found.sharpe_ratio.reason,
        },
        "maximum_drawdown": _part(found.maximum_drawdown),
        "days": [
            {
                "day": datetime.fromtimestamp(item.start_ms / 1_000, UTC).date().isoformat(),
                "opening": worth(item.opening),
                "inflow": worth(item.inflow),
                "outflow": worth(item.outflow),
                "closing": worth(item.closing),
                "gain_percent": _rounded(100 * item.gain),
            }
            for item in found.days
        ],
    }


def _part(measure: "MeasureView") -> dict[str, Any]:
    """A measure in percent."""
    figure = measure.figure
    return {
        "percent": None if figure is None else _rounded(100 * figure),
        "days": measure.days,
        "reason": measure.reason,
    }


def _rounded(figure: float | None) -> float | None:
    return None if figure is None else round(figure, _PERCENT_DIGITS) or 0.0  # never -0.0
