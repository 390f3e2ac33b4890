"""The trading view does not grow with the areas that are loaded on demand."""

from tests.page.loading.weight import PAGE, first_files, prefetched_files, weight

PLAIN_BYTES_MAX = 734_958
GZIPPED_BYTES_MAX = 262_387
WITH_PREFETCH_BYTES_MAX = 1_782_014


def test_the_trading_view_keeps_to_its_size():
    plain, gzipped = weight(first_files())
    assert plain <= PLAIN_BYTES_MAX
    assert gzipped <= GZIPPED_BYTES_MAX


def test_the_trading_view_has_no_texts_styles_or_queries_of_other_areas():
    loaded = b"".join(first_files())
    assert b"/v1/perpetuals" in loaded
    foreign = b'"private.members"', b".loans-key", b".call-tile", b"/v1/calls", b"/v1/shop/listings"
    assert [part for part in foreign if part in loaded] == []


def test_large_areas_are_prefetched_only_after_their_first_use():
    loaded = b"".join(first_files() + prefetched_files())
    assert len(loaded) <= WITH_PREFETCH_BYTES_MAX
    assert b".loans-key" in loaded
    assert [part for part in (b".call-tile", b".shop-grid") if part in loaded] == []
    index = (PAGE / "index.html").read_text()
    assert [file for file in PAGE.glob("[!.]*-*") if file.name not in index] == []


def test_the_trading_view_fetches_nothing_of_the_private_wallet():
    loaded = b"".join(first_files() + prefetched_files())
    parts = b"outcryspend", b"poseidon_hash", b"circuit_solve", b"crypto_pwhash", b".notes-"
    assert [part for part in parts if part in loaded] == []
