"""The check of `outcry doctor` for private payments: all that would keep a node from starting."""

from collections.abc import Iterator

from outcry.cli.doctor.findings import Finding, blamed, ok
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.notes.service.key_file import KeyFile
from outcry.features.notes.service.service import Pool, relayer_fees
from outcry.features.notes.service.settings import PoolSection
from outcry.node.config import Config
from outcry.primitives.faults import LocalFault


def check_pool(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]:
    """The kernel and `[pool]`. Only the node knows the keys of a pool that was opened later."""
    if genesis is None:
        return
    rules, settings = genesis.exchange, config.section(PoolSection)
    try:
        Pool.check_machine(rules)
        relayer_fees(settings.fees, rules.tokens)
        if settings.keys:
            file = KeyFile.read(config.path(settings.keys))
            if rules.pool is not None:
                file.check(rules.pool.keys)
    except LocalFault as fault:
        yield blamed("pool", fault)
        return
    if rules.pays_notes:
        yield ok("pool", "this machine can check the proofs of private payments")
