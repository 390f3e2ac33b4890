"""`outcry quote` and `outcry gas`: what a swap would bring, and what gas costs."""

from typing import TYPE_CHECKING

import typer

from outcry.cli.option_groups import App
from outcry.cli.output import print_json, print_rows, progress
from outcry.cli.routing.connecting import RoutingOptions, with_routing
from outcry.cli.routing.intents import AmountArgument, GetArgument, GiveArgument, IntentOptions

if TYPE_CHECKING:
    from outcry.routing import Routing

app = App()


@app.command("quote", epilog="Example: outcry quote 100 USD ETH")
def quote(
    options: IntentOptions, amount: AmountArgument, give: GiveArgument, get: GetArgument
) -> None:
    """Show the best route over Outcry and outside exchanges, after fees and gas.

    It needs no wallet. A route uses Outcry only for money that is in your account there.
    """
    from outcry.cli.routing import reading, reports

    intent, has_wallet = options.intent(amount, give, get), options.wallet.exists()

    async def work(routing: "Routing") -> reports.Fields:
        with progress("reading the pools"):
            wanted = await reading.completed(routing, intent, options.price)
            return await reports.quote_fields(routing, await routing.quote(wanted))

    fields = with_routing(options, work, has_wallet=has_wallet)
    if options.as_json:
        print_json(fields)
    else:
        reports.print_quote(fields)


@app.command("gas", epilog="Example: outcry gas")
def gas(options: RoutingOptions) -> None:
    """Show what gas costs on the EVM chain at each urgency, and its trend."""
    from outcry.cli.routing import reports

    async def work(routing: "Routing") -> reports.Fields:
        return reports.gas_fields(routing, await routing.gas.report(await routing.chain.head()))

    fields = with_routing(options, work, has_wallet=False)
    if options.as_json:
        print_json(fields)
        return
    print_rows(
        f"Gas after block {fields['block']}, in gwei",
        {"urgency": "urgency", "tip_gwei": "tip>", "fee_gwei_max": "fee at most>", "cost": "swap>"},
        [one | {"cost": reports.rounded(one["swap_cost"])} for one in fields["urgencies"]],
    )
    trend = f"{fields['trend']} ({fields['trend_percent']:+g}% against recent blocks, an estimate)"
    typer.echo(f"base fee {fields['base_fee_gwei']} gwei, {trend}")
    if fields["data_fee"]["amount"] != "0":
        typer.echo(f"a swap's cost includes the data fee of {reports.rounded(fields['data_fee'])}")
