"""Providers buy and redeem shares with the SDK and with commands."""

from functools import partial
from pathlib import Path

import pytest
from msgspec.structs import replace

from outcry.client import RefusedByNode, Trader, Wallet
from outcry.client.faults import RecordUnusable
from outcry.client.synchronous import Trader as BlockingTrader
from outcry.features.funds.client.faults import PurchaseThroughVault, SharesUnfit
from outcry.features.funds.lib.disclosure import TradeDisclosure
from outcry.features.funds.types.actions import OpenFund
from outcry.features.notes.client import keys
from outcry.features.notes.client.keys import kept_keys
from outcry.features.notes.client.relayers import NodeRelayer
from outcry.features.notes.lib.association import AssociationSet
from outcry.features.notes.lib.drafts import shield
from outcry.features.notes.lib.faults import FalseDisclosure, NotAssociated
from outcry.features.notes.lib.keys import ViewingKey
from outcry.features.notes.lib.records import GIVEN_UP
from outcry.features.notes.lib.texts import FUND_TRADE
from outcry.features.notes.service.faults import ProofRefused
from tests.client.terms.trusting import accept_any
from tests.features.funds.local_fund import FUND, resolve
from tests.sizes import sized
from tests.wallet_records import damaged, full_disk

SIZE = 10**9  # 100 of each token
STRANGER = b"s" * 20


class Killed(Exception):
    pass


def interrupt(call, owner=NodeRelayer, name="carry", *, after):
    """End a call before or `after` it has sent something; returns what that was."""
    sent, real = [], getattr(owner, name)

    async def dying(self, action):
        sent.append(action)
        if after:
            await real(self, action)
        raise Killed

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(owner, name, dying)
        with pytest.raises(Killed):
            call()
    return sent[0]


def shares_of(notes):
    return sum(one.shares for one in notes.fund_holdings())


@pytest.mark.long
@pytest.mark.usefixtures("notes")
@pytest.mark.parametrize("queue", sized(["--level 10"], ["", "--level 10"]))
def test_all_buys_the_largest_size_that_can_be_paid(run, queue):
    shares = run(f"fund buy 192 all {queue} --dry-run --json")["shares"]
    assert f"try {shares} shares" in run(f"fund buy 192 {10 * shares} {queue}", 1)
    assert 0 < run(f"fund buy 192 all USD {queue} --dry-run --json")["shares"] <= shares


@pytest.mark.long
def test_an_interrupted_purchase_of_all_is_made_once(notes):
    sent = interrupt(lambda: notes.buy_shares(FUND, "all"), after=True)
    assert notes.buy_shares(FUND, "all").shares == sent.shares == shares_of(notes)


@pytest.mark.long
def test_all_without_notes_names_what_is_lacking(run):
    assert "outcry private shield" in run("fund buy 192 all", 1)


@pytest.mark.long
def test_commands_trade_shares_and_prove_their_origin(run, alice, notes):
    assert "XOM-USD" in run("fund list")
    assert "choose 2000 or 5000" in run("fund buy 192 3000", 1)
    assert "E190" in run("fund buy 192 5000 USD", 1)
    assert "privacy score" in run("fund buy 192 250 USD", 2)
    assert run("fund buy 192 250 USD --dry-run --json")["shares"] == SIZE
    [bought] = run("fund buy 192 250 USD --yes --json")["entries"]
    assert "FUND192" in run("private balance")
    assert SharesUnfit.code in run(f"fund redeem 192 {2 * SIZE}", 1)
    assert "less than its fee" in run("fund redeem 192 500000001", 1)
    redeemed = run("fund redeem 192 700000000 --pause 0 --yes --json")
    assert redeemed["parts"] == [500_000_000, 200_000_000]
    assert "300000000" in run("fund holdings")
    assert "divested" in run("private history")
    withdrawn = run(f"private withdraw 40 USD --to 0x{STRANGER.hex()} --yes --json")["entry"]
    Path("list").write_text(alice.wallet.address)
    entries = {"purchase": bought - 1, "redemption": redeemed["entries"][0]}
    for kind, entry in entries.items():
        shown = run(f"private check {notes.show(entry)}")
        assert all(part in shown for part in (kind, notes.address, alice.wallet.address))
    for kind, entry in (entries | {"withdrawal": withdrawn}).items():
        proof = run(f"private association show {entry} list --json")["proof"]
        assert f"is this {kind}" in run(f"private association check {proof} list")
    assert "carrier fee" in run(f"export {alice.notes.pool().carrier.account}")
    honest = FUND_TRADE.read(TradeDisclosure, notes.show(bought))
    for lie in ({"origin": STRANGER}, {"entry": withdrawn}, {"randomness": b"\xff" * 32}):
        with pytest.raises(FalseDisclosure):
            alice.notes.check_payment(replace(honest, **lie).text())


