"""A vault on an EVM in memory, of which each test gets a cheap copy, and the steps of its users."""

from collections import namedtuple
from contextlib import contextmanager
from functools import cache
from pathlib import Path

import pytest
from eth_abi import encode
from msgspec.structs import replace

from outcry.primitives import bls
from outcry.primitives.evm import anchors, keccak_tree
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.balances import balance_leaf, balance_root
from outcry.primitives.evm.guard import SAME_TREE, Terms, VoteKind, encode_allowances, vote_digest
from outcry.settlement import RollupStatement, artifacts
from outcry.settlement.compile import compile_contract
from tests.features.states.contracts.machines import (
    CHAIN_ID,
    OPERATOR,
    Contract,
    MemoryEvm,
    Refused,
)
from tests.settlement.guard.bench import ALLOWANCE, WINDOW_S, Validators

DAY_S = 86_400
GRACE_S, EXTENSION_S, WEEK_S = DAY_S, 3 * DAY_S, 7 * DAY_S
BLOCKS_MIN = 100
USD, COIN = 0, 1
SCALE = 100
ZERO = bytes(32)
SENDER = OPERATOR
ALICE, BOB, CAROL, THIEF = (bytes([n]) * 20 for n in (0xA1, 0xB0, 0xCA, 0x7F))
HOLDINGS = {ALICE: 500_000, BOB: 300_000, CAROL: 200_000}  # of each token
STAKES = (1,) * 30
TENTH, OVER_A_THIRD = range(3), range(11)

Payout = namedtuple("Payout", "account token units fee", defaults=[0])
Block = namedtuple("Block", "statement payouts holdings annex")
validators = cache(Validators)
_compiled = cache(compile_contract)


@cache
def anchor_key(index):
    return bls.AnchorKey(keccak(b"signer %d" % index))


@contextmanager
def refused(reason):
    with pytest.raises(Refused, match=f"^{reason}$"):
        yield


def terms(allowance=None, tree=SAME_TREE):
    return Terms(tree, {} if allowance is None else {USD: allowance}).encode()


def code_of(artifact):
    return bytes.fromhex(artifact.bytecode[2:])


