"""A header tells a still picture of a moderate size from everything else."""

import pytest
from PIL import Image

from outcry.features.marketplace.service.picture_headers import SIDE_PIXELS_MAX, picture_type
from tests.features.marketplace.catalog.stall import picture


@pytest.mark.parametrize(
    ("form", "options"),
    [
        ("JPEG", {}),
        ("JPEG", {"progressive": True, "comment": picture("JPEG")}),
        ("PNG", {"mode": "P"}),
        ("WEBP", {}),
        ("WEBP", {"lossless": True}),
        ("WEBP", {"mode": "RGBA"}),
    ],
)
def test_the_bound_is_exact_each_way(form, options):
    for side, media in (SIDE_PIXELS_MAX, f"image/{form.lower()}"), (SIDE_PIXELS_MAX + 1, None):
        for size in (side, 1), (1, side):
            assert picture_type(data := picture(form, size, **options)) == media
    assert {picture_type(data[:end]) for end in range(200)} == {None}


@pytest.mark.parametrize("form", ["PNG", "WEBP", "GIF"])
def test_an_animation_is_no_picture(form):
    frames = [Image.new("RGB", (3, 2), "red")]
    assert picture_type(picture(form, save_all=True, append_images=frames)) is None
