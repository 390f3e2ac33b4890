"""`outcry fees`: the fees of markets, and how they are shared."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.account_names import address_of, check_who
from outcry.cli.connect import ask, send
from outcry.cli.option_groups import App, OwnerSendOptions, QueryOptions
from outcry.cli.options import MarketArgument
from outcry.cli.output import print_json, print_table
from outcry.cli.scores import ppm_percent
from outcry.features.parts.cli import CliPart

if TYPE_CHECKING:
    from outcry.client import FeesView, Submission, Trader, Viewer

app = App(
    help="Show fees and how they are shared, buy services, and name your referrer.",
    no_args_is_help=True,
    epilog="Example: outcry fees rates XOM-USD",
)


@app.command("rates", epilog="Example: outcry fees rates XOM-USD")
def rates(options: QueryOptions, market: MarketArgument) -> None:
    """Show the fee rates of a market, by the volume that an account has traded in 30 days."""

    async def work(viewer: "Viewer") -> dict[str, Any]:
        from outcry.client import text

        exchange = viewer.genesis.exchange
        token = exchange.tokens[exchange.fees.volume_token]
        rows = [
            {
                "volume": text(item.volume, token),
                "maker_percent": ppm_percent(item.maker_ppm),
                "taker_percent": ppm_percent(item.taker_ppm),
                "rebate_percent": ppm_percent(item.rebate_ppm),
            }
            for item in viewer.rates(market)
        ]
        return {"market": market.upper(), "volume_token": token.symbol, "rates": rows}

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    columns = [f"from {result['volume_token']}>", "maker %>", "taker %>", "rebate %>"]
    print_table(
        f"fees of {result['market']}", columns, [list(row.values()) for row in result["rates"]]
    )
    typer.echo("the rebate is the share of the taker's fee that the maker receives")


@app.command("shares", epilog="Example: outcry fees shares --json")
def shares(options: QueryOptions) -> None:
    """Show all fees collected so far, and how they were shared."""

    async def work(viewer: "Viewer") -> dict[str, Any]:
        fees = await viewer.fees()
        return _as_json(viewer, fees) | await _breakdown(viewer, fees)

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    columns = ["token", "collected>", "traders>", "validators>", "fund>", "company>"]
    rows = [list(row.values())[: len(columns)] for row in result["collected"]]
    print_table(f"fees up to block {result['height']}", columns, rows)
    if sources := result["validator_sources"]:
        columns = ["token", "block rewards>", "trading>", "chat and storage>", "marketplace>"]
        print_table("validators' income", columns, [list(row.values()) for row in sources])
    typer.echo(f"the company is {result['company']}")
    if result["fund"]:
        typer.echo(f"the development fund is {result['fund']}")
    for budget in result["budgets"]:
        typer.echo("{percent}% go from the {share} to {account}, for {name}".format(**budget))


@app.command(
    "refer", epilog="Example: outcry fees refer 0x71C7656EC7ab88b098defB751B7401B5f6d8976F"
)
def refer(
    options: OwnerSendOptions,
    address: Annotated[str, typer.Argument(help="Address or name of your referrer.")],
) -> None:
    """Name your referrer, once and before your first trade. You both get a share of your fees."""
    check_who(address)

    async def work(trader: "Trader") -> "Submission":
        return await trader.refer(await address_of(trader, address))

    done = f"{address} is your referrer"
    send(work, done, options)


app.add_commands(*CliPart.gather(lambda part: part.fees_commands))


async def _breakdown(viewer: "Viewer", fees: "FeesView") -> dict[str, Any]:
    """The validators' income by source, and the budgets of the company and the fund."""
    from msgspec.structs import asdict

    from outcry.client import text
    from outcry.exchange.types.genesis import PPM

    sources = []
    for row in map(asdict, await viewer.pricing.validator_income()):
        token = viewer.known_tokens[row.pop("token")]
        sources.append({"token": token.symbol} | {name: text(row[name], token) for name in row})
    genesis, in_force = viewer.genesis.exchange, {"fund": fees.fund_ppm}
    in_force["company"] = PPM - fees.validators_ppm - fees.fund_ppm
    budgets = [
        {
            "name": one.name,
            "share": one.share,
            "account": f"0x{one.account.hex()}",
            "percent": ppm_percent(one.ppm * in_force[one.share] // genesis.share(one.share)[1]),
        }
        for one in genesis.budgets or ()
    ]
    return {"validator_sources": sources, "budgets": budgets}


def _as_json(viewer: "Viewer", found: "FeesView") -> dict[str, Any]:
    from outcry.client import text

    tokens = viewer.known_tokens
    return {
        "height": found.height,
        "company": found.company,
        "fund": found.fund,
        "collected": [
            {
                "token": item.symbol,
                "collected": text(item.collected, tokens[item.token]),
                "traders": text(item.traders, tokens[item.token]),
                "validators": text(item.validators, tokens[item.token]),
                "fund": text(item.fund, tokens[item.token]),
                "company": text(item.company, tokens[item.token]),
                "waiting": text(item.waiting, tokens[item.token]),
            }
            for item in (*found.collected, *found.later_collected)
        ],
        "shares_percent": {
            "referral": ppm_percent(found.referral_ppm),
            "referred": ppm_percent(found.referred_ppm),
            "validators": ppm_percent(found.validators_ppm),
            "fund": ppm_percent(found.fund_ppm),
        },
    }
