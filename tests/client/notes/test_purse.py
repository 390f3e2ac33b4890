"""What owners do with their notes, through nodes that are honest or are not."""

import time
from random import Random

import pytest
import trio
from msgspec.structs import replace

from outcry import client
from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.client.faults import RecordUnusable
from outcry.client.transport.http import Nodes
from outcry.features.notes.client import faults, keys, log, relayers, spending
from outcry.features.notes.client.progress import MERGING
from outcry.features.notes.client.relayers import NodeRelayer
from outcry.features.notes.lib.association import AssociationSet
from outcry.features.notes.lib.faults import FalseDisclosure
from outcry.features.notes.lib.habits import Habit
from outcry.features.notes.service.faults import NotCarrying, SpendEndsTooSoon
from outcry.features.notes.types.errors import DayLimitReached
from outcry.primitives import codec
from outcry.primitives.notes.entries import decode_entry
from tests.client.nobody import NOBODY
from tests.client.notes.pool_network import DAY_UNITS, FEE, NETWORK_FEE, USD
from tests.client.notes.shared import _net, _payee, _shared_pool, _viewer, held  # noqa: F401
from tests.still_node import still_node
from tests.wallet_records import damaged, full_disk


@pytest.fixture
def saved(net, tmp_path):
    """Starts the program of an owner of two notes of 10 USD anew: its wallet comes from a file."""
    net.owner(10, 10).save(tmp_path / "wallet.json", "secret", light=True)
    return lambda: client.Wallet.load(tmp_path / "wallet.json", "secret")


def offers(net, node: int, **changes) -> None:
    """Let a node change its offer to carry."""

    def view():
        told = net.pool.view()
        return replace(told, carrier=replace(told.carrier, **changes) if changes else None)

    net.nodes[node].pool.view = view


def carries(net, carry, nodes=(0, 1)) -> None:
    for node in nodes:
        net.nodes[node].pool.carry = carry


# ---- among honest nodes -----------------------------------------------------------------------


async def test_money_goes_in_to_somebody_without_an_account_and_out(net, payee) -> None:
    alice, account = net.trader(), net.newcomer().account
    async with client.Trader.connect(net.urls, alice) as trader:
        await trader.confirm(await trader.shield("USD", "100", memo="savings"))
        purse = trader.notes.wallet(alice)
        sent = await purse.pay("usd", "12.5", payee.address, memo="invoice 17")
        assert (sent.fees, sent.begun_ms) == (FEE, None)
        assert await held(purse) == 87.5 * USD - FEE
        assert [(one.kind, one.memo) for one in await purse.history()] == [
            ("paid", "invoice 17"),
            ("shielded", "savings"),
        ]
    [got] = await payee.wait_received(after=-1)
    assert (got.entry, got.units, got.memo) == (sent.movement.entry, 12.5 * USD, "invoice 17")
    await payee.withdraw("USD", "all", account)
    assert (net.free(account), await payee.balances()) == (12.5 * USD - FEE, [])


async def test_no_request_names_the_owner_or_asks_for_its_entry(net, payee, monkeypatch) -> None:
    asked, attempt = [], Nodes._attempt

    async def listening(self, method, endpoint, path, parameters, content, *rest):
        asked.append(f"{path} {parameters} {content}".lower())
        return await attempt(self, method, endpoint, path, parameters, content, *rest)

    wallet = net.owner(10)
    net.owner(1)
    before = net.entries
    monkeypatch.setattr(Nodes, "_attempt", listening)
    async with client.Viewer.connect(net.urls) as viewer:
        await viewer.notes.wallet(wallet).pay("USD", "1", payee.address)
    assert not any(wallet.account.hex() in request for request in asked)
    pages = [request.split()[2] for request in asked if "/entries" in request]
    assert pages == ["0,", f"{before},"]


