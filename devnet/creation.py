"""Making a new cluster: keys, contracts, genesis, one directory per node, funded traders."""

import secrets
import time
from itertools import count

from msgspec.structs import replace

from outcry.devnet.faults import UnknownNode
from outcry.devnet.layout import SERVICES, ClusterState, Layout, NodeState, TraderState
from outcry.devnet.markets import FEE_SECRET, FEES
from outcry.devnet.plan import Plan
from outcry.devnet.processes import reserve_port
from outcry.devnet.wiring import LOOPBACK, write_config, write_configs
from outcry.exchange.money.system_accounts import insurance_address, reserve_address
from outcry.exchange.types.genesis import (
    FEE_SHARE_DEFAULT_PPM,
    INFLATION_DEFAULT_PPM,
    ExchangeGenesis,
    PoolTerms,
    StakingGenesis,
    StorageRules,
    Token,
)
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.genesis.document import save_genesis
from outcry.node.genesis.founders import Founder, GenesisDraft, draft_genesis
from outcry.node.keys import create_keys, save_keys
from outcry.primitives.notes.development import development_keys
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.settlement import Deployer, Deployment, TokenDeployment, TokenPlan, dev_key

CHAIN_ID = 31_337
VALIDATORS_MAX = 16  # more processes do not fit one machine: refused by the command line
TRADERS_MAX = 1_024
_GAS_WEI = 10**18
SCRYPT_N = 1 << 12  # keystores of a development network hold nothing worth a second of waiting
STAKE_TOKEN = 0
STAKE_MIN_UNITS = 1_000 * 10**8  # units: a thousand XOM
STAKE = 10_000 * 10**8  # what every validator of a new network has staked
RESERVE = 1_000_000 * 10**8  # funds the emission: enough for centuries of a devnet
BONDS = 5 * 10**8  # what every node has free, to carry private payments: 500 bonds
_UNBONDING_EPOCHS = 2
DOLLAR_TOKEN = 1
_FUNDS_TOKENS = (1_000_000, 1_000_000, 1_000, 100)  # what a trader has of each on the chain

PLANS = (
    TokenPlan("XOM", "Outcry stake token", 18, 10**10),
    TokenPlan("USD", "Test dollar", 6, 1),
    TokenPlan("ETH", "Test ether", 18, 10**10),
    TokenPlan("BTC", "Test bitcoin", 8, 1),
)
# An envelope that hides nothing costs about a cent in each; withdrawals are sent for nothing.
TOKENS = [
    Token("XOM", 8, 10**6, 0),
    Token("USD", 6, 10**4, 0),
    Token("ETH", 8, 400, 0),
    Token("BTC", 8, 20, 0),
]
STORAGE = StorageRules(units_per_gib=10**5)  # beyond what is free, 1.44 XOM for a GiB and day
TRADER_NAMES = ("alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi")


def trader_name(number: int) -> str:
    return TRADER_NAMES[number] if number < len(TRADER_NAMES) else f"trader{number}"


