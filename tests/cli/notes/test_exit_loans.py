"""Lent and pledged money comes out of the vault by the command line, after a real exchange."""

import io
import json
from decimal import Decimal
from pathlib import Path
from types import SimpleNamespace

import pytest
import trio
import trio.testing

from outcry.client import Wallet
from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.features.loans.lib.keeper import Keeper
from outcry.features.loans.lib.watcher import Watcher
from outcry.features.loans.service import keeping
from outcry.features.loans.types.actions import Expose
from outcry.node.keys import create_keys, save_keys
from outcry.primitives.bn254.field import to_word
from outcry.primitives.evm.pool_commitment import encode_pool_update
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Chain, Deployer, TokenPlan, dev_key
from outcry.settlement.faults import DebtUncovered, PaymentUnknown, WatchKeysUnusable
from outcry.settlement.loan_exit import LoanExit, Locked
from outcry.settlement.pool import GRACE_S
from tests.cli.exits.chains import on_amsterdam_too
from tests.exchange.loan_world import COIN, TOKENS, LoanWorld
from tests.exchange.perpetual_world import BTC_TOKEN, ETH, ETH_TOKEN, USD, USD_TOKEN
from tests.exchange.world import NETWORK
from tests.settlement.books import Books
from tests.settlement.conftest import Bench, evm_here

SILENCE_S = 1_000
NODE_KEYS = create_keys()
PLANS = [TokenPlan(token.symbol, "Test token", token.decimals + 2, 100) for token in TOKENS]
ELSEWHERE = checksum_address(b"E" * 20)
CONFIG = '[node]\nname = "first"\n[evm]\nendpoints = ["http://127.0.0.1:9"]\n'


@pytest.fixture(scope="module")
def world():
    """Lea and Leo have lent. Ann and Bob owe. A round has taken most of Cy's pledge, which nobody
    has bought. Dee's pledge is worth less than her debt, and her position is exposed."""
    world = LoanWorld(proves=True)
    first = world.validators[0]
    first.keeper = Keeper(first.address, keeping.mailbox_of(NETWORK, NODE_KEYS))
    first.watcher = Watcher(first.keeper.secret_of)
    lea, leo = (world.person(USD=dollars + 1).lend(dollars) for dollars in (6_001, 4_000))
    ann = world.borrower(ETH=1, BTC=0.125, debt=2_000)
    bob, cy, dee = (world.borrower(ETH=1, debt=debt) for debt in (1_000, 2_000, 2_000))
    world.tick(ms=60_000)
    world.set_price(240_000, ETH)
    weak = [one for one in world.weak() if one.secret == cy.position.secret]
    world.must(first, world.proved(world.proposal(weak)))
    world.must(first, Expose([to_word(dee.position.secret)]))
    world.set_price(190_000, ETH)
    assert world.run(time_ms=world.exchange.time_ms + SILENCE_MS_MAX).rollup
    assert world.loans.sale.is_on
    world.named = {"lea": lea, "leo": leo, "ann": ann, "bob": bob, "cy": cy, "dee": dee}
    return world


@pytest.fixture(scope="module")
def evm(request, tmp_path_factory, world):
    with evm_here(tmp_path_factory, getattr(request, "param", None)) as chain:
        with Deployer(chain.url, dev_key(0)) as deployer:
            deployer.send_gas([one.trader.address for one in world.people], 10**18)
        yield chain


def keep_watch_keys(path, keeper, loans):
    """What a node does in one block."""

    async def once():
        with trio.CancelScope() as scope:

            async def end():
                scope.cancel()
                await trio.sleep_forever()

            blocks = SimpleNamespace(upcoming=SimpleNamespace(wait=end))
            await keeping.keep(path, NETWORK, keeper, loans, blocks)

    trio.run(once, clock=trio.testing.MockClock(autojump_threshold=0))


