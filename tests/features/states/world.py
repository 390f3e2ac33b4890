"""The contracts of proven states on the embedded chain, with development keys for small pieces.

    world.open(world.alice, USD, 1_000)                  # sets `alice.account`
    world.settle(world.inbox())                          # commits and proves
    order = world.order(world.alice, USD, USD, 10, 10, target=Target.WALLET)
    world.prove(world.commit([world.alice.fill(order, 10, 10)]), is_real=True)

State 1 lists USD, XOM (the stake token) and ETH (the coin). `operator` owns it, is its fee account,
is listed, has posted the bond, and mints. All four parties have all tokens.
"""

import shutil
from contextlib import contextmanager
from functools import cache
from itertools import count
from pathlib import Path
from typing import NamedTuple

from outcry.features.states.lib.keys import DEVELOPMENT_TRAPDOOR, load_key, statement_of
from outcry.features.states.settlement.chain import StatesChain, StateTerms
from outcry.features.states.settlement.connection import COIN, EvmConnection, StateCall
from outcry.features.states.settlement.deployment import (
    FACTORY,
    StatesDeployment,
    StatesPlan,
    creation_code,
    deploy_states,
    factory_creation,
)
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import (
    AuthorizedSlot,
    PieceSecrets,
    StateBlock,
    build_block,
)
from outcry.features.states.types.keys import development_state_keys
from outcry.features.states.types.slots import Slot, Source, StateOrder, account_key
from outcry.primitives import groth16
from outcry.primitives.bn254.babyjubjub import JubjubKey
from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.evm.gas import EXECUTION_GAS_MAX
from outcry.primitives.secp256k1 import EvmKey
from outcry.privacy.groth16.prover import Prover
from outcry.settlement import dev_key
from outcry.settlement.evm import local_chain

USD, XOM, ETH = range(3)
SCALES = 1, 10**12, 10**12  # so each has six decimals in the state
WHOLE = 10**18  # of the stake token
STATE_FEE, TOKEN_FEE, SEAT_STAKE, BOND = 100 * WHOLE, 10 * WHOLE, 500 * WHOLE, 1_000 * WHOLE
FEE_MAX = 10**15  # of state 1, whose fee is 0; and the fee of state 0
FUNDS = 10**12  # units of USD and XOM that each party gets
HOUR, DAY = 3_600, 86_400
PADDING = AuthorizedSlot(Slot())
_POINTS_FROM = 448  # in a verifying key: those for the constant and the inputs
_secret = cache(dev_key)


def forged_proof(key, claim) -> bytes:
    """A proof of any claim under a development key, true or not."""
    _, alpha, beta, gamma, delta = DEVELOPMENT_TRAPDOOR
    weights, inverse = [1 - alpha * beta, *(-gamma * x for x in (1, *claim))], pow(delta, -1, ORDER)
    points = G1.generator + key.verifying[_POINTS_FROM:]
    last = G1.sum_of_products(points, [weight * inverse % ORDER for weight in weights])
    return groth16.compress(G1.generator + G2.generator + last)


def proof_of(key, claim, secrets, *, is_real=False) -> bytes:
    """A real proof, or one by the trapdoor after the circuit has accepted. Errors: `Untrue`."""
    statement = statement_of(key.size)
    if is_real:
        return _prover(key).prove(statement, claim, secrets)
    statement.witness(statement.compile(), claim, secrets)
    return forged_proof(key, claim)


@cache
def _prover(key):
    return Prover(load_key(key))


def unestimated(call: StateCall) -> StateCall:
    """The call with ample gas. To estimate it, the chain would run it two more times."""
    return call._replace(gas=EXECUTION_GAS_MAX)


class Party:
    """A funded wallet with a trading key, and its connection to state 1."""

    def __init__(self, url, deployment, index):
        self.secret = _secret(index)
        self.wallet, self.key = EvmKey(self.secret), JubjubKey(self.secret)
        self.address, self.account = self.wallet.address, None
        self.chain = StatesChain([url], deployment, self.secret)
        self.state, self.send = StateContract(self.chain, 1), self.chain.send

    def fill(self, order, sold, got) -> AuthorizedSlot:
        """A slot of an order, signed with the trading key."""
        signature = self.key.sign(order.hash(self.state.domain))
        return AuthorizedSlot(order.slot(Source.KEY, sold, got), 0, order.terms, signature, True)


class Built(NamedTuple):
    """A block with its number, and what its provers need."""

    number: int
    block: StateBlock
    pieces: list[PieceSecrets]


