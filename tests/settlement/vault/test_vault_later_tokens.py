"""Tokens that a rollup block names after the founding go in and out like the first ones."""

import pytest
from msgspec.structs import replace

from outcry.primitives.evm import anchors
from outcry.primitives.evm.balances import balance_leaf, balance_root
from outcry.primitives.evm.pool_commitment import LaterToken, tokens_hash
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement.pool import open_call, register_call
from tests.settlement.ending import Ending, somebody
from tests.settlement.vault.test_vault_disputes import WINDOW_S, dispute, only_second_vault

LAST, SCALE = 255, 10


def new_token(end):
    """A contract of which the vault may take 1,000 units from the sender, and its registration."""
    contract = end.bench.create(artifacts.load("TestToken"), "Later", "LATER", 6)
    end.bench.send("mint", checksum_address(end.me), 1_000 * SCALE, contract=contract)
    end.bench.send("approve", end.bench.vault.address, 1_000 * SCALE, contract=contract)
    return contract, LaterToken(LAST, bytes.fromhex(contract.address[2:]), SCALE)


def registration(end, tokens, place):
    return register_call(end.annex, end.balances.accounts_root, tokens, place)


def only_last(units):
    return [0] * LAST + [units]


@pytest.mark.long
def test_the_last_token_is_deposited_and_leaves_by_every_way(make_bench):
    end = Ending(make_bench, [])
    bench, me, (contract, token) = end.bench, checksum_address(end.me), new_token(end)
    tokens = [LaterToken(3, somebody(), 1), token]
    end.commit([0] * 3, tokens=tokens_hash(tokens))
    assert bench.refusal("deposit", LAST, 100, me) == "unknown token"
    end.send(registration(end, tokens, 1), end.vault)
    assert bench.ask("token", LAST) == (contract.address, SCALE)
    assert (len(bench.ask("tokens")), bench.refusal("token", 3)) == (3, "unknown token")

    bench.send("deposit", LAST, 100, me)
    bench.send("request", 1, LAST, 10)
    trader, holder, hider = somebody(), somebody(), somebody()
    bench.commit(
        bench.statement(withdrawal_root=anchors.withdrawal_leaf(2, 0, trader, LAST, 10, 1))
    )
    bench.send("claim_all", 2, [(checksum_address(trader), LAST, 10, 1)], 1)
    annex, leaf = replace(end.annex, hidden=only_last(60)), balance_leaf(0, holder, only_last(30))
    bench.commit(bench.statement(balance_root=balance_root(leaf, annex)))
    bench.send("deposit", LAST, 5, me)
    end.stop().send(open_call(annex, leaf))
    account = 0, checksum_address(holder), only_last(30), LAST, [annex.leaf()]
    bench.send("exit", *account)
    assert bench.refusal("exit", *account) == "already paid"
    end.send(end.take(LAST, 60, hider))
    bench.send("refund", 2, me, LAST, 5)
    people = trader, holder, hider, end.vault
    assert [contract.functions.balanceOf(one).call() for one in people] == [90, 300, 600, 0]


@pytest.mark.long
def test_only_what_the_last_rollup_block_names_is_registered_and_no_token_is_replaced(make_bench):
    end = Ending(make_bench, [])
    ids = 3, 3, 2, LAST + 1
    tokens = [LaterToken(number, somebody(), 1) for number in ids]
    earlier = registration(end.commit([0], tokens=tokens_hash(tokens[1:])), tokens[1:], 0)
    end.commit([0], tokens=tokens_hash(tokens))
    assert end.refusal(earlier, end.vault) == "wrong annex"
    assert end.refusal(registration(end, tokens[1:], 0), end.vault) == "wrong tokens"
    end.send(registration(end, tokens, 0), end.vault)
    reasons = [end.refusal(registration(end, tokens, place), end.vault) for place in (1, 2, 3)]
    assert reasons == ["registered", "registered", "too many tokens"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("is_stolen", [False, True])
@only_second_vault
def test_a_token_counts_only_when_the_rollup_block_that_named_it_is_final(make_bench, is_stolen):
    end = Ending(make_bench, [], window_s=WINDOW_S)
    bench, token = end.bench, LaterToken(3, b"\x77" * 20, SCALE)
    before, second = bench.ask("last_rollup"), bench.statement()
    end.commit([0], tokens=tokens_hash([token]))
    end.send(registration(end, [token], 0), end.vault)
    assert bench.refusal("token", 3) == "not final yet"
    if is_stolen:
        bench.send("dispute", *dispute(bench, before, end.statement, second))
    bench.advance(WINDOW_S)
    if is_stolen:
        assert bench.refusal("token", 3) == "disputed"
    else:
        assert bench.ask("token", 3) == (checksum_address(token.contract), SCALE)
