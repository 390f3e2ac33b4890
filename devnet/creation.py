"""Makes a new cluster: keys, contracts, genesis, one directory per node, and funded traders.

It uses the functions of `outcry init` and `outcry settlement deploy`. docs/operations/devnet.md
lists each difference from their defaults.

Short epochs let you watch validators join and leave, and 32 seats let each added one vote. Gas is
free, so rollup blocks come each second, payouts cost nothing, and no window delays a withdrawal.
The vault's times are a day, which a test can skip. Discounts, referrals, a fund, paid storage and
bonds are on so that you can try them. The pool has the development keys, because a ceremony needs
several people. USD and BTC have the decimals of the real tokens. A validator's EVM key is its
operator's wallet, so that one keystore is enough to act for it.
"""

import secrets
import time
from dataclasses import replace
from decimal import Decimal
from itertools import count

from msgspec import structs

from outcry.devnet.faults import UnknownNode
from outcry.devnet.layout import SERVICES, ClusterState, Layout, NodeState, TraderState
from outcry.devnet.markets import FEE_SECRET, FEES
from outcry.devnet.plan import Plan
from outcry.devnet.processes import reserve_port
from outcry.devnet.wiring import LOOPBACK, write_config, write_configs
from outcry.exchange.money.system_accounts import insurance_address, reserve_address
from outcry.exchange.types.genesis import (
    LAST_UNGUARDED_VAULT,
    NO_VAULT,
    Market,
    PoolTerms,
    StorageRules,
    Token,
)
from outcry.exchange.types.network import NetworkGenesis, ValidatorGenesis
from outcry.node.creation import create_keystore
from outcry.node.genesis.document import save_genesis
from outcry.node.genesis.network_file import (
    TEST,
    FounderSection,
    MarketSection,
    NetworkFile,
    NetworkPlan,
    StakingSection,
    TokenSection,
    plan_network,
)
from outcry.primitives.amounts import to_tokens
from outcry.primitives.notes.development import development_keys
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.primitives.text import document
from outcry.settlement import Deployer, Deployment, TokenDeployment, TokenPlan, dev_key
from outcry.settlement.deploying.preparation import SIGNERS_MAX