async def test_notes_are_merged_if_two_are_too_few(net, viewer, payee) -> None:
    stages = []
    purse = viewer.notes.wallet(net.owner(1, 1, 1, 1), progress=lambda *told: stages.append(told))
    assert (await purse.pay("USD", "3.5", payee.address)).fees == 3 * FEE
    assert (await held(purse), await held(payee)) == (USD // 2 - 3 * FEE, 3.5 * USD)
    assert [told[1:] for told in stages if told[0] == MERGING] == [(0, 2), (1, 2)]


async def test_equal_payments_of_one_program_are_all_made(net, viewer, payee) -> None:
    purse = viewer.notes.wallet(net.owner(10))
    async with trio.open_nursery() as nursery:
        for _ in range(2):
            nursery.start_soon(purse.pay, "USD", "1", payee.address)
    assert await held(payee) == 2 * USD


async def test_a_viewing_key_reads_and_cannot_spend(net, viewer, payee) -> None:
    reader = viewer.notes.wallet(viewer.notes.wallet(net.owner(7)).viewing_key)
    assert await held(reader) == 7 * USD
    with pytest.raises(faults.OnlyViewing):
        await reader.pay("USD", "1", payee.address)


async def test_what_cannot_be_sent_is_refused_before_any_proof(net, viewer, payee) -> None:
    purse, entries = viewer.notes.wallet(net.owner(2 * DAY_UNITS // USD)), net.entries
    with pytest.raises(faults.NotesTooSmall, match=r"hold 200000 USD, of which 199999\.98 USD"):
        await purse.pay("USD", "200000", payee.address)
    with pytest.raises(faults.NotesTooSmall, match="hold 0 BTC"):
        await purse.pay("BTC", "all", payee.address)
    with pytest.raises(client.PaidToNobody):
        await purse.withdraw("USD", "1", viewer.genesis.vault)
    for call in (purse.withdraw, purse.assess):
        with pytest.raises(client.InvalidKey, match="parse_address"):
            await call("USD", "1", "0x" + "72" * 20)
    net.nodes[0].pool.view = lambda: replace(
        told := net.pool.view(), tokens=[replace(one, may_leave=USD) for one in told.tokens]
    )
    with pytest.raises(DayLimitReached, match="only 1 USD more"):
        await purse.withdraw("USD", "2", b"r" * 20)
    assert net.entries == entries


async def test_a_withdrawal_that_is_not_approved_is_not_made(net, viewer) -> None:
    purse, to = viewer.notes.wallet(net.owner(10)), net.patron.address
    assessment = await purse.assess("USD", "1", to)
    assert Habit.SHIELDING_ACCOUNT in [caution.habit for caution in assessment.warnings]

    def refuse(*told):
        assert told == (USD, assessment)
        raise InterruptedError

    with pytest.raises(InterruptedError):
        await purse.withdraw("USD", "1", to, approve=refuse)
    assert await held(purse) == 10 * USD


async def test_an_account_carries_if_no_node_does(net, viewer, payee) -> None:
    wallet = net.trader()
    net.give(wallet, 10)
    offers(net, 0)
    offers(net, 1)
    with pytest.raises(faults.NoCarrier):
        await viewer.notes.wallet(wallet).pay("USD", "1", payee.address)
    sent = await viewer.notes.wallet(wallet).through_account().pay("USD", "1", payee.address)
    assert sent.fees == NETWORK_FEE
    [wire] = net.pool.page(sent.movement.entry, 1).entries
    assert decode_entry(wire).carrier == wallet.account


async def test_only_the_owner_shields(net) -> None:
    async with client.Trader.connect(net.urls, net.newcomer()) as broker:
        with pytest.raises(faults.ShieldedForOther):
            await broker.acting_for(net.patron.address).shield("USD", "1")


async def test_a_network_without_a_pool_says_so() -> None:
    with still_node({}) as node:
        async with client.Viewer.connect(node.url) as viewer:
            with pytest.raises(faults.NoPool):
                await viewer.notes.wallet(client.Wallet.create()).balances()


async def test_others_check_a_payment_and_an_origin(net, viewer, payee) -> None:
    purse, to = viewer.notes.wallet(net.owner(10)), b"r" * 20
    paid = (await purse.pay("USD", "1", payee.address, memo="rent")).movement.entry
    shown = await viewer.notes.check_payment(await payee.show(paid))
    assert (shown.units, shown.payee, shown.memo) == (USD, payee.address, "rent")
    listed = AssociationSet([net.patron.address, b"a" * 20])
    proof = await purse.show_origin((await purse.withdraw("USD", "2", to)).movement.entry, listed)
    origin = await viewer.notes.check_origin(proof, listed)
    assert (origin.units, origin.account) == (2 * USD, to)
    with pytest.raises(FalseDisclosure):
        await viewer.notes.check_origin(proof, AssociationSet([b"a" * 20]))
    with pytest.raises(faults.NoSuchEntry):
        await purse.show(net.entries)


def test_plain_python_pays_too(net) -> None:
    with client.synchronous.Viewer.connect(net.urls) as viewer:
        purse, payee = viewer.notes.wallet(net.owner(10)), viewer.notes.wallet(net.newcomer())
        assert purse.pay("USD", "1", payee.address).fees == FEE
        assert [balance.units for balance in payee.balances()] == [USD]


# ---- the log ----------------------------------------------------------------------------------


def with_more_units(entries):
    return [*entries[:-1], codec.encode(replace(decode_entry(entries[-1]), units=99 * USD))]


@pytest.mark.parametrize(
    "lie", [with_more_units, lambda all_: [*all_[:-2], *all_[:-3:-1]], lambda _: [], lambda _: [7]]
)
async def test_a_node_cannot_change_the_log(net, viewer, lie) -> None:
    wallet = net.owner(1, 2)
    net.nodes[0].pool.page = lambda *asked: replace(
        page := net.pool.page(*asked), entries=lie(page.entries)
    )
    async with client.Viewer.connect(net.urls[0]) as alone:
        with pytest.raises(faults.LogUnproven):
            await alone.notes.wallet(wallet).balances()
    assert await held(viewer.notes.wallet(wallet)) == 3 * USD, "the next node is asked"


async def test_nor_name_other_keys(net) -> None:
    told = net.pool.view()
    other = "0x" + codec.encode(replace(keys.development_keys(), proving=bytes(32))).hex()
    net.nodes[0].pool.view = lambda: replace(told, keys=replace(told.keys, verifying=other))
    async with client.Viewer.connect(net.urls[0]) as alone:
        with pytest.raises(faults.LogUnproven, match="other keys"):
            await alone.notes.wallet(net.newcomer()).balances()


async def test_nothing_is_fetched_twice(net, viewer, monkeypatch) -> None:
    monkeypatch.setattr(log, "PAGE_ENTRIES", 2)
    wallet, firsts = net.owner(1, 2, 3), []
    await viewer.notes.wallet(wallet).balances()
    known = net.entries
    net.give(wallet, 4)
    net.nodes[0].pool.page = lambda first, limit: (
        firsts.append(first) or net.pool.page(first, limit)
    )
    assert [await held(viewer.notes.wallet(wallet)) for _ in range(2)] == [10 * USD] * 2
    assert firsts == [known]


async def test_the_cache_shows_nothing_and_may_be_damaged(net, viewer, payee, tmp_path) -> None:
    wallet = net.owner(5)
    await viewer.notes.wallet(wallet).pay("USD", "1", payee.address, memo="a secret memo")
    files = sorted(path for path in (tmp_path / "cache").rglob("*") if path.is_file())
    assert len(files) == 3
    for path in files:
        content = bytearray(path.read_bytes())
        assert b"a secret memo" not in content
        content[Random(1).randrange(len(content))] ^= 1
        path.write_bytes(content)
        assert await held(viewer.notes.wallet(wallet)) == 4 * USD - FEE


async def test_purses_share_the_cache_at_the_same_time(net, viewer, caplog) -> None:
    wallet = net.owner(5)
    async with trio.open_nursery() as nursery:
        for _ in range(8):
            nursery.start_soon(viewer.notes.wallet(wallet).balances)
    assert "not_cached" not in caplog.text


async def test_a_cache_that_cannot_be_written_costs_only_time(net, viewer, tmp_path) -> None:
    (tmp_path / "cache").write_text("a file")
    assert await held(viewer.notes.wallet(net.owner(5))) == 5 * USD


@pytest.mark.parametrize("swollen", [lambda entries: entries[:1], lambda _: [bytes(2_000)] * 2])
async def test_nor_feed_it_slowly_or_without_end(net, monkeypatch, swollen) -> None:
    monkeypatch.setattr(log, "PAGE_ENTRIES", 2)
    wallet, pages = net.owner(1, 1, 1), []

    def page(*asked):
        pages.append(net.pool.page(*asked))
        return replace(pages[-1], entries=swollen(pages[-1].entries))

    net.nodes[0].pool.page = page
    async with client.Viewer.connect(net.urls[0]) as alone:
        with pytest.raises(faults.LogUnproven):
            await alone.notes.wallet(wallet).balances()
    assert len(pages) == 1


@pytest.mark.parametrize(
    "nonsense",
    [
        lambda told: replace(told, tokens=[]),
        lambda told: replace(told, carrier=replace(told.carrier, account="0xno")),
        lambda told: replace(told, carrier=replace(told.carrier, fees=[-1] * 3)),
        lambda told: replace(told, height=-(2**63)),
    ],
)
async def test_a_node_that_talks_nonsense_is_passed_over(net, viewer, nonsense) -> None:
    net.nodes[0].pool.view = lambda: nonsense(net.pool.view())
    assert (await viewer.notes.wallet(net.owner(10)).withdraw("USD", "1", b"r" * 20)).fees == FEE


async def test_a_nodes_clock_does_not_hide_a_habit(net, viewer, monkeypatch) -> None:
    wallet, told = net.owner(10), net.pool.view()
    monkeypatch.setattr(time, "time_ns", lambda: told.time_ms * 10**6)
    net.nodes[0].pool.view = lambda: replace(told, time_ms=2 * told.time_ms + 86_400_000)
    assessment = await viewer.notes.wallet(wallet).assess("USD", "1", b"r" * 20)
    assert Habit.AT_ONCE in [caution.habit for caution in assessment.warnings]


# ---- carriers ---------------------------------------------------------------------------------


async def test_the_cheapest_carrier_is_used_and_none_that_is_too_dear(net, viewer, payee) -> None:
    purse = viewer.notes.wallet(net.owner(10))
    offers(net, 0, fees=[9 * USD] * 3)
    assert (await purse.pay("USD", "1", payee.address)).fees == FEE
    offers(net, 1, fees=[USD] * 3)
    with pytest.raises(faults.CarrierTooDear, match=r"asks 1 USD for a proof, and 0\.1 USD"):
        await purse.pay("USD", "1", payee.address)
    assert (await purse.pay("USD", "1", payee.address, fee_max="1")).fees == USD


async def test_the_fee_that_is_accepted_does_not_tell_the_amount(net, viewer, payee) -> None:
    offers(net, 0, fees=[USD] * 3)
    offers(net, 1, fees=[USD] * 3)
    with pytest.raises(faults.CarrierTooDear):
        await viewer.notes.wallet(net.owner(2_000)).pay("USD", "1000", payee.address)


async def test_a_node_cannot_have_notes_made_public_as_a_fee(net, viewer, payee) -> None:
    wallet = net.trader()
    net.give(wallet, 10)
    net.nodes[0].pool.view = lambda: replace(
        told := net.pool.view(), tokens=[replace(one, fee=8 * USD) for one in told.tokens]
    )
    with pytest.raises(faults.CarrierTooDear):
        await viewer.notes.wallet(wallet).through_account().pay("USD", "1", payee.address)


async def test_the_node_that_is_read_cannot_mark_what_another_carries(net, viewer, payee) -> None:
    carried = []

    async def carry(spend):
        carried.append(spend.last_valid)
        return await net.pool.carry(spend)

    wallet = net.owner(10)
    net.nodes[0].pool.view = lambda: replace(net.pool.view(), height=10**9, carrier=None)
    carries(net, carry)
    height = net.pool.view().height
    await viewer.notes.wallet(wallet).pay("USD", "1", payee.address)
    assert carried == [height + LIFETIME_BLOCKS]


async def test_a_carrier_that_never_finishes_its_answer_is_left(monkeypatch) -> None:
    async def drip(*_):
        await trio.sleep(5)

    monkeypatch.setattr(relayers, "EXECUTED_DEADLINE_S", 0.01)
    monkeypatch.setattr(Nodes, "_attempt", drip)
    with pytest.raises(client.Unanswered):
        await NodeRelayer(NOBODY, bytes(20), FEE).last_valid()


async def test_a_memo_from_a_terminal_without_unicode_is_paid_once(net, viewer, payee) -> None:
    sent = await viewer.notes.wallet(net.owner(10)).pay("USD", "1", payee.address, memo="caf\udce9")
    assert (sent.movement.memo, await held(payee)) == ("caf?", USD)


@pytest.mark.exhaustive
@pytest.mark.parametrize("refusal", [NotCarrying("it is tired"), SpendEndsTooSoon(1, 2)])
async def test_another_carrier_is_found(net, viewer, payee, refusal) -> None:
    async def refuse(_spend):
        raise refusal

    carries(net, refuse, [0])
    await viewer.notes.wallet(net.owner(10)).pay("USD", "1", payee.address)
    assert await held(payee) == USD


# ---- never twice ------------------------------------------------------------------------------


async def killed_after_sending(purse, monkeypatch, *payment, carry=NodeRelayer.carry) -> None:
    with trio.CancelScope() as program, monkeypatch.context() as patched:

        async def last_act(carrier, spend):
            await carry(carrier, spend)
            program.cancel()

        patched.setattr(NodeRelayer, "carry", last_act)
        await purse.pay(*payment)
    assert program.cancelled_caught


@pytest.mark.parametrize("amount", ["1", "all"])
async def test_a_killed_program_finds_its_payment(
    viewer, payee, saved, monkeypatch, amount
) -> None:
    payment = "USD", amount, payee.address
    await killed_after_sending(viewer.notes.wallet(saved()), monkeypatch, *payment)
    found = await viewer.notes.wallet(saved()).pay(*payment)
    assert (found.fees, found.begun_ms is None) == (0, False)
    assert await held(payee) == found.movement.units


async def test_after_that_the_same_is_a_new_payment(viewer, payee, saved, monkeypatch) -> None:
    payment = "USD", "1", payee.address
    await killed_after_sending(viewer.notes.wallet(saved()), monkeypatch, *payment)
    for _ in range(2):
        await viewer.notes.wallet(saved()).pay(*payment)
    assert await held(payee) == 2 * USD


@pytest.mark.exhaustive
@pytest.mark.parametrize("fee", [FEE, 5 * FEE])
async def test_a_carrier_that_refused_cannot_pay_later(net, viewer, payee, saved, fee) -> None:
    """Neither if the wallet has got a better note since, nor if the fee has outgrown the first."""
    kept, payment = [], ("USD", "9.98", payee.address)

    async def keep(spend):
        kept.append(spend)
        raise SpendEndsTooSoon(1, 2)

    carries(net, keep)
    with pytest.raises(client.RefusedByNode):
        await viewer.notes.wallet(saved()).pay(*payment)
    net.be_honest()
    net.give(saved(), 10, 11)
    offers(net, 0, fees=[fee] * 3)
    offers(net, 1, fees=[fee] * 3)
    assert (await viewer.notes.wallet(saved()).pay(*payment)).begun_ms is None
    with pytest.raises(client.RefusedByNode, match=r"spent|used"):
        await NodeRelayer(net.urls[0], net.carrier, FEE).carry(kept[0])
    assert await held(payee) == 9.98 * USD


async def test_a_payment_whose_notes_went_elsewhere_is_made_of_others(
    viewer, payee, saved, monkeypatch
) -> None:
    async def lose(_carrier, _spend):
        pass

    payment = "USD", "1", payee.address
    await killed_after_sending(viewer.notes.wallet(saved()), monkeypatch, *payment, carry=lose)
    await viewer.notes.wallet(saved()).pay(*payment, memo="another one, from the same note")
    assert (await viewer.notes.wallet(saved()).pay(*payment)).begun_ms is None
    assert await held(payee) == 2 * USD


async def test_a_carriers_word_is_not_believed(viewer, payee, saved, monkeypatch, tmp_path) -> None:
    async def pretend(_carrier, _spend):
        pass

    monkeypatch.setattr(NodeRelayer, "carry", pretend)
    monkeypatch.setattr(spending, "SHOWN_DEADLINE_S", 0.01)
    with pytest.raises(faults.Unsettled, match="retry with the same arguments"):
        await viewer.notes.wallet(saved()).pay("USD", "1", payee.address, memo="a secret memo")
    [note] = (tmp_path / "wallet.json.under-way").iterdir()
    assert "secret" not in note.read_text()


async def test_nor_is_its_silence(viewer, payee, saved, monkeypatch) -> None:
    carry = NodeRelayer.carry

    async def fall_silent(carrier, spend):
        await carry(carrier, spend)
        raise client.NodeUnreachable(NOBODY, "it has gone")

    monkeypatch.setattr(NodeRelayer, "carry", fall_silent)
    assert (await viewer.notes.wallet(saved()).pay("USD", "1", payee.address)).begun_ms is None
    assert await held(payee) == USD


@pytest.mark.long
async def test_old_pages_are_read_only_on_demand_and_repaired(net, viewer, monkeypatch, tmp_path):
    monkeypatch.setattr(log, "PAGE_ENTRIES", 2)
    wallet = net.owner(*[1] * 7)
    await viewer.notes.wallet(wallet).balances()
    entries, [oldest] = await viewer.notes.log(), tmp_path.rglob("log-000000")
    intact = oldest.read_bytes()
    oldest.write_bytes(b"damaged")
    assert (await held(viewer.notes.wallet(wallet)), oldest.read_bytes()) == (7 * USD, b"damaged")
    assert (await viewer.notes.log(), oldest.read_bytes()) == (entries, intact)
    oldest.write_bytes(b"damaged")
    with pytest.raises(faults.CacheDamaged):
        await viewer.notes.wallet(wallet).show(0)
    assert (await held(viewer.notes.wallet(wallet)), oldest.read_bytes()) == (7 * USD, intact)


async def test_a_damaged_cache_makes_nobody_pay_twice(viewer, payee, saved, monkeypatch) -> None:
    def damaged(_log, _number):
        raise faults.CacheDamaged("damaged")

    with monkeypatch.context() as patched:
        patched.setattr(log.ProvenLog, "entry", damaged)
        for _ in range(2):
            with pytest.raises(faults.CacheDamaged):
                await viewer.notes.wallet(saved()).pay("USD", "1", payee.address)
    await viewer.notes.wallet(saved()).pay("USD", "1", payee.address)
    assert await held(payee) == USD


@pytest.mark.long
async def test_an_unusable_record_stops_a_payment(viewer, payee, saved, monkeypatch, tmp_path):
    payment, folder = ("USD", "1", payee.address), tmp_path / "wallet.json.under-way"
    with full_disk(folder), pytest.raises(RecordUnusable):
        await viewer.notes.wallet(saved()).pay(*payment)
    await killed_after_sending(viewer.notes.wallet(saved()), monkeypatch, *payment)
    with damaged(folder), pytest.raises(RecordUnusable):
        await viewer.notes.wallet(saved()).pay(*payment)
    await viewer.notes.wallet(saved()).pay(*payment)
    assert await held(payee) == USD
