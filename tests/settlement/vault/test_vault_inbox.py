"""The inbox: deposits and requests, their running hash, and every way to be refused."""

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from outcry.primitives.evm import anchors
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.settlement import dev_key
from tests.sizes import sized

ACCOUNT = checksum_address(b"\x11" * 20)
ZERO = checksum_address(bytes(20))

deposits = st.tuples(
    st.integers(0, 1), st.integers(1, 10**5), st.binary(min_size=20, max_size=20).filter(any)
)
requests = st.one_of(
    st.tuples(st.just(1), st.integers(0, 1), st.integers(0, 2**63 - 1)),
    st.tuples(st.integers(2, 3), st.just(0), st.just(0)),
)


@settings(
    max_examples=sized(3, 50),
    deadline=None,
    suppress_health_check=[HealthCheck.function_scoped_fixture],
)
@given(made=st.lists(st.one_of(deposits, requests), min_size=1, max_size=4))
@pytest.mark.long
def test_the_running_hash_on_chain_is_the_formula(shared, made):
    count, accumulator, number = shared.ask("head")
    for one in made:
        if isinstance(one[2], bytes):
            token, units, account = one
            kind = 0
            shared.send("deposit", token, units, checksum_address(account))
        else:
            kind, token, units = one
            account = shared.sender.address
            shared.send("request", *one)
        accumulator = anchors.entry_accumulator(accumulator, count, kind, account, token, units)
        count += 1
        assert shared.ask("accumulator_at", count) == accumulator
    assert shared.ask("entry_count") == count
    assert shared.ask("head") == [count, accumulator, number]


def test_the_running_hash_of_no_entries_is_zero(shared):
    assert shared.ask("accumulator_at", 0) == anchors.EMPTY_ACCUMULATOR
    assert shared.ask("accumulator_at", shared.ask("entry_count") + 1) == bytes(32)


def test_a_deposit_moves_units_times_scale_and_is_logged(bench):
    token, plan = bench.tokens[1], bench.deployment.tokens[1]
    receipt = bench.send("deposit", 1, 7, ACCOUNT)
    assert token.functions.balanceOf(bench.vault.address).call() == 7 * plan.scale
    [event] = bench.vault.events.Entry.get_logs(from_block=receipt.block)
    assert event["args"] == {
        "index": 0,
        "kind": 0,
        "account": ACCOUNT,
        "token": 1,
        "units": 7,
        "accumulator": bench.ask("accumulator_at", 1),
        "actions": b"",
    }


def test_a_request_is_of_its_sender_and_remembers_when(bench):
    sender = checksum_address(bench.sender.address)
    bench.send("deposit", 0, 7, sender)
    receipt = bench.send("request", 1, 1, 9)
    [event] = bench.vault.events.Entry.get_logs(from_block=receipt.block)
    found = event["args"]
    assert (found["kind"], found["account"], found["token"], found["units"]) == (1, sender, 1, 9)
    made = bench.web3.eth.get_block(receipt.block)["timestamp"]
    assert [bench.ask("request_time", index) for index in range(3)] == [0, made, 0]


@pytest.mark.long
def test_nobody_asks_for_whoever_calls_him(bench, odd_contract):
    """A contract that somebody uses for other things speaks for itself alone."""
    caller = bench.create(odd_contract("Caller"))
    receipt = bench.send("close", bench.vault.address, contract=caller)
    [event] = bench.vault.events.Entry.get_logs(from_block=receipt.block)
    assert event["args"]["account"] == caller.address


@pytest.mark.long
def test_a_request_has_more_time_behind_a_flood_of_others(bench):
    for _ in range(11):
        receipt = bench.send("request", 2, 0, 0)
    made = bench.web3.eth.get_block(receipt.block)["timestamp"]
    assert bench.ask("request_time", 10) == made + 2
    bench.commit(bench.statement())
    receipt = bench.send("request", 2, 0, 0)
    made = bench.web3.eth.get_block(receipt.block)["timestamp"]
    assert bench.ask("request_time", 11) == made


def test_actions_are_of_their_sender_and_part_of_the_running_hash(bench):
    sender, said = bench.sender.address, b"\x91\x93\x02\x00\x07"
    receipt = bench.send("act", said)
    [event] = bench.vault.events.Entry.get_logs(from_block=receipt.block)
    accumulator = anchors.entry_accumulator(bytes(32), 0, 4, sender, 0, 0, said)
    assert (event["args"]["account"], event["args"]["actions"]) == (checksum_address(sender), said)
    assert event["args"]["accumulator"] == accumulator == bench.ask("accumulator_at", 1)
    assert bench.ask("request_time", 0) > 0
    assert bench.refusal("act", b"") == "no actions"
    bench.send("act", bytes(anchors.ACTIONS_BYTES_MAX))
    assert bench.refusal("act", bytes(anchors.ACTIONS_BYTES_MAX + 1)) == ""


