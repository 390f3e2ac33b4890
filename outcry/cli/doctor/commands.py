"""`outcry doctor`: what keeps a node from working, and what to do about it."""

from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.doctor.findings import COLOURS
from outcry.cli.option_groups import App
from outcry.cli.options import JsonOption, endpoints, passphrase
from outcry.cli.output import print_json, progress
from outcry.features.parts.cli import CliPart

if TYPE_CHECKING:
    from outcry.cli.doctor.findings import Finding

app = App()


@app.command("doctor", epilog="Example: outcry doctor --config alice/node.toml")
def doctor(
    config: Annotated[
        Path | None,
        typer.Option("--config", metavar="FILE", help="The node's configuration, node.toml."),
    ] = None,
    peer: Annotated[
        str,
        typer.Option("--peer", metavar="URL[,URL]", help="Other nodes, to compare the clock with."),
    ] = "",
    as_json: JsonOption = False,
    installation: Annotated[
        bool,
        typer.Option(
            "--installation",
            help="Check only the installed packages, compiled code and page, and fail if any "
            "is missing. This needs no node.",
        ),
    ] = False,
) -> None:
    """Check what keeps a node from working, and show what to do about each problem.

    The checks cover its keys, journal, disk, ports, sign-in, peers, clock, release, oracle, pool,
    chain and IPFS. The node may be running. Exit code: 0 if no check failed, 1 otherwise.
    """
    from outcry.cli.doctor.installation_checks import check_installation

    if installation == (config is not None):
        raise typer.BadParameter("give either --config FILE or --installation")
    nodes = endpoints(peer) if peer else []
    if config is None:
        findings = [
            replace(item, state="fail") if item.state == "warn" else item
            for item in check_installation()
        ]
    else:
        given = passphrase()
        with progress("checking"):
            findings = node_findings(config, given, nodes)
    report(findings, as_json=as_json)


def report(findings: "list[Finding]", *, as_json: bool) -> None:
    """Print the findings; exit code 1 if a check failed."""
    if as_json:
        rows = [
            {"check": item.check, "state": item.state, "what": item.what, "advice": item.advice}
            for item in findings
        ]
        print_json({"ok": all(item.state != "fail" for item in findings), "checks": rows})
    else:
        print_findings(findings)
    if any(item.state == "fail" for item in findings):
        raise typer.Exit(1)


def print_findings(findings: "list[Finding]", *, err: bool = False) -> None:
    """Print each finding with its advice, on standard output or on standard error."""
    for item in findings:
        state = typer.style(f"{item.state:<4}", fg=COLOURS[item.state])
        typer.echo(f"{state}  {item.check:<9} {item.what}", err=err)
        if item.advice:
            typer.echo(f"                {item.advice}", err=err)


def node_findings(path: Path, given: str, nodes: list[str]) -> "list[Finding]":
    """All findings about the node with this configuration and passphrase, and its installation."""
    from outcry.cli.doctor.installation_checks import check_installation

    return [*_findings(path, given, nodes), *check_installation()]


def _findings(path: Path, given: str, nodes: list[str]) -> "list[Finding]":
    # A second of imports: consensus, storage and the keys of libp2p.
    from outcry.cli.doctor import checks, directory_checks, disk_checks, vault_checks
    from outcry.cli.doctor.database_checks import check_database
    from outcry.cli.doctor.findings import ok
    from outcry.cli.doctor.peer_checks import check_peers
    from outcry.cli.doctor.upgrade_checks import check_protocol
    from outcry.cli.running import quiet_logs
    from outcry.node.config import load_config
    from outcry.node.directory import DIRECTORY_NAME, load_directory

    quiet_logs()
    config: Any = load_config(path)
    directory = load_directory(config.path(DIRECTORY_NAME))  # no node starts with a bad one
    genesis, of_genesis = checks.check_genesis(config)
    keys, of_keystore = checks.check_keystore(config, genesis, given)
    in_use, of_journal = checks.check_journal(config, genesis, keys)
    running, of_running = checks.check_running(config, genesis)
    of_chain = [*checks.check_chain(config, genesis, keys)]
    if running is not None and running.own is not None and not running.own.needs_gas:
        of_chain = [item for item in of_chain if item.check != "gas"]
    if genesis is not None and all(
        item.state != "fail" or item.check == "gas" for item in of_chain
    ):
        evm = config.evm
        of_chain += vault_checks.check_capabilities(genesis, evm.endpoints, evm.confirmations)
        of_chain += vault_checks.check_vault(genesis, evm.endpoints)
    if genesis is not None:
        of_chain += vault_checks.check_finality(genesis.exchange.chain_id, config.evm.confirmations)
        of_chain += directory_checks.check_directory(directory.chain, genesis.exchange.chain_id)
    of_features = CliPart.gather(lambda part: part.doctor_checks)
    return [
        ok("config", f"{config.node.role} {config.node.name}"),
        of_genesis,
        of_keystore,
        *checks.check_signer(config, keys),
        *checks.check_web3signer(config),
        of_journal,
        *of_running,
        *check_protocol(config, genesis),
        *(finding for check in of_features for finding in check(config, genesis)),
        disk_checks.check_disk(config),
        *disk_checks.check_history(config, genesis),
        *check_database(config, genesis),
        *checks.check_ports(config, is_running=in_use or running is not None),
        checks.check_sign_in(config.api),
        *check_peers(config, keys, running),
        *of_chain,
        *checks.check_ipfs(config),
        *checks.check_clock(config, nodes, running),
    ]
