"""Rollup blocks: who must sign, what must continue, and every way to be refused."""

import threading

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import RollupStatement, artifacts
from outcry.settlement.embedded import chain as _evm_chain
from outcry.settlement.embedded.rpc import Rpc
from outcry.settlement.embedded.server import EvmServer
from tests.sizes import sized

ACCOUNT = checksum_address(b"\x11" * 20)
IDENTITY_KEY, IDENTITY_SIGNATURE = bytes(128), bytes(256)
words = st.binary(min_size=32, max_size=32)


def refused(bench, statement, *arguments, **changes):
    """The reason with which the vault refuses this rollup block."""
    return bench.refusal("commit", *bench.arguments(statement, *arguments, **changes))


@settings(
    max_examples=sized(3, 50),
    deadline=None,
    suppress_health_check=[HealthCheck.function_scoped_fixture],
)
@given(st.integers(1, 2**50), words, words, st.lists(st.binary(max_size=100), min_size=1))
@pytest.mark.long
def test_the_digest_on_chain_is_the_formula(shared, rise, state_root, withdrawal_root, parts):
    statement = shared.statement(
        height=shared.ask("last_rollup")[1] + rise,
        state_root=state_root,
        withdrawal_root=withdrawal_root,
        data_hash=anchors.data_hash(parts),
    )
    shared.publish(parts[:-1])
    receipt = shared.send("commit", *shared.arguments(statement, parts))
    number, height, state, balances, entries, signers, time = shared.ask("last_rollup")
    assert (number, height, state) == (statement.number, statement.height, state_root)
    assert (balances, entries) == (statement.balance_root, statement.entries)
    assert signers == statement.signers_hash
    assert time == shared.web3.eth.get_block(receipt.block)["timestamp"]


@pytest.mark.long
def test_what_is_published_stands_in_the_logs(bench):
    parts = [b"first" * 4_800, b"", b"last"]
    statement = bench.statement(data_hash=anchors.data_hash(parts))
    start = bench.deployment.block
    bench.publish(parts[:-1])
    bench.send("commit", *bench.arguments(statement, parts))
    published = bench.vault.events.Published.get_logs(from_block=start)
    found = [event["args"] for event in published]
    [committed] = bench.vault.events.RollupCommitted.get_logs(from_block=start)
    event = committed["args"]
    assert [one["part"] for one in found] + [event["data"]] == parts
    assert [one["hash"] for one in found] == [found[1]["before"], event["before"]]
    kept = (event["number"], event["height"], event["state_root"], event["withdrawal_root"])
    assert kept == (1, statement.height, statement.state_root, statement.withdrawal_root)
    assert (event["balance_root"], event["entries"]) == (statement.balance_root, 0)
    assert (event["accumulator"], event["signers_hash"]) == (bytes(32), statement.signers_hash)


@pytest.mark.parametrize(
    ("powers", "few", "enough"),
    [
        ([5], [], [0]),
        ([1, 1, 1], [0, 1], [0, 1, 2]),
        ([1, 1, 1, 1], [0, 1], [1, 2, 3]),
        ([60, 10, 10, 10, 10], [1, 2, 3, 4], [0, 3]),
        ([2, 3, 4], [0, 2], [1, 2]),
        ([7] * 32, range(21), range(10, 32)),
    ],
)
@pytest.mark.exhaustive
def test_more_than_two_thirds_of_the_power_must_sign(make_bench, powers, few, enough):
    bench = make_bench(powers)
    statement = bench.statement()
    if few:
        absent = sorted(set(range(len(powers))) - set(few))
        assert refused(bench, statement, absent=absent) == "too little power"
    absent = sorted(set(range(len(powers))) - set(enough))
    bench.send("commit", *bench.arguments(statement, absent=absent))
    assert bench.ask("last_rollup")[0] == 1


@pytest.fixture(scope="module")
def continued(make_bench):
    """A vault with one rollup block at height 10 over one deposit of two."""
    bench = make_bench()
    bench.fund()
    bench.send("deposit", 0, 5, ACCOUNT)
    bench.commit(bench.statement())
    bench.send("deposit", 0, 5, ACCOUNT)
    return bench


@pytest.mark.long
@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"number": 0}, "wrong number"),
        ({"number": 1}, "wrong number"),
        ({"number": 3}, "wrong number"),
        ({"height": 10}, "height not above"),
        ({"entries": 0, "accumulator": bytes(32)}, "entries shrink"),
        ({"entries": 3}, "entries unknown"),
        ({"accumulator": bytes(32)}, "wrong accumulator"),
        ({"entries": 1}, "wrong accumulator"),
    ],
)
def test_a_rollup_that_does_not_continue_the_last_is_refused(continued, changes, reason):
    assert refused(continued, continued.statement(**changes)) == reason