def create(layout: Layout, plan: Plan, evm: str, age_ms: int = 0) -> ClusterState:
    """Make everything below `layout` for a chain that answers at `evm`.

    If `evm` is empty, the network has no vault, and nothing is deposited. Its genesis is dated
    `age_ms` before now.
    """
    layout.root.mkdir(parents=True, exist_ok=True)
    passphrase = secrets.token_urlsafe(16)
    replace_file(layout.passphrase, passphrase.encode(), mode=0o600)
    names = [f"v{i}" for i in range(plan.validators)] + [f"g{i}" for i in range(plan.gateways)]
    keys = {name: create_keys() for name in names}
    traders = [_trader(number) for number in range(plan.traders)]
    validators = [keys[name].public(name, 1) for name in names[: plan.validators]]
    draft = draft_genesis(
        "devnet",
        _rules(plan),
        [Founder(item, item.evm, STAKE) for item in validators],
        epoch_ms=plan.epoch_ms,
        version=plan.version,
    )
    deployment = _deploy(evm, draft, traders, plan) if evm else _undeployed()
    genesis = draft.genesis(deployment, time.time_ns() // 1_000_000 - age_ms)
    gateways = [keys[name].evm_address() for name in names[plan.validators :]]
    if evm:
        _fund(evm, deployment, genesis, plan, gateways)
    save_genesis(layout.genesis, genesis)
    nodes = [
        NodeState(
            name=name,
            role="validator" if number < plan.validators else "gateway",
            index=number if number < plan.validators else None,
            api=f"http://127.0.0.1:{reserve_port()}",
            p2p=f"/ip4/127.0.0.1/tcp/{reserve_port()}/p2p/{keys[name].peer_id()}",
            peer_id=keys[name].peer_id(),
            evm_address=checksum_address(keys[name].evm_key().address),
        )
        for number, name in enumerate(names)
    ]
    for name in names:
        layout.node(name).mkdir(parents=True, exist_ok=True)
        save_keys(layout.node(name) / "keys.json", keys[name], passphrase, scrypt_n=SCRYPT_N)
    state = ClusterState(
        network=genesis.network_id().hex(),
        chain_id=deployment.chain_id,
        vault=deployment.vault,
        tokens={token.symbol: token.address for token in deployment.tokens},
        evm=evm,
        evm_kind=plan.evm_kind,
        nodes=nodes,
        traders=traders,
    )
    write_configs(layout, state)
    return state


def free_name(state: ClusterState) -> str:
    """The next free name for a validator."""
    taken = {node.name for node in state.nodes}
    return next(free for n in count() if (free := f"v{n}") not in taken)


def make_node(layout: Layout, state: ClusterState, name: str = "") -> NodeState:
    """The keys and configuration of one more validator, and its entry in `state`.

    Without a `name` it gets the next free one. Errors: `UnknownNode` for one that is taken.
    """
    if name in {node.name for node in state.nodes}:
        raise UnknownNode(f"there is already a node {name}; choose another name")
    if name in SERVICES:
        raise UnknownNode(f"{name} is a process of outcry devnet up --chains; choose another name")
    name = name or free_name(state)
    keys = create_keys()
    node = NodeState(
        name=name,
        role="validator",
        index=None,
        api=f"http://{LOOPBACK}:{reserve_port()}",
        p2p=f"/ip4/{LOOPBACK}/tcp/{reserve_port()}/p2p/{keys.peer_id()}",
        peer_id=keys.peer_id(),
        evm_address=checksum_address(keys.evm_key().address),
    )
    layout.node(name).mkdir(parents=True, exist_ok=True)
    passphrase = layout.passphrase.read_text()
    save_keys(layout.node(name) / "keys.json", keys, passphrase, scrypt_n=SCRYPT_N)
    state.nodes.append(node)
    write_config(layout, state, node)
    return node


def _trader(number: int) -> TraderState:
    key = EvmKey(secrets.token_bytes(32))
    return TraderState(
        name=trader_name(number),
        address=checksum_address(key.address),
        evm_secret="0x" + key.secret.hex(),
    )


def _deploy(evm: str, draft: GenesisDraft, traders: list[TraderState], plan: Plan) -> Deployment:
    """Put tokens and vault on the chain; give validators and traders what they need."""
    with Deployer(evm, dev_key(0)) as deployer:
        deployment = deployer.deploy(
            draft.signers(),
            list(PLANS),
            silence_s=plan.silence_s,
            deadline_s=plan.deadline_s,
        )
        accounts = [bytes.fromhex(trader.address[2:]) for trader in traders]
        owners = [item.evm for item in draft.validators]
        deployer.send_gas([*owners, *accounts], _GAS_WEI)
        for account in accounts:
            for token, (kind, funds) in enumerate(zip(TOKENS, _FUNDS_TOKENS, strict=True)):
                deployer.mint(deployment, token, account, funds * 10**kind.decimals)
        return deployment


def _undeployed() -> Deployment:
    """Addresses at which no chain has a contract."""
    vault, *addresses = (checksum_address(secrets.token_bytes(20)) for _ in range(len(PLANS) + 1))
    tokens = [
        TokenDeployment(plan.symbol, address, plan.decimals, plan.scale)
        for plan, address in zip(PLANS, addresses, strict=True)
    ]
    return Deployment(CHAIN_ID, vault, tokens, 0)


def _fund(
    evm: str, deployment: Deployment, genesis: NetworkGenesis, plan: Plan, gateways: list[bytes]
) -> None:
    """Deposit what validators stake and carry with, what funds the rewards, what these `gateways`
    carry with, and then the insurance."""
    bonds = [(account, BONDS) for account in gateways]
    with Deployer(evm, dev_key(0)) as deployer:
        deployer.fund(deployment, STAKE_TOKEN, [*first_deposits(genesis), *bonds])
        if plan.insurance_usd:
            deployer.fund(deployment, DOLLAR_TOKEN, [insurance_deposit(genesis, plan)])


def insurance_deposit(genesis: NetworkGenesis, plan: Plan) -> tuple[bytes, int]:
    """(account, units of the dollar) of the deposit that follows the `first_deposits`."""
    units = plan.insurance_usd * 10 ** TOKENS[DOLLAR_TOKEN].decimals
    return insurance_address(genesis.network_id()), units


def first_deposits(genesis: NetworkGenesis) -> list[tuple[bytes, int]]:
    """(account, units of the stake token) of the deposits with which a network begins."""
    staking = genesis.exchange.staking
    operators = [] if staking is None else staking.operators
    stakes = [(item.account, item.stake + BONDS) for item in operators]
    return [*stakes, (reserve_address(genesis.network_id()), RESERVE)]


def _rules(plan: Plan) -> ExchangeGenesis:
    """The rules of a development network; operators and powers follow from its founders."""
    return ExchangeGenesis(
        chain_id=CHAIN_ID,
        tokens=TOKENS
        if plan.pays_out
        else [replace(token, payout_fee_units=None) for token in TOKENS],
        markets=list(plan.markets),
        fee_account=EvmKey(FEE_SECRET).address,
        powers=[],
        rollup_interval_ms=plan.rollup_interval_ms,
        staking=StakingGenesis(
            token=STAKE_TOKEN,
            stake_min=STAKE_MIN_UNITS,
            operators=[],
            inflation_ppm=INFLATION_DEFAULT_PPM,
            fee_share_ppm=FEE_SHARE_DEFAULT_PPM,
            unbonding_epochs=_UNBONDING_EPOCHS,
        ),
        fees=FEES,
        storage=STORAGE,
        funding_ms=plan.funding_ms,
        vault_version=2,
        pool=_pool(),
    )


def _pool() -> PoolTerms:
    """On keys that anybody can forge with. A note costs a bond, and in a day as much may leave as a
    trader has."""
    fees = [token.void_bond_units for token in TOKENS]
    funds = zip(TOKENS, _FUNDS_TOKENS, strict=True)
    return PoolTerms(development_keys(), fees, [each * 10**one.decimals for one, each in funds])