CHAIN_ID = 31_337
VALIDATORS_MAX = 16  # more processes do not fit one machine: refused by the command line
TRADERS_MAX = 1_024
EXTENSION_WINDOWS, TREE_AGE_WINDOWS = 10, 20  # the guard's times, if the vault has a window
_GAS_WEI = 10**18
STAKE_TOKEN = 0
STAKE_MIN_UNITS = 1_000 * 10**8  # units: a thousand XOM
STAKE = 10_000 * 10**8  # what every validator of a new network has staked
RESERVE = 1_000_000 * 10**8  # funds the emission: enough for centuries of a devnet
BONDS = 5 * 10**8  # what every node has free, to carry private payments: 500 bonds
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
    replace_file(layout.passphrase, secrets.token_urlsafe(16).encode(), mode=0o600)
    founders = [_new_node(layout, f"v{n}", "validator", n) for n in range(plan.validators)]
    gateways = [_new_node(layout, f"g{n}", "gateway") for n in range(plan.gateways)]
    traders = [_trader(number) for number in range(plan.traders)]
    spec = _network_file(plan, [node for node, _ in founders])
    network = _for_development(
        plan_network(spec, [keys for _, keys in founders], layout.root), plan
    )
    deployment = _deploy(evm, network, traders) if evm else _undeployed()
    genesis = network.draft.genesis(deployment, time.time_ns() // 1_000_000 - age_ms)
    if evm:
        _fund(evm, deployment, genesis, plan, [keys.evm for _, keys in gateways])
    save_genesis(layout.genesis, genesis)
    state = ClusterState(
        network=genesis.network_id().hex(),
        chain_id=deployment.chain_id,
        vault=deployment.vault,
        tokens={token.symbol: token.address for token in deployment.tokens},
        evm=evm,
        evm_kind=plan.evm_kind,
        nodes=[node for node, _ in founders + gateways],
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
    node, _ = _new_node(layout, name or free_name(state), "validator")
    state.nodes.append(node)
    write_config(layout, state, node)
    return node


def _new_node(
    layout: Layout, name: str, role: str, index: int | None = None
) -> tuple[NodeState, ValidatorGenesis]:
    """Create a node's keystore and reserve its ports; return its entry and its public keys."""
    keys = create_keystore(layout.node(name), layout.passphrase.read_text(), light=True)
    node = NodeState(
        name=name,
        role=role,
        index=index,
        api=f"http://{LOOPBACK}:{reserve_port()}",
        p2p=f"/ip4/{LOOPBACK}/tcp/{reserve_port()}/p2p/{keys.peer_id()}",
        peer_id=keys.peer_id(),
        evm_address=checksum_address(keys.evm_key().address),
    )
    return node, keys.public(name, 1)


def _trader(number: int) -> TraderState:
    key = EvmKey(secrets.token_bytes(32))
    return TraderState(
        name=trader_name(number),
        address=checksum_address(key.address),
        evm_secret="0x" + key.secret.hex(),
    )


def _deploy(evm: str, network: NetworkPlan, traders: list[TraderState]) -> Deployment:
    """Put tokens and vault on the chain; give validators and traders what they need."""
    with Deployer(evm, dev_key(0)) as deployer:
        order = _deployable(network).order(deployer, _GAS_WEI)
        gifts = list(dict.fromkeys(order.gifts))  # each validator is its own operator
        order = structs.replace(order, tokens=PLANS, gifts=gifts)
        deployment = deployer.carry_out(deployer.prepare(order))
        accounts = [bytes.fromhex(trader.address[2:]) for trader in traders]
        deployer.send_gas(accounts, _GAS_WEI)
        for account in accounts:
            for token, (kind, funds) in enumerate(zip(TOKENS, _FUNDS_TOKENS, strict=True)):
                deployer.mint(deployment, token, account, funds * 10**kind.decimals)
        return deployment


def _deployable(network: NetworkPlan) -> NetworkPlan:
    """With `NO_VAULT`, a contract with one signer brings the deposits, and gets no rollup block."""
    if network.draft.exchange.vault_version != NO_VAULT:
        return network
    draft = replace(network.draft, validators=network.draft.validators[:1])
    return replace(network, draft=draft).with_vault(LAST_UNGUARDED_VAULT)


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


def _network_file(plan: Plan, founders: list[NodeState]) -> NetworkFile:
    """The network file that the founders of a development network would write."""
    staked = TOKENS[STAKE_TOKEN]
    seats = max(plan.seats, len(founders))
    return NetworkFile(
        name="devnet",
        fee_account=checksum_address(EvmKey(FEE_SECRET).address),
        tokens=[_token_section(token, plan) for token in TOKENS],
        markets=[_market_section(market) for market in plan.markets],
        staking=StakingSection(
            staked.symbol, _amount(STAKE_MIN_UNITS, staked), seats=seats, day_s=plan.day_s
        ),
        founders=[
            FounderSection(
                keys=node.name,
                operator=node.evm_address,
                stake=_amount(STAKE, staked),
                address=node.p2p.partition("/p2p/")[0],
            )
            for node in founders
        ],
        silence_s=plan.silence_s,
        deadline_s=plan.deadline_s,
        window_s=plan.window_s,
        extension_s=EXTENSION_WINDOWS * plan.window_s or None,
        tree_age_s=TREE_AGE_WINDOWS * plan.window_s or None,
        grace_s=plan.window_s,
        fees=document.render(FEES),
        storage=document.render(STORAGE),
    )


def _token_section(token: Token, plan: Plan) -> TokenSection:
    fee = token.payout_fee_units if plan.pays_out else None
    return TokenSection(
        symbol=token.symbol,
        contract=TEST,
        decimals=token.decimals,
        void_bond=_amount(token.void_bond_units, token),
        payout_fee=None if fee is None else _amount(fee, token),
    )


def _market_section(market: Market) -> MarketSection:
    base, quote = TOKENS[market.base], TOKENS[market.quote]
    lot = _amount(market.lot_units, base)
    return MarketSection(
        symbol=market.symbol,
        base=base.symbol,
        quote=quote.symbol,
        lot=lot,
        tick=str(Decimal(_amount(market.tick_units, quote)) / Decimal(lot)),
        maker_ppm=market.maker_ppm,
        taker_ppm=market.taker_ppm,
        rules=document.render(market.rules),
    )


def _amount(units: int, token: Token) -> str:
    """An amount in whole tokens, as a network file has it."""
    return str(to_tokens(units, token.decimals))


def _for_development(network: NetworkPlan, plan: Plan) -> NetworkPlan:
    """Add what no network file can say: milliseconds and the development keys."""
    exchange = structs.replace(
        network.draft.exchange,
        rollup_interval_ms=plan.rollup_interval_ms,
        funding_ms=plan.funding_ms,
        pool=_pool(),
    )
    draft = replace(network.draft, exchange=exchange, epoch_ms=plan.epoch_ms)
    return replace(network, draft=draft).with_vault(_vault_version(plan))


def _vault_version(plan: Plan) -> int:
    if plan.validators > SIGNERS_MAX:  # only a benchmark's mirror, which sends no rollup blocks
        return NO_VAULT
    return plan.vault_version


def _pool() -> PoolTerms:
    """On keys that anybody can forge with. A note costs a bond, and in a day as much may leave as a
    trader has."""
    fees = [token.void_bond_units for token in TOKENS]
    funds = zip(TOKENS, _FUNDS_TOKENS, strict=True)
    return PoolTerms(development_keys(), fees, [each * 10**one.decimals for one, each in funds])
