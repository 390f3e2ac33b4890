"""Pictures in the terminal."""

import pytest
import trio
from PIL import Image

from outcry.cli.chat.terminal import pictures
from outcry.cli.chat.terminal.conversation import plain
from outcry.cli.chat.terminal.pictures import PictureRefused, sketch, sketched

RED, BLUE = (255, 0, 0), (0, 0, 255)


@pytest.fixture
def save(tmp_path):
    def save(name="picture.png", size=(2, 2), **options):
        path = tmp_path / name
        picture = Image.new("RGB", size, RED)
        picture.paste(BLUE, (0, size[1] // 2, *size))
        picture.save(path, **options)
        return path

    return save


def test_two_pixels_stand_in_one_character(save):
    assert sketch(save()) == [("fg:#ff0000 bg:#0000ff", "▀")] * 2 + [("", "")]


@pytest.mark.parametrize("name", ["a.png", "a.jpg", "a.gif", "a.webp"])
def test_a_large_picture_is_made_smaller(save, name):
    lines = plain(sketch(save(name, (600, 400)), columns=30)).split("\n")
    assert [len(line) for line in lines] == [30] * 10


def test_a_picture_lies_as_it_was_taken(save):
    turned = Image.Exif()
    turned[0x0112] = 6  # a quarter to the right
    path = save("turned.jpg", (40, 20), exif=turned, quality=95)
    lines = plain(sketch(path)).split("\n")
    assert (len(lines), len(lines[0])) == (20, 20)


def test_what_is_no_picture_is_refused(save, monkeypatch, tmp_path):
    whole = save(size=(100, 100)).read_bytes()
    for wrong in (b"", b"text", whole[:60], b"P6 1 1 255 abc"):
        path = tmp_path / "wrong"
        path.write_bytes(wrong)
        with pytest.raises(PictureRefused, match="PNG"):
            sketch(path)
    monkeypatch.setattr(pictures, "PIXELS_MAX", 9_999)
    with pytest.raises(PictureRefused, match="100 x 100"):
        sketch(tmp_path / "picture.png")


async def test_a_long_file_is_not_fetched(save):
    class Node:
        async def get_file(self, _cid, path, *, key, progress):
            assert key == b"key"
            progress(1, self.total)
            path.write_bytes(save().read_bytes())

    node = Node()
    node.total = pictures.PICTURE_BYTES_MAX
    assert plain(await sketched(node, "cid", b"key")) == "▀▀"
    node.total += 1
    with pytest.raises(PictureRefused, match="10 MB"):
        await sketched(node, "cid", b"key")


async def test_who_brings_a_file_a_byte_at_a_time_is_not_waited_for(monkeypatch):
    monkeypatch.setattr(pictures, "FETCH_S_MAX", 0.1)

    class Node:
        async def get_file(self, *_asked, **_how):
            await trio.sleep_forever()

    with pytest.raises(PictureRefused, match="within"):
        await sketched(Node(), "cid")
