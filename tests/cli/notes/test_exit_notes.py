"""Private notes come out of the vault by the command line, with a wallet and the chain alone."""

import json
import re
import subprocess
import sys
from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.features.notes.cli import exits
from outcry.primitives.bn254.field import to_word
from outcry.primitives.evm.pool_commitment import PoolCommitment, encode_pool_update
from outcry.primitives.notes.claims import vault_keys_hash
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.entries import nullifiers_of
from outcry.primitives.notes.nullifiers import Nullifiers
from outcry.primitives.secp256k1 import checksum_address
from outcry.privacy.keys import ProvingKeys, kept_at
from outcry.settlement import Deployer, dev_key
from outcry.settlement.pool import pool_address
from tests.cli.exits.chains import drop_logs, on_amsterdam_too
from tests.privacy.wallet.log import FEE, Log, Person
from tests.settlement.books import Books
from tests.settlement.conftest import Bench, evm_here
from tests.sizes import sample

SILENCE_S = 1_000
ANN, BOB = (Wallet.from_hex(letter * 64) for letter in "ab")
FRIEND = Wallet.from_hex(dev_key(5).hex())
ELSEWHERE = b"E" * 20
IN_ACCOUNT, ANNS, BOBS, BOBS_BTC = 50, 100 - 30 - FEE, 30, 9


@pytest.fixture(scope="module")
def evm(request, tmp_path_factory):
    with evm_here(tmp_path_factory, getattr(request, "param", None)) as chain:
        with Deployer(chain.url, dev_key(0)) as deployer:
            deployer.send_gas([ANN.account], 10**18)
        yield chain


class Exchange:
    """Ann has an account and has paid Bob, who has neither an account nor coins for gas."""

    def __init__(self, bench):
        self.bench, self.books, self.log = bench, Books(bench), Log()
        self.ann, self.bob = (Person(self.log, one.evm.secret) for one in (ANN, BOB))
        self.ann.shield(100)
        self.ann.pay(self.bob, BOBS)
        self.bob.shield(BOBS_BTC, token=1)
        self.published = 0
        bench.fund()
        for token, units in enumerate([IN_ACCOUNT + ANNS + BOBS, BOBS_BTC]):
            bench.send("deposit", token, units, ANN.address)

    def commit(self, **lies):
        used = Nullifiers(one for entry in self.log.entries for one in nullifiers_of(entry))
        keys, hidden = vault_keys_hash(development_keys()), [ANNS + BOBS, BOBS_BTC]
        annex = replace(
            PoolCommitment(to_word(self.ann.wallet.root), used.root, keys, hidden), **lies
        )
        wires, self.published = self.log.wires[self.published :], len(self.log.entries)
        return self.books.commit(
            {0: (ANN.account, (IN_ACCOUNT, 0))}, annex=encode_pool_update(annex, wires)
        )

    def end(self, **lies):
        self.commit(**lies)
        self.bench.advance(SILENCE_S + 1)

    def held(self, account):
        return [
            token.functions.balanceOf(checksum_address(account)).call() // plan.scale
            for token, plan in zip(self.bench.tokens, self.bench.deployment.tokens, strict=True)
        ]


@pytest.fixture
def exchange(evm, outcry, monkeypatch):  # noqa: ARG001  # it changes folder and environment first
    for name, wallet in (("outcry-wallet", ANN), ("bob", BOB), ("friend", FRIEND)):
        wallet.save(f"{name}.json", "secret", light=True)
    bench = Bench(evm.url, [1], silence_s=SILENCE_S, deadline_s=SILENCE_S)
    monkeypatch.setenv("OUTCRY_EVM", evm.url)
    monkeypatch.setenv("OUTCRY_VAULT", bench.deployment.vault)
    return Exchange(bench)


@pytest.fixture
def paid(outcry):
    """(source, whether it was paid) of each payment that a command tells of."""

    def run(*words):
        done = outcry(*words, "--json")
        assert done.code == 0, done.err + done.out
        return [(row.get("from"), bool(row["tx"])) for row in json.loads(done.out)["payments"]]

    return run


@pytest.mark.long
@on_amsterdam_too
def test_the_vault_is_emptied_of_accounts_and_notes(exchange, outcry, paid, tmp_path):
    vault = exchange.bench.deployment.vault_bytes
    waiting = [("account 0", False), ("private notes", False)]
    exchange.commit()
    assert paid("exit") == waiting
    assert "outcry private withdraw" in outcry("exit").out
    assert "private notes: 0.0098 USD, " in outcry("settlement", "rebuild").out
    exchange.end()
    assert paid("exit", "--dry-run") == waiting
    without_gas = outcry("exit", "--wallet", "bob.json").err
    assert BOB.address in without_gas
    assert "outcry exit-offer" in without_gas
    assert not exchange.bench.ask("stopped")

    elsewhere = "--notes-to", checksum_address(ELSEWHERE)
    assert paid("exit", *elsewhere) == [("account 0", True), ("private notes", True)]
    assert (exchange.held(ANN.account), exchange.held(ELSEWHERE)) == ([IN_ACCOUNT, 0], [ANNS, 0])
    assert paid("exit") == []

    (tmp_path / "offer.json").write_text(outcry("exit-offer", "20", "--wallet", "bob.json").out)
    sending = "exit-send", "offer.json", "--wallet", "friend.json"
    assert paid(*sending) == [(None, True)] * 2
    assert (exchange.held(BOB.account), exchange.held(FRIEND.account)) == ([24, 8], [6, 1])
    assert paid(*sending) == [(None, False)] * 2
    assert exchange.held(vault) == [0, 0]