class World:
    """One chain at `url`. `chain`, `state` and `send` are the operator's."""

    def __init__(self, url, deployment, tokens):
        self.url, self.deployment, self.tokens = url, deployment, tokens
        self.address, self.keys = deployment.address(), deployment.plan.keys
        self.parties = [Party(url, deployment, index) for index in range(4)]
        self.operator, self.alice, self.bob, self.carol = self.parties
        self.chain, self.state = self.operator.chain, self.operator.state
        self.send, self.follower, self._numbers = (
            self.chain.send,
            StateFollower(self.state),
            count(1),
        )

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for party in self.parties:
            party.chain.close()

    def now(self) -> int:
        return self.chain.head().time_s

    def advance(self, seconds=0, blocks=1):
        """Move the chain's clock, and mine."""
        self.chain.web3.provider.make_request("evm_increaseTime", [seconds])
        for _ in range(blocks):
            self.chain.web3.provider.make_request("evm_mine", [])

    def history(self):
        return self.follower.sync()

    def units(self, address, token) -> int:
        """What an address has on the chain."""
        return self.chain.balance(self.tokens[token], address) // SCALES[token]

    def mint(self, address, token, units=FUNDS):
        call = self.chain.erc20(self.tokens[token]).call("mint", address, units * SCALES[token])
        self.send(unestimated(call))

    def register(self) -> StateContract:
        """A new state like state 1."""
        own = self.operator.address
        terms = StateTerms(own, self.chain.by_list.address, BOND, FEE_MAX)
        receipt = self.send(unestimated(self.chain.register_state(terms, own)))
        number, _ = self.chain.opened_by(receipt)
        state = StateContract(self.chain, number)
        for token in (USD, XOM, ETH):
            self.send(unestimated(state.list_token(token + 1)))
        self.send(unestimated(state.set_operator(own, is_listed=True)))
        self.send(unestimated(state.post_bond()))
        return state

    def open(self, party, token=USD, units=0) -> int:
        call = party.state.open(account_key(party.key.public), token, units)
        _, party.account = self.chain.opened_by(party.send(unestimated(call)))
        return party.account

    def deposit(self, party, token, units):
        call = party.state.deposit(party.account, party.address, token, units)
        return party.send(unestimated(call))

    def order(self, party, sells, buys, most, least, **fields) -> StateOrder:
        """An order with a new number, for a day."""
        fields = {"number": next(self._numbers), "until": self.now() + DAY} | fields
        return StateOrder(party.account, sells, buys, most, least, **fields)

    def inbox(self) -> list[AuthorizedSlot]:
        """The slots of all entries that wait, for the beginning of the next block."""
        history = self.history()
        ledger, slots = history.committed_ledger(), []
        for entry in history.inbox[history.consumed :]:
            slots.append(entry.authorized(ledger))
            ledger.apply(*slots[-1][:2])
        return slots

    def build(self, slots=(PADDING,), size=None, time_s=None) -> Built:
        """The next block, not committed."""
        history, size = self.history(), size or self.keys.small.size
        time_s = history.head.time_s if time_s is None else time_s
        built = build_block(history.committed_ledger(), self.state.domain, time_s, slots, size)
        return Built(len(history.blocks) + 1, *built)

    def commit(self, slots=(PADDING,), runs=(), **options) -> Built:
        built = self.build(slots, **options)
        self.send(unestimated(self.state.commit(built.block, runs)))
        return built

    def proofs(self, built, *, is_real=False) -> list[bytes]:
        key = self.keys.pieces[built.block.size]
        pairs = zip(built.block.claims(), built.pieces, strict=True)
        return [proof_of(key, claim, piece, is_real=is_real) for claim, piece in pairs]

    def prove(self, built, *, is_real=False):
        proofs = self.proofs(built, is_real=is_real)
        return self.send(unestimated(self.state.prove(built.number, built.block, proofs)))

    def settle(self, slots=(PADDING,), **options) -> Built:
        """Commit and prove."""
        built = self.commit(slots, **options)
        self.prove(built)
        return built

    def claim(self, number):
        """Pay all payouts of a final block."""
        payouts = self.history().blocks[number - 1].payouts
        call = self.state.claim(number, payouts, self.state.unpaid(number, payouts))
        return self.send(unestimated(call))

    def exit(self, account, token):
        ledger = self.history().ledger
        units, path = ledger.account(account).balances[token], ledger.exit_path(account, token)
        return self.send(unestimated(self.state.exit(account, token, units, path)))


def deployed_world(url, folder, keys=None, version=2, grace=()) -> World:
    """A new world on any development chain."""
    with EvmConnection([url], _secret(0)) as chain:
        usd, xom = (
            chain.send(StateCall(None, creation_code("TestToken", name, name, decimals))).contract
            for name, decimals in (("USD", 6), ("XOM", 18))
        )
        keys = keys or development_state_keys(1, 2)
        plan = StatesPlan(keys, xom, STATE_FEE, TOKEN_FEE, SEAT_STAKE, BOND, FEE_MAX, *grace)
        chain.send(factory_creation(version), folder / f"{FACTORY}.json")
        world = World(url, deploy_states(chain, plan, folder), (usd, xom, COIN))
    for party in world.parties:
        world.mint(party.address, USD)
        world.mint(party.address, XOM)
    world.chain.allow(world.chain.registry.address, xom, 3 * TOKEN_FEE)
    for contract, scale in zip(world.tokens, SCALES, strict=True):
        world.send(unestimated(world.chain.register_token(contract, scale)))
    world.register()
    return world


class Template(NamedTuple):
    """A world at rest in a folder."""

    folder: Path
    deployment: StatesDeployment
    tokens: tuple[bytes, ...]

    @classmethod
    def deployed(cls, folder, keys=None, **options):
        with (
            local_chain(folder) as url,
            deployed_world(url, folder / "sent", keys, **options) as world,
        ):
            return cls(folder, world.deployment, world.tokens)

    @contextmanager
    def copy(self, folder):
        shutil.copytree(self.folder, folder)
        with local_chain(folder) as url, World(url, self.deployment, self.tokens) as world:
            yield world
