"""`outcry file pin`, against a real Kubo and against daemons that fail."""

import json
import random
from dataclasses import replace
from itertools import count
from pathlib import Path

import pytest

from outcry.cli import _kubo
from outcry.cli.faults import KuboRefused
from outcry.client.files import identify, no_progress
from outcry.devnet.processes import reserve_port
from outcry.primitives.ipfs.cid import from_text
from outcry.primitives.ipfs.unixfs import UNIXFS_V0, UNIXFS_V1, UNIXFS_V1_2025
from tests.ipfs import RecordedDaemon, ask, is_pinned, running_ipfs

needs_kubo = pytest.mark.extras("kubo")


@pytest.fixture(scope="module")
def kubo(tmp_path_factory):
    with running_ipfs("kubo", tmp_path_factory.mktemp("ipfs")) as url:
        yield url


def write(path, size, seed=0):
    path.write_bytes(random.Random(seed).randbytes(size))
    return path


@needs_kubo
@pytest.mark.parametrize("size", [0, 7, UNIXFS_V1.chunk_bytes * UNIXFS_V1.width + 1])
def test_a_file_is_pinned_under_the_cid_that_nodes_give_it(outcry, kubo, tmp_path, size):
    path = write(tmp_path / 'a "report".pdf', size)
    pinned = json.loads(outcry("file", "pin", str(path), "--ipfs", kubo, "--json").out)
    with path.open("rb") as file:
        assert (from_text(pinned["cid"]), pinned["size"]) == identify(file, UNIXFS_V1)
    assert is_pinned(kubo, from_text(pinned["cid"]), "recursive")
    assert ask(kubo, "cat", arg=pinned["cid"]).content == path.read_bytes()


@needs_kubo
def test_a_file_of_the_network_is_pinned_by_its_cid(trade, make_wallet, kubo, monkeypatch):
    alice = ("--wallet", make_wallet("alice"))
    trade("wallet", "deposit", "1", "USD", *alice)
    content = write(Path("notes"), 600_000, seed=1).read_bytes()
    cid = trade("file", "put", "notes", *alice, "--json")["cid"]
    monkeypatch.setenv("OUTCRY_IPFS", kubo)
    assert trade("file", "pin", f"/ipfs/{cid}").out == f"pinned 600 kB: {cid}\n"
    assert ask(kubo, "cat", arg=cid).content == content


@needs_kubo
@pytest.mark.parametrize("profile", [UNIXFS_V0, UNIXFS_V1_2025])
def test_a_file_that_other_software_has_added_keeps_its_cid(kubo, tmp_path, profile):
    path = write(tmp_path / "file", 2_500_000, seed=2)
    with path.open("rb") as file:
        cid, _ = identify(file, profile)
    assert _kubo.Kubo(kubo).pin(path, cid, no_progress) == cid
    assert is_pinned(kubo, cid, "recursive")


@needs_kubo
def test_nothing_is_pinned_if_kubo_computes_another_cid(kubo, tmp_path):
    path = write(tmp_path / "file", 5_000, seed=3)
    with path.open("rb") as file:
        cid, _ = identify(file, replace(UNIXFS_V1, chunk_bytes=1_000))
    before = ask(kubo, "pin/ls", type="recursive").json()
    with pytest.raises(KuboRefused, match="it computes the CID"):
        _kubo.Kubo(kubo).pin(path, cid, no_progress)
    assert ask(kubo, "pin/ls", type="recursive").json() == before


@needs_kubo
@pytest.mark.parametrize(
    "address", ["/ip4/127.0.0.1/tcp/{}", "127.0.0.1:{}", " HTTP://localhost:{}/ "]
)
def test_every_usual_form_of_the_address_works_without_a_proxy(
    outcry, kubo, tmp_path, monkeypatch, address
):
    monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{reserve_port()}")
    monkeypatch.setenv("no_proxy", "")
    address = address.format(kubo.rpartition(":")[2])
    assert outcry("file", "pin", str(write(tmp_path / "file", 7)), "--ipfs", address).code == 0


