"""`outcry shop`, as the manual has people type it."""

import csv
import json
import shlex
from contextlib import aclosing
from pathlib import Path

import pytest

from outcry.cli.chat.terminal.rooms import device_file
from outcry.features.marketplace.client import DraftShipping, DraftVariant, MarketplaceTrader
from outcry.primitives.text.human_text import harmless
from tests.features.amm.traders import provide
from tests.features.marketplace.shoppers import buy, photo, sell, take
from tests.waiting import wait_until

HOSTILE = "evil\x1b[2J\x9b\x07\u202e[/bold]\rforged\nforged\u2028forged"


@pytest.fixture
def run(outcry, outcry_node, monkeypatch):
    monkeypatch.setenv("OUTCRY_NODE", outcry_node.url)

    def run(trader, line, code=0, group=("shop",)):
        if not Path(trader.wallet.address).exists():
            trader.wallet.save(trader.wallet.address, "secret", light=True)
        monkeypatch.setenv("OUTCRY_WALLET", trader.wallet.address)
        done = outcry(*group, *shlex.split(line))
        assert done.code == code, done.err + done.out
        return done.out if "--json" in line else done.out + done.err

    return run


@pytest.mark.long
@pytest.mark.outcry(realtime=True)
@pytest.mark.usefixtures("_cheap_stamps")
def test_a_lamp_is_listed_found_bought_shipped_and_paid_for(run, seller, buyer):
    Path("lamp.jpg").write_bytes(photo())
    offer = "sell Lamp --price 20 --token USD --shipping Post=5:de --picture lamp.jpg"
    assert "terms         | " in run(seller, offer, code=2)
    assert "listing 1 is for sale" in run(seller, f"{offer} --yes")
    assert "20 USD" in run(buyer, "search lamp --ships-to DE")
    assert "E823" in run(buyer, "buy 1 --address 'Leeds, UK' --yes", code=1)
    bought = run(buyer, "buy 1 --address Bonn --country de --yes")
    assert bought.index("25 USD") < bought.index("purchase 1 is paid")
    status = run(seller, "status 1")
    assert all(part in status for part in ("| Germany", "buyer is refunded", "outcry shop ship 1"))
    assert "Bonn" in run(seller, "talk 1")
    run(seller, "ship 1 --tracking 'DHL 7'")
    assert "| DHL 7" in run(buyer, "status 1")
    assert "to the seller 24.5 USD" in run(buyer, "confirm 1")


@pytest.mark.long
def test_a_repeated_command_neither_lists_nor_buys_again(run, seller, buyer):
    offer = "sell Chair --price 9 --token USD --yes"
    run(seller, offer)
    assert "as listing 1" in run(seller, offer, code=1)
    assert "listing 2 is for sale" in run(seller, f"{offer} --another")
    buy(buyer, 1)
    assert "E376" in run(buyer, "buy 1 --yes", code=1)
    assert "E364" in run(buyer, "buy 1 --yes --another", code=1)


@pytest.mark.long
def test_mistakes_are_named_before_any_question(run, seller, buyer):
    for options, reason in (
        ("--price 1 --days 100", "100 days"),
        ("--price 0.01", "0.5 USD"),
        ("--variant A=1 --variant A=2", "two variants"),
        ("--price 1 --shipping Post=5:UK", "GB"),
    ):
        assert reason in run(seller, f"sell X --token USD --dry-run {options}", code=1)
    assert "--address" in run(buyer, f"buy {sell(seller)}", code=2)
    assert "GB" in run(buyer, "search --ships-to Germany", code=2)


@pytest.mark.long
def test_an_edit_changes_only_what_it_names(run, seller):
    sell(seller, variants=[DraftVariant("Red", 9, 4)], pictures=[photo()], tags=["brass"])
    run(seller, "edit 1 --variant Red=8 --variant Blue=7:2 --clear shipping --require age=18")
    run(seller, "edit 1 --premium --days 365")
    shown = json.loads(run(seller, "show 1 --save lamp --json"))
    assert [tuple(one.values()) for one in shown["variants"]] == [("Red", "8", 4), ("Blue", "7", 2)]
    assert (shown["shipping"], shown["document"]["tags"]) == ([], ["brass"])
    assert shown["view"]["requirement"]["age"] == 18
    assert Path("lamp/picture-1.jpg").is_file()
    run(seller, "close 1")
    assert json.loads(run(seller, "listings --json")) == {"listings": []}


