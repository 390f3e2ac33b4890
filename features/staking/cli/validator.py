"""`outcry validator`: registering a validator and leaving, its stake, jail and keys."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli._connect import ask, finish, open_trader, open_viewer, open_wallet
from outcry.cli._option_groups import App, QueryOptions
from outcry.cli._options import (
    NODE_DEFAULT,
    WALLET_DEFAULT,
    ApiOption,
    ConfigOption,
    JsonOption,
    WalletOption,
)
from outcry.cli._output import (
    clear_terminal,
    print_json,
    print_json_line,
    progress,
    waiting_may_end,
)
from outcry.cli.faults import NextKeysInUse
from outcry.cli.operating.init import (
    API_DEFAULT,
    EVM_DEFAULT,
    LIGHT_SCRYPT_N,
    P2P_DEFAULT,
    DirectoryOption,
    EvmOption,
    LightOption,
    ListenOption,
    NameOption,
    P2pOption,
    Plan,
    fetch_network,
    make_node,
)

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from outcry.client import Submission, Trader, ValidatorsView, Viewer, Wallet
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.features.staking.cli.shared import NodeFiles
    from outcry.node.keys import NodeKeys

app = App(
    help="Set up and register a validator; manage its stake, keys and status.",
    no_args_is_help=True,
    epilog="Example: outcry validator status",
)

WATCH_PAUSE_S = 2.0

AddressOption = Annotated[
    str,
    typer.Option(
        "--address",
        metavar="MULTIADDR",
        help="Address at which others dial the node, such as /ip4/203.0.113.7/tcp/4001. "
        "Without it: the registered address, or the one where the node listens.",
    ),
]
FollowOption = Annotated[
    bool, typer.Option("--wait", help="Wait until the set of validators has changed.")
]


@app.command(
    "init", epilog="Example: outcry validator init --name eve --directory eve --network URL"
)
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
) -> None:
    """Create the keys and configuration of a validator for an existing network.

    Existing files are never overwritten. Next, start the node with outcry node run. When it has
    caught up, register the validator with outcry validator join.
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
    )
    make_node(plan, directory, light=light, genesis=found)
    config = directory / "node.toml"
    if found is None:
        typer.echo(f"put the network's genesis.json beside {config}", err=True)
    elif not peers:
        typer.echo(f"add another node to [p2p] bootstrap in {config}", err=True)
    typer.echo(f"next: outcry node run --config {config}", err=True)
    typer.echo(f"then: outcry validator join --config {config} --stake AMOUNT", err=True)


@app.command(
    "join", epilog="Example: outcry validator join --config eve/node.toml --stake 10000 --wait"
)
def join(
    config: ConfigOption,
    stake: Annotated[str, typer.Option("--stake", metavar="AMOUNT", help="The stake in tokens.")],
    address: AddressOption = "",
    elsewhere: Annotated[
        bool, typer.Option("--elsewhere", help="The validator's node runs on another machine.")
    ] = False,
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    wait: FollowOption = False,
    as_json: JsonOption = False,
) -> None:
    """Register a validator, with a stake from the wallet's account.

    The account becomes the validator's operator. Start the node first, because a validator that
    does not vote is jailed. It votes from the epoch after the next one on, at first with half its
    power.
    """
    import trio

    from outcry.features.staking.cli import shared

    shared.check_least(config, stake)
    files = shared.open_files(config)
    opened = open_wallet(wallet)
    where = shared.dialled(files, files.keys.peer_id(), address)
    name, network = files.config.node.name, files.genesis.network_id()
    keys = files.keys.prove(network, opened.account, name, where)

    async def check(trader: "Trader") -> None:
        await trader.validators.check_stake(stake)
        if not elsewhere:
            height = (await trader.status()).height
            await trio.to_thread.run_sync(shared.check_node_runs, files, config, height)

    async def work(trader: "Trader") -> "Submission":
        return await trader.validators.join(keys, stake)

    result = _act(
        work,
        node,
        wallet,
        files.genesis,
        check=check,
        wait_for="voting" if wait else "",
        opened=opened,
    )
    result |= {"name": keys.name, "address": where}
    if as_json:
        print_json(result)
        return
    typer.echo(f"{keys.name} is registered with {stake}; {_seen(result)}")
    _warn_undialled(where)


