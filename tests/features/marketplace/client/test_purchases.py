"""Selling and buying with the SDK, on a node in this process."""

import random

import pytest
from msgspec import structs

from outcry.client import Wallet
from outcry.client.envelopes.submission import Submitter
from outcry.client.faults import NodeMisbehaved, OutcomeUnknown
from outcry.client.synchronous import Trader
from outcry.features.marketplace.client import DraftVariant, MarketplaceViewer, sending, steps
from outcry.features.marketplace.client.buying import BuyingMethods
from outcry.features.marketplace.client.faults import NotShownYet, NotTheOwner, PurchaseRepeated
from outcry.features.marketplace.lib.faults import DraftInvalid
from outcry.features.marketplace.types.errors import OutOfStock, PurchaseRefused, StepRefused
from tests.features.amm.traders import USD, free
from tests.features.marketplace.shoppers import ADDRESS, DAY_S, buy, sell, take
from tests.waiting import wait_until


def test_files_are_sold_delivered_and_reviewed(seller, buyer, tmp_path, outcry_node):
    book, content = tmp_path / "book.pdf", random.Random(1).randbytes(1_200_000)
    book.write_bytes(content)
    number = buy(buyer, sell(seller, kind="digital", shipping=[]))
    take(seller, "ship", number, "Enjoy", [book])
    saved = buyer.marketplace.download(number, tmp_path)
    assert (saved.message, saved.files) == ("Enjoy", [tmp_path / "book-2.pdf"])
    assert saved.files[0].read_bytes() == content
    take(buyer, "confirm", number)
    assert (free(buyer)["USD"], free(seller)["USD"]) == (80 * USD, 119_600_000)
    take(buyer, "review", number, 4, "A good read")
    with pytest.raises(StepRefused):
        buyer.marketplace.open_review(number)
    take(seller, "review", number, 5)

    def published():
        outcry_node.advance(1)
        return [one for one in buyer.marketplace.reviews(seller.address).reviews if one.text]

    assert [(one.stars, one.text) for one in wait_until(published)] == [(4, "A good read")]


