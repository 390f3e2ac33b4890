"""`outcry fund open` and `outcry fund deploy-factory`: how operators open a fund."""

from contextlib import closing
from math import log2
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import as_trader
from outcry.cli.exits.vault import OLD_KITS, RpcOption, open_vault
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import chain_endpoints
from outcry.cli.output import print_json, progress, say

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.settlement import Chain

app = App()


@app.command("open", epilog="Example: outcry fund open XOM-USD --factory 0x... --around 1")
def open_fund(
    options: OwnerOptions,
    market: Annotated[str, typer.Argument(help="A spot market with a liquidity pool.")],
    factory: Annotated[
        str, typer.Option("--factory", metavar="ADDRESS", help="From outcry fund deploy-factory.")
    ],
    rpc: RpcOption,
    around: Annotated[
        str | None,
        typer.Option(
            "--around",
            metavar="PRICE",
            help="Take the standard range whose middle is nearest; default: all prices.",
        ),
    ] = None,
    again: Annotated[
        bool, typer.Option("--another", help="Also if a fund has this range already.")
    ] = False,
) -> None:
    """Vote as an operator to open a fund.

    Operators with four fifths of the power have to name the same market, range and factory.
    """
    from outcry.client import parse_address
    from outcry.exchange.types.tokens import FIRST_FUND_ID
    from outcry.features.funds.types.actions import OpenFund
    from outcry.features.funds.types.errors import FundRefused
    from outcry.features.funds.types.terms import FUNDS_MAX, standard_range
    from outcry.features.staking.cli.casting import cast_vote
    from outcry.settlement.funds import check_factory

    async def motion(trader: "Trader") -> OpenFund:
        pool, funds = await trader.liquidity.pool(market), await trader.funds.all()
        exponent = None if around is None else _exponent(trader, market, around)
        if len(funds) >= FUNDS_MAX:
            raise FundRefused(f"the network has {FUNDS_MAX} funds; use one of those")
        wanted = pool.market, *standard_range(exponent, pool.spacing)
        for fund in () if again else funds:
            if (fund.market, fund.lower, fund.upper) == wanted:
                raise FundRefused(f"fund {fund.fund} has this range; for another, add --another")
        with _chain(trader, rpc) as chain:
            await check_factory(chain, address)
        return OpenFund(FIRST_FUND_ID + len(funds), trader.grid(market).market, exponent, address)

    address = parse_address(factory)
    cast_vote(motion, options)
    say(OLD_KITS)


@app.command("deploy-factory", epilog="Example: outcry fund deploy-factory --json")
def deploy(options: OwnerOptions, rpc: RpcOption) -> None:
    """Deploy the factory of the contracts that pay funds' holders if all validators are gone.

    One serves all funds of a network, and has no owner. The wallet pays for the gas.
    """
    from outcry.primitives.secp256k1 import checksum_address
    from outcry.settlement.funds import deploy_factory

    async def work(trader: "Trader") -> bytes:
        await trader._pin.require()
        with progress("deploying the factory"), _chain(trader, rpc) as chain:
            return await deploy_factory(chain)

    factory = checksum_address(as_trader(options, work, rpc))
    if options.as_json:
        print_json({"factory": factory})
    else:
        typer.echo(f"deployed; operators vote with: outcry fund open MARKET --factory {factory}")


def _exponent(trader: "Trader", market: str, middle: str) -> int:
    """That of the standard range around a price. Errors: `AmountOffGrid`, `FundRefused`."""
    from outcry.features.amm.client.prices import bound_of
    from outcry.features.funds.types.errors import FundRefused
    from outcry.features.funds.types.terms import RANGE_DOUBLINGS_MAX

    exponent = round(bound_of(trader.grid(market), middle, 1) * log2(1.0001)) - 1
    if abs(exponent) > RANGE_DOUBLINGS_MAX:
        raise FundRefused("no standard range is around this price; give one near the market's")
    return exponent


def _chain(trader: "Trader", rpc: str) -> "closing[Chain]":
    from outcry.settlement import Chain

    with open_vault(rpc, "0x" + trader.genesis.vault.hex()) as vault:
        return closing(Chain(chain_endpoints(rpc), vault.deployment, key=trader.wallet.evm.secret))
