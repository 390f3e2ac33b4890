"""The contracts of proven states under direct calls, which no client checks.

A call takes milliseconds here, and a tenth of a second in `tests.features.states.world`. Proofs
come from the trapdoor, after the circuit has accepted.
"""

from copy import deepcopy
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from unittest.mock import patch

from msgspec.structs import replace

from outcry.features.states.lib.statements import ExitClaim
from outcry.features.states.settlement.connection import COIN
from outcry.features.states.settlement.deployment import (
    CREATED,
    StatesDeployment,
    StatesPlan,
    artifact_of,
    words_of,
)
from outcry.features.states.settlement.history import StateEntry
from outcry.features.states.settlement.messages import OPEN, PULL, RUN, running_hash
from outcry.features.states.types.blocks import (
    GRACE_BLOCKS,
    LARGE_PIECE,
    AuthorizedSlot,
    StateBlock,
    build_block,
    state_domain,
)
from outcry.features.states.types.keys import development_state_keys
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import Slot, Source, StateOrder, Target, account_key
from outcry.primitives import groth16
from outcry.primitives.bn254.babyjubjub import JubjubKey
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.evm.eip712 import contract_separator
from outcry.settlement import artifacts
from outcry.settlement.compile import compile_contract
from tests.features.states.contracts.machines import (
    ALICE,
    BOB,
    CAROL,
    CHAIN_ID,
    OPERATOR,
    Contract,
    MemoryEvm,
    wallets,
)
from tests.features.states.world import DAY, ETH, HOUR, PADDING, USD, XOM, forged_proof, proof_of
from tests.seeding.entropy import seeded

A, B, C = 1, 2, 3  # the accounts of Alice, Bob and Carol
FUNDS, WALLET = 1_000, 2**70  # in each account; of each token in each wallet
STATE_FEE, TOKEN_FEE, SEAT_STAKE, BOND, FEE_MAX = 100, 10, 500, 1_000, 50
BURNT = (0xDEAD).to_bytes(20)
_PAYOUT = keccak(b"Payout(uint256,uint256)")


@cache
def _compiled(name):
    here = Path(__file__).parent
    folder = here if name == "Puppet" else here.parents[2] / "settlement" / "contracts"
    return compile_contract(folder / f"{name}.vy")


@cache
def trading_key(account):
    return JubjubKey(word(account))


def points(proof):
    return words_of(groth16.expand(proof))


def credit(account, token, units):
    return AuthorizedSlot(Slot(account=account, buys=token, got=units))


def signed(owner, contract, message, *fields):
    """The signature of one of the four wallets, or of an `EvmKey`."""
    separator = contract_separator("Outcry states", CHAIN_ID, contract.address)
    signature = wallets().get(owner, owner).sign(message.digest(separator, *fields))
    return signature[64], signature[:32], signature[32:64]


def relay(puppet, contract, function, *arguments):
    """Have a `Puppet` call a function, once for each tuple of arguments."""
    calls = [contract.encoded(function, *one)[1] for one in arguments]
    for first in range(0, len(calls), 64):
        puppet.run(contract.address, calls[first : first + 64])


