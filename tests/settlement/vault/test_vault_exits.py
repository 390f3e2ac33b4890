"""The end: who may bring it about, and that everybody is paid after it, once."""

import pytest

from outcry.primitives.evm import anchors, keccak_tree
from outcry.primitives.evm.balances import Balances, encode_changes
from outcry.primitives.evm.eip712 import vault_separator
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.settlement import dev_key
from outcry.settlement.exits import EXIT_OFFER

SILENCE_S, DEADLINE_S = 1_000, 5_000
NEVER = 2**256 - 1
OWNERS = [bytes([i + 1]) * 20 for i in range(5)]


def held(number):
    """What account `number` holds of both tokens; the second one nothing."""
    return (0, 0) if number == 1 else (10 + number, 100 * number)


@pytest.fixture(scope="module")
def balances():
    """Five accounts, read from what a rollup block publishes."""
    made = Balances(2)
    new = [(i, (b"", (0, 0)), (owner, held(i))) for i, owner in enumerate(OWNERS)]
    made.apply(encode_changes(new))
    return made


@pytest.fixture
def live(make_bench):
    """A vault that can be stopped after `SILENCE_S`, or `DEADLINE_S` after a request."""
    bench = make_bench(silence_s=SILENCE_S, deadline_s=DEADLINE_S)
    bench.fund()
    return bench


@pytest.fixture
def ended(live, balances):
    """A stopped vault that holds what the accounts hold, and one deposit that nobody consumed."""
    for token in (0, 1):
        units = sum(held(i)[token] for i in range(len(OWNERS)))
        live.send("deposit", token, units, checksum_address(OWNERS[0]))
    live.commit(live.statement(balance_root=balances.root))
    live.send("deposit", 0, 7, checksum_address(OWNERS[3]))
    live.advance(SILENCE_S + 1)
    live.send("stop", NEVER)
    return live


def exit_of(balances, index, token):
    owner, units = balances.leaf(index)
    return index, checksum_address(owner), list(units), token, balances.proof(index)


def holds(bench, token):
    """Units of a token in the vault."""
    amount = bench.tokens[token].functions.balanceOf(bench.vault.address).call()
    return amount // bench.deployment.tokens[token].scale


