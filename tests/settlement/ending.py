"""A vault whose last rollup block has an annex, with keys for which any claim can be "proved"."""

from itertools import count

import pytest
from msgspec import structs
from web3.exceptions import ContractLogicError

from outcry.primitives.bn254.field import to_word
from outcry.primitives.evm.balances import Balances, encode_changes
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.pool_commitment import PoolCommitment, encode_pool_update
from outcry.primitives.notes.claims import (
    OpeningClaim,
    TransactionClaim,
    exit_context,
    vault_keys_hash,
)
from outcry.primitives.notes.nullifiers import Nullifiers
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import TokenDeployment, artifacts
from outcry.settlement.pool import (
    SETTLING_CONTEXT,
    Pool,
    notes_call,
    open_call,
    settle_call,
    unlock_call,
)
from outcry.settlement.sender import reason_of
from tests.exchange.pool_world import KEYS, forge
from tests.settlement.conftest import BTC, CHAIN_ID, USD

SILENCE_S = 100_000
DOLLAR, BITCOIN, COIN = range(3)
PLANS = USD, BTC, TokenDeployment("ETH", checksum_address(bytes(20)), 9, 10**9)
ROOT = 0x7EE
USED = 1_000, 2_000  # nullifiers that the exchange has seen

_people = count(0x5000)


def somebody():
    """An address that has nothing."""
    return next(_people).to_bytes(20, "big")


class Ending:
    """The vault has `deposits` by token. `commit`, `stop` and `open` are the steps to its end."""

    def __init__(self, make_bench, deposits, keys=KEYS, **times):
        self.bench = make_bench([1], PLANS, silence_s=SILENCE_S, **times)
        self.keys, self.used = keys, Nullifiers(map(to_word, USED))
        self.me, self.vault = self.bench.sender.address, self.bench.deployment.vault_bytes
        self.pool = Pool(self.bench.web3, self.vault)
        self.contract = self.bench.web3.eth.contract(
            address=checksum_address(self.pool.address), abi=artifacts.load("Pool").abi
        )
        self._nullifiers = count(USED[-1] + 1)
        for token, units in enumerate(deposits):
            if units:
                wei = self.provide(token, units)
                self.bench.send("deposit", token, units, checksum_address(self.me), wei=wei)

    def provide(self, token, units):
        """Let the vault take so much from the sender; the wei that the call has to bring."""
        amount = units * PLANS[token].scale
        if token == COIN:
            return amount
        contract = self.bench.tokens[token]
        self.bench.send("mint", checksum_address(self.me), amount, contract=contract)
        self.bench.send("approve", self.bench.vault.address, amount, contract=contract)
        return 0

    def commit(self, hidden, accounts=(), **changes):
        """A rollup block with these accounts, as (owner, units by token), and an annex."""
        usual = PoolCommitment(to_word(ROOT), self.used.root, vault_keys_hash(self.keys), hidden)
        self.annex, self.balances = structs.replace(usual, **changes), Balances(len(hidden))
        nobody = b"", (0,) * len(hidden)
        changed = encode_changes((index, nobody, leaf) for index, leaf in enumerate(accounts))
        root = self.balances.apply(changed + encode_pool_update(self.annex, []))
        self.statement = self.bench.statement(balance_root=root)
        self.bench.commit(self.statement)
        return self

    def stop(self):
        self.bench.advance(SILENCE_S + 1)
        self.bench.send("stop", 0)
        return self

    def open(self):
        self.send(self.opening())
        return self

    def opening(self, **changes):
        return open_call(structs.replace(self.annex, **changes), self.balances.accounts_root)

    # calls

    def notes(self, token, units, recipient, fee=0, **changes):
        """The claim that two notes, which nobody has spent, are taken out."""
        context = exit_context(CHAIN_ID, self.pool.address, recipient, fee)
        nullifiers = (next(self._nullifiers) for _ in range(3))
        claim = TransactionClaim(ROOT, token, units, *nullifiers, 11, 12, 13, 14, 15, context)
        return claim._replace(**changes)

    def taking(self, claim, recipient, fee=0, proof=None, gaps=None):
        gaps = gaps or [self.gap(claim.nullifier_0), self.gap(claim.nullifier_1)]
        return notes_call(self.keys, claim, proof or forge(claim), recipient, fee, gaps)

    def take(self, token, units, recipient, fee=0):
        return self.taking(self.notes(token, units, recipient, fee), recipient, fee)

    def position(self, pledges, debt):
        """One that nobody has changed since, as anybody who knows its secret can open it."""
        return OpeningClaim(ROOT, next(self._nullifiers), 0, SETTLING_CONTEXT, *pledges, debt)

    def owned(self, position, recipient):
        """The same as its owner opens it."""
        context = exit_context(CHAIN_ID, self.pool.address, recipient, 0)
        return position._replace(mine=1, context=context)

    def unlock(self, position, slot, recipient, proved=None):
        proof = forge(proved or self.owned(position, recipient))
        return unlock_call(
            self.keys, position, proof, recipient, slot, self.gap(position.nullifier)
        )

    def settle(self, position):
        return settle_call(self.keys, position, forge(position), self.gap(position.nullifier))

    def gap(self, nullifier):
        """That of this nullifier; if it was used, the one above it."""
        return self.used.gap(to_word(nullifier + (nullifier in USED)))

    def exit(self, index, token):
        said = index, *self.balances.leaf(index), token, self.balances.proof(index)
        return calldata("exit(uint256,address,uint256[],uint256,bytes32[])", *said)

    # the chain

    def send(self, data, to=None, wei=0):
        return self.bench.mined(self.bench.sender.submit(to or self.pool.address, data, wei))

    def refusal(self, data, to=None, wei=0):
        """The reason with which the pool, or the contract `to`, refuses a call; it must."""
        question = {"to": checksum_address(to or self.pool.address), "data": data, "value": wei}
        with pytest.raises(ContractLogicError) as caught:
            self.bench.web3.eth.call(question | {"from": checksum_address(self.me)})
        return reason_of(caught.value)

    def units(self, account, token):
        """What an address has on the chain."""
        address = checksum_address(account)
        if token == COIN:
            return self.bench.web3.eth.get_balance(address) // PLANS[token].scale
        return self.bench.tokens[token].functions.balanceOf(address).call() // PLANS[token].scale
