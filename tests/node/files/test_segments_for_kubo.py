"""A real IPFS daemon reads the segments that a node writes."""

import httpx
import pytest

from outcry.primitives.ipfs.cid import to_text
from outcry.storage import Index
from tests.ipfs import ask, running_ipfs
from tests.storage.test_verification import chain


@pytest.mark.extras("kubo")
@pytest.mark.long
def test_kubo_imports_a_segment_and_follows_its_links(tmp_path):
    records = list(chain(3))
    with Index.open(tmp_path / "index.db", bytes(32)) as index:
        index.record_executed(records)
    with running_ipfs("kubo", tmp_path) as url:
        files = {"file": index.segments.path(1).read_bytes()}
        answer = httpx.post(f"{url}/api/v0/dag/import", files=files, timeout=30, trust_env=False)
        assert answer.json()["Root"]["PinErrorMsg"] == ""
        first_block = f"/ipfs/{to_text(records[-1].block.batch)}/2/2/1"
        assert ask(url, "dag/get", arg=first_block).json()[0] == 1
        for cid, data in (block for record in records for block in record.blocks):
            assert ask(url, "block/get", arg=to_text(cid)).content == data