class Rig:
    """A vault with a token and the chain's coin. `blocks` are its rollup blocks, by number."""

    def __init__(self, evm, load=artifacts.load, signers=1, stakes=STAKES):
        self.evm, self.load, self.stakes = evm, load, stakes
        self.signers = [(anchor_key(index).public, 1) for index in range(signers)]
        self.token = Contract.deployed(evm, load("TestToken"), "Test dollar", "USD", 6)
        self.token.mint(SENDER, 10**20)

    def found(self, blocks_min=BLOCKS_MIN, tree_age_s=WEEK_S):
        arguments = validators(self.stakes).tree.root, EXTENSION_S, tree_age_s
        guard = code_of(self.load("Guard")) + encode(["bytes32", "uint256", "uint256"], arguments)
        codes = guard, code_of(self.load("Pool"))
        allowances = encode_allowances({USD: ALLOWANCE, COIN: ALLOWANCE})
        self._deploy("Vault3", WINDOW_S, GRACE_S, blocks_min, allowances, *map(keccak, codes))
        for code in codes:
            self.vault.complete(code)
        self.guard = Contract(self.evm, self.load("Guard"), bytes.fromhex(self.vault.guard()[2:]))
        self.pool = bytes.fromhex(self.vault.pool()[2:])
        return self

    def found_second(self, window_s):
        self._deploy("Vault", window_s, code_of(self.load("Pool")))
        return self

    def _deploy(self, name, *further):
        artifact, first = self.load(name), anchors.signers_hash(self.signers)
        longest_forms = {item.get("name"): item for item in artifact.abi}
        artifact = replace(artifact, abi=list(longest_forms.values()))
        arguments = first, [self.token.address, bytes(20)], [SCALE] * 2, WEEK_S, WEEK_S
        self.vault = Contract.deployed(self.evm, artifact, *arguments, *further)
        self.token.approve(self.vault.address, 10**20)
        self.has_terms = name == "Vault3"
        head = 0, ZERO, ZERO, ZERO, 0, ZERO, ZERO, first
        self.blocks = {
            0: Block(RollupStatement(CHAIN_ID, self.vault.address, 0, *head), [], {}, None)
        }

    def fund(self):
        """Deposit the `HOLDINGS`, and commit them as rollup block 1."""
        for token in (USD, COIN):
            self.deposit(sum(HOLDINGS.values()), token)
        self.commit(holdings=HOLDINGS)
        return self

    def wait(self, seconds, blocks=BLOCKS_MIN):
        self.evm.now += seconds
        self.evm.height += blocks

    def deposit(self, units, token=USD):
        self.vault.deposit(token, units, SENDER, value=units * SCALE * (token == COIN))

    def owned(self, account, token=USD):
        read = self.token.balanceOf if token == USD else self.evm.state.get_balance
        return read(account) // SCALE

    def forwarder(self):
        """A contract that makes a prepared call whenever it is called or paid."""
        return Contract.deployed(
            self.evm, _compiled(Path(__file__).parents[1] / "contracts" / "Greedy.vy")
        )

    # Rollup blocks

    def is_final(self, number):
        return self.vault.payable_from(number) <= self.evm.now

    def skip_to(self, number):
        """Make this the next number by a write to storage, as many empty rollup blocks would."""
        last = self.blocks[number - 1] = self.blocks[max(self.blocks)]
        words = [self.evm.state.get_storage(self.vault.address, slot) for slot in range(64)]
        slot = words.index(int.from_bytes(last.statement.state_root)) - 2
        self.evm.state.set_storage(self.vault.address, slot, number - 1)

    def commit(self, *payouts, holdings=None, annex=None, absent=(), **changes):
        """Commit a rollup block that consumes the inbox, and return its number."""
        number = max(self.blocks) + 1
        last = self.blocks[number - 1]
        holdings = last.holdings if holdings is None else holdings
        payouts = [Payout(*one) for one in payouts]
        entries = changes.pop("entries") if "entries" in changes else self.vault.entry_count()
        fields = {
            "number": number,
            "height": last.statement.height + 10,
            "state_root": keccak(b"%d" % number),
            "balance_root": balance_root(accounts_root(holdings), annex),
            "withdrawal_root": keccak_tree.root(_withdrawal_leaves(number, payouts)),
            "entries": entries,
            "accumulator": self.vault.accumulator_at(entries),
            "data_hash": anchors.data_hash([b""]),
            "terms": b"",
        }
        statement = replace(last.statement, **fields | changes)
        self.post(statement, self.quorum(statement, absent))
        self.blocks[number] = Block(statement, payouts, holdings, annex)
        return number

    def post(self, one, quorum):
        roots = one.state_root, one.balance_root, one.withdrawal_root
        head = one.number, one.height, *roots, one.entries, one.accumulator
        further = [one.terms] if self.has_terms else []
        self.vault.commit(*head, ZERO, b"", one.signers_hash, *quorum, *further)

    def quorum(self, statement, absent=()):
        """The signers, the bits of the absent ones, and the signature of the others."""
        keys = [anchor_key(i) for i in range(len(self.signers)) if i not in absent]
        signature = bls.evm_signature(bls.aggregate([key.sign(statement.digest()) for key in keys]))
        return anchors.signers_table(self.signers), sum(1 << i for i in absent), signature

    def claim(self, number, index=0):
        payouts = self.blocks[number].payouts
        proof = keccak_tree.proof(_withdrawal_leaves(number, payouts), index)
        return self.vault.claim(number, index, *payouts[index], proof)

    def claim_all(self, number, chosen=2**256 - 1):
        return self.vault.claim_all(number, self.blocks[number].payouts, chosen)

    # The guard

    def votes(self, kind, number, indexes, voters=None):
        content = self.vault.contents(number)
        digest = vote_digest(kind, CHAIN_ID, self.vault.address, number, content)
        return (voters or validators(self.stakes)).votes(kind, digest, indexes)

    def before(self, number):
        return self.blocks[number - 1].statement.encode()

    def alarm(self, number, indexes=TENTH, voters=None):
        return self.guard.alarm(number, self.votes(VoteKind.ALARM, number, indexes, voters))

    def confirm(self, number, indexes=OVER_A_THIRD, voters=None):
        votes = self.votes(VoteKind.CONFIRMATION, number, indexes, voters)
        return self.guard.confirm(number, self.before(number), votes)

    def dispute(self, number):
        other = replace(self.blocks[number].statement, state_root=ZERO)
        return self.guard.dispute(number, self.before(number), other.content(), *self.quorum(other))

    def charge(self, number, chosen=2**256 - 1):
        return self.guard.charge(number, self.blocks[number].payouts, chosen)

    def exit(self, owner, token=USD, number=None):
        block = self.blocks[self.vault.last_rollup()[0] if number is None else number]
        index = list(block.holdings).index(owner)
        proof = keccak_tree.proof(_balance_leaves(block.holdings), index)
        proof += [block.annex.leaf()] if block.annex else []
        return self.vault.exit(index, owner, [block.holdings[owner]] * 2, token, proof, 0, b"")


def accounts_root(holdings):
    return keccak_tree.root(_balance_leaves(holdings))


def _balance_leaves(holdings):
    return [balance_leaf(i, owner, [holdings[owner]] * 2) for i, owner in enumerate(holdings)]


def _withdrawal_leaves(number, payouts):
    return [anchors.withdrawal_leaf(number, index, *one) for index, one in enumerate(payouts)]


@cache
def funded_rig(load=artifacts.load):
    """A vault whose rollup block 1 is final."""
    rig = Rig(MemoryEvm(), load).found().fund()
    rig.wait(WINDOW_S)
    return rig
