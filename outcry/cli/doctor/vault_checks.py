"""Checks that a genesis agrees with its vault on the chain, and its first validators."""

from collections.abc import Iterator, Sequence
from contextlib import closing

from outcry.cli.doctor.findings import Finding, blamed, fail, ok, warn
from outcry.cli.doctor.guard_checks import LEAVE_IT, check_guard, lasting
from outcry.cli.exits.vault import OLD_KITS
from outcry.client import text
from outcry.evm import needs
from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.exchange.money.system_accounts import reserve_address
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.genesis.founders import first_terms
from outcry.node.settlement.signers import first_signers
from outcry.primitives.evm.anchors import signers_hash
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import ChainFault, Endpoints, Inspection, inspect


def check_founders(genesis: NetworkGenesis) -> Iterator[Finding]:
    """The first validators and their operators; loading has checked the proofs of their keys."""
    yield ok("network", f"{genesis.name}, 0x{genesis.network_id().hex()}")
    staking = genesis.exchange.staking
    for place, item in enumerate(genesis.validators):
        what = f"{item.name} has {item.power / sum(genesis.exchange.powers):.1%} of the power"
        if staking is not None:
            operator, token = staking.operators[place], genesis.exchange.tokens[staking.token]
            owner, stake = checksum_address(operator.account), text(operator.stake, token)
            what += f"; {owner} stakes {stake} {token.symbol}"
        yield ok("founder", what)
    if staking is not None:
        reserve = checksum_address(reserve_address(genesis.network_id()))
        yield ok("reserve", f"validators' rewards are paid from deposits for {reserve}")


def check_capabilities(
    genesis: NetworkGenesis, endpoints: Sequence[str], confirmations: int | str
) -> list[Finding]:
    """Report each endpoint that lacks something that a node needs to follow the vault."""
    wanted = needs.to_follow(checksum_address(genesis.vault), confirmations)
    with closing(Endpoints(endpoints)) as opened:
        return [blamed("evm", fault) for fault in opened.check(wanted).faults]


def check_finality(chain_id: int, confirmations: int | str) -> Iterator[Finding]:
    """Warn if a node on a public chain counts deposits before they are final."""
    if confirmations != "finalized" and chain_id not in DEVELOPMENT_CHAINS:
        what = f"a reorganisation of more than {confirmations} blocks can end the network"
        yield warn("finality", what, 'set confirmations = "finalized" in [evm]')


def check_vault(genesis: NetworkGenesis, endpoints: Sequence[str]) -> Iterator[Finding]:
    """Whether the vault is as the genesis says, and how long it waits for validators."""
    terms = (
        first_terms(genesis.exchange, genesis.validators) if genesis.exchange.has_guard else None
    )
    try:
        found = inspect(endpoints, genesis.vault, first_signers(genesis), terms)
    except ChainFault as fault:
        yield blamed("vault", fault)
        return
    address, there = checksum_address(genesis.vault), found.deployment
    if there.chain_id != genesis.exchange.chain_id:
        what = f"the endpoint serves chain {there.chain_id}, not {genesis.exchange.chain_id}"
        yield fail("vault", what, f"use an endpoint of chain {genesis.exchange.chain_id}")
        return
    if found.missing:
        what = f"{address} has no {' and no '.join(found.missing)} yet, and cannot be verified"
        yield fail("vault", what, "deposit nothing until its deployer has repeated the deployment")
    elif found.is_genuine:
        yield ok("vault", f"{address} is Outcry's vault {found.version}, made for these founders")
    else:
        what = f"{address} is not Outcry's vault for this genesis: it may pay all to a stranger"
        yield fail("vault", what, LEAVE_IT)
    yield from _check_contents(genesis, found)
    yield _check_times(genesis, found)
    if found.is_genuine and found.guard and found.blocks:
        yield from check_guard(genesis, found.window_s, found.guard, found.blocks)


def _check_contents(genesis: NetworkGenesis, found: Inspection) -> Iterator[Finding]:
    there = [(item.address_bytes, item.scale) for item in found.deployment.tokens]
    if there == [(item.address, item.scale) for item in genesis.contracts]:
        yield ok("tokens", f"the {len(there)} of the genesis, with the same scales")
    else:
        yield fail("tokens", "the vault and the genesis have different tokens or scales", LEAVE_IT)
    promised = genesis.exchange.vault_version
    if found.version < promised or promised < GUARDED_VERSION <= found.version:
        what = f"the vault is of version {found.version}, and the genesis is for version {promised}"
        yield fail("version", what, LEAVE_IT)
    if found.has_later_tokens:
        yield ok("exit kits", OLD_KITS)
    for symbol, why in found.unsound.items():
        yield fail("token", f"a vault cannot hold {symbol}: {why}", LEAVE_IT)
    if found.deployment.block != genesis.vault_block:
        what = f"the vault was made in block {found.deployment.block}, not {genesis.vault_block}"
        yield fail("block", f"{what}: deposits would be missed", LEAVE_IT)
    if found.stopped:
        yield fail("signers", "the vault has stopped for good", "found a new network")
    elif found.rollup:
        yield ok("signers", f"the network is running: the vault has rollup block {found.rollup}")
    elif found.signers_hash == signers_hash(first_signers(genesis)):
        yield ok("signers", "the validators of the genesis sign the first rollup block")
    else:
        yield fail("signers", "the vault expects signers that are not in the genesis", LEAVE_IT)


def _check_times(genesis: NetworkGenesis, found: Inspection) -> Finding:
    silence, deadline = lasting(found.silence_s), lasting(found.deadline_s)
    what = (
        f"anyone may stop the vault after {silence} without a rollup block, or after {deadline} "
        "without an answer to a request"
    )
    if found.window_s:
        which = "large withdrawals" if found.version >= GUARDED_VERSION else "withdrawals"
        what += f"; {which} are paid {lasting(found.window_s)} after a rollup block"
    else:
        what += "; without a dispute window, a theft with the validators' keys cannot be stopped"
    if 1_000 * min(found.silence_s, found.deadline_s) < 2 * min(SILENCE_MS_MAX, genesis.epoch_ms):
        return warn("waiting", what, "choose longer times: an outage or a quiet day would stop it")
    return ok("waiting", what)