@pytest.mark.long
def test_a_seller_who_was_offline_for_days_sees_order_and_address_on_a_new_device(
    seller, buyer, outcry_node
):
    number = buy(buyer, sell(seller))
    outcry_node.advance(2 * DAY_S, step=DAY_S // 2)
    with (
        Trader.connect(outcry_node.url, seller.wallet.with_new_trading_key()) as device,
        device.marketplace.watch() as notices,
    ):
        waiting = next(notices)
        assert (waiting.number, waiting.seller.has_turn) == (number, True)
        assert device.marketplace.order_note(number).address == ADDRESS
        take(buyer, "cancel", number)
        assert next(notices).state == "refunded"


@pytest.mark.long
def test_a_repeated_purchase_pays_again_only_if_asked_to(seller, buyer, monkeypatch):
    listing = sell(seller)
    with monkeypatch.context() as patch:
        patch.setattr(sending, "SHOWN_DEADLINE_S", 0)
        with pytest.raises(NotShownYet):
            buy(buyer, listing)

    async def hidden(*_):
        return []

    with monkeypatch.context() as patch:
        patch.setattr(BuyingMethods, "_bought", hidden)
        patch.setattr(sending, "SHOWN_DEADLINE_S", 0)
        with pytest.raises(PurchaseRepeated, match="was executed"):
            buy(buyer, listing)
    with pytest.raises(PurchaseRepeated, match="purchase 1"):
        buy(buyer, listing)
    assert buy(buyer, listing, another=True) == 2
    assert free(buyer)["USD"] == 50 * USD


@pytest.fixture
def interrupt(monkeypatch):
    """Begin a purchase whose envelope gets no answer, and return that envelope."""

    def interrupt(buyer, listing):
        held = []

        async def hold(_submitter, wire, *_):
            held.append(wire)
            raise OutcomeUnknown(bytes(32), "no answer")

        with monkeypatch.context() as patch:
            patch.setattr(Submitter, "deliver", hold)
            with pytest.raises(OutcomeUnknown):
                buy(buyer, listing)
        return held[0]

    return interrupt


@pytest.mark.long
def test_another_program_does_not_repeat_an_interrupted_payment(
    seller, buyer, interrupt, outcry_node, tmp_path
):
    buyer.wallet.save(tmp_path / "wallet", "secret", light=True)
    wire = interrupt(buyer, listing := sell(seller))
    with Trader.connect(outcry_node.url, Wallet.load(tmp_path / "wallet", "secret")) as again:
        buyer.confirm(*buyer.send_many([wire]))
        take(seller, "ship", 1)
        take(buyer, "confirm", 1)
        with pytest.raises(PurchaseRepeated, match="was executed"):
            buy(again, listing)
    assert free(buyer)["USD"] == 75 * USD


@pytest.mark.long
def test_a_repetition_takes_the_nonce_of_a_payment_that_a_node_holds_back(seller, buyer, interrupt):
    wire = interrupt(buyer, listing := sell(seller))
    assert buy(buyer, listing) == 1
    assert [one.code for one in buyer.send_many([wire])] == ["E104"]


@pytest.mark.long
def test_mistakes_are_named_before_anything_is_sent(seller, buyer):
    listing = sell(seller, variants=[DraftVariant("2", 9), DraftVariant("Red", 20)])
    shop, sent = buyer.marketplace, buyer.statistics().envelopes_sent
    assert [shop.quote(listing, variant=name).variant for name in ("2", "red", "1")] == [0, 1, 0]
    for fault, words, call in [
        (PurchaseRefused, "Red", lambda: shop.quote(listing)),
        (PurchaseRefused, "arbiter", lambda: shop.quote(listing, variant="2", arbiter=bytes(20))),
        (OutOfStock, "is 1", lambda: shop.quote(listing, variant="Red", quantity=2)),
        (DraftInvalid, "address", lambda: shop.buy(shop.quote(listing, variant="Red"))),
        (DraftInvalid, "handling_days", lambda: sell(buyer, handling_days=61)),
        (DraftInvalid, "stock", lambda: sell(buyer, variants=[DraftVariant("", 9, -1)])),
        (DraftInvalid, "13 pictures", lambda: sell(buyer, pictures=[b""] * 13)),
        (NotTheOwner, "main account", lambda: sell(buyer.subaccount(1))),
    ]:
        with pytest.raises(fault, match=words):
            call()
    assert buyer.statistics().envelopes_sent == sent


@pytest.mark.long
def test_a_text_that_is_not_the_listings_is_refused(seller, monkeypatch):
    view = seller.marketplace.listing(sell(seller)).view

    async def answer(*_, **__):
        return structs.replace(view, text=view.text.replace("Lamp", "Gold"))

    monkeypatch.setattr(MarketplaceViewer, "_query", answer)
    with pytest.raises(NodeMisbehaved):
        seller.marketplace.listing(view.number)


@pytest.fixture
def talk(tmp_path):
    def talk(trader, *texts):
        with trader.marketplace.room(1, tmp_path / trader.wallet.address) as room:
            for text in texts:
                room.say(text)
            return [message.text for message in room.history()]

    return talk


@pytest.mark.long
@pytest.mark.outcry(realtime=True)
@pytest.mark.usefixtures("_cheap_stamps")
def test_a_room_reaches_the_arbiter_without_its_founder_and_admits_no_strangers_group(
    seller, buyer, connect, talk, tmp_path
):
    arbiter, stranger = connect(), connect()
    take(arbiter, "register_arbiter", 10_000, 2, ["en"])
    buy(buyer, sell(seller, arbiters=[arbiter.address]), arbiter=arbiter.address)
    with stranger.private(tmp_path / "stranger") as private:
        private.invite(private.found("purchase-1"), seller.wallet.address)
        private.say("+purchase-1", "ship it to me")
    talk(buyer, "hello")
    assert talk(seller) == ["hello"]
    take(seller, "ship", 1)
    take(seller, "dispute", 1)
    assert talk(seller, "it was delivered") == ["hello", "it was delivered"]
    assert talk(arbiter) == ["it was delivered"]
    assert talk(buyer) == ["hello", "it was delivered"]


@pytest.mark.long
def test_a_file_that_changes_while_it_is_read_is_not_delivered(
    seller, buyer, monkeypatch, tmp_path
):
    (film := tmp_path / "film").touch()
    readings = iter([b"half", b"half of a film"])
    monkeypatch.setattr(steps, "file_parts", lambda _: [next(readings)])
    with pytest.raises(DraftInvalid, match="changed"):
        seller.marketplace.ship(buy(buyer, sell(seller)), files=[film])
