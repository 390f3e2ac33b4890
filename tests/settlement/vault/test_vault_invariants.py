"""Whatever people and validators do: the vault owes what it holds, and ends at exactly zero."""

from collections import Counter

import pytest
from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from outcry.primitives.evm import anchors, keccak_tree
from outcry.primitives.evm.balances import Balances, encode_changes
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import dev_key
from tests.sizes import sized

SILENCE_S = 10**6
TOKENS = 2
SCALES = [100, 10**6]
COIN = checksum_address(bytes(20))

accounts = st.integers(0, 3)
tokens = st.integers(0, TOKENS - 1)
amounts = st.integers(1, 100)
moves = st.lists(st.tuples(accounts, accounts, tokens, amounts), max_size=3)
payments = st.lists(st.tuples(accounts, tokens, amounts, st.integers(0, 60)), max_size=3)


class Vault(RuleBasedStateMachine):
    """A vault over an ERC-20 and the coin, and an exchange that is a list of numbers."""

    def __init__(self, bench, artifact):
        super().__init__()
        self.bench = bench
        contracts = [bench.tokens[0].address, COIN]
        first = anchors.signers_hash(bench.signers)
        bench.vault = bench.create_vault(
            artifact, first, contracts, SCALES, SILENCE_S, SILENCE_S, 0
        )
        bench.deployment = type(bench.deployment)(
            bench.deployment.chain_id, bench.vault.address, bench.deployment.tokens, 0
        )
        bench.send("approve", bench.vault.address, 2**200, contract=bench.tokens[0])
        self.people = [type(bench.sender)(bench.endpoints, dev_key(i), 31_337) for i in range(4)]
        self.balances = Balances(TOKENS)
        self.units = [[0] * TOKENS for _ in self.people]
        self.waiting = []  # entries that no rollup block has consumed: (index, kind, ...)
        self.entries = 0
        self.withdrawals = {}  # (number, index): (account, token, units, fee, proof)
        self.paid = {}  # by the number of the rollup block, whatever was claimed of it
        self.exits = set()
        self.is_over = False

    def owner(self, account):
        return self.people[account].address

    # What people do

    @precondition(lambda self: not self.is_over)
    @rule(account=accounts, token=tokens, units=amounts)
    def deposit(self, account, token, units):
        wei = units * SCALES[1] if token == 1 else 0
        self.bench.send("deposit", token, units, checksum_address(self.owner(account)), wei=wei)
        self._append(0, account, token, units)

    @precondition(lambda self: not self.is_over)
    @rule(account=accounts, token=tokens, units=st.integers(0, 100))
    def ask_for_money(self, account, token, units):
        data = self.bench.vault.encode_abi("request", [1, token, units])
        vault = bytes.fromhex(self.bench.vault.address[2:])
        self.bench.mined(self.people[account].submit(vault, bytes.fromhex(data[2:])))
        self._append(1, account, token, units)

    @precondition(lambda self: not self.is_over)
    @rule(account=accounts, said=st.binary(min_size=1, max_size=40))
    def act(self, account, said):
        """The exchange does what it can with it; it moves no money here."""
        data = self.bench.vault.encode_abi("act", [said])
        vault = bytes.fromhex(self.bench.vault.address[2:])
        self.bench.mined(self.people[account].submit(vault, bytes.fromhex(data[2:])))
        self._append(4, account, 0, 0)

    def _append(self, *entry):
        self.waiting.append((self.entries, *entry))
        self.entries += 1

    # What validators do

    @precondition(lambda self: not self.is_over)
    @rule(consumed=st.integers(0, 5), moves=moves, payments=payments, absent=st.integers(0, 4))
    def commit(self, consumed, moves, payments, absent):
        """The exchange goes on: entries, trades and withdrawals. One in four may be absent."""
        consumed = min(consumed, len(self.waiting))
        units, paid = [list(held) for held in self.units], []

        def pay(account, token, wanted, fee=0):
            amount = min(wanted, units[account][token])
            if amount:
                units[account][token] -= amount
                paid.append((self.owner(account), token, amount, fee))

        for _, kind, account, token, wanted in self.waiting[:consumed]:
            if kind == 0:
                units[account][token] += wanted
            elif kind == 1:
                pay(account, token, wanted or 2**63)
        for giver, taker, token, wanted in moves:
            amount = min(wanted, units[giver][token])
            units[giver][token] -= amount
            units[taker][token] += amount
        for payment in payments:
            pay(*payment)
        changes = self._changes(units)
        statement, leaves = self._statement(consumed, paid, changes)
        arguments = self.bench.arguments(statement, [changes], absent={absent} - {4})
        self.bench.send("commit", *arguments)
        del self.waiting[:consumed]
        self.units = units
        self.paid[statement.number] = paid
        for index, payment in enumerate(paid):
            place = statement.number, index
            self.withdrawals[place] = (*payment, keccak_tree.proof(leaves, index))

    def _changes(self, units):
        known = [
            self.balances.leaf(i) if i < len(self.balances) else (b"", (0,) * TOKENS)
            for i in range(len(units))
        ]
        now = [(self.owner(i), tuple(held)) for i, held in enumerate(units)]
        return encode_changes(zip(range(len(units)), known, now, strict=True))

    def _statement(self, consumed, paid, changes):
        number = self.bench.ask("last_rollup")[0] + 1
        leaves = [anchors.withdrawal_leaf(number, i, *one) for i, one in enumerate(paid)]
        entries = self.entries - len(self.waiting) + consumed
        statement = self.bench.statement(
            balance_root=self.balances.apply(changes),
            withdrawal_root=keccak_tree.root(leaves),
            entries=entries,
            accumulator=self.bench.ask("accumulator_at", entries),
            data_hash=anchors.data_hash([changes]),
        )
        return statement, leaves

    # Ways out

    @precondition(lambda self: self.withdrawals)
    @rule(data=st.data())
    def claim(self, data):
        place = data.draw(st.sampled_from(sorted(self.withdrawals)))
        self._claim(place)

    def _claim(self, place):
        account, token, units, fee, proof = self.withdrawals.pop(place)
        claim = (*place, checksum_address(account), token, units, fee, proof)
        self.bench.send("claim", *claim)
        assert self.bench.refusal("claim", *claim) == "already claimed"

    @precondition(lambda self: self.paid)
    @rule(data=st.data(), chosen=st.integers(0, 2**10))
    def claim_together(self, data, chosen):
        number = data.draw(st.sampled_from(sorted(self.paid)))
        paid = [(checksum_address(account), *rest) for account, *rest in self.paid[number]]
        if paid:
            self.bench.send("claim_all", number, paid, chosen)
        for index in range(len(paid)):
            if chosen >> index & 1:
                self.withdrawals.pop((number, index), None)

    @precondition(lambda self: not self.is_over)
    @rule(is_due=st.integers(0, 9).map(lambda one: one == 0))
    def stop(self, is_due):
        if is_due:
            self._stop()
        else:
            assert self.bench.refusal("stop", 0) == "not due"

    def _stop(self):
        self.bench.advance(SILENCE_S + 1)
        self.bench.send("stop", 0)
        self.is_over = True

    @precondition(lambda self: self.is_over)
    @rule(account=accounts, token=tokens)
    def leave(self, account, token):
        self._leave(account, token)

    def _leave(self, account, token):
        if account >= len(self.balances):
            return  # there was no rollup block
        owner, held = self.balances.leaf(account)
        proof = self.balances.proof(account)
        leaving = (account, checksum_address(owner), list(held), token, proof)
        if held[token] and (account, token) not in self.exits:
            self.bench.send("exit", *leaving)
            self.exits.add((account, token))
        assert self.bench.refusal("exit", *leaving) in ("already paid", "zero units")

    @precondition(lambda self: self.is_over and self.waiting)
    @rule()
    def take_back(self):
        index, kind, account, token, units = self.waiting.pop()
        refund = (index, checksum_address(self.owner(account)), token, units)
        if kind == 0:
            self.bench.send("refund", *refund)
            assert self.bench.refusal("refund", *refund) == "already paid"
        else:
            assert self.bench.refusal("refund", *refund) == "not this deposit"

    # What always holds

    def held(self):
        """Units by token."""
        vault = self.bench.vault.address
        amounts = (
            self.bench.tokens[0].functions.balanceOf(vault).call(),
            self.bench.web3.eth.get_balance(vault),
        )
        return [amount / scale for amount, scale in zip(amounts, SCALES, strict=True)]

    @invariant()
    def the_vault_owes_what_it_holds(self):
        owed = Counter()
        for account, held in enumerate(self.units):
            for token, units in enumerate(held):
                owed[token] += 0 if (account, token) in self.exits else units
        for _, token, units, *_ in self.withdrawals.values():
            owed[token] += units
        for _, kind, _, token, units in self.waiting:
            owed[token] += units if kind == 0 else 0
        assert self.held() == [owed[token] for token in range(TOKENS)]

    def teardown(self):
        """Everybody leaves, and nothing is left."""
        if not self.is_over:
            self._stop()
        for place in sorted(self.withdrawals):
            self._claim(place)
        for account in range(len(self.people)):
            for token in range(TOKENS):
                self._leave(account, token)
        while self.waiting:
            self.take_back()
        assert self.held() == [0, 0]


def check(bench, artifact, examples, steps):
    run_state_machine_as_test(
        lambda: Vault(bench, artifact),
        settings=settings(
            max_examples=examples,
            stateful_step_count=steps,
            deadline=None,
            suppress_health_check=list(HealthCheck),
            # Each step is a transaction: to look for a shorter history would take an hour.
            phases=[Phase.explicit, Phase.reuse, Phase.generate],
        ),
    )


@pytest.mark.long
def test_the_vault_owes_what_it_holds_until_the_end(bench, vault_artifact):
    check(bench, vault_artifact, examples=sized(3, 25), steps=sized(12, 40))