class Vault:
    """It has the world's last rollup block, and all that this owes; without `accounts` only the
    pool. `run` is a command with the wallet of somebody."""

    def __init__(self, world, url, outcry, accounts, plans, times):
        self.world, self._outcry, self.terms = world, outcry, world.balances.annex.loans
        self.bench = bench = Bench(url, [1], plans, silence_s=SILENCE_S, **times)
        told, books = world.balances, Books(bench)
        leaves = {index: told.leaf(index) for index in range(len(told) if accounts else 0)}
        for token, plan in enumerate(bench.deployment.tokens):
            units = told.annex.hidden[token] + sum(held[token] for _, held in leaves.values())
            amount, contract = units * plan.scale, bench.tokens[token]
            if units and not plan.is_coin:
                self.give(bench.sender.address, units, token)
                bench.send("approve", bench.vault.address, amount, contract=contract)
            if units:
                bench.send("deposit", token, units, ELSEWHERE, wei=amount * plan.is_coin)
        books.commit(leaves, annex=encode_pool_update(told.annex, told.entries))
        assert not accounts or books.balances.root == told.root

    def end(self):
        self.bench.advance(SILENCE_S + 1)
        return self

    def give(self, account, units, token=USD_TOKEN):
        amount = units * self.bench.deployment.tokens[token].scale
        contract = self.bench.tokens[token]
        self.bench.send("mint", checksum_address(account), amount, contract=contract)

    def held(self, who, token):
        account = self.world.named[who].trader.address if who in self.world.named else who
        amount = self.bench.tokens[token].functions.balanceOf(checksum_address(account)).call()
        return amount // self.bench.deployment.tokens[token].scale

    def due(self, who):
        return -(-self.world.named[who].position.debt * self.terms.index >> 32)

    def run(self, who, *words):
        return self._outcry(*words, "--wallet", f"{who}.json")

    def told(self, who, *words):
        done = self.run(who, *words, "--json")
        assert done.code == 0, done.err + done.out
        return json.loads(done.out)

    def as_foreseen(self, who):
        """What an exit tells, which pays the amounts that its dry run has shown."""
        runs = self.told(who, "exit", "--dry-run"), self.told(who, "exit")
        foreseen, amounts = ([row["amount"] for row in told["payments"]] for told in runs)
        assert amounts == foreseen
        return runs[1]

    def paid(self, who, *words):
        """(token, source) of each payment, all of which are made."""
        rows = self.told(who, *words)["payments"]
        assert all(row["tx"] for row in rows), rows
        return [(row["token"], row.get("from")) for row in rows]


@pytest.fixture
def vault_of(world, evm, outcry, monkeypatch):
    def make(*, accounts=False, plans=PLANS, **times):
        for name, person in world.named.items():
            wallet = Wallet.from_hex(person.trader.owner.secret.hex())
            wallet.save(f"{name}.json", "secret", light=True)
        vault = Vault(world, evm.url, outcry, accounts, plans, times)
        monkeypatch.setenv("OUTCRY_EVM", evm.url)
        monkeypatch.setenv("OUTCRY_VAULT", vault.bench.deployment.vault)
        return vault

    return make


@pytest.fixture
def node(world, outcry):  # noqa: ARG001  # it changes the folder first
    """The option that names the files which the first validator has left."""
    Path("data").mkdir()
    Path("node.toml").write_text(CONFIG)
    save_keys(Path("keys.json"), NODE_KEYS, "secret", scrypt_n=1 << 10)
    keep_watch_keys(Path("data/watch.keys"), world.validators[0].keeper, world.loans)
    return "--config", "node.toml"