class Rig:
    """A deployment of the artifacts that `load` gives, with three tokens whose scale is 1."""

    def __init__(self, evm, keys, load=artifacts.load, version=2, grace=(DAY, GRACE_BLOCKS)):
        self.evm, self.keys, self.load, self.creation_gas = evm, keys, load, {}
        self.usd, self.xom = (self.new_token() for _ in range(2))
        self.factory = Contract.deployed(evm, load(artifact_of("StatesFactory", version)))
        plan = StatesPlan(keys, self.xom.address, STATE_FEE, TOKEN_FEE, SEAT_STAKE, BOND, 0, *grace)
        deployment = StatesDeployment(CHAIN_ID, self.factory.address, 0, plan, version)
        with patch.object(artifacts, "load", load):
            for index, creation in enumerate(deployment.creations()):
                self.creation_gas[CREATED[index]] = self.factory.create(index, creation)
        self.all = [
            Contract(evm, load(artifact_of(name, version)), deployment.address(name))
            for name in CREATED
        ]
        self.verifier, self.registry, self.burner, self.by_list, self.by_stake = self.all[:5]
        self.blocks, self.states, self.paths = self.all[5:]
        for owner in wallets():
            self.usd.mint(owner, WALLET)
            self.xom.mint(owner, WALLET)
            self.usd.approve(self.states.address, WALLET, by=owner)
            for spender in self.registry, self.burner, self.by_stake, self.blocks, self.states:
                self.xom.approve(spender.address, WALLET, by=owner)
        for contract in self.usd.address, self.xom.address, COIN:
            self.registry.register(contract, 0)

    def new_token(self):
        return Contract.deployed(self.evm, artifacts.load("TestToken"), "T", "T", 6)

    def deploy(self, name, *arguments):
        """A contract that only tests have."""
        return Contract.deployed(self.evm, _compiled(name), *arguments)

    def register(self, operators=None, tokens=(USD, XOM, ETH)):
        """A new state, whose owner, fee account and bonded operator is `OPERATOR`."""
        number, operators = self.states.count(), operators or self.by_list
        self.states.register_state((OPERATOR, operators.address, BOND, FEE_MAX), OPERATOR)
        for token in tokens:
            self.states.list_token(number, token + 1)
        self.by_list.set_operator(number, OPERATOR, True)
        self.blocks.post_bond(number)
        return RigState(self, number)

    def wait(self, seconds, blocks=0):
        self.evm.now += seconds
        self.evm.height += blocks

    def wallet(self, address):
        """What an address has of USD, XOM and ETH."""
        tokens = (token.balanceOf(address) for token in (self.usd, self.xom))
        return [*tokens, self.evm.state.get_balance(address)]

    def share(self, first, second, flows, credentials=(b"", b"")):
        given, proofs = [first.given(), second.given()], [first.proofs(), second.proofs()]
        return self.blocks.share(given, credentials, flows, proofs)