def permit(bench, units, nonce=0, expires=2**40):
    """What a wallet signs instead of sending an approval: (expires, v, r, s)."""
    token, scale = bench.tokens[0], bench.deployment.tokens[0].scale
    kind = anchors.keccak(
        b"Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)"
    )
    owner, vault = bench.sender.address, bytes.fromhex(bench.vault.address[2:])
    said = [anchors.word(one) for one in (owner, vault, units * scale, nonce, expires)]
    domain = token.functions.DOMAIN_SEPARATOR().call()
    digest = anchors.keccak(b"\x19\x01" + domain + anchors.keccak(kind + b"".join(said)))
    signature = EvmKey(dev_key(0)).sign(digest)
    return expires, signature[64], signature[:32], signature[32:64]


@pytest.mark.long
def test_a_signature_replaces_an_approval(make_bench):
    bench = make_bench()
    bench.send("mint", checksum_address(bench.sender.address), 10**9, contract=bench.tokens[0])
    assert bench.refusal("deposit", 0, 7, ACCOUNT) == "allowance too small"
    signed = permit(bench, 7)
    for wrong in ((0, 8, ACCOUNT, *signed), (0, 7, ACCOUNT, signed[0] + 1, *signed[1:])):
        assert bench.refusal("deposit_with_permit", *wrong) == "allowance too small"
    bench.send("deposit_with_permit", 0, 7, ACCOUNT, *signed)
    assert bench.ask("entry_count") == 1
    assert bench.refusal("deposit_with_permit", 0, 7, ACCOUNT, *signed) == "allowance too small"
    # Whoever has seen the signature can use it up, and stops nothing by that.
    expires, v, r, s = signed = permit(bench, 5, nonce=1)
    amount = 5 * bench.deployment.tokens[0].scale
    me, vault = checksum_address(bench.sender.address), bench.vault.address
    bench.send("permit", me, vault, amount, expires, v, r, s, contract=bench.tokens[0])
    bench.send("deposit_with_permit", 0, 5, ACCOUNT, *signed)
    assert bench.ask("entry_count") == 2
    assert bench.refusal("deposit_with_permit", 2, 5, ACCOUNT, *signed) == "unknown token"


def test_the_vault_remembers_who_paid_for_somebody_else(bench):
    sender = checksum_address(bench.sender.address)
    bench.send("deposit", 0, 7, sender)
    bench.send("deposit", 0, 7, ACCOUNT)
    assert [bench.ask("payer", index) for index in range(2)] == [ZERO, sender]


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        ((2, 1, ACCOUNT), "unknown token"),
        ((0, 0, ACCOUNT), "zero units"),
        ((0, 2**63, ACCOUNT), "units too large"),
        ((0, 1, ZERO), "zero account"),
        ((0, 2**62, ACCOUNT), "allowance too small"),
    ],
)
def test_a_wrong_deposit_is_refused_with_its_reason(shared, arguments, reason):
    assert shared.refusal("deposit", *arguments) == reason


@pytest.mark.long
def test_more_than_the_exchange_can_count_is_refused(bench):
    """It would consume such a deposit without credit."""
    bench.fund(2**63 + 5)
    bench.send("deposit", 1, 2**63 - 3, ACCOUNT)
    assert bench.refusal("deposit", 1, 3, ACCOUNT) == "vault full"
    bench.send("deposit", 1, 2, ACCOUNT)


def test_a_deposit_beyond_the_balance_is_refused(bench):
    bench.send("approve", bench.vault.address, 2**200, contract=bench.tokens[0])
    assert bench.refusal("deposit", 0, 10**12, ACCOUNT) == "balance too small"


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        ((0, 0, 1), "unknown kind"),
        ((4, 0, 0), "unknown kind"),
        ((1, 2, 1), "unknown token"),
        ((1, 0, 2**63), "units too large"),
        ((2, 1, 0), "neither token nor units"),
        ((3, 0, 1), "neither token nor units"),
    ],
)
def test_a_wrong_request_is_refused_with_its_reason(shared, arguments, reason):
    assert shared.refusal("request", *arguments) == reason