@pytest.mark.long
def test_shares_from_two_origins_have_none(node, alice, skip_minute, monkeypatch):
    monkeypatch.setattr(keys, "kept_keys", kept_keys)  # real proofs
    notes, previews = alice.notes.wallet(alice.wallet, progress=skip_minute), []
    alice.confirm(alice.notes.shield("USD", 600))
    with BlockingTrader.connect(node.url, node.wallet(XOM=200)) as bob:
        bob.confirm(bob.authorize())
        viewing = ViewingKey.parse(notes.viewing_key)
        bob.confirm(bob.batch([shield(viewing, 0, 40 * 10**8) for _ in range(3)]))
    *_, shares = notes.buy_shares(FUND, SIZE, approve=previews.append).movements
    assert "no origin" in previews[0].warnings[0]
    assert shares.origin == GIVEN_UP
    with pytest.raises(NotAssociated):
        notes.show_origin(shares.entry, AssociationSet([alice.address, bob.address]))
    assert notes.redeem_shares(FUND, "all").shares == SIZE
    assert notes.withdraw("USD", 400, STRANGER).movement.origin == alice.address


@pytest.mark.long
@pytest.mark.parametrize("after", sized([True], [True, False]))
def test_an_interrupted_trade_is_made_once(notes, after):
    for trade, held in (
        (lambda: notes.buy_shares(FUND, SIZE), SIZE),
        (lambda: notes.redeem_shares(FUND, SIZE * 3 // 10, pause_s=0), SIZE * 7 // 10),
    ):
        interrupt(trade, after=after)
        assert trade().begun_ms
        assert shares_of(notes) == held


@pytest.mark.long
def test_a_purchase_takes_larger_notes_only_once_its_first_attempt_is_void(alice, notes):
    for token in ("XOM", "USD"):
        alice.confirm(alice.notes.shield(token, 101))
    withheld = interrupt(lambda: notes.buy_shares(FUND, SIZE), after=False)
    notes.buy_shares(FUND, SIZE, slippage_percent=20)
    with pytest.raises(RefusedByNode, match="already been used"):
        alice.confirm(alice.batch([withheld]))
    assert shares_of(notes) == SIZE


@pytest.mark.long
def test_a_relayer_checks_the_second_proof_and_its_fee(alice, notes, monkeypatch):
    carry, relayer = NodeRelayer.carry, bytes.fromhex(alice.notes.pool().carrier.account[2:])
    before = alice.account(relayer).balances
    for change, code in (({"told": bytes(32)}, ProofRefused.code), ({"fee": 10_000}, "E162")):

        async def spoiling(self, action, change=change):
            await carry(self, replace(action, quote=replace(action.quote, **change)))

        monkeypatch.setattr(NodeRelayer, "carry", spoiling)
        with pytest.raises(RefusedByNode) as refused:
            notes.buy_shares(FUND, SIZE)
        assert refused.value.code == code
    assert alice.account(relayer).balances == before


@pytest.mark.long
def test_an_own_account_brings_a_purchase_but_not_through_the_vault(run, alice, notes):
    assert "privacy score 1:" in run(f"fund buy 192 {SIZE} --through-account --yes")
    assert shares_of(notes) == SIZE
    with pytest.raises(PurchaseThroughVault):
        alice.through_vault().notes.wallet(alice.wallet).through_account().buy_shares(FUND, SIZE)


@pytest.mark.long
def test_a_fund_above_the_price_takes_and_pays_only_its_base_token(node, notes):
    resolve(node, OpenFund(FUND + 1, 0, -5, STRANGER))
    assert notes.buy_shares(FUND + 1, 250, "USD").movements[1].units == 0
    _, base, quote = notes.redeem_shares(FUND + 1, "all").movements
    assert (base.fee > 0, quote.units, quote.fee) == (True, 0, 0)


@pytest.mark.long
def test_a_ticket_is_taken_once_filled_proved_and_exported(node, run, alice):
    assert "choose 10, 50 or 100" in run("fund buy 192 250 USD --level 7", 1)
    assert "E105" in run("fund buy 192 25000 USD --level 10", 1)
    assert "E555" in run("fund buy 192 250 USD --level 50 --yes", 1)
    run("terms accept fund:192 --yes")
    assert "ticket 1 waits" in run("fund buy 192 250 USD --level 50 --yes")
    assert "waiting" in run("fund tickets")
    run("fund cancel 1")
    interrupt(lambda: alice.funds.join(FUND, SIZE, 10), Trader, "batch", after=True)
    for _ in range(9):
        with BlockingTrader.connect(
            node.url, node.wallet(XOM=200, USD=200), approve_terms=accept_any
        ) as other:
            other.confirm(other.authorize())
            other.funds.join(FUND, SIZE, 10)
    node.advance(3)
    assert alice.funds.join(FUND, SIZE, 10).begun_ms
    notes, listed = alice.notes.wallet(alice.wallet), AssociationSet([alice.address])
    [filled] = notes.history()
    assert (alice.funds.tickets(), shares_of(notes)) == ([], SIZE)
    assert alice.notes.check_payment(notes.show(filled.entry)).origin == alice.address
    assert alice.notes.check_origin(notes.show_origin(filled.entry, listed), listed).units == SIZE
    exported = run("export")
    assert (exported.count("fund shares bought"), exported.count("ticket fee")) == (2, 1)


def test_less_than_the_least_purchase_is_refused_before_its_preview(run):
    for words in ("500", "0.01 USD --level 10"):
        assert "E674" in run(f"fund buy {FUND} {words} --dry-run", code=1)


@pytest.mark.long
def test_an_unusable_record_stops_a_trade_or_ticket(node, alice, notes, skip_minute, tmp_path):
    def restarted(trade):
        with BlockingTrader.connect(
            node.url, Wallet.load(tmp_path / "key", "secret"), approve_terms=accept_any
        ) as trader:
            return trade(trader, trader.notes.wallet(trader.wallet, progress=skip_minute))

    alice.wallet.save(tmp_path / "key", "secret", light=True)
    for trade, sender in (
        (lambda _, own: own.buy_shares(FUND, SIZE), ()),
        (lambda _, own: own.redeem_shares(FUND, SIZE // 10, pause_s=0), ()),
        (lambda trader, _: trader.funds.join(FUND, SIZE, 100), (Trader, "batch")),
    ):
        with full_disk(tmp_path / "key.under-way"), pytest.raises(RecordUnusable):
            restarted(trade)
        interrupt(partial(restarted, trade), *sender, after=True)
        with damaged(tmp_path / "key.under-way"), pytest.raises(RecordUnusable):
            restarted(trade)
        assert restarted(trade).begun_ms
    assert (shares_of(notes), len(alice.funds.tickets())) == (SIZE * 9 // 10, 1)
