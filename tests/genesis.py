"""The genesis of a test's network, which begins with the rules of this release."""

import msgspec

from outcry.devnet.markets import STANDARD
from outcry.exchange.types.genesis import ExchangeGenesis, Market, Token
from outcry.exchange.types.network import NetworkGenesis, TokenContract
from outcry.node.genesis.founders import first_terms
from outcry.node.keys import create_keys
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.settlement import GuardPlan
from outcry.settlement.deploying.preparation import GRACE_S


def live_genesis(*fields, **named):
    """A `NetworkGenesis` of this release. One that names no version is of the first release."""
    return NetworkGenesis(*fields, **({"version": PROTOCOL_VERSION} | named))


def make_genesis(count=4, keys=None, **changes):
    """A genesis of `count` validators with real keys; `changes` replace whole fields."""
    keys = keys or [create_keys() for _ in range(count)]
    fields = {
        "name": "test",
        "time_ms": 1_000,
        "exchange": ExchangeGenesis(
            1,
            [Token("XOM", 8), Token("USD", 6)],
            [Market("XOM-USD", 0, 1, 10, 1, 1_000, 2_000)],
            b"\x0f" * 20,
            [1] * len(keys),
            1_000,
            vault_version=GUARDED_VERSION,
        ),
        "validators": [key.public(f"v{i}", 1) for i, key in enumerate(keys)],
        "vault": b"\x01" * 20,
        "vault_block": 5,
        "contracts": [TokenContract(b"\x02" * 20, 1), TokenContract(b"\x03" * 20, 1)],
        "epoch_ms": 60_000,
    }
    return live_genesis(**(fields | changes))


def make_market_genesis():
    """The same with the market of a development network."""
    genesis = make_genesis()
    exchange = msgspec.structs.replace(genesis.exchange, markets=[STANDARD])
    return msgspec.structs.replace(genesis, exchange=exchange)


def of_first_release(genesis):
    """The same network as the first release stored it, for tests of formats; no node runs it."""
    exchange = msgspec.structs.replace(genesis.exchange, vault_version=1)
    return msgspec.structs.replace(genesis, exchange=exchange, version=1)


def deploy_vault(deployer, exchange, validators, tokens, grace_s=GRACE_S, **times):
    """Deploy the vault that this genesis of an exchange names, for its founders."""
    guard = None
    if exchange.has_guard:
        terms = first_terms(exchange, validators)
        guard = GuardPlan(terms.validators, dict(terms.allowances), grace_s=grace_s)
    signers = [(item.anchor, item.power) for item in validators]
    return deployer.deploy(signers, tokens, version=exchange.vault_version, guard=guard, **times)
