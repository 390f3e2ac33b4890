"""Finds the pictures that a table names: in one folder, and on request on the web."""

import re
from collections import Counter
from hashlib import sha256
from pathlib import Path
from typing import Final

import httpx
import trio

from outcry.features.marketplace.client.sheets.notes import RowNote
from outcry.features.marketplace.client.sheets.products import Product, Products
from outcry.features.marketplace.lib.faults import PictureInvalid
from outcry.features.marketplace.lib.pictures import clean_picture
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.text.human_text import composed

DOWNLOAD_BYTES_MAX: Final = 20 * 2**20  # of one picture; more: a problem of its row
DOWNLOAD_DEADLINE_S: Final = 30.0  # likewise
DOWNLOADS_FOLDER: Final = "downloaded-pictures"
_WEB_ADDRESS = re.compile("https?://", re.IGNORECASE)


class PictureFolder:
    """The pictures of a table. Nothing outside `folder` is read: a stranger may have written it."""

    def __init__(self, folder: Path, table: Products, web: httpx.AsyncClient | None) -> None:
        """Prepare to find a table's pictures. Errors: OSError."""
        self._folder, self._table, self._web = folder.resolve(), table, web
        paths = {_path(name).lower() for one in table.products for name in one.pictures}
        uses = Counter(map(_file_name, paths))
        files = {_file_name(path.name): path for path in self._folder.iterdir()}
        self._by_name = {name: path for name, path in files.items() if uses[name] == 1}

    async def pictures_of(self, product: Product) -> list[Path]:
        """The files of a product's pictures. The table gets a note for each that is missing."""
        found, table = [], self._table
        for name, row in product.pictures.items():
            if path := self._local(name):
                found.append(path)
            elif not _WEB_ADDRESS.match(name):
                table.problems.append(RowNote(row, "pictures", "absent", name, str(self._folder)))
            elif self._web is None:
                table.remarks.append(RowNote(row, "pictures", "address", name))
            elif not table.problems:  # so a dead server costs one deadline
                try:
                    found.append(await self._download(self._web, name))
                except PictureInvalid as fault:
                    table.problems.append(RowNote(row, "pictures", "other", name, fault.sentence))
        return found

    def _local(self, name: str) -> Path | None:
        named = self._by_name.get(_file_name(name))
        for path in self._folder / _path(name).lstrip("/"), named, self._downloaded(name):
            try:
                if path and path.is_file() and path.resolve().is_relative_to(self._folder):
                    return path
            except OSError:  # too long for a path
                continue
        return None

    def _downloaded(self, url: str) -> Path:
        return self._folder / DOWNLOADS_FOLDER / f"{sha256(url.encode()).hexdigest()}.jpg"

    async def _download(self, web: httpx.AsyncClient, url: str) -> Path:
        """Save a picture for this import and later ones. Errors: `PictureInvalid`, OSError."""
        if not url.lower().startswith("https:"):
            raise PictureInvalid("only addresses with https are downloaded: change it")
        try:
            with trio.fail_after(DOWNLOAD_DEADLINE_S):
                content = await _fetch(web, url)
        except (httpx.HTTPError, httpx.InvalidURL, ValueError, OverflowError, trio.TooSlowError):
            raise PictureInvalid("its server does not answer: check the address") from None
        picture, path = await trio.to_thread.run_sync(clean_picture, content), self._downloaded(url)
        path.parent.mkdir(exist_ok=True)
        replace_file(path, picture)
        return path


async def _fetch(web: httpx.AsyncClient, url: str) -> bytes:
    content = bytearray()
    async with web.stream("GET", url, headers={"accept-encoding": "identity"}) as response:
        if response.status_code != httpx.codes.OK:
            raise PictureInvalid(f"its server answers {response.status_code}: check the address")
        async for piece in response.aiter_raw():
            content += piece
            if len(content) > DOWNLOAD_BYTES_MAX:
                raise PictureInvalid(f"it has more than {DOWNLOAD_BYTES_MAX} bytes: reduce it")
    return bytes(content)


def _path(name: str) -> str:
    path = re.sub("[?#].*", "", name) if _WEB_ADDRESS.match(name) else name
    return composed(path.replace("%20", " ").replace("\\", "/"))


def _file_name(name: str) -> str:
    return _path(name).rpartition("/")[2].lower()
