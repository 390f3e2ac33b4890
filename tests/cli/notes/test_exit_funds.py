"""If all validators are gone, the holders of shares get both tokens out of the vault."""

import json

import pytest
from msgspec.structs import replace
from web3.exceptions import ContractLogicError

from outcry.client import Wallet
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.tokens import AdmittedToken
from outcry.features.notes.lib.drafts import shield
from outcry.features.notes.lib.keys import SpendingKey
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.notes.development import development_keys
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import dev_key
from outcry.settlement.funds import factory_creation
from tests.cli.exits.chains import on_amsterdam_too
from tests.features.funds.rules.world import FUND, SHARES, FundWorld
from tests.settlement.books import Books
from tests.settlement.conftest import Bench, evm_here
from tests.settlement.ending import PLANS
from tests.sizes import sample

SILENCE_S = 1_000
ANN, FRIEND = (Wallet.from_hex(dev_key(number).hex()) for number in (4, 5))
BOB, ELSEWHERE = Wallet.from_hex("b" * 64), b"E" * 20


@pytest.fixture(scope="module")
def evm(request, tmp_path_factory):
    with evm_here(tmp_path_factory, getattr(request, "param", None)) as chain:
        yield chain


class EndedWorld(FundWorld):
    """Its rollup blocks reach a vault that has the fund's money, whose base is the chain's coin.

    Ann and Bob each hold half of the shares. No validator has registered them, nor a later token.
    """

    def __init__(self, url, kind=Bench):
        plans = PLANS[2], PLANS[0], PLANS[1]
        self.bench = bench = kind(url, [1], plans, silence_s=SILENCE_S, deadline_s=SILENCE_S)
        self.books, self.vault = Books(bench), bench.deployment.vault_bytes
        factory = bench.mined(bench.sender.submit(None, factory_creation(self.vault))).contract
        super().__init__(keys=development_keys(), factory=factory)
        self.exchange.context.add_token(AdmittedToken(4, Token("LINK", 6), b"l" * 20, 1, 1))
        self._buy_in_a_batch([ANN, BOB], self.providers(10))
        self.trade(10_000)
        self.cut()
        self.owned = base, quote = self.fund.assets().proceeds(10 * SHARES)
        me, dollars = checksum_address(bench.sender.address), quote * plans[1].scale
        bench.send("mint", me, dollars, contract=bench.tokens[1])
        bench.send("approve", bench.vault.address, dollars, contract=bench.tokens[1])
        bench.send("deposit", 0, base, me, wei=base * plans[0].scale)
        bench.send("deposit", 1, quote, me)
        self.cut()
        bench.advance(SILENCE_S + 1)

    def _buy_in_a_batch(self, holders, providers):
        for holder, provider in zip(holders * 5, providers, strict=True):
            note = shield(SpendingKey.of(holder.evm.secret).viewing, FUND, SHARES)
            self.do(provider, replace(self.ticket(), address=note.address, box=note.box))
        self.batch()

    def carry_out(self, block):
        result = super().carry_out(block)
        if result.rollup is not None:
            self.statement = self.books.commit({}, annex=result.rollup.changes)
        return result

    def held(self, account):
        address, (coin, dollar, _) = checksum_address(account), self.bench.deployment.tokens
        dollars = self.bench.tokens[1].functions.balanceOf(address).call()
        return [self.bench.web3.eth.get_balance(address) // coin.scale, dollars // dollar.scale]

    def part(self, percent):
        return [units * percent // 100 for units in self.owned]


@pytest.mark.long
@on_amsterdam_too
@pytest.mark.parametrize("first", sample(["friend", "holder"], 1))
def test_holders_leave_by_a_kit_or_a_friend_and_the_vault_ends_at_zero(
    evm, first, outcry, monkeypatch, tmp_path
):
    def run(*words):
        done = outcry(*words)
        assert done.code == 0, done.err + done.out
        return done.out

    def leave(*words):
        rows = json.loads(run("exit", "--notes-to", checksum_address(ELSEWHERE), "--json", *words))
        return [(row["token"], row["amount"]) for row in rows["payments"]]

    def send_bobs_offer():
        (tmp_path / "offer.json").write_text(run("exit-offer", "20", "--wallet", "bob.json"))
        before = world.held(BOB.account)[0]
        run("exit-send", "offer.json", "--wallet", "friend.json")
        base, quote = world.held(BOB.account)
        assert [base - before, quote] == world.part(40)

    for name, wallet in (("outcry-wallet", ANN), ("bob", BOB), ("friend", FRIEND)):
        wallet.save(f"{name}.json", "secret", light=True)
    world = EndedWorld(evm.url)
    monkeypatch.setenv("OUTCRY_EVM", evm.url)
    monkeypatch.setenv("OUTCRY_VAULT", world.bench.deployment.vault)
    run("exit-kit")
    promised, coins = leave("--dry-run"), world.held(ELSEWHERE)[0]
    assert [token for token, _ in promised] == ["FUND192"] * 3 + ["ETH", "USD"]
    if first == "friend":
        world.bench.send("stop", 0)
        send_bobs_offer()
    assert leave("--kit", "outcry-exit") == promised
    assert world.held(ELSEWHERE) == [coins + world.part(50)[0], world.part(50)[1]]
    assert leave() == []
    if first == "holder":
        send_bobs_offer()
    run("exit", "--wallet", "friend.json")
    assert world.held(FRIEND.account)[1] == world.part(10)[1]
    assert world.held(world.vault) == [0, 0]
    assert max(world.held(world.fund.account.address)) < 3
    check_guards(world)


def check_guards(world):
    contract = world.fund.account.address
    for reason, call in (
        ("not the vault", ("transfer(address,uint256)", BOB.account, 1)),
        ("initialized", ("initialize(uint256)", FUND + 1)),
        ("zero units", ("collect(address,uint256)", BOB.account, 1)),
        ("no such", ("transferFrom(address,address,uint256)", BOB.account, contract, 1)),
    ):
        with pytest.raises(ContractLogicError, match=reason):
            world.bench.web3.eth.call({"to": checksum_address(contract), "data": calldata(*call)})
