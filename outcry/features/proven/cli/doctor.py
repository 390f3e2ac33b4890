"""The checks of `outcry doctor` for proven markets. A node's status tells of bond and duties."""

from collections.abc import Iterator
from importlib.util import find_spec

from outcry.cli.connect import ask
from outcry.cli.doctor.checks import ask_running, is_of, own_url
from outcry.cli.doctor.findings import Finding, blamed, fail, ok, warn
from outcry.client import parse_address
from outcry.client.faults import ClientFault
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.proven.cli.operators.contracts import open_quorum
from outcry.features.proven.service.settings import ProvenSection
from outcry.features.proven.types.queries import STATUS
from outcry.features.states.lib.keys import has_key
from outcry.features.states.settlement.deployment import StatesDeployment
from outcry.features.states.types.keys import development_circuits
from outcry.node.config import Config
from outcry.primitives.runtime.installing import install_advice
from outcry.settlement import ChainFault


def check_proven(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]:
    """`[proven]`; and if the node runs and names a state, its contracts, keys and backlog."""
    settings = config.section(ProvenSection)
    if settings.dask and find_spec("distributed") is None:
        yield fail("proven", "[proven] dask is set, but Dask is missing", install_advice("dask"))
    if settings.keys and not (folder := config.path(settings.keys)).is_dir():
        yield fail("proven", f"there is no folder {folder}", "correct [proven] keys")
    url, status = own_url(config), genesis and ask_running(config)
    if url and genesis and status and is_of(status, config, genesis):
        try:
            yield from _check_state(config, genesis, url)
        except ClientFault as fault:
            advice = "repeat this when the node is ready, and runs this release"
            yield warn("proven", f"the node does not tell its state ({fault.code})", advice)
        except ChainFault as fault:
            yield blamed("proven", fault)


def _check_state(config: Config, genesis: NetworkGenesis, url: str) -> Iterator[Finding]:
    if (state := ask(url, lambda viewer: viewer.query(STATUS)).operated) is None:
        return
    if state.waiting:
        advice = "see docs/operations/proven.md, Trouble"
        yield warn("proven", f"markets wait, because {state.waiting}", advice)
    with open_quorum(genesis, config.evm.endpoints, state.contract, state.state) as quorum:
        tokens = [one.token for one in state.tokens]
        quorum.check(parse_address(state.blocks), tokens, state.block_slots)
    yield ok("proven", f"state {state.state} has this release's contracts, and fits its terms")
    yield check_keys(config, quorum.chain.deployment)


def check_keys(config: Config, deployment: StatesDeployment) -> Finding:
    """Whether the node has the proving keys that its provers and its traders need."""
    settings = config.section(ProvenSection)
    is_prover = config.node.role == "validator" and bool(settings.provers or settings.dask)
    for key in deployment.needed_keys(is_prover=is_prover):
        if key in development_circuits() or has_key(key):
            continue
        if not (settings.keys and has_key(key, config.path(settings.keys) / key.file_name)):
            what = f"the proving key {key.file_name} is missing or damaged"
            return fail("proven", what, "name the folder of the ceremony's keys in [proven] keys")
    return ok("proven", "this node has its proving keys")