@pytest.mark.parametrize(
    "address",
    ["", "ftp://127.0.0.1", "http://me:hush@127.0.0.1", "127.0.0.1:port", "/ip4/x", "/tcp/1", "/"],
)
def test_a_wrong_address_is_wrong_use(outcry, address):
    done = outcry("file", "pin", __file__, "--ipfs", address)
    assert (done.code, "--ipfs" in done.err, "hush" in done.err) == (2, True, False)


@pytest.mark.parametrize("source", ["missing.pdf", "b" * 5_000], ids=lambda name: name[:11])
def test_what_is_neither_a_file_nor_a_cid_is_wrong_use(outcry, source):
    done = outcry("file", "pin", source, "--ipfs", f"127.0.0.1:{reserve_port()}")
    assert (done.code, "neither a file" in done.err) == (2, True)


def test_a_folder_is_wrong_use(outcry):
    done = outcry("file", "pin", ".", "--ipfs", f"127.0.0.1:{reserve_port()}")
    assert (done.code, "a folder cannot" in done.err) == (2, True)


@needs_kubo
def test_garbage_collection_between_requests_takes_nothing(kubo, tmp_path, monkeypatch):
    request = _kubo.Kubo._request

    def after_collecting(self, send):
        ask(kubo, "repo/gc")
        return request(self, send)

    monkeypatch.setattr(_kubo.Kubo, "_request", after_collecting)
    cid = _kubo.Kubo(kubo).pin(write(tmp_path / "file", 600_000, seed=4), None, no_progress)
    assert is_pinned(kubo, cid, "recursive")


@needs_kubo
@pytest.mark.parametrize("reads", [0, 1], ids=["at the check", "at the upload"])
def test_a_file_that_grows_is_not_pinned(outcry, kubo, tmp_path, monkeypatch, reads):
    path, add, counter = write(tmp_path / "log", 5_000, seed=5), _kubo.Kubo._add, count()

    def after_writing(*arguments, **options):
        if next(counter) == reads:
            write(path, 6_000, seed=5)
        add(*arguments, **options)

    monkeypatch.setattr(_kubo.Kubo, "_add", after_writing)
    monkeypatch.chdir(tmp_path)
    before = ask(kubo, "pin/ls", type="recursive").json()
    done = outcry("file", "pin", "log", "--ipfs", kubo)
    assert (done.code, "log has changed" in done.err) == (2, True)
    assert ask(kubo, "pin/ls", type="recursive").json() == before


def test_a_kubo_that_needs_a_login_is_not_called_absent(outcry):
    with RecordedDaemon() as daemon:
        daemon.failures = ["login"]
        assert "needs a login" in outcry("file", "pin", __file__, "--ipfs", daemon.url).err


@needs_kubo
def test_a_file_that_cannot_be_read_is_wrong_use(outcry, kubo):
    done = outcry("file", "pin", "/proc/self/mem", "--ipfs", kubo)  # unreadable even for root
    assert (done.code, "cannot be read" in done.err) == (2, True)


def test_without_a_kubo_the_command_says_how_to_start_one(outcry):
    done = outcry("file", "pin", __file__, "--ipfs", f"127.0.0.1:{reserve_port()}")
    assert (done.code, "E488" in done.err, "ipfs daemon" in done.err) == (3, True, True)


@pytest.mark.parametrize("before", [[], ["other"]], ids=["at once", "at the upload"])
@pytest.mark.parametrize(
    ("failure", "code"), [("refuse", "E410"), ("page", "E488"), ("half", "E488"), ("hang", "E488")]
)
def test_a_daemon_that_fails_gives_an_error_with_a_code(outcry, monkeypatch, before, failure, code):
    if failure == "hang":
        monkeypatch.setattr(_kubo, "SILENCE_S_MAX", 0.05)
    with RecordedDaemon() as daemon:
        daemon.failures = [*before, failure]
        assert code in outcry("file", "pin", __file__, "--ipfs", daemon.url).err


def test_an_answer_of_another_shape_gives_an_error_with_a_code(outcry):
    with RecordedDaemon() as daemon:
        daemon.failures = ["other", "other"]
        assert "E488" in outcry("file", "pin", __file__, "--ipfs", daemon.url).err