def _warn_undialled(where: str) -> None:
    if not where:
        typer.echo("other nodes cannot dial this one, so it dials them; --address changes that")


@app.command("leave", epilog="Example: outcry validator leave --wait")
def leave(
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    wait: FollowOption = False,
    as_json: JsonOption = False,
) -> None:
    """End the registration of the wallet's validator, and free its stake some epochs later.

    Keep the node running until the validator has left the set: --wait tells you when.
    """

    async def work(trader: "Trader") -> "Submission":
        return await trader.validators.leave()

    result = _act(work, node, wallet, wait_for="out of the set" if wait else "")
    if as_json:
        print_json(result)
    else:
        typer.echo(f"the validator is leaving; {_seen(result)}")
        if wait:
            typer.echo("you can stop its node now")


@app.command("top-up", epilog="Example: outcry validator top-up 500")
def top_up(
    amount: Annotated[str, typer.Argument(help="The additional stake in tokens.")],
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Add to the stake of the wallet's validator."""

    async def check(trader: "Trader") -> None:
        await trader.validators.check_stake(amount, joins=False)

    async def work(trader: "Trader") -> "Submission":
        return await trader.validators.top_up(amount)

    result = _act(work, node, wallet, check=check)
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

    result = _act(work, node, wallet, wait_for="voting" if wait else "")
    if as_json:
        print_json(result)
    else:
        typer.echo(f"requested the release; {_seen(result)}")
        if not wait:
            typer.echo("keep its node running: a validator that does not vote is jailed again")


@app.command(
    "rotate-keys", epilog="Example: outcry validator rotate-keys --config eve/node.toml --wait"
)
def rotate_keys(
    config: ConfigOption,
    address: AddressOption = "",
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    light: LightOption = False,
    wait: FollowOption = False,
    as_json: JsonOption = False,
) -> None:
    """Replace a validator's consensus, network, sealing and anchor keys; the EVM key stays.

    The new keys are written beside the present ones, with the same passphrase, and registered. The
    running node switches to them by itself when they take effect. If you repeat the command before
    that, it registers the same keys.
    """
    from outcry.features.staking.cli import shared

    files = shared.open_files(config)
    opened = open_wallet(wallet)
    _check_registered(node, opened)
    following, path = _next_keys(files, light=light)
    name, network = files.config.node.name, files.genesis.network_id()
    shown, where = "0x" + following.signing().public.hex(), ""

    async def work(trader: "Trader") -> "Submission | None":
        nonlocal where
        known = (await trader.validators()).find("0x" + opened.account.hex())
        held = None if known is None else known.keys_next or known.keys
        given = address or ("" if held is None else held.address)
        where = shared.dialled(files, following.peer_id(), given)
        if known and held and (known.name, held.consensus, held.address) == (name, shown, where):
            return None
        return await trader.validators.rotate_keys(
            following.prove(network, opened.account, name, where)
        )

    result = _act(work, node, wallet, files.genesis, wait_for=shown if wait else "", opened=opened)
    result |= {"consensus": shown, "keystore": str(path), "address": where}
    if as_json:
        print_json(result)
        return
    typer.echo(f"registered the keys in {path}; {_seen(result)}")
    _warn_undialled(where)
    if not wait:
        typer.echo(
            "leave the file in its place and the node running: it switches to the new keys by "
            "itself when they take effect, in the epoch after the next one"
        )


def _check_registered(node: str, owner: "Wallet") -> None:
    """Errors: `RefusedByNode` (E470), before keys are made in vain."""

    async def work(viewer: "Viewer") -> None:
        await viewer.validators.get("0x" + owner.account.hex())

    ask(node, work)


def _next_keys(files: "NodeFiles", *, light: bool) -> "tuple[NodeKeys, Path]":
    """The keys to switch to, and the path of their file. Errors: `NextKeysInUse`."""
    from outcry.node.keys import SCRYPT_N, following_keys, next_keystore

    path = next_keystore(files.keystore)
    with progress("opening the next keys" if path.exists() else "encrypting the next keys"):
        found = following_keys(
            files.keystore,
            files.keys,
            files.given,
            scrypt_n=LIGHT_SCRYPT_N if light else SCRYPT_N,
        )
    if found.consensus == files.keys.consensus:
        raise NextKeysInUse(
            f"{path} holds keys that are already in use; move it away, then repeat the command"
        )
    return found, path


@app.command("status", epilog="Example: outcry validator status eve --watch")
def status(
    options: QueryOptions,
    name: Annotated[
        str | None,
        typer.Argument(help="Name of the validator, or its operator's address. Default: all."),
    ] = None,
    watch: Annotated[bool, typer.Option("--watch", help="Update until Ctrl-C.")] = False,
) -> None:
    """Show all validators with status, stake, score and power, or one in detail."""

    async def look(viewer: "Viewer") -> "tuple[ValidatorsView, Viewer]":
        found = await viewer.validators()
        if name is not None and found.find(name) is None:
            await viewer.validators.get(name)  # the node's own words
        return found, viewer

    async def go_on() -> None:
        import trio

        async with open_viewer(options.node) as viewer:
            while True:
                found, _ = await look(viewer)
                _show(viewer, found, name, as_json=options.as_json, lines=True)
                await trio.sleep(WATCH_PAUSE_S)

    if watch:
        from outcry.cli._run import run

        run(go_on)
    found, viewer = ask(options.node, look)
    _show(viewer, found, name, as_json=options.as_json, lines=False)


def _show(
    viewer: "Viewer", found: "ValidatorsView", name: str | None, *, as_json: bool, lines: bool
) -> None:
    from outcry.features.staking.cli.shared import show_validators

    if as_json:
        value = found if name is None else found.find(name)
        print_json_line(value) if lines else print_json(value)
        return
    if lines:
        clear_terminal()
    show_validators(found, viewer.stake_token.decimals, name)


def _act(
    work: "Callable[[Trader], Awaitable[Submission | None]]",
    node: str,
    wallet: Path,
    genesis: "NetworkGenesis | None" = None,
    *,
    check: "Callable[[Trader], Awaitable[None]] | None" = None,
    wait_for: str = "",
    opened: "Wallet | None" = None,
) -> dict[str, Any]:
    """Have the operator's action executed, and wait for its effect if `wait_for` names one:
    "voting", "out of the set", or the consensus key that is to take effect. `check` refuses before
    anything is signed."""
    from outcry.cli._run import run
    from outcry.features.staking.cli.shared import allow_staking, follow

    owner = opened or open_wallet(wallet)
    network = None if genesis is None else genesis.network_id()

    async def act() -> dict[str, Any]:
        async with open_trader(node, owner, network=network) as trader:
            if check is not None:
                await check(trader)
            await allow_staking(trader)
            sent = await work(trader)
            result: dict[str, Any] = {"operator": owner.address, "state": "registered before"}
            if sent is not None:
                result |= await finish(trader, sent, wait=True)
            if wait_for:
                wish = "voting with the new keys" if wait_for.startswith("0x") else wait_for
                result |= await follow(trader, "0x" + owner.account.hex(), _reached(wait_for), wish)
            return result

    if not wait_for:
        return run(act)
    with waiting_may_end("outcry validator status"):
        return run(act)


def _reached(wish: str) -> "Callable[[Any], bool]":
    if wish == "voting":
        return lambda one: one is not None and one.status == "voting"
    if wish.startswith("0x"):
        return lambda one: one is not None and one.place is not None and one.keys.consensus == wish
    return lambda one: one is None or one.is_outside


def _seen(result: dict[str, Any]) -> str:
    """The effect of an action, for people."""
    if "epoch" in result:
        return f"its status in epoch {result['epoch']}: {result['status']}"
    return "watch it with: outcry validator status"
