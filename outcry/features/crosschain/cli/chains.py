"""`outcry crosschain chains`, and a wallet's balances on other chains."""

from pathlib import Path
from typing import TYPE_CHECKING

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, ChainsOption, JsonOption, WalletOption
from outcry.cli.output import print_json, print_table
from outcry.cli.remarks import Remark
from outcry.features.crosschain.lib.locations import chains_path

if TYPE_CHECKING:
    from outcry.client import Wallet
    from outcry.features.crosschain.client.chains.base import ChainSettings
    from outcry.primitives.faults import Fault

BALANCES_S_MAX = 3.0  # then `outcry wallet balance` goes on without that chain
PLACE = "chains"

app = App()


@app.command("chains", epilog="Example: outcry crosschain chains --chains chains.toml")
def show_chains(
    chains: ChainsOption = None, wallet: WalletOption = WALLET_DEFAULT, as_json: JsonOption = False
) -> None:
    """Show the other chains of your settings, with their assets and endpoints."""
    import msgspec

    from outcry.features.crosschain.client.chains.settings import load_chains
    from outcry.primitives.evm.endpoints import shown

    found = [
        msgspec.structs.replace(chain, endpoints=tuple(map(shown, chain.endpoints)))
        for chain in load_chains(chains, wallet)
    ]
    if as_json:
        print_json({"chains": msgspec.to_builtins(found)})
        return
    if not found:
        typer.echo("no other chains yet; list them in chains.toml as docs/trading/chains.md shows")
    for chain in found:
        print_table(
            f"{chain.name} ({chain.id})",
            ["asset", "swapped for", "decimals>", "address"],
            [[one.symbol, one.token, one.decimals, one.address or "coin"] for one in chain.assets],
        )
        typer.echo(f"final in about {chain.finality_s:g} s, by {', '.join(chain.endpoints)}")


async def chain_balances(wallet: "Wallet", wallet_path: Path, chains: Path | None) -> list[Remark]:
    """A remark for each other chain: what the wallet has there, or why that is unknown."""
    if not (path := chains or chains_path(wallet_path)):
        return []
    import trio

    from outcry.features.crosschain.client.chains.settings import load_chains
    from outcry.primitives.faults import Fault

    try:
        found = load_chains(path)
    except Fault as fault:
        return [_unknown(None, fault)]
    remarks = {}

    async def read(settings: "ChainSettings") -> None:
        try:
            remarks[settings] = await _balances(settings, wallet)
        except Fault as fault:
            remarks[settings] = _unknown(settings.name, fault)

    async with trio.open_nursery() as nursery:
        for settings in found:
            nursery.start_soon(read, settings)
    return [remarks[settings] for settings in found]


async def _balances(settings: "ChainSettings", wallet: "Wallet") -> Remark:
    from contextlib import aclosing

    import trio

    from outcry.client.faults import ClientFault
    from outcry.features.crosschain.client.chains.faults import TooFewEndpoints
    from outcry.features.crosschain.client.chains.settings import open_chain

    units: dict[str, int] = {}
    faults: list[ClientFault] = []

    async def read(asset: str) -> None:
        try:
            units[asset] = await chain.balance(chain.address, asset)
        except ClientFault as fault:
            faults.append(fault)

    async with aclosing(open_chain(settings, wallet)) as chain, trio.open_nursery() as nursery:
        nursery.cancel_scope.deadline = trio.current_time() + BALANCES_S_MAX
        for asset in settings.assets:
            nursery.start_soon(read, asset.address)
    if faults:
        raise faults[0]
    if len(units) < len(settings.assets):
        raise TooFewEndpoints(f"fewer than two endpoints answer in {BALANCES_S_MAX:g} s")
    balances = {asset.symbol: asset.text(units[asset.address]) for asset in settings.assets}
    held = ", ".join(f"{amount} {symbol}" for symbol, amount in balances.items())
    figures = {"chain": settings.name, "address": chain.address, "balances": balances}
    return Remark(PLACE, f"on {settings.name}: {held} at {chain.address}", figures)


def _unknown(chain: str | None, fault: "Fault") -> Remark:
    line = f"on {chain or 'other chains'}: unknown ({fault.code}: {fault})"
    return Remark(PLACE, line, {"chain": chain, "balances": None, "error": fault.code})
