"""A mistake in the name of a source is explained, and does not stop the node."""

import httpx
import pytest

from outcry.node.sync.copies import open_copy
from outcry.storage.faults import SourceUnusable


async def read_first(place, hints):
    async with httpx.AsyncClient(transport=httpx.MockTransport(pytest.fail)) as http:
        await open_copy(place, hints, http, bytes(32)).read(1, "block")


@pytest.mark.parametrize(
    ("name", "why"),
    [
        ("missing", "missing is not a folder"),
        ("pruned/000000000500.car", "car is not a folder"),
        ("", "has no segments, which are the files in an archive's data/index.db-segments"),
        ("pruned", "pruned begins at height 500, but height 1 is needed"),
    ],
)
async def test_a_wrong_folder_is_explained(tmp_path, name, why):
    (tmp_path / "pruned").mkdir()
    (tmp_path / "pruned" / "000000000500.car").touch()
    with pytest.raises(SourceUnusable, match=why):
        await read_first(tmp_path / name, tmp_path)


async def test_a_malformed_international_host_name_is_an_unusable_source(tmp_path):
    with pytest.raises(SourceUnusable, match="xn--"):
        await read_first("http://xn--.invalid", tmp_path)