@pytest.mark.long
@pytest.mark.parametrize(
    "changes",
    [
        {"chain_id": 1},
        {"vault": b"\x22" * 20},
        {"state_root": bytes(32)},
        {"balance_root": bytes(32)},
        {"withdrawal_root": b"\x01" * 32},
        {"data_hash": anchors.data_hash([b"", b""])},
        {"signers_hash": b"\x01" * 32},
    ],
)
def test_a_signature_of_another_statement_does_not_count(shared, changes):
    statement = shared.statement()
    signature = shared.arguments(shared.statement(**changes))[-1]
    assert refused(shared, statement, signature=signature) == "bad signature"


@pytest.mark.long
def test_a_part_that_was_not_published_is_refused(bench):
    parts = [b"never seen", b"last"]
    statement = bench.statement(data_hash=anchors.data_hash(parts))
    assert refused(bench, statement, parts) == "part not published"
    assert bench.refusal("publish", anchors.data_hash(parts), b"") == "part not published"
    bench.publish(parts[:-1])
    assert refused(bench, statement, [parts[0], b"another"]) == "bad signature"
    bench.send("commit", *bench.arguments(statement, parts))


@pytest.mark.long
def test_a_rollup_block_may_publish_any_number_of_parts(bench):
    parts = [b"%d" % number for number in range(sized(20, 100))]
    bench.publish(parts[:-1])
    statement = bench.statement(data_hash=anchors.data_hash(parts))
    bench.send("commit", *bench.arguments(statement, parts))


@pytest.mark.long
def test_each_set_signs_the_rollup_block_after_the_one_that_names_it(bench):
    old_keys, old_signers = bench.keys, bench.signers
    new_keys = [bls.AnchorKey(anchors.keccak(b"new %d" % i)) for i in range(3)]
    new_signers = [(key.public, 10 + i) for i, key in enumerate(new_keys)]
    bench.commit(bench.statement(signers_hash=anchors.signers_hash(new_signers)))
    statement = bench.statement()
    assert refused(bench, statement) == "wrong signers"
    table = anchors.signers_table(new_signers)
    assert refused(bench, statement, signers=table) == "bad signature"
    bench.keys, bench.signers = new_keys, new_signers
    bench.commit(bench.statement(signers_hash=anchors.signers_hash(old_signers)))
    bench.keys, bench.signers = old_keys, old_signers
    bench.commit(bench.statement())
    assert bench.ask("last_rollup")[0] == 3


def test_who_signed_must_be_told_truly(shared):
    statement = shared.statement()
    of_three = shared.arguments(statement, absent=(3,))[-1]
    assert refused(shared, statement, signature=of_three) == "bad signature"
    of_all = shared.arguments(statement)[-1]
    assert refused(shared, statement, absent=(3,), signature=of_all) == "bad signature"


@pytest.mark.parametrize(
    ("signature", "reason"),
    [
        (b"", ""),
        (bytes(255), ""),
        (b"\x01" * 256, ""),
        (bls.evm_signature(bls.AnchorKey(bytes(32)).sign(b""))[:-1] + b"\0", ""),
        (bls.evm_signature(bls.AnchorKey(bytes(32)).sign(b"")), "bad signature"),
        (IDENTITY_SIGNATURE, "bad signature"),
    ],
)
def test_what_nobody_signed_is_refused(shared, signature, reason):
    """The precompiles give no reason for what is no point."""
    assert refused(shared, shared.statement(), signature=signature) == reason


@pytest.fixture
def with_signers(bench, vault_artifact):
    """Puts a vault in place whose first signers are those of this table, whatever it holds."""

    def make(table):
        tokens = [token.address for token in bench.deployment.tokens]
        arguments = (anchors.keccak(table), tokens, [1, 1], 60, 60, 0)
        bench.vault = bench.create_vault(vault_artifact, *arguments)
        return bench

    return make


def test_the_identity_signs_nothing(with_signers):
    table = IDENTITY_KEY + anchors.word(5)
    bench = with_signers(table)
    given = {"signers": table, "signature": IDENTITY_SIGNATURE}
    assert refused(bench, bench.statement(), **given) == "bad signature"


