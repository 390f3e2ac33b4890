"""An operator moderates its node, by the command line."""

import json
from contextlib import ExitStack, closing
from types import SimpleNamespace

import httpx
import pytest
from msgspec.structs import replace

from outcry.client import RefusedByNode
from outcry.client.synchronous import Trader
from outcry.exchange.types.scopes import Scope
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.client.drafts import DraftVariant, ListingDraft
from outcry.features.marketplace.types.actions import SetProfile
from outcry.features.moderation.service import routes, screening
from outcry.node.faults import Denied
from outcry.node.files import deny_list
from outcry.node.files.blocks import reader_of
from outcry.primitives.ipfs.cid import RAW, cid_of, from_text, to_text
from outcry.storage import Index, SnapshotFolder
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.tokens.journey import operators
from tests.waiting import wait_until


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    folder = tmp_path_factory.mktemp("node")
    with pytest.MonkeyPatch.context() as patch, ExitStack() as stack:
        patch.setattr(deny_list, "RELOAD_S", 0.02)
        patch.setattr(screening, "LOOK_S", 0.02)
        node = stack.enter_context(local_node(folder))
        wallets = [node.wallet(XOM=10_000), node.wallet(XOM=10_000), *operators(folder)]
        traders = [stack.enter_context(Trader.connect(node.url, one)) for one in wallets]
        for trader in traders:
            trader.confirm(trader.authorize(Scope.TRANSFER | Scope.CHAT))
        wallets[-1].save(folder / "operator.json", "secret", light=True)
        http = stack.enter_context(httpx.Client(base_url=node.url, trust_env=False))
        yield SimpleNamespace(node=node, traders=traders, folder=folder, get=http.get)


@pytest.fixture
def run(shop, outcry, monkeypatch):  # noqa: F811
    monkeypatch.setenv("OUTCRY_NODE", shop.node.url)
    monkeypatch.setenv("OUTCRY_WALLET", str(shop.folder / "operator.json"))

    def run(*words):
        config = ["--config", shop.node.log.with_name("config.toml")] * ("deny" in words)
        done = outcry(*map(str, [*words, *config]))
        assert done.code == 0, done.err
        return json.loads(done.out) if "--json" in words else done.out

    return run


def draft(title, **more):
    return ListingDraft(title, "USD", [DraftVariant("", 5)], **more)


def publish(shop, seller, title, **more):
    """The number and the bundle of a new listing."""
    number = seller.marketplace.publish(draft(title, **more))
    return number, shop.get(f"/v1/shop/listings/{number}").json()["bundle"]


def wait_denied(shop, cid):
    wait_until(lambda: shop.get(f"/v1/files/{cid}").status_code == 451)


@pytest.mark.long
def test_a_denied_word_denies_the_bundle_until_it_is_allowed(shop, run):
    seller = shop.traders[0]
    number, bundle = publish(shop, seller, "Ivory comb")
    assert run("shop", "deny", "--word", "IVORY", "--json")["added"] == ["/outcry/word/ivory"]
    wait_denied(shop, bundle)
    assert seller.marketplace.search("comb").listings == []
    later = seller.marketplace.upload(seller.marketplace.plan(draft("More ivory")))
    seller.confirm(seller.batch([later]))
    wait_denied(shop, to_text(later.terms.bundle.cid))
    run("shop", "deny", "--word", "ivory", "--allow")
    wait_until(lambda: shop.get(f"/v1/shop/listings/{number}").is_success)


@pytest.mark.long
def test_a_discussion_hides_denied_words_and_goes_with_its_listing(shop, run):
    seller = shop.traders[0]
    number, bundle = publish(shop, seller, "Bowl")
    room = f"listing-{number}"
    seller.say(room, "ask me")
    seller.say(room, "I have tortoiseshell, too")
    run("shop", "deny", "--word", "tortoiseshell")
    wait_until(lambda: [one.text for one in seller.history(room, limit=1)] == ["ask me"])
    with seller.listen(room) as messages:
        seller.say(room, "more tortoiseshell")
        seller.say(room, "or wood")
        assert next(one.text for one in messages if one.text != "ask me") == "or wood"
    run("shop", "deny", "--cid", bundle)
    wait_until(lambda: not seller.history(room))


