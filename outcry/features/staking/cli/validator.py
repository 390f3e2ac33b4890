"""`outcry validator`: registering a validator and leaving, its stake, jail and keys."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, NamedTuple

import typer

from outcry.cli.connect import ask, open_viewer
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.operating.init import (
    API_DEFAULT,
    EVM_DEFAULT,
    P2P_DEFAULT,
    DirectoryOption,
    DomainOption,
    EvmOption,
    LightOption,
    ListenOption,
    NameOption,
    P2pOption,
    Plan,
    fetch_network,
    make_node,
)
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import (
    NODE_DEFAULT,
    WALLET_DEFAULT,
    ApiOption,
    JsonOption,
    OnlyTokenArgument,
    WalletOption,
)
from outcry.cli.output import clear_terminal, print_json, print_json_line, say
from outcry.cli.payments import payment
from outcry.cli.whole_balance import check_token, free_amount
from outcry.features.staking.cli import registering, terms
from outcry.features.staking.cli.setup import command as setup
from outcry.features.staking.cli.shared import (
    FollowOption,
    act,
    effect_text,
    show_validators,
    stake_if_known,
)
from outcry.features.staking.cli.stake_texts import pay_warnings, stake_lines

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Viewer
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.features.staking.client.viewer import ValidatorsView
    from outcry.features.staking.types.stake_responses import ValidatorStakeView

app = App(
    help="Set up and register a validator; manage its stake, keys and status.",
    no_args_is_help=True,
    epilog="Example: outcry validator status",
)

app.add_commands(setup.app)

WATCH_PAUSE_S = 2.0


@app.command("init", epilog="Example: outcry validator init --name eve --dir eve --network URL")
def init(
    name: NameOption,
    directory: DirectoryOption = Path(),
    genesis: Annotated[
        Path | None, typer.Option("--genesis", metavar="FILE", help="The network's genesis.")
    ] = None,
    network: Annotated[
        str,
        typer.Option(
            "--network",
            metavar="URL[,URL]",
            help="Take genesis and peers from these nodes of the network.",
        ),
    ] = "",
    p2p_listen: P2pOption = P2P_DEFAULT,
    api_listen: ListenOption = API_DEFAULT,
    evm: EvmOption = EVM_DEFAULT,
    bootstrap: Annotated[
        list[str] | None,
        typer.Option(
            "--bootstrap",
            metavar="MULTIADDR",
            help="Address of another node; may be given several times.",
        ),
    ] = None,
    light: LightOption = False,
    domains: DomainOption = None,
) -> None:
    """Create the keys and configuration of a validator for an existing network.

    Existing files are never overwritten. Next, start the node with outcry node run. When it has
    caught up, register the validator with outcry validator request-join and outcry validator join.
    """
    if genesis is not None and network:
        raise typer.BadParameter("give --genesis FILE or --network URL, not both")
    found: NetworkGenesis | None = None
    peers = bootstrap or []
    if genesis is not None:
        from outcry.node.genesis.document import load_genesis

        found = load_genesis(genesis)
    elif network:
        found, known = fetch_network(network)
        peers = list(dict.fromkeys([*peers, *known]))
    plan = Plan(
        name,
        "validator",
        p2p_listen,
        api_listen,
        evm,
        bootstrap=tuple(peers),
        domains=tuple(domains or ()),
    )
    make_node(plan, directory, light=light, genesis=found)
    config = directory / "node.toml"
    if found is None:
        typer.echo(f"put the network's genesis.json beside {config}", err=True)
    elif not peers:
        typer.echo(f"add another node to [p2p] bootstrap in {config}", err=True)
    typer.echo(f"next: outcry node run --config {config}", err=True)
    typer.echo(
        f"then: outcry validator request-join --config {config} --operator ADDRESS", err=True
    )


app.add_commands(registering.app, terms.app)


@app.command("leave", epilog="Example: outcry validator leave --wait")
def leave(
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    wait: FollowOption = False,
    as_json: JsonOption = False,
) -> None:
    """End the registration of the wallet's validator, and begin to unbond its stake.

    Keep the node running until the validator has left the set: --wait tells you when.
    """

    async def work(trader: "Trader") -> "Submission":
        return await trader.validators.leave()

    result = act(work, node, open_wallet(wallet), wait_for="out of the set" if wait else "")
    if as_json:
        print_json(result)
    else:
        typer.echo(f"the validator is leaving; {effect_text(result)}")
        if wait:
            typer.echo("you can stop its node now")


@app.command("top-up", epilog="Example: outcry validator top-up 500 XOM")
@payment
def top_up(
    amount: Annotated[str, typer.Argument(help="The additional stake in tokens, or all.")],
    token: OnlyTokenArgument = None,
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Add to the stake of the wallet's validator."""

    async def check(trader: "Trader") -> None:
        nonlocal amount
        check_token(token, trader.stake_token.symbol)
        amount = await free_amount(trader, trader.stake_token.symbol, amount)
        await trader.validators.check_stake(amount, joins=False)

    async def work(trader: "Trader") -> "Submission":
        return await trader.validators.top_up(amount)

    result = act(work, node, open_wallet(wallet), check=check)
    if as_json:
        print_json(result)
    else:
        typer.echo(f"staked {amount} more; the next election counts it")