@pytest.mark.usefixtures("_forged_proofs")
@pytest.mark.long
def test_notes_leave_with_their_spending_key_alone(exchange, outcry, paid, tmp_path):
    exchange.end()
    exchange.bench.send("stop", 0)
    (tmp_path / "key.txt").write_text(exchange.bob.key.text())
    outcry("private", "import-key", "key.txt", "--wallet", "page.json", "--light")
    (tmp_path / "offer.json").write_text(outcry("exit-offer", "0", "--wallet", "page.json").out)
    paid("exit-send", "offer.json", "--unpaid")
    assert exchange.held(Wallet.load("page.json", "secret").account) == [BOBS, BOBS_BTC]


@pytest.mark.usefixtures("_forged_proofs")
@pytest.mark.long
def test_a_kit_pays_accounts_by_its_program_and_notes_by_its_log(
    exchange, outcry, paid, evm, monkeypatch, tmp_path
):
    exchange.commit()
    outcry("exit-kit", "--dir", "old")
    exchange.log.entries.append(replace(exchange.log.entries[-1], units=0))
    exchange.end()
    outcry("exit-kit", "--dir", "new")
    program = [sys.executable, "-I", "-S", "old/exit.py", evm.url]
    told = subprocess.run(program, capture_output=True, text=True, timeout=60, check=True).stdout
    assert f"outcry exit --evm URL --vault {exchange.bench.deployment.vault}" in told
    for data in re.findall("data  0x([0-9a-f]+)", told):
        sender = exchange.bench.sender
        exchange.bench.mined(
            sender.submit(exchange.bench.deployment.vault_bytes, bytes.fromhex(data))
        )
    assert exchange.held(ANN.account) == [IN_ACCOUNT, 0]

    drop_logs(monkeypatch)
    assert "E735" in outcry("exit", "--kit", "old").err
    (tmp_path / "old" / "pool.bin").write_bytes(b"damaged")
    assert "E735" in outcry("exit", "--kit", "old").err
    assert outcry("exit", "--kit", "missing").code == 2
    assert paid("exit", "--kit", "new") == [("private notes", True)]
    assert exchange.held(ANN.account) == [IN_ACCOUNT + ANNS, 0]


@pytest.mark.long
def test_without_the_proving_keys_accounts_are_paid_and_notes_wait(
    exchange, outcry, paid, monkeypatch, tmp_path
):
    keys = ProvingKeys.development()
    others = SimpleNamespace(transaction=b"", opening=b"")
    monkeypatch.setattr(exits, "development_keys", lambda: others)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    exchange.end()
    done = outcry("exit")
    assert (done.code, "E737" in done.err, "not yet" in done.out) == (1, True, True)
    assert exchange.held(ANN.account) == [IN_ACCOUNT, 0]
    assert "E140" in outcry("exit", "--keys", "bob.json").err
    kept_at(keys.verifying).parent.mkdir(parents=True, exist_ok=True)
    assert "no proving keys" in outcry("exit-kit").err
    keys.save(kept_at(keys.verifying))
    assert "no proving keys" not in outcry("exit-kit").err
    kept_at(keys.verifying).unlink()
    assert "no proving keys" not in outcry("exit-kit").err, "a kit keeps those that it has"
    assert paid("exit", "--kit", "outcry-exit") == [("private notes", True)]


@pytest.mark.parametrize(
    ("lie", "code"), [*sample([("notes", "E736"), ("nullifiers", "E736")], 1), ("keys", "E737")]
)
@pytest.mark.long
def test_nothing_is_sent_to_a_pool_that_has_other_roots_or_keys(exchange, outcry, lie, code):
    exchange.end(**{lie: to_word(7)})
    done = outcry("exit", "--keys", str(kept_at(ProvingKeys.development().verifying)))
    assert (done.code, code in done.err) == (1, True)
    assert exchange.held(ANN.account) == [IN_ACCOUNT, 0]


@pytest.mark.long
def test_notes_are_not_sent_where_they_would_be_lost(exchange, outcry):
    deployment = exchange.bench.deployment
    pool, token = pool_address(deployment.vault_bytes), deployment.tokens[0].address_bytes
    for address in (bytes(20), deployment.vault_bytes, pool, token):
        assert "E426" in outcry("exit", "--notes-to", checksum_address(address)).err