def test_opposite_keys_sign_nothing_together(with_signers):
    key = bls.evm_public(bls.AnchorKey(bytes(32)).public)
    modulus = 0x1A0111EA397FE69A4B1BA7B6434BACD764774B84F38512BF6730D2A0F6B0F624
    modulus = modulus << 128 | 0x1EABFFFEB153FFFFB9FEFFFFFFFFAAAB
    opposite = key[:64] + (modulus - int.from_bytes(key[64:], "big")).to_bytes(64, "big")
    table = key + anchors.word(5) + opposite + anchors.word(5)
    bench = with_signers(table)
    given = {"signers": table, "signature": IDENTITY_SIGNATURE}
    assert refused(bench, bench.statement(), **given) == "bad signature"


@pytest.mark.long
@pytest.mark.parametrize("count", [1, 2])
def test_a_key_that_is_no_point_signs_nothing(with_signers, count):
    table = (b"\x01" * 128 + anchors.word(5)) * count
    bench = with_signers(table)
    assert refused(bench, bench.statement(), signers=table) == ""


@pytest.mark.long
def test_nobody_signs_for_no_power(with_signers):
    for table in (b"", bytes(160)):
        bench = with_signers(table)
        assert refused(bench, bench.statement(), signers=table) == "too little power"


@pytest.fixture
def chain_without_bls(tmp_path, monkeypatch):
    """A chain of before Prague: the vault's precompiles are addresses where nobody answers."""
    nobody = dict.fromkeys(_evm_chain.PRECOMPILES, lambda _: None)
    with monkeypatch.context() as patch:
        patch.setattr(_evm_chain, "PRECOMPILES", nobody)
        chain = _evm_chain.EmbeddedChain(tmp_path / "state", 31_337)
    server = EvmServer(Rpc(chain), 0)
    thread = threading.Thread(target=server.serve_forever, args=(0.02,))
    thread.start()
    yield f"http://127.0.0.1:{server.port}"
    server.shutdown()
    thread.join()
    server.server_close()
    chain.close()


@pytest.mark.long
def test_a_chain_that_cannot_check_signatures_takes_no_rollup_block(chain_without_bls, bench):
    elsewhere = type(bench)(chain_without_bls, [1])
    assert refused(elsewhere, elsewhere.statement()) == "bad signature"


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"signers": bytes(32)}, "no signers"),
        ({"tokens": [], "scales": []}, "no tokens"),
        ({"scales": [1, 1]}, "scales differ"),
        ({"tokens": [1, 1], "scales": [1, 1]}, "token twice"),
        ({"scales": [0]}, "zero scale"),
        ({"scales": [2**128 + 1]}, "scale too large"),
        ({"silence": 0}, "zero time"),
        ({"deadline": 0}, "zero time"),
    ],
)
def test_a_vault_that_makes_no_sense_is_not_deployed(
    shared, vault_artifact, refused_with, changes, reason
):
    good = {"signers": b"\x01" * 32, "tokens": [1], "scales": [1], "silence": 1, "deadline": 1}
    good["window"] = 0
    arguments = {**good, **changes}
    arguments["tokens"] = [checksum_address(anchors.word(t)[12:]) for t in arguments["tokens"]]
    assert refused_with(lambda: shared.create_vault(vault_artifact, *arguments.values())) == reason


def test_the_vault_tells_its_tokens_and_its_times(make_bench):
    bench = make_bench(silence_s=7, deadline_s=8, window_s=9)
    assert bench.ask("tokens") == [token.address for token in bench.deployment.tokens]
    assert bench.ask("scales") == [token.scale for token in bench.deployment.tokens]
    times = [bench.ask(name) for name in ("silence_s", "deadline_s", "window_s")]
    assert times == [7, 8, 9]
    assert bench.ask("created") == bench.deployment.block


def test_the_vault_fits_a_block_chain():
    size = len(artifacts.load("Vault").bytecode) // 2
    assert size < 24_576, "EIP-170 refuses larger contracts"


def test_only_its_deployer_mints_a_token(bench, refused_with):
    stranger = type(bench.sender)(
        bench.endpoints, anchors.keccak(b"stranger"), bench.deployment.chain_id
    )
    bench.sender.submit(stranger.address, b"", 10**18)
    data = bench.tokens[0].encode_abi("mint", [ACCOUNT, 1])
    to = bench.deployment.tokens[0].address_bytes
    assert refused_with(lambda: stranger.submit(to, bytes.fromhex(data[2:]))) == "not the minter"


def test_a_statement_is_of_one_chain_and_one_vault():
    root = bytes(32)
    rest = (1, 1, root, root, root, 0, root, root, root)
    digests = {
        RollupStatement(chain, vault, *rest).digest()
        for chain in (1, 2)
        for vault in (bytes(20), b"\x01" * 20)
    }
    assert len(digests) == 4
