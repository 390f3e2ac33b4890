"""`outcry fund deploy-factory`: the contract that operators name when they open a fund."""

from typing import TYPE_CHECKING

import typer

from outcry.cli._connect import as_trader
from outcry.cli._option_groups import App, OwnerOptions
from outcry.cli._options import EvmOption
from outcry.cli._output import print_json, progress

if TYPE_CHECKING:
    from outcry.client import Trader

app = App()


@app.command(
    "deploy-factory", epilog="Example: outcry fund deploy-factory --evm http://127.0.0.1:8545"
)
def deploy(options: OwnerOptions, evm: EvmOption) -> None:
    """Deploy the factory of the contracts that pay funds' holders if all validators are gone.

    One serves all funds of a network, and has no owner. The wallet pays for the gas.
    """
    from outcry.primitives.secp256k1 import checksum_address
    from outcry.settlement.funds import deploy_factory

    async def work(trader: "Trader") -> bytes:
        with progress("deploying the factory"):
            return await deploy_factory(trader.chain)

    factory = checksum_address(as_trader(options, work, evm))
    if options.as_json:
        print_json({"factory": factory})
    else:
        typer.echo(
            f"deployed. Operators can open a fund: outcry vote fund MARKET --factory {factory}"
        )