@pytest.mark.long
def test_a_purchase_in_another_token_stands_although_its_room_fails(run, seller, buyer, connect):
    provide(connect())
    line = f"buy {sell(seller)} --address Leeds --pay-with XOM --yes"
    assert "XOM > USD" in run(buyer, f"{line} --dry-run")
    assert "E363" in run(buyer, f"{line} --max-total 25", code=1)
    device_file(buyer, Path(buyer.wallet.address)).write_text("damaged")
    assert "room is not open" in run(buyer, line)
    assert "E376" in run(buyer, line, code=1)


@pytest.mark.long
def test_a_dispute_shows_in_balances_and_in_the_tax_export(run, seller, buyer, connect):
    def exported(trader):
        rows = csv.DictReader(run(trader, "export", group=()).splitlines())
        return [
            (row["type"], row["received"], row["sent"], row["fee"])
            for row in rows
            if (row["type"] or "").startswith(("shop", "appeal", "arbiter"))
        ]

    arbiter = connect()
    run(arbiter, "arbiter register 10000 --fee 4 --language en")
    assert "4%" in run(buyer, "arbiters")
    buy(buyer, sell(seller, arbiters=[arbiter.address]), arbiter=arbiter.address)
    assert "25 USD are in escrow" in run(buyer, "wallet balance", group=())
    take(seller, "ship", 1)
    assert "another one is drawn" in run(buyer, "dispute 1")
    for party in arbiter, buyer:
        run(party, "accept purchase:1 --yes", group=("terms",))
    assert "a deposit of 1.25 USD" in run(arbiter, "rule 1 12.5")
    assert "confirm 1 # gives up" in run(buyer, "status 1")
    assert "drawing" in run(seller, "appeal 1")
    assert "would end it with a refund of 12.5 USD" in run(buyer, "split 1 12.5")
    take(seller, "split", 1, "12.5")
    assert exported(buyer) == [("shop refund", "12", "", ""), ("shop purchase", "", "25", "")]
    assert sorted(exported(seller)) == [
        ("appeal deposit", "", "1.25", ""),
        ("appeal deposit returned", "1.25", "", ""),
        ("shop sale", "12", "", "0.24"),
    ]
    assert exported(arbiter) == [("arbiter fee", "1", "", "")]


@pytest.mark.long
def test_a_strangers_words_neither_steer_the_terminal_nor_forge_a_line(
    run, seller, buyer, outcry_node
):
    def check(trader, *lines):
        for line in lines:
            shown = run(trader, line).replace("\u2028", " " if "--json" in line else "\n")
            assert "evil" in shown, line
            assert harmless(shown) == shown, line
            assert not any(one.strip("│ ").startswith("forged") for one in shown.split("\n")), line

    def has_review(field):
        outcry_node.advance(1)
        return any(getattr(one, field) for one in shop.reviews(seller.address).reviews)

    file, shop = Path(HOSTILE.replace("/", "")), buyer.marketplace
    file.write_text("goods")
    texts = dict.fromkeys(["title", "description", "condition", "returns"], HOSTILE)
    choices = {"variants": [DraftVariant(HOSTILE, 9, 2)], "shipping": [DraftShipping(HOSTILE, 0)]}
    sell(seller, **texts, **choices, tags=[HOSTILE], attachments=[file])
    shop.buy(shop.quote(1), address=HOSTILE, message=HOSTILE)
    run(seller, shlex.join(["profile", "--about", HOSTILE, "--location", HOSTILE]))
    check(seller, "search", "show 1", "show 1 --json", "status 1", "purchases", "profile")
    take(seller, "ship", 1, HOSTILE, [file])
    take(buyer, "confirm", 1)
    run(buyer, shlex.join(["review", "1", "1", HOSTILE]))
    take(seller, "review", 1, 1)
    wait_until(lambda: has_review("text"))
    run(seller, shlex.join(["answer", "1", HOSTILE]))
    wait_until(lambda: has_review("answer"))
    check(buyer, "buy 1 --dry-run", "download 1", "download 1 --listing", "status 1")
    check(seller, "reviews")


@pytest.mark.long
def test_anybody_reads_the_discussion_of_a_listing(run, seller, buyer):
    run(buyer, f"discuss {sell(seller)} 'With a bulb?'")
    assert "With a bulb?" in run(seller, "discuss 1")


@pytest.mark.long
def test_watch_says_when_it_is_your_turn(run, seller, buyer, monkeypatch):
    changes = MarketplaceTrader._changes

    async def first_only(shop, updates):
        async with aclosing(changes(shop, updates)) as found:
            yield await anext(found)

    monkeypatch.setattr(MarketplaceTrader, "_changes", first_only)
    buy(buyer, sell(seller))
    assert "your turn     outcry shop accept 1" in run(seller, "watch")
