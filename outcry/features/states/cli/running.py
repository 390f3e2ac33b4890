"""The process of `outcry state run`: keys, provers, operator and API."""

from contextlib import AsyncExitStack
from functools import partial

import msgspec
import trio
import typer

from outcry.cli.output import check_folder, counted, print_json_line, progress, say
from outcry.cli.running import run
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.states.cli.run_options import RunOptions
from outcry.features.states.lib.keys import ensure_key, has_key, keep_key, key_path
from outcry.features.states.lib.provers import open_provers
from outcry.features.states.operator.operator import OperatorSettings, StateOperator
from outcry.features.states.operator.server import OperatorApi
from outcry.features.states.operator.terms import devnet_terms, read_terms
from outcry.features.states.settlement.deployment import StatesDeployment
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.keys import StatementKey
from outcry.node.api.proxies import Proxies
from outcry.node.api.server import open_port
from outcry.node.config import ApiSection, split_listen
from outcry.node.faults import PortTaken
from outcry.primitives.secp256k1 import EvmKey
from outcry.primitives.text.human_text import harmless
from outcry.privacy.groth16.setup import DERIVING_STEPS

PORT_MAX = 65_535


def operate(options: RunOptions) -> None:
    """Run until interrupted, and then say what is left to do."""
    api, secret = _api(options), options.secret()
    with options.open_state(secret) as state:
        tokens, settings = state.tokens(), _settings(options, state)
        terms = read_terms(options.terms, len(tokens)) if options.terms else devnet_terms(tokens)
        with StateOperator(state, EvmKey(secret), terms, settings, _say) as operator:
            try:
                run(partial(_serve, operator, options, api, state.chain.deployment))
            except KeyboardInterrupt:
                pass
            finally:
                _say_unfinished(operator, as_json=options.as_json)


def _api(options: RunOptions) -> ApiSection:
    try:
        api = msgspec.convert(
            {"listen": options.listen, "proxies": options.proxy.split()}, ApiSection
        )
    except ValueError:
        api = None
    if api is None or split_listen(api.listen)[1] > PORT_MAX:
        raise typer.BadParameter("--listen takes a host and a port, and --proxy an IP address")
    return api


def _settings(options: RunOptions, state: StateContract) -> OperatorSettings:
    folder = options.folder or options.records(state.chain) / f"operator-{state.number}"
    check_folder(folder)
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    block_s, confirmations = (2, 0) if state.chain.chain_id in DEVELOPMENT_CHAINS else (60, 3)
    return OperatorSettings(
        folder,
        block_s if options.block_seconds is None else options.block_seconds,
        confirmations if options.confirmations is None else options.confirmations,
    )


async def _serve(
    operator: StateOperator, options: RunOptions, api: ApiSection, deployment: StatesDeployment
) -> None:
    keys = deployment.plan.keys
    async with AsyncExitStack() as stack:
        try:
            port = await stack.enter_async_context(open_port(*split_listen(api.listen)))
        except PortTaken as fault:
            raise typer.BadParameter(f"{fault.told()[0]}; change --listen") from None
        await _get_keys(options, deployment.needed_keys(is_prover=True))
        opening = open_provers(keys, processes=options.provers, dask=options.dask)
        provers, proxies = await stack.enter_async_context(opening), Proxies(api.proxies)
        with progress("reading the state"):
            await operator.start()
        exit_key = key_path(keys.exit).read_bytes() if deployment.needs_exit_key else b""
        application = OperatorApi(operator, exit_key, proxies)
        if options.as_json:
            print_json_line({"url": port.url})
        else:
            typer.echo(f"the operator listens at {port.url}; stop it with Ctrl-C")
        async with trio.open_nursery() as nursery:
            nursery.start_soon(port.serve_other, application, proxies)
            await operator.run(provers)


async def _get_keys(options: RunOptions, keys: list[StatementKey]) -> None:
    for key in (key for key in keys if not has_key(key)):
        with counted(f"preparing {key.file_name}", DERIVING_STEPS) as count:
            if options.keys:
                keep_key(key, options.keys / key.file_name)
            await ensure_key(key, lambda done, _total: count(done))


def _say(line: str) -> None:
    say(harmless(line))


def _say_unfinished(operator: StateOperator, *, as_json: bool) -> None:
    """Name the blocks that need another start. The commit of a built one may be on its way."""
    blocks = [block for block in operator.store.blocks("committed", "matched") if block.slots]
    unproved = [block.number for block in blocks if block.hash]
    uncommitted = [block.number for block in blocks if not block.hash]
    if as_json:
        print_json_line({"unproved": unproved, "uncommitted": uncommitted})
    for number in unproved:
        say(f"block {number} is not proved: your bond is at stake an hour after its commit")
    for number in uncommitted:
        say(f"block {number} is not committed: its trades are void an hour after the first")
    say("next: repeat this command at once" if blocks else "no block waits for this operator")
