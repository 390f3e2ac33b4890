"""The check of `outcry doctor` for a validator's sources of prices."""

from collections.abc import Iterator
from contextlib import closing

from outcry.cli.doctor.findings import Finding, blamed, ok, warn
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.perpetuals.rules.terms import terms_of
from outcry.features.perpetuals.service.oracle.chain.sources import ChainPrices, ChainSource
from outcry.features.perpetuals.service.oracle.choice import choose
from outcry.features.perpetuals.service.settings import OWN_BOOK
from outcry.node.agreement.clock import Clock
from outcry.node.config import Config
from outcry.primitives.faults import LocalFault


def check_oracle(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]:
    """Whether a validator's sources of prices can be used and are enough. No exchange is asked."""
    if genesis is None or config.node.role != "validator":
        return
    try:
        chosen = choose(config, genesis, Clock().now_ms)
    except LocalFault as fault:
        yield blamed("oracle", fault)
        return
    for warning in chosen.warnings:
        what, _, advice = warning.partition("; ")
        yield warn("oracle", what, advice)
    if not chosen.warnings and terms_of(genesis.exchange):
        names = [source.name for source in chosen.outside] + [OWN_BOOK] * chosen.has_own_book
        yield ok("oracle", f"prices from {', '.join(names)} (see outcry oracle status)")
    if chosen.terms_notice:
        what, _, advice = chosen.terms_notice.partition("; ")
        yield warn("terms", what, advice)
    for chain in {source.chain for source in chosen.outside if isinstance(source, ChainSource)}:
        yield from _check_contracts(chain)


def _check_contracts(chain: ChainPrices) -> Iterator[Finding]:
    """Read each feed and pool once, so that the operator can compare their prices."""
    with closing(chain):
        chain.poll()
    for source in chain.sources:
        if prices := [f"{asset} {float(price):.8g}" for asset, price in source.prices.items()]:
            yield ok(source.name, f"for markets with a slow index: {', '.join(prices)}")
        for trouble in source.troubles.values():
            yield warn(source.name, trouble, "see Checks in docs/feeds/chain-prices.md")
        if not chain.time_s:
            yield warn(source.name, source.trouble, "check endpoints under [evm], and the clock")
