"""Bundles, their seals, and pictures."""

import json
import struct
import zlib
from io import BytesIO

import pytest
from msgspec.structs import replace
from PIL import ExifTags, Image, ImageFile

from outcry.features.marketplace.lib import bundles, sealing
from outcry.features.marketplace.lib.faults import BundleUnreadable, DraftInvalid, PictureInvalid
from outcry.features.marketplace.lib.pictures import clean_picture
from outcry.features.marketplace.types.documents import (
    ListingDocument,
    ProfileDocument,
    ReviewDocument,
    ShippingOption,
)
from tests.features.marketplace.shoppers import photo

KEY, SECRET = "0x" + "11" * 32, bytes(range(32))


def test_an_edit_keeps_unknown_fields_also_inside_lists():
    post = {"name": "Post", "days": 2}
    written = {"version": 9, "title": "Old", "seller_key": KEY, "shipping": [post], "ean": 10**30}
    line = json.dumps(written).encode() + b"\n"
    old = bundles.read_document(line, ListingDocument)
    new = replace(old, title="New", shipping=[ShippingOption("Air"), *old.shipping])
    changed = {"title": "New", "shipping": [{"name": "Air", "countries": []}, post]}
    assert json.loads(bundles.document_line(new, line)) == written | changed


@pytest.mark.parametrize("title", ["", "x" * 256, "\udcff"], ids=["empty", "long", "no text"])
def test_a_document_that_no_reader_takes_is_not_written(title):
    with pytest.raises(DraftInvalid):
        bundles.document_line(ListingDocument(title, KEY))


@pytest.mark.parametrize(
    "data",
    [
        b"{}",
        b'{"about":"\xff"}\n',
        b'{"x":' + b"[" * 30_000 + b"\n",
        b" " * 65_536 + b"{}\n",
        b'{"picture":{"name":"","size":9,"cid":""}}\nshort',
    ],
    ids=["no line", "no text", "deep", "long", "cut"],
)
def test_a_damaged_bundle_is_refused(data):
    with pytest.raises(BundleUnreadable):
        bundles.read_bundle(data, ProfileDocument)


def test_a_sealed_bundle_opens_only_unchanged_and_with_its_key():
    line = bundles.document_line(ReviewDocument("splendid"))
    sealed = b"".join(sealing.seal_bundle([line], sealing.public_key(SECRET)))
    assert b"splendid" not in sealed
    assert sealing.open_document(sealed, SECRET, ReviewDocument).text == "splendid"
    for data, key in (sealed, SECRET[::-1]), (sealed[:-1], SECRET), (sealed[:9], SECRET):
        with pytest.raises(BundleUnreadable):
            sealing.open_document(data, key, ReviewDocument)


def test_nothing_is_sealed_to_a_key_that_nobody_can_hold():
    with pytest.raises(BundleUnreadable):
        sealing.seal_bundle([b""], bytes(32))


@pytest.mark.parametrize("kind", ["JPEG", "PNG", "WEBP"])
def test_a_picture_is_upright_reduced_and_without_metadata(kind):
    exif = Image.Exif()
    exif[ExifTags.Base.Orientation], exif[ExifTags.Base.Model] = 6, "secret"
    exif[ExifTags.IFD.GPSInfo] = {ExifTags.GPS.GPSMapDatum: "secret"}
    hidden = dict.fromkeys(["comment", "xmp", "icc_profile"], b"secret")
    cleaned = clean_picture(photo((80, 40), kind, exif=exif, **hidden) + b"secret", 20)
    found = Image.open(BytesIO(cleaned))
    assert (found.size, [marker for marker, _ in found.applist]) == ((10, 20), ["APP0"])
    assert b"secret" not in cleaned


@pytest.mark.parametrize("side", [10_000, 60_000])
def test_a_hundred_million_pixels_are_refused_before_decoding(side, monkeypatch):
    small = photo(kind="PNG")
    header = b"IHDR" + struct.pack(">II", side, side) + small[24:29]
    huge = small[:12] + header + struct.pack(">I", zlib.crc32(header)) + small[33:]
    monkeypatch.setattr(ImageFile.ImageFile, "load", lambda _: pytest.fail("decoded"))
    with pytest.raises(PictureInvalid, match="pixels"):
        clean_picture(huge)


def test_a_drawing_with_a_script_is_no_picture():
    with pytest.raises(PictureInvalid):
        clean_picture(b"<svg><script>alert(1)</script></svg>")


def test_a_scan_with_16_bits_keeps_its_grey():
    Image.new("I;16", (8, 8), 0x8000).save(file := BytesIO(), "PNG")
    assert Image.open(BytesIO(clean_picture(file.getvalue()))).getpixel((0, 0)) == (128,) * 3