class RigState:
    """One state, with the `ledger` after all blocks that were built."""

    def __init__(self, rig, number):
        self.rig, self.number, self.ledger = rig, number, StateLedger()
        self.domain = state_domain(CHAIN_ID, rig.blocks.address, number)
        self.consumed = self._orders = 0

    def open(self, owner, token=USD, units=FUNDS, *, may_move=True):
        account = self.rig.states.states(self.number)[2]
        key = account_key(trading_key(account).public, may_move=may_move)
        self.rig.states.open(self.number, key, token, units, by=owner, value=units)
        return account

    def list(self, contract, digits=0):
        """Register and list a token."""
        self.rig.registry.register(contract.address, digits)
        self.rig.states.list_token(self.number, self.rig.registry.count())

    def balances(self, account):
        return [self.ledger.account(account).balances[token] for token in range(3)]

    def inbox(self):
        """The slots of the entries since the last call."""
        states, first = self.rig.states, self.consumed
        self.consumed = states.states(self.number)[3]
        places = [(self.number, index) for index in range(first, self.consumed)]
        found = (StateEntry(Slot.of(states.entries(*at)), states.entry_keys(*at)) for at in places)
        return [entry.authorized(self.ledger) for entry in found]

    def order(self, account=A, sells=USD, buys=USD, most=10, least=10, **fields):
        self._orders += 1
        fields = {"number": self._orders, "until": self.rig.evm.now + DAY} | fields
        return StateOrder(account, sells, buys, most, least, **fields)

    def fill(self, order, *amounts, may_move=True):
        """The slot of a signed order that has sold and got these amounts, or all at its limit."""
        slot = order.slot(Source.KEY, *(amounts or (order.most, order.least)))
        signature = trading_key(order.account).sign(order.hash(self.domain))
        return AuthorizedSlot(slot, 0, order.terms, signature, may_move)

    def filled(self, *terms, **fields):
        return self.fill(self.order(*terms, **fields))

    def withdrawal(self):
        return self.filled(target=Target.WALLET)

    def registered(self, order):
        slot = order.slot(Source.REGISTERED, order.most, order.least)
        return AuthorizedSlot(slot, order.hash(self.domain), order.terms)

    def registration(self, order):
        return self.number, order.head, order.terms, order.hash(self.domain)

    def pull(self, order, signer=ALICE, order_hash=None, **options):
        token = (self.rig.usd.address, self.rig.xom.address, COIN)[order.sells]
        order_hash = order.hash(self.domain) if order_hash is None else order_hash
        fields = order.head, order.terms, order_hash
        signature = signed(signer, self.rig.states, PULL, self.number, token, order.most, *fields)
        self.rig.states.pull(self.number, *fields, signature, **options)

    def open_for(self, owner, signer, expires=2**32):
        signature = signed(signer, self.rig.states, OPEN, self.number, 7, 0, expires)
        self.rig.states.open_for(self.number, owner, 7, expires, signature)

    def run(self, slots, nonce=0, author=C, signer=CAROL):
        """An author's consent to these slots at the beginning of a block."""
        words = running_hash(one.slot.word for one in slots)
        signature = signed(signer, self.rig.blocks, RUN, self.number, author, words, nonce)
        return author, 0, len(slots), nonce, signature

    def build(self, *slots, size=1, age_s=0, runs=()):
        time_s = self.rig.evm.now - age_s
        built = build_block(self.ledger, self.domain, time_s, slots or [PADDING], size)
        return RigBlock(self, *built, runs)

    def made_up(self, slots, size, extras=(), runs=()):
        """The next block with any slots and arbitrary roots, for measuring gas."""
        ends = [(ORDER // (7 + piece),) * 2 for piece in range(len(slots) // size)]
        parent, words = self.rig.blocks.final_block(self.number)[0], [one.word for one in slots]
        block = StateBlock(self.domain, self.rig.evm.now, parent, words, extras, ends)
        return RigBlock(self, block, runs=runs)

    def commit(self, *slots, **options):
        return self.build(*slots, **options).commit()

    def settle(self, *slots, **options):
        return self.commit(*slots, **options).prove()

    def revert(self):
        self.rig.wait(HOUR + 1)
        self.rig.blocks.announce(self.number, by=BOB)
        self.rig.wait(HOUR, GRACE_BLOCKS)
        self.rig.blocks.revert_blocks(self.number, by=BOB)

    def exit_call(self, account=A, token=USD):
        claim = ExitClaim.of(self.ledger, account, token)
        words = words_of(self.ledger.exit_path(account, token))
        return self.number, *claim[1:], [words[at : at + 3] for at in range(0, len(words), 3)]

    def exit(self, *place):
        self.rig.states.exit(*self.exit_call(*place))


@dataclass
class RigBlock:
    """A block on its way. Without `pieces`, its proofs are forged unchecked."""

    state: RigState
    block: StateBlock
    pieces: list | None = None
    runs: tuple = ()

    def changed(self, **fields):
        self.block = self.block._replace(**fields)
        return self

    def given(self):
        return self.state.number, *self.block[1:], self.runs

    def proofs(self):
        key, claims = self.state.rig.keys.pieces[self.block.size], self.block.claims()
        if self.pieces is None:
            return [points(forged_proof(key, claim)) for claim in claims]
        return [points(proof_of(key, *pair)) for pair in zip(claims, self.pieces, strict=True)]

    def commit(self, by=OPERATOR, credential=b""):
        rig = self.state.rig
        self.commit_gas = rig.blocks.commit(self.given(), credential, by=by)
        self.payouts = [int.from_bytes(data) for topic, data in rig.evm.logs if topic == _PAYOUT]
        self.place = self.state.number, rig.blocks.last(self.state.number)
        return self

    def prove(self, proofs=None):
        proved = self.block.size, self.block.claims(), proofs or self.proofs()
        self.prove_gas = self.state.rig.blocks.prove(*self.place, *proved, by=CAROL)
        return self

    def claim(self, *indexes):
        indexes = indexes or [*range(len(self.payouts))]
        return self.state.rig.states.claim(*self.place, self.payouts, indexes, by=CAROL)


def full_sized_keys():
    """The key for 11 slots stands in for that for 47: a forged proof takes the same gas."""
    keys = development_state_keys()
    return replace(keys, large=replace(keys.small, size=LARGE_PIECE))


@cache
@seeded("funded_rig")
def funded_rig(load=artifacts.load, **options):
    """A rig to be copied. In its states `one` and `two`, Alice has USD, Bob XOM and Carol ETH."""
    rig = Rig(MemoryEvm(), development_state_keys(1, 2), load, **options)
    rig.one, rig.two = rig.register(), rig.register()
    for state in rig.one, rig.two:
        for owner, token in (ALICE, USD), (BOB, XOM), (CAROL, ETH):
            state.open(owner, token)
        state.settle(*state.inbox())
    return rig


def without_grace(rig):
    """A funded rig with the same code and switch, whose deadlines have one step."""
    twin = deepcopy(funded_rig(rig.load, grace=()))
    twin.evm.switch = rig.evm.switch
    return twin
