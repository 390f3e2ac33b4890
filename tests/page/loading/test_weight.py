"""The trading view does not grow with the areas that are loaded on demand."""

from tests.page.loading.weight import first_files, weight

PLAIN_BYTES_MAX = 734_958
GZIPPED_BYTES_MAX = 262_387


def test_the_trading_view_keeps_to_its_size():
    plain, gzipped = weight()
    assert plain <= PLAIN_BYTES_MAX
    assert gzipped <= GZIPPED_BYTES_MAX


def test_the_trading_view_has_no_texts_styles_or_queries_of_other_areas():
    loaded = b"".join(first_files())
    assert b"/v1/perpetuals" in loaded
    foreign = b'"private.members"', b".loans-key", b".call-tile", b"/v1/calls", b"/v1/shop/listings"
    assert [part for part in foreign if part in loaded] == []
