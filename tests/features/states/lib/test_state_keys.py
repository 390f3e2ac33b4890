"""The files of proving keys, and how development keys get into the cache."""

from functools import cache
from hashlib import sha256

import pytest
import trio
from msgspec.structs import replace

from outcry.features.states.lib import keys
from outcry.features.states.lib.faults import StateKeyNotStored, StateKeyUnusable
from outcry.features.states.lib.keys import (
    ensure_key,
    has_key,
    keep_key,
    key_file,
    key_path,
    load_key,
)
from outcry.features.states.lib.statements import EXIT, ExitClaim
from outcry.features.states.types.keys import (
    DEVELOPMENT_SIZES,
    development_circuits,
    development_state_keys,
)
from outcry.features.states.types.ledger import StateLedger
from outcry.primitives import groth16
from outcry.privacy.groth16.prover import Prover
from tests.privacy.proving import tiny_key

EXIT_KEY = development_state_keys().exit


@pytest.fixture(autouse=True)
def empty_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))


@cache
def tiny(seed=b"tiny"):
    return key_file(0, tiny_key(seed=seed))


@pytest.mark.long
@pytest.mark.xdist_group("state-statements")
def test_the_development_keys_are_for_the_present_rows():
    """If not, run scripts/development_keys.py."""
    assert {key.size: rows for key, rows in development_circuits().items()} == {
        size: sha256(keys.statement_of(size).compile().encode()).digest()
        for size in DEVELOPMENT_SIZES
    }


async def test_a_kept_file_is_found_by_its_hash(tmp_path):
    key, content = tiny()
    with pytest.raises(StateKeyUnusable, match=key.file.hex()):
        await ensure_key(key)
    (tmp_path / "given").write_bytes(content)
    keep_key(key, tmp_path / "given")
    assert (await ensure_key(key)).stem == sha256(content).hexdigest()
    assert load_key(key) == tiny_key()


def test_only_the_file_that_fits_hash_and_verifying_key_is_kept(tmp_path):
    (key, content), (other, _) = tiny(), tiny(b"other")
    for published, source, reason in (
        (key, content[:-1], "whose SHA-256"),
        (key, tmp_path, "cannot read"),
        (replace(key, verifying=other.verifying), content, "does not fit"),
        (replace(key, file=sha256(b"text").digest()), b"text", "does not fit"),
    ):
        with pytest.raises(StateKeyUnusable, match=reason):
            keep_key(published, source)
        assert not has_key(published)


def test_a_cache_that_cannot_be_written_is_reported(tmp_path):
    (tmp_path / "outcry").touch()
    with pytest.raises(StateKeyNotStored, match="cannot write"):
        keep_key(*tiny())


def test_a_key_for_changed_statements_is_not_stored(monkeypatch):
    monkeypatch.setattr(keys, "derived_file", lambda *_: tiny())
    with pytest.raises(StateKeyNotStored, match=r"development_keys\.py"):
        load_key(EXIT_KEY)


@pytest.mark.process
async def test_after_a_kill_one_of_two_processes_derives_the_key():
    path = key_path(EXIT_KEY)
    with trio.CancelScope() as scope:
        await ensure_key(EXIT_KEY, lambda done, _total: done and scope.cancel())
    path.write_bytes(b"damaged")
    path.with_name(f".{path.name}.1.1.new").touch()

    steps = [], []
    async with trio.open_nursery() as nursery:
        for seen in steps:
            nursery.start_soon(ensure_key, EXIT_KEY, lambda done, _, seen=seen: seen.append(done))
    waiting, deriving = sorted(steps, key=len)
    assert waiting == [0, 4] != deriving
    assert sorted(one.suffix for one in path.parent.iterdir()) == [".key", ".lock"]
    claim = ExitClaim.of(ledger := StateLedger(), 1, 0)
    proof = Prover(load_key(EXIT_KEY, path)).prove(EXIT, claim, ledger)
    assert groth16.verify(EXIT_KEY.verifying, proof, claim)