@pytest.mark.usefixtures("_forged_proofs")
@pytest.mark.long
@on_amsterdam_too
def test_owners_and_lenders_empty_the_vault(world, vault_of, node, outcry):
    vault = vault_of(accounts=True)
    assert "outcry lend redeem" in vault.run("lea", "exit").out
    assert "collateral and lent money" in outcry("settlement", "rebuild").out
    vault.end()
    first = vault.as_foreseen("lea")
    assert [row["token"] for row in first["payments"]] == ["USD", "USD", "SHARES", "USD", "ETH"]
    assert first["shares"] == "6000"

    assert vault.paid("ann", "exit", "--repay", "all")[-2:] == [
        ("BTC", "position 1"),
        ("ETH", "position 1"),
    ]
    ann = world.named["ann"]
    assert vault.held("ann", BTC_TOKEN) == ann.has(BTC_TOKEN) + COIN // 8
    assert vault.paid("cy", "exit")[-1] == ("ETH", "position 1")

    early = vault.told("lea", "exit-settle", *node)
    assert ([row["tx"] for row in early["debts"]], early["unread"]) == ([None, None], 0)
    vault.bench.advance(GRACE_S)
    exposed = vault.told("lea", "exit-settle")
    assert [(row["seized"], bool(row["tx"])) for row in exposed["debts"]] == [({"ETH": "1"}, True)]
    assert exposed["unread"] == 3
    [settled] = vault.told("lea", "exit-settle", *node)["debts"]
    assert "no unpaid debt" in vault.run("lea", "exit-settle", *node).out
    assert vault.paid("bob", "exit")[-1] == ("ETH", "position 1")
    rest = COIN - Decimal(settled["seized"]["ETH"]) * COIN
    assert vault.held("bob", ETH_TOKEN) == world.named["bob"].has(ETH_TOKEN) + rest

    assert vault.paid("lea", "exit") == [("USD", "loans"), ("ETH", "loans")]
    vault.paid("dee", "exit")
    vault.as_foreseen("leo")
    assert [vault.paid(who, "exit") for who in ("ann", "bob", "lea")] == [[]] * 3
    assert "repeat this command later" in vault.run("leo", "exit").out
    gone = {person.trader.address for person in world.people}
    others = [world.balances.leaf(index) for index in range(len(world.balances))]
    for token in range(len(TOKENS)):
        owed = sum(units[token] for owner, units in others if owner not in gone)
        assert vault.held(vault.bench.deployment.vault_bytes, token) - owed in (0, 1)


@pytest.mark.long
def test_a_debt_is_paid_only_with_consent_and_only_once(world, vault_of, monkeypatch):
    vault, bob = vault_of().end(), world.named["bob"]
    told = vault.run("bob", "exit").out
    assert "for 1 ETH, worth 1900 USD" in told
    assert "outcry exit --repay 1" in told
    assert "E191" in vault.run("bob", "exit", "--repay", "2").err
    lacking = vault.run("bob", "exit", "--repay", "1")
    assert (lacking.code, DebtUncovered.code in lacking.err) == (1, True)
    assert vault.held("bob", USD_TOKEN) == bob.has(USD_TOKEN)

    vault.give(bob.trader.address, USD)

    def answering(answer):
        terminal = io.StringIO(answer)
        terminal.isatty = lambda: True
        monkeypatch.setattr("sys.stdin", terminal)
        return vault.run("bob", "exit")

    async def killed(*_):
        raise KeyboardInterrupt

    assert "Pay that from the wallet?" in answering("\n").err
    with monkeypatch.context() as patch:
        patch.setattr(Chain, "send", killed)
        assert answering("y\n").code != 0
    assert vault.held("bob", USD_TOKEN) == bob.has(USD_TOKEN) + USD
    assert "has paid its debt" in answering("y\n").out
    assert vault.paid("bob", "exit", "--repay", "1") == []
    assert vault.held("bob", USD_TOKEN) == bob.has(USD_TOKEN) + USD - vault.due("bob")
    assert vault.held("bob", ETH_TOKEN) == bob.has(ETH_TOKEN) + COIN

    vault.give(world.named["dee"].trader.address, 3_000 * USD)
    assert "worth only 1900 USD" in vault.run("dee", "exit", "--repay", "all").out
    assert vault.told("dee", "exit", "--repay", "1")["debts"][0]["repaid"]


@pytest.mark.usefixtures("_forged_proofs")
@pytest.mark.long
def test_an_owner_without_money_pays_with_pledges_by_a_kit(vault_of, outcry, monkeypatch):
    vault, kit = vault_of().end(), ("--kit", "outcry-exit")
    assert outcry("exit-kit", "--wallet", "bob.json").code == 0
    assert outcry("exit-kit", "--wallet", "lea.json", "--dir", "lea").code == 0
    assert "not stopped" in vault.run("bob", "exit-settle").out
    vault.bench.send("stop", 0)
    monkeypatch.delattr("outcry.settlement.rebuild.Rebuild.follow")
    assert "without --dry-run" in vault.run("bob", "exit-settle", "--dry-run", *kit).out
    assert "can be settled from" in vault.run("bob", "exit-settle", *kit).out
    vault.bench.advance(GRACE_S)
    assert len(vault.told("bob", "exit-settle", *kit)["debts"]) == 1
    assert vault.told("bob", "exit-settle", "--own", *kit)["debts"][0]["tx"]
    assert vault.paid("bob", "exit", *kit, "--notes-to", ELSEWHERE)[-1] == ("ETH", "position 1")
    kit = "--kit", "lea"
    assert vault.paid("lea", "exit", *kit, "--notes-to", ELSEWHERE)[-1] == ("ETH", "loans")
    assert "same --notes-to" in vault.run("lea", "exit", *kit, "--notes-to", ELSEWHERE).out
    assert [vault.held(who, ETH_TOKEN) for who in ("bob", "lea")] == [0, 0]