@app.command("unjail", epilog="Example: outcry validator unjail --wait")
def unjail(
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    wait: FollowOption = False,
    as_json: JsonOption = False,
) -> None:
    """Request the release of the wallet's validator from jail, as soon as its time is over.

    Start its node first, and let it catch up: a validator that does not vote is jailed again.
    """

    async def work(trader: "Trader") -> "Submission":
        return await trader.validators.unjail()

    result = act(work, node, open_wallet(wallet), wait_for="voting" if wait else "")
    if as_json:
        print_json(result)
    else:
        typer.echo(f"requested the release; {effect_text(result)}")
        if not wait:
            typer.echo("keep its node running: a validator that does not vote is jailed again")


class _Look(NamedTuple):
    viewer: "Viewer"
    listing: "ValidatorsView"
    stake: "ValidatorStakeView | None"


@app.command("status", epilog="Example: outcry validator status eve --follow")
def status(
    options: QueryOptions,
    name: Annotated[
        str | None,
        typer.Argument(help="Name of the validator, or its operator's address. Default: all."),
    ] = None,
    watch: Annotated[bool, typer.Option("--follow", help="Update until Ctrl-C.")] = False,
) -> None:
    """Show all validators with status, stake, score and power, or one in detail."""

    async def look(viewer: "Viewer") -> _Look:
        found = await viewer.validators(including=name)
        if name is None:
            return _Look(viewer, found, None)
        one = found.find(name) or await viewer.validators.get(name)  # the node's own words
        stake = None if options.as_json else await stake_if_known(viewer, one.operator)
        return _Look(viewer, found, stake)

    async def go_on() -> None:
        import trio

        async with open_viewer(options.node) as viewer:
            while True:
                _show(await look(viewer), name, as_json=options.as_json, lines=True)
                await trio.sleep(WATCH_PAUSE_S)

    if watch:
        from outcry.cli.running import run

        run(go_on)
    _show(ask(options.node, look), name, as_json=options.as_json, lines=False)


def _show(look: _Look, name: str | None, *, as_json: bool, lines: bool) -> None:
    viewer, found, stake = look
    if as_json:
        value = found if name is None else found.find(name)
        print_json_line(value) if lines else print_json(value)
        return
    if lines:
        clear_terminal()
    show_validators(found, viewer.stake_token.decimals, name)
    if stake is not None:
        for label, text in stake_lines(viewer, stake).items():
            typer.echo(f"{label:<10} {text}")
        for line in pay_warnings(stake):
            say(f"warning: {line}")
