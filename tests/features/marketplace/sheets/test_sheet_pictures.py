"""Where an import finds pictures. The web is a mock."""

import io

import httpx
import pytest
import trio
from PIL import Image

from outcry.features.marketplace.client.sheets.pictures import PictureFolder
from outcry.features.marketplace.client.sheets.products import Product, Products

URL = "https://shop.example/files/lamp.png?v=1"


async def find(folder, names, answer=None):
    """The files for these names, and the table with its notes."""
    table = Products([Product(2, "lamp", "USD", pictures=dict.fromkeys(names, 2))])
    async with httpx.AsyncClient(transport=httpx.MockTransport(answer)) as web:
        return await PictureFolder(folder, table, answer and web).pictures_of(
            *table.products
        ), table


async def small():
    Image.new("RGB", (4, 4)).save(file := io.BytesIO(), "PNG")
    yield file.getvalue()


async def endless(piece, pause_s):
    while True:
        await trio.sleep(pause_s)
        yield piece


@pytest.mark.parametrize("name", ["lamp.png", "C:\\Photos\\Lamp.png", URL])
async def test_a_picture_is_found_by_its_file_name(tmp_path, name):
    (tmp_path / "LAMP.PNG").touch()
    assert (await find(tmp_path, [name]))[0] == [tmp_path / "LAMP.PNG"]


async def test_no_picture_comes_from_outside_the_folder_or_from_a_guess(tmp_path):
    (folder := tmp_path / "shop").mkdir()
    (private := tmp_path / "private.png").touch()
    (folder / "link.png").symlink_to(private)
    (folder / "1.png").touch()
    names = ["../private.png", str(private), "link.png", "mug/1.png", "cap/1.png", "x" * 5_000]
    found, table = await find(folder, names)
    assert (found, [note.value for note in table.problems]) == ([], names)


async def test_a_picture_is_downloaded_only_on_request_and_once(tmp_path):
    found, table = await find(tmp_path, [URL])
    assert (found, [note.kind for note in table.remarks]) == ([], ["address"])
    [path], _ = await find(tmp_path, [URL], lambda _: httpx.Response(200, content=small()))
    assert (await find(tmp_path, [URL]))[0] == [path]


@pytest.mark.parametrize(
    ("url", "answer", "why"),
    [
        (URL.replace("https", "http"), pytest.fail, "https"),
        (URL, lambda _: httpx.Response(302, headers={"location": URL}), "302"),
        (URL, lambda _: httpx.Response(200, content=endless(bytes(2**20), 0)), "more than"),
        (URL, lambda _: httpx.Response(200, content=endless(b"x", 1)), "does not answer"),
    ],
)
async def test_a_download_is_bounded(tmp_path, autojump_clock, url, answer, why):  # noqa: ARG001
    _, table = await find(tmp_path, [url], answer)
    assert why in str(*table.problems)
