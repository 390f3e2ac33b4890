"""Withdrawals of rollup blocks: each is paid once, alone or with others, and nothing else is."""

import pytest

from outcry.primitives.evm import anchors, keccak_tree
from outcry.primitives.secp256k1 import checksum_address
from tests.sizes import sized

ACCOUNT = b"\x11" * 20
OWNER = checksum_address(ACCOUNT)


def withdrawals(bench, size):
    """A committed tree of `size` withdrawals: (account, token, units, fee) and the leaves."""
    made = [(bytes([i % 250 + 1]) * 20, i % 2, i + 1, i % 5) for i in range(size)]
    return made, commit(bench, made)


def commit(bench, made):
    number = bench.ask("last_rollup")[0] + 1
    leaves = [anchors.withdrawal_leaf(number, i, *one) for i, one in enumerate(made)]
    bench.commit(bench.statement(withdrawal_root=keccak_tree.root(leaves)))
    return leaves


def shown(made):
    """As the vault takes them together."""
    return [(checksum_address(account), *rest) for account, *rest in made]


def held(bench, address, token=0):
    """In exchange units."""
    amount = bench.tokens[token].functions.balanceOf(address).call()
    return amount // bench.deployment.tokens[token].scale


def fund(bench):
    for token in range(2):
        bench.send("deposit", token, 10**5, OWNER)


