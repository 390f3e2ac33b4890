"""The file of proving keys, and those of development networks."""

from concurrent.futures import ThreadPoolExecutor
from hashlib import sha256

import pytest
from msgspec.structs import replace

from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.keys import NO_CEREMONY
from outcry.privacy import keys as module
from outcry.privacy.cache import cache_folder
from outcry.privacy.keys import DEVELOPMENT_TRAPDOOR, KeysDiffer, KeysUnusable, ProvingKeys, kept_at
from outcry.privacy.statements import STATEMENTS
from tests.privacy.proving import tiny_key

CEREMONY = b"c" * 32


def tiny(seed=b"tiny"):
    return ProvingKeys(CEREMONY, {each.name: tiny_key(seed=seed) for each in STATEMENTS})


def development():
    """As a new process gets them."""
    return module._development.__wrapped__()


@pytest.fixture
def derivations(tmp_path, monkeypatch):
    """An empty cache, in a world whose development keys are tiny; lists who derived them."""
    trapdoors = []
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr(module, "development_keys", lambda: tiny().verifying)
    monkeypatch.setattr(ProvingKeys, "derived", lambda known: trapdoors.append(known) or tiny())
    return trapdoors


@pytest.mark.long
def test_the_development_keys_are_those_of_the_present_statements():
    """If not, run scripts/development_keys.py."""
    assert ProvingKeys.derived(DEVELOPMENT_TRAPDOOR).verifying == development_keys()
    assert development_keys().ceremony == NO_CEREMONY


def test_keys_come_back_from_their_file_which_they_name_by_its_hash(tmp_path):
    keys, path = tiny(), tmp_path / "pool.keys"
    keys.save(path)
    loaded = ProvingKeys.load(path, keys.verifying)
    assert (loaded.ceremony, loaded.keys) == (CEREMONY, keys.keys)
    assert loaded.verifying.proving == sha256(path.read_bytes()).digest()
    assert loaded.verifying.opening == tiny_key().verifying


def test_other_keys_than_the_expected_ones_are_refused(tmp_path):
    tiny().save(path := tmp_path / "pool.keys")
    other = tiny(b"other").verifying
    for expected in (other, replace(tiny().verifying, opening=other.opening)):
        with pytest.raises(KeysDiffer, match=r"pool\.keys") as caught:
            ProvingKeys.load(path, expected)
        assert caught.value.code == "E141"


def test_what_is_no_file_of_keys_is_refused(tmp_path, monkeypatch):
    whole = tiny().to_bytes()
    monkeypatch.setattr(module, "FILE_BYTES_MAX", len(whole))
    contents = {"empty": b"", "text": b"{}\n", "cut": whole[:-1], "long": whole + b"\n"}
    for name, content in contents.items():
        (tmp_path / name).write_bytes(content)
    for name in (*contents, "missing", "."):
        with pytest.raises(KeysUnusable) as caught:
            ProvingKeys.load(tmp_path / name)
        assert caught.value.code == "E140"
        assert str(tmp_path) in caught.value.sentence


def test_of_many_who_need_the_development_keys_at_once_one_derives_them(derivations):
    with ThreadPoolExecutor(4) as pool:
        found = [pool.submit(development) for _ in range(4)]
    assert {keys.result().verifying for keys in found} == {tiny().verifying}
    assert derivations == [DEVELOPMENT_TRAPDOOR]


def test_a_damaged_cache_is_replaced(derivations):
    path = kept_at(development().verifying)
    whole = path.read_bytes()
    path.write_bytes(whole[:-1] + bytes([whole[-1] ^ 1]))
    assert development().to_bytes() == path.read_bytes() == whole
    assert len(derivations) == 2


@pytest.mark.usefixtures("derivations")
def test_a_cache_that_cannot_be_written_only_costs_time(tmp_path):
    (tmp_path / "cache").write_text("a file is in the way")
    assert development().verifying == tiny().verifying


@pytest.mark.usefixtures("derivations")
def test_a_changed_statement_names_the_script_to_run(monkeypatch):
    monkeypatch.setattr(module, "development_keys", lambda: tiny(b"older").verifying)
    with pytest.raises(KeysDiffer, match=r"scripts/development_keys\.py"):
        development()


@pytest.mark.parametrize("named", ["", "relative"])
def test_the_cache_is_in_the_home_unless_a_whole_path_is_named(named, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("XDG_CACHE_HOME", named)
    assert cache_folder() == tmp_path / ".cache" / "outcry"
