"""`outcry settlement deploy` and `check`: the vault of a new network, and its genesis."""

import time
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.exits.vault import RpcOption
from outcry.cli.faults import NodeExists
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, JsonOption, WalletOption, chain_endpoints
from outcry.cli.output import check_target, print_json, print_table, progress, say, waiting_may_end
from outcry.primitives.amounts import COIN_DECIMALS, parse_units, to_tokens

if TYPE_CHECKING:
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.node.genesis.network_file import NetworkPlan
    from outcry.settlement import Deployer, Prepared, Quote

GENESIS_DEFAULT = Path("genesis.json")
GWEI_DIGITS = 9
EARLIER_VAULTS = {1: "has no guard, and allows no private payments", 2: "has no guard"}

app = App()


@app.command(
    "deploy", epilog="Example: outcry settlement deploy network.toml --evm http://127.0.0.1:8545"
)
def deploy(
    network: Annotated[
        Path,
        typer.Argument(
            metavar="FILE", help="The network file (TOML), see docs/operations/own-network.md."
        ),
    ],
    rpc: RpcOption,
    to: Annotated[
        Path,
        typer.Option("--output", metavar="FILE", help="The new genesis file to write."),
    ] = GENESIS_DEFAULT,
    gas_money: Annotated[
        str,
        typer.Option("--gas-money", help="Coins to send to each validator and operator, for gas."),
    ] = "0",
    wallet: WalletOption = WALLET_DEFAULT,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show the cost, and send nothing.")
    ] = False,
    yes: Annotated[bool, typer.Option("--yes", help="Spend money without asking.")] = False,
    as_json: JsonOption = False,
) -> None:
    """Deploy the vault of a new network to an EVM chain, and write the network's genesis.

    The wallet pays for the gas. If the command is interrupted, repeat it: it continues where it
    stopped, and pays for nothing twice. docs/operations/own-network.md explains each step.
    """
    check_target(to)
    if to.exists():
        raise NodeExists(to, "--output")
    url = _only_endpoint(rpc)
    from outcry.cli.running import quiet_logs
    from outcry.node.genesis.document import save_genesis
    from outcry.node.genesis.network_file import load_network_file
    from outcry.settlement import Deployer

    quiet_logs()
    plan, gas_money_wei = load_network_file(network), _wei(gas_money)
    opened, unfinished = open_wallet(wallet), to.with_name(f"{to.name}.unfinished")
    with Deployer(url, opened.evm.secret) as deployer:
        prepared = _begun(unfinished)
        if prepared is None or dry_run:
            with progress("asking the chain for the cost"):
                prepared = deployer.prepare(plan.order(deployer, gas_money_wei))
                quote = deployer.quote(prepared)
            # Mistakes in the network file show here, before anything is paid.
            planned = plan.draft.genesis(prepared.deployment, 0)
            if dry_run or not as_json:
                _show(quote, as_json=as_json)
            _warn(planned, plan)
            quote.check()
            if dry_run:
                return
            if not yes:
                typer.confirm("Spend it?", abort=True, err=True)
            _save(unfinished, prepared)
        else:
            say(f"continuing with {unfinished}")
            plan = _plan_of(prepared, network, deployer, gas_money_wei)
        with progress("waiting for the chain"), waiting_may_end("the same command"):
            deployment = deployer.carry_out(prepared)
    genesis = plan.draft.genesis(deployment, time.time_ns() // 1_000_000)
    save_genesis(to, genesis)
    unfinished.unlink()
    _print_deployment(genesis, plan.peers, to, as_json=as_json)


@app.command(
    "check", epilog="Example: outcry settlement check genesis.json --evm http://127.0.0.1:8545"
)
def check(
    genesis: Annotated[Path, typer.Argument(metavar="FILE", help="The network's genesis.json.")],
    rpc: RpcOption,
    as_json: JsonOption = False,
) -> None:
    """Check a genesis against the chain, before you start a node with it or deposit money.

    Exit code: 0 if no check failed, 1 otherwise.
    """
    from outcry.cli.doctor.commands import report
    from outcry.cli.doctor.fee_checks import check_fees
    from outcry.cli.doctor.vault_checks import check_founders, check_vault
    from outcry.cli.running import quiet_logs
    from outcry.node.genesis.document import load_genesis

    quiet_logs()
    found = load_genesis(genesis)
    with progress("checking"):
        findings = [
            *check_founders(found),
            *check_fees(found),
            *check_vault(found, chain_endpoints(rpc)),
        ]
    report(findings, as_json=as_json)


def _wei(coins: str) -> int:
    """Convert the value of `--gas-money` to wei.

    Errors: BadParameter.
    """
    from outcry.primitives.codec import Malformed

    try:
        return 1_000_000_000 * parse_units(coins, COIN_DECIMALS - GWEI_DIGITS)
    except Malformed as fault:
        raise typer.BadParameter(f"--gas-money: {fault}") from None


def _only_endpoint(rpc: str) -> str:
    """Return the single endpoint given in `--evm`.

    Errors: BadParameter if there are several.
    """
    url, *others = chain_endpoints(rpc)
    if others:
        raise typer.BadParameter(
            "--evm: give one address; a second may not know new transactions yet"
        )
    return url


def _begun(path: Path) -> "Prepared | None":
    """The plan of an interrupted deployment; None if there is none. Errors: `PreparedUnusable`."""
    from outcry.primitives.formats import WRITTEN_LATER, format_of, is_later
    from outcry.primitives.text.text_files import TextUnreadable, parse_json_as, to_text
    from outcry.settlement import Prepared
    from outcry.settlement.deploying.preparation import PREPARED_FORMAT
    from outcry.settlement.faults import PreparedUnusable

    if not path.exists():
        return None
    try:
        text = to_text(path.read_bytes())
        if is_later(format_of(text), PREPARED_FORMAT):
            raise PreparedUnusable(f"{path} {WRITTEN_LATER}")
        return parse_json_as(Prepared, text)
    except (OSError, TextUnreadable) as error:
        raise PreparedUnusable(f"{path} cannot be read ({error})") from None


def _plan_of(
    prepared: "Prepared", network: Path, deployer: "Deployer", gas_money_wei: int
) -> "NetworkPlan":
    """Read the network file for the vault that was begun. Errors: `PreparedUnusable`."""
    from outcry.exchange.types.genesis import VAULT_SIGNERS_MAX
    from outcry.node.genesis.network_file import load_network_file
    from outcry.settlement.faults import PreparedUnusable

    for version, signers_max in reversed(VAULT_SIGNERS_MAX.items()):
        plan = load_network_file(network, version)
        fits = len(plan.draft.validators) <= signers_max
        if fits and plan.order(deployer, gas_money_wei).hash() == prepared.order:
            if version in EARLIER_VAULTS:
                say(f"an earlier release has begun it, so its vault {EARLIER_VAULTS[version]}")
            return plan
    raise PreparedUnusable("it belongs to another network file, chain or --gas-money")


def _warn(genesis: "NetworkGenesis", plan: "NetworkPlan") -> None:
    """Name the choices in the network file that are allowed, but risky."""
    from outcry.cli.doctor.fee_checks import check_fees
    from outcry.cli.doctor.guard_checks import check_protection

    protection = check_protection(genesis, plan.times.window_s, plan.times.tree_age_s)
    for warning in (*check_fees(genesis), *protection):
        say(f"{warning.what}; {warning.advice}")


def _save(path: Path, prepared: "Prepared") -> None:
    import msgspec

    from outcry.primitives.runtime.durable import replace_file

    replace_file(path, msgspec.json.encode(prepared), mode=0o600)


def _show(quote: "Quote", *, as_json: bool) -> None:
    """Show the cost: as JSON or as a table."""
    if as_json:
        print_json(quote)
        return
    rows = [
        ["transactions", str(quote.transactions)],
        ["gas at most", f"{quote.gas:,}"],
        ["price of gas now", f"{_coins(quote.gas_price_wei, GWEI_DIGITS)} gwei"],
        ["cost at this price", _coins(quote.cost_wei)],
        ["cost at most", _coins(quote.cost_wei_max)],
        ["the wallet owns", _coins(quote.owned_wei)],
        ["EIP-2537 (BLS)", "supported" if quote.has_bls else "missing: no vault can work here"],
        ["blocks that a window needs", f"{quote.blocks_min or 0:,}"],
    ]
    print_table("cost, in the chain's own coin", ["", ">"], rows)
    for symbol, why in quote.untried.items():
        say(f"a transfer of {symbol} could not be tested: {why}")


def _coins(wei: int, digits: int = COIN_DECIMALS) -> str:
    """An amount of wei in coins, with six significant digits."""
    return f"{to_tokens(wei, digits):.6g}"


def _print_deployment(
    genesis: "NetworkGenesis", peers: list[str], path: Path, *, as_json: bool
) -> None:
    from outcry.primitives.secp256k1 import checksum_address

    fields = {
        "network": genesis.network_id().hex(),
        "protocol": genesis.version,
        "chain": genesis.exchange.chain_id,
        "vault": checksum_address(genesis.vault),
        "block": genesis.vault_block,
        "genesis": str(path),
    }
    contracts = zip(genesis.exchange.tokens, genesis.contracts, strict=True)
    tokens = {token.symbol: checksum_address(item.address) for token, item in contracts}
    if as_json:
        print_json(fields | {"tokens": tokens, "peers": peers})
        return
    rows = [[name, str(what)] for name, what in fields.items()]
    rows += [[f"token {symbol}", address] for symbol, address in tokens.items()]
    print_table(f"the vault of {genesis.name}", ["", ""], rows)
    lines = "".join(f'\n    "{peer}",' for peer in peers)
    typer.echo(f"for [p2p] in each founder's node.toml:\nbootstrap = [{lines}\n]")
    typer.echo(
        f"next: send both to all founders. Each first checks: outcry settlement check {path}",
        err=True,
    )