@pytest.mark.long
def test_a_denied_file_is_deleted_refused_and_denies_the_bundle_that_has_it(shop, run, tmp_path):
    seller, path = shop.traders[0], tmp_path / "manual.txt"
    path.write_text("copied")
    _, bundle = publish(shop, seller, "Manual", attachments=[path])
    cid = seller.put_file(path).cid
    run("shop", "deny", "--cid", cid)
    wait_denied(shop, bundle)
    wait_until(lambda: cid not in [one.cid for one in seller.files().files])
    with pytest.raises(RefusedByNode) as refused:
        seller.put_file(path)
    assert refused.value.code == Denied.code


@pytest.mark.long
def test_a_denied_seller_takes_no_file_of_others_along(shop, run, tmp_path):
    (honest, denied, _), path = shop.traders, tmp_path / "notes"
    path.write_text("{  }\n")
    notes = FileToLease(from_text(honest.put_file(path).cid), 5, bytes(32))
    lamp = honest.marketplace.upload(honest.marketplace.plan(draft("Lamp")))
    denied.confirm(denied.batch([lamp, replace(lamp, terms=replace(lamp.terms, bundle=notes))]))
    denied.confirm(denied.batch([lamp] * 20 + [SetProfile(notes)]))
    honest.confirm(honest.batch([lamp]))
    _, own = publish(shop, denied, "Chair")
    run("shop", "deny", "--seller", "0x" + denied.address.hex())
    wait_denied(shop, own)
    for file in (notes, lamp.terms.bundle):
        assert shop.get(f"/v1/files/{to_text(file.cid)}").is_success
    with pytest.raises(RefusedByNode, match="denied this account"):
        denied.put_file(path)


@pytest.mark.long
def test_an_operator_works_off_the_queue(shop, run, monkeypatch):
    monkeypatch.setattr(routes, "QUEUE_PAGE_ITEMS_MAX", 1)
    seller, reporter, operator = shop.traders
    first, second = (publish(shop, seller, title)[0] for title in ("Vase", "Watch"))
    for number in (first, second):
        reporter.confirm(reporter.moderation.report(number, "fraud", "[red]fake\n[/x]"))
    run("shop", "report", second, "Counterfeit")
    assert "[red]fake [/x]" in run("shop", "reports")
    assert [one.listing for one in seller.moderation.reports()] == [second, first]
    run("shop", "dismiss", first)
    run("shop", "delist", second, "--yes")
    assert "no report" in run("shop", "reports", "--operator", "0x" + operator.address.hex())
    assert [one["listing"] for one in run("shop", "reports", "--json")["listings"]] == [first]


@pytest.mark.long
def test_a_resolution_replaces_the_default_terms(run, tmp_path):
    assert "You must not list" in run("shop", "terms")
    text = "Kein Elfenbein für niemanden.\n" * 387
    (tmp_path / "terms.txt").write_text(text, "utf-16", newline="\r\n")
    run("vote", "terms", "terms.txt")
    assert run("shop", "terms", "--json") == {"text": text.strip(), "revision": 1}
    assert "no other terms" in run("shop", "terms", "--proposed")


def test_a_held_lease_names_the_end_of_the_present_epoch(shop):
    _, bundle = publish(shop, shop.traders[0], "Table")
    (lease,) = shop.get(f"/v1/leases/{bundle}").json()["leases"]
    assert lease["is_held"]
    assert 0 < lease["until_ms"] - shop.node.time_ms <= shop.node.genesis.epoch_ms


async def test_bitswap_lacks_a_denied_block(tmp_path):
    cid, denied = cid_of(b"ivory", RAW), deny_list.DenyList()
    with closing(Index.open(tmp_path / "index.db", bytes(32))) as index:
        index.blocks.put(cid, b"ivory")
        read = reader_of(index.blocks, SnapshotFolder(tmp_path / "none"), denied)
        assert await read(cid) == b"ivory"
        denied.bundles = {cid}
        assert await read(cid) is None