@pytest.mark.parametrize("size", sized([3], [3, 1, 256]))
@pytest.mark.exhaustive
def test_every_proof_of_the_tree_is_paid_and_no_other(bench, size):
    fund(bench)
    made, leaves = withdrawals(bench, size)
    for index in sorted({0, size // 2, size - 1}):
        account, token, units, fee = made[index]
        proof = keccak_tree.proof(leaves, index)
        owner = checksum_address(account)
        claim = (1, index, owner, token, units, fee, proof)
        longer_or_shorter = [*proof, bytes(32)] if len(proof) < 8 else proof[1:]
        for wrong in (
            (2, index, owner, token, units, fee, proof),
            (1, index + (1 << len(proof)), owner, token, units, fee, proof),
            (1, index, checksum_address(b"\x77" * 20), token, units, fee, proof),
            (1, index, owner, 1 - token, units, fee, proof),
            (1, index, owner, token, units + 1, fee, proof),
            (1, index, owner, token, units, fee + 1, proof),
            (1, index, owner, token, units, fee, longer_or_shorter),
            (1, index, owner, token, units, fee, [b"\x09" * 32, *proof[1:]]),
        ):
            assert bench.refusal("claim", *wrong) == "wrong proof"
        before = held(bench, owner, token)
        assert bench.ask("is_claimed", 1, index) is False
        bench.send("claim", *claim)
        assert held(bench, owner, token) == before + units - min(fee, units // 2)
        assert bench.ask("is_claimed", 1, index) is True
        assert bench.refusal("claim", *claim) == "already claimed"


def test_an_inner_node_is_no_withdrawal(bench):
    bench.send("deposit", 0, 10**5, OWNER)
    made, leaves = withdrawals(bench, 4)
    upper = keccak_tree.proof(leaves, 0)[1:]
    account, *rest = made[0]
    assert bench.refusal("claim", 1, 0, checksum_address(account), *rest, upper) == "wrong proof"


def test_a_block_without_withdrawals_pays_nothing(bench):
    bench.commit(bench.statement())
    for number in (0, 1, 2):
        assert bench.refusal("claim", number, 0, OWNER, 0, 0, 0, []) == "wrong proof"
        assert bench.refusal("claim_all", number, [(OWNER, 0, 0, 0)], 1) == "wrong payouts"


def test_the_vault_never_pays_more_than_it_holds(bench):
    bench.send("deposit", 0, 4, OWNER)
    commit(bench, [(ACCOUNT, 0, 5, 0)])
    claim = (1, 0, OWNER, 0, 5, 0, [])
    assert bench.refusal("claim", *claim) == "balance too small"
    assert bench.ask("is_claimed", 1, 0) is False
    bench.send("deposit", 0, 1, OWNER)
    bench.send("claim", *claim)


# The fee


def test_who_sends_a_claim_gets_its_fee(bench):
    fund(bench)
    commit(bench, [(ACCOUNT, 0, 100, 7)])
    me = checksum_address(bench.sender.address)
    before = held(bench, me)
    bench.send("claim", 1, 0, OWNER, 0, 100, 7, [])
    assert (held(bench, OWNER), held(bench, me)) == (93, before + 7)


def test_who_claims_for_himself_gets_it_all(bench):
    fund(bench)
    me = bench.sender.address
    before = held(bench, checksum_address(me))
    commit(bench, [(me, 0, 100, 7)])
    bench.send("claim", 1, 0, checksum_address(me), 0, 100, 7, [])
    assert held(bench, checksum_address(me)) == before + 100


@pytest.mark.long
def test_no_fee_is_more_than_half_whatever_was_signed(bench):
    fund(bench)
    commit(bench, [(ACCOUNT, 0, 100, 99), (ACCOUNT, 0, 9, 2**200)])
    proof = [anchors.withdrawal_leaf(1, 1, ACCOUNT, 0, 9, 2**200)]
    bench.send("claim", 1, 0, OWNER, 0, 100, 99, proof)
    assert held(bench, OWNER) == 50
    bench.send("claim_all", 1, [(OWNER, 0, 100, 99), (OWNER, 0, 9, 2**200)], 3)
    assert held(bench, OWNER) == 55


# Together


@pytest.mark.parametrize("size", sized([7], [7, 1, 100]))
@pytest.mark.long
def test_all_withdrawals_of_a_block_are_paid_together(bench, size):
    fund(bench)
    made, _ = withdrawals(bench, size)
    me = checksum_address(bench.sender.address)
    before = [held(bench, me, token) for token in range(2)]
    wrong = [*shown(made)[:-1], (OWNER, 0, size, 0)]
    assert bench.refusal("claim_all", 1, wrong, 2**size - 1) == "wrong payouts"
    bench.send("claim_all", 1, shown(made), 2**size - 1)
    assert all(bench.ask("is_claimed", 1, index) for index in range(size))
    fees = [0, 0]
    for account, token, units, fee in made:
        fees[token] += min(fee, units // 2)
        if size <= 7:
            owner = checksum_address(account)
            assert held(bench, owner, token) == units - min(fee, units // 2)
    assert [held(bench, me, token) for token in range(2)] == [
        one + fee for one, fee in zip(before, fees, strict=True)
    ]
    bench.send("claim_all", 1, shown(made), 2**size - 1)  # nothing is paid twice
    assert [held(bench, bench.vault.address, token) for token in range(2)] == [
        10**5 - sum(units for _, paid, units, _ in made if paid == token) for token in range(2)
    ]


@pytest.mark.long
def test_only_what_was_chosen_is_paid(bench):
    fund(bench)
    made, leaves = withdrawals(bench, 6)
    bench.send("claim_all", 1, shown(made), 0b001010)
    assert [bench.ask("is_claimed", 1, index) for index in range(6)] == [
        False, True, False, True, False, False,
    ]  # fmt: skip
    account, *rest = made[1]
    claim = (1, 1, checksum_address(account), *rest, keccak_tree.proof(leaves, 1))
    assert bench.refusal("claim", *claim) == "already claimed"


@pytest.mark.long
def test_one_that_cannot_be_paid_holds_up_no_other(bench):
    bench.send("deposit", 0, 100, OWNER)
    made = [(ACCOUNT, 0, 10**6, 0), (ACCOUNT, 9, 5, 0), (ACCOUNT, 0, 60, 0), (ACCOUNT, 0, 40, 0)]
    commit(bench, made)
    bench.send("claim_all", 1, shown(made), 15)
    assert [bench.ask("is_claimed", 1, index) for index in range(4)] == [False, False, True, True]
    assert held(bench, OWNER) == 100


def test_nobody_but_the_vault_has_it_pay(bench):
    bench.send("deposit", 0, 100, OWNER)
    assert bench.refusal("pay", OWNER, 0, 5) == "not the vault"