@pytest.mark.long
def test_silence_ends_it_and_a_rollup_block_breaks_the_silence(live):
    assert live.refusal("stop", NEVER) == "not due"
    live.advance(SILENCE_S // 2)
    live.commit(live.statement())
    live.advance(SILENCE_S - 100)
    assert live.refusal("stop", NEVER) == "not due"
    live.advance(101)
    receipt = live.send("stop", NEVER)
    [event] = live.vault.events.Stopped.get_logs(from_block=receipt.block)
    assert event["args"] == {"number": 1}
    assert live.ask("stopped") is True


@pytest.mark.long
def test_a_request_that_is_left_out_ends_it(live):
    live.send("deposit", 0, 5, checksum_address(OWNERS[0]))
    live.send("request", 1, 0, 0)
    live.send("request", 2, 0, 0)
    only_the_first = live.statement(entries=2, accumulator=live.ask("accumulator_at", 2))
    for _ in range(DEADLINE_S // 900 + 1):
        assert live.refusal("stop", 2) == "not due"
        live.advance(900)
        live.commit(live.statement(entries=2, accumulator=only_the_first.accumulator))
    for entry in (0, 1, 3, NEVER):  # a deposit, a request that was consumed, none at all
        assert live.refusal("stop", entry) == "not due"
    live.send("stop", 2)


@pytest.mark.long
def test_after_the_end_nothing_goes_in_any_more(ended):
    owner = checksum_address(OWNERS[0])
    statement = ended.statement()
    assert ended.refusal("commit", *ended.arguments(statement)) == "stopped"
    assert ended.refusal("deposit", 0, 1, owner) == "stopped"
    assert ended.refusal("request", 1, 0, 0) == "stopped"
    assert ended.refusal("stop", NEVER) == "stopped"


@pytest.mark.long
def test_before_the_end_nobody_leaves_by_proof(live, balances):
    live.send("deposit", 0, 100, checksum_address(OWNERS[0]))
    live.commit(live.statement(balance_root=balances.root))
    assert live.refusal("exit", *exit_of(balances, 0, 0)) == "not stopped"
    assert live.refusal("refund", 0, checksum_address(OWNERS[0]), 0, 100) == "not stopped"


def test_everybody_is_paid_once_and_nothing_is_left(ended, balances):
    for index, owner in enumerate(OWNERS):
        for token in (0, 1):
            leaving = exit_of(balances, index, token)
            units = held(index)[token]
            if not units:
                assert ended.refusal("exit", *leaving) == "zero units"
                continue
            account, scale = checksum_address(owner), ended.deployment.tokens[token].scale
            balance_of = ended.tokens[token].functions.balanceOf(account)
            before = balance_of.call()
            receipt = ended.send("exit", *leaving)
            assert balance_of.call() == before + units * scale
            [event] = ended.vault.events.Exited.get_logs(from_block=receipt.block)
            assert event["args"] == {
                "index": index,
                "owner": account,
                "token": token,
                "units": units,
            }
            assert ended.refusal("exit", *leaving) == "already paid"
            assert ended.ask("is_exited", index, token) is True
    ended.send("refund", 2, checksum_address(OWNERS[3]), 0, 7)
    assert [holds(ended, token) for token in (0, 1)] == [0, 0]


@pytest.mark.long
def test_who_sends_an_exit_gets_what_its_owner_signed(make_bench):
    bench, owner = make_bench(silence_s=SILENCE_S), EvmKey(dev_key(7))
    bench.fund()
    bench.send("deposit", 0, 100, checksum_address(owner.address))
    balances = Balances(2)
    held = {0: (b"A" * 20, (0, 0)), 1: (owner.address, (100, 0))}
    balances.apply(encode_changes((i, (b"", (0, 0)), leaf) for i, leaf in held.items()))
    bench.commit(bench.statement(balance_root=balances.root))
    bench.advance(SILENCE_S + 1)
    bench.send("stop", NEVER)
    exit_ = exit_of(balances, 1, 0)
    vault = vault_separator(bench.deployment.chain_id, bench.deployment.vault_bytes)
    signature = owner.sign(EXIT_OFFER.digest(vault, 1, 0, 30))
    another = EvmKey(dev_key(6)).sign(EXIT_OFFER.digest(vault, 1, 0, 30))
    twisted = signature[:64] + bytes([55 - signature[64]])
    for fee, wrong in ((30, b""), (31, signature), (30, another), (30, twisted), (30, bytes(65))):
        assert bench.refusal("exit", *exit_, fee, wrong) == "fee not signed"
    token, me = bench.tokens[0].functions, checksum_address(bench.sender.address)
    before, scale = token.balanceOf(me).call(), bench.deployment.tokens[0].scale
    bench.send("exit", *exit_, 30, signature)
    assert token.balanceOf(checksum_address(owner.address)).call() == 70 * scale
    assert token.balanceOf(me).call() == before + 30 * scale
    assert bench.refusal("exit", *exit_) == "already paid"


@pytest.mark.long
def test_a_wrong_exit_is_refused(ended, balances):
    index, owner, units, token, proof = exit_of(balances, 4, 0)
    other = checksum_address(OWNERS[0])
    for wrong in (
        (index + 8, owner, units, token, proof),
        (index - 1, owner, units, token, proof),
        (index, other, units, token, proof),
        (index, owner, [units[0] + 1, units[1]], token, proof),
        (index, owner, units[:1], token, proof),
        (index, owner, [*units, 0], token, proof),
        (index, owner, units, token, proof[1:]),
        (index, owner, units, token, [*proof, bytes(32)]),
        (index, owner, units, token, []),
    ):
        assert ended.refusal("exit", *wrong) == "wrong proof"
    assert ended.refusal("exit", index, owner, units, 2, proof) == ""  # there is no third token


@pytest.mark.long
def test_withdrawals_of_rollup_blocks_are_paid_after_the_end_too(live):
    live.send("deposit", 0, 5, checksum_address(OWNERS[0]))
    leaves = [anchors.withdrawal_leaf(1, i, OWNERS[i], 0, i + 1) for i in range(2)]
    live.commit(live.statement(withdrawal_root=keccak_tree.root(leaves)))
    live.advance(SILENCE_S + 1)
    live.send("stop", NEVER)
    proof = keccak_tree.proof(leaves, 1)
    live.send("claim", 1, 1, checksum_address(OWNERS[1]), 0, 2, 0, proof)
    assert holds(live, 0) == 3


@pytest.mark.long
def test_without_any_rollup_block_every_deposit_goes_back(live):
    sender = checksum_address(live.sender.address)
    live.send("deposit", 0, 5, sender)
    live.send("deposit", 1, 6, checksum_address(OWNERS[0]))
    live.send("request", 1, 0, 0)
    live.advance(SILENCE_S + 1)
    live.send("stop", NEVER)
    assert live.refusal("exit", 0, sender, [5, 6], 0, []) == "wrong proof"
    before = live.tokens[1].functions.balanceOf(sender).call()
    live.send("refund", 0, sender, 0, 5)
    receipt = live.send("refund", 1, checksum_address(OWNERS[0]), 1, 6)
    # To whoever paid: nobody may have a key for the account, as with a subaccount.
    paid = 6 * live.deployment.tokens[1].scale
    assert live.tokens[1].functions.balanceOf(sender).call() == before + paid
    [event] = live.vault.events.Refunded.get_logs(from_block=receipt.block)
    assert event["args"] == {"index": 1, "receiver": sender, "token": 1, "units": 6}
    assert [holds(live, token) for token in (0, 1)] == [0, 0]
    assert live.refusal("refund", 0, sender, 0, 5) == "already paid"
    assert live.refusal("refund", 2, sender, 0, 0) == "not this deposit"
    assert live.refusal("refund", 3, sender, 0, 0) == "not waiting"


@pytest.mark.long
def test_a_wrong_refund_is_refused(ended):
    owner = checksum_address(OWNERS[3])
    assert ended.refusal("refund", 1, checksum_address(OWNERS[0]), 0, 5) == "not waiting"
    for wrong in (
        (2, checksum_address(OWNERS[0]), 0, 7),
        (2, owner, 1, 7),
        (2, owner, 0, 8),
    ):
        assert ended.refusal("refund", *wrong) == "not this deposit"
    assert ended.ask("is_refunded", 2) is False
    ended.send("refund", 2, owner, 0, 7)
    assert ended.ask("is_refunded", 2) is True
