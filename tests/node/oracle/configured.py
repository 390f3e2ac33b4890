"""A validator's configuration and genesis, for tests of its sources of prices."""

from functools import cache

from msgspec.structs import replace

from outcry.features.perpetuals.service.oracle.choice import choose
from outcry.node.config import load_config
from tests.genesis import make_genesis
from tests.seeding.entropy import seeded

GENESIS_MS = 1_000
DEVELOPMENT, REAL = 31_337, 1


@cache
@seeded("genesis_on")
def genesis_on(chain_id, dollar="USD"):
    """One validator; there are XOM and dollars."""
    genesis = make_genesis(1, time_ms=GENESIS_MS)
    xom, usd = genesis.exchange.tokens
    tokens = [xom, replace(usd, symbol=dollar)]
    return replace(genesis, exchange=replace(genesis.exchange, chain_id=chain_id, tokens=tokens))


def configured(folder, oracle="", name="v0"):
    """The configuration whose `[oracle]` has these lines."""
    path = folder / f"{name}.toml"
    head = f'[node]\nname = "{name}"\n[evm]\nendpoints = ["http://127.0.0.1:1"]\n'
    path.write_text(f"{head}[oracle]\n{oracle}\n")
    return load_config(path)


def chosen(folder, oracle="", name="v0", chain_id=DEVELOPMENT):
    return choose(configured(folder, oracle, name), genesis_on(chain_id), lambda: GENESIS_MS)


def source_of(folder, oracle="", name="v0"):
    """The one simulated source that these lines ask for."""
    (source,) = chosen(folder, oracle, name).outside
    return source
