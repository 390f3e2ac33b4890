"""A real Kubo gives a file the CID that it has here."""

import pytest

from outcry.primitives.ipfs.cid import from_text
from outcry.primitives.ipfs.unixfs import UNIXFS_V0
from outcry.storage.ipfs.unixfs import import_file
from tests.kubo import open_kubo
from tests.storage.file_contents import numbers

SIZES = [0, 1, 262_143, 262_144, 262_145, 174 * 262_144, 174 * 262_144 + 1, 50_000_000]


@pytest.mark.process
async def test_kubo_names_files_of_any_size_as_we_do(tmp_path, index):
    path = tmp_path / "file"
    async with open_kubo(tmp_path / "kubo") as kubo:
        for size in SIZES:
            path.write_bytes(numbers(size))
            with path.open("rb") as file:
                root = import_file(file, index.blocks, UNIXFS_V0)
            assert from_text(await kubo.add(path)) == root, size