@pytest.mark.usefixtures("_forged_proofs")
@pytest.mark.long
def test_others_send_shares_and_free_pledges_but_pay_no_debt(world, vault_of, monkeypatch):
    vault = vault_of().end()
    vault.bench.send("stop", 0)

    def offer(who):
        done = vault.run(who, "exit-offer", "10")
        Path("offer.json").write_text(done.out)
        return done.err

    sending = "dee", "exit-send", "offer.json"
    offer("leo")
    assert [token for token, _ in vault.paid(*sending)] == ["USD", "SHARES", "USD", "ETH"]
    assert vault.held("leo", ETH_TOKEN) > 0
    assert vault.told("dee", "exit", "--dry-run")["shares"] == "400"
    assert "--unpaid" in offer("cy")
    vault.paid(*sending, "--unpaid")
    assert vault.paid("cy", "exit") == []

    vault.give(world.named["ann"].trader.address, USD)
    vault.paid("ann", "exit", "--repay", "1")
    offer("leo")
    assert vault.paid(*sending, "--unpaid") == [("USD", None)]

    assert "has a debt, and is not offered" in offer("bob")
    with monkeypatch.context() as patch:
        patch.setattr(LoanExit, "locked", lambda _, __, pledges, ___: Locked(0, pledges, 0))
        offer("bob")
    assert PaymentUnknown.code in vault.run(*sending, "--unpaid").err


@pytest.mark.usefixtures("_forged_proofs")
@pytest.mark.long
def test_nothing_is_paid_while_the_last_rollup_block_can_be_disputed(vault_of):
    vault = vault_of(window_s=10 * SILENCE_S).end()
    rows = vault.told("ann", "exit", "--repay", "all")["payments"]
    rows += vault.told("ann", "exit-settle")["debts"]
    assert {row["refused"] for row in rows} == {"the contract refused: not final yet"}


@pytest.mark.parametrize("word", ["0", "-1", "1.5", "", "one"])
def test_repay_takes_only_a_number_or_all(outcry, word):
    done = outcry("exit", "--evm", "http://127.0.0.1:9", "--vault", ELSEWHERE, "--repay", word)
    assert (done.code, "--repay takes" in done.err) == (2, True)


@pytest.mark.long
def test_watch_keys_that_are_foreign_damaged_or_gone_are_refused(node, outcry):
    command = "exit-settle", "--evm", "http://127.0.0.1:9", "--vault", ELSEWHERE, *node
    save_keys(Path("keys.json"), create_keys(), "secret", scrypt_n=1 << 10)
    assert "a different node" in outcry(*command).err
    Path("data/watch.keys").write_bytes(b"damaged")
    assert "is damaged" in outcry(*command).err
    Path("data/watch.keys").unlink()
    assert WatchKeysUnusable.code in outcry(*command).err


def test_the_file_reads_positions_of_older_keys_and_never_goes_back(tmp_path):
    world, path = LoanWorld(), tmp_path / "watch.keys"
    first = world.validators[0]
    first.keeper = Keeper(first.address, keeping.mailbox_of(NETWORK, NODE_KEYS))
    world.person(USD=101).lend(100).open()
    old = SimpleNamespace(key=world.loans.watch.key, former=[])
    world.begin_epoch(0, 1, 2, 3)
    world.settle_watch()
    assert world.loans.watch.former
    keep_watch_keys(path, first.keeper, world.loans)
    written = path.read_bytes()
    keep_watch_keys(path, first.keeper, SimpleNamespace(watch=old))
    keep_watch_keys(tmp_path / "no folder" / "watch.keys", first.keeper, world.loans)
    assert path.read_bytes() == written
    watcher = Watcher(keeping.keeper_from(path, NODE_KEYS).secret_of)
    watcher.read(world.notes.entries)
    assert len(watcher.positions.by_nullifier) == 1
