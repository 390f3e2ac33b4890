"""A new archive reads the chain from folders, web servers and IPFS, across protocol upgrades."""

import shutil
import subprocess
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from types import SimpleNamespace

import httpx
import pytest
import trio

from outcry.client.synchronous import Trader
from outcry.devnet.layout import Layout
from outcry.node.config import load_config
from outcry.node.execution.batch import decode_batch
from outcry.node.faults import ConfigInvalid
from outcry.node.sync import requests
from outcry.node.sync.copies import open_copy
from outcry.node.tables import feature_tables
from outcry.primitives.ipfs.cid import cid_of, to_text
from outcry.storage import Index, IndexView
from outcry.storage.archive import write_archive
from outcry.storage.faults import SourceUnusable
from outcry.storage.segments import files
from outcry.testing import LocalNode, local_node
from tests.ipfs import KUBO, running_ipfs
from tests.node.sync.new_archive import UNCERTAIN_HEIGHTS, archive_config, catch_up
from tests.node.sync.test_long_epochs import events
from tests.sizes import sized
from tests.waiting import wait_until

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("sources")]

DAY_S = 86_400
EPOCHS = 11
FIRST = "000000000001.car"


@pytest.fixture(scope="module")
def chain(tmp_path_factory):
    """A stopped network that has a trade in each epoch."""
    folder = tmp_path_factory.mktemp("chain")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(files, "SEGMENT_BYTES", 20_000)
        with local_node(folder) as node:
            wallets = node.wallet(USD=1_000), node.wallet(XOM=1_000)
            for _ in range(EPOCHS):
                for wallet, place in zip(wallets, (Trader.buy, Trader.sell), strict=True):
                    with Trader.connect(node.url, wallet, sealed=True) as trader:
                        trader.confirm(trader.authorize())
                        trader.confirm(place(trader, "XOM-USD", "10", "1"))
                node.advance(DAY_S, step=DAY_S / 4)
    config, network = node.log.with_name("config.toml"), node.genesis.network_id()
    with IndexView.open(load_config(config).index_path, network) as view:
        rows = [view.block(height + 1) for height in range(view.newest().height)]
        blocks = {cid: view.blocks.get(cid) for row in rows for cid in (row.block, row.batch)}
    public = tmp_path_factory.mktemp("public")
    (public / "ipfs").mkdir()
    for cid, data in blocks.items():
        (public / "ipfs" / to_text(cid)).write_bytes(data)
    return SimpleNamespace(
        folder=folder,
        config=config,
        network=network,
        rows=rows,
        blocks=blocks,
        public=public,
        segments=shutil.copytree(view.segments.folder, public / "segments"),
        root=f"ipfs/{to_text(rows[-1].batch)}",
    )


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch):
    monkeypatch.setattr(requests, "QUIET_MS_MAX", 100)
    monkeypatch.setattr(requests, "SOURCES_PAUSE_S", 0.1)


@contextmanager
def served(folder):
    """The URL of a web server for `folder`, and the paths that it is asked for."""
    paths = []

    class Handler(SimpleHTTPRequestHandler):
        def log_request(self, *_):
            paths.append(self.path)

    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Handler, directory=folder)) as server:
        Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", paths
        finally:
            server.shutdown()


def catches_up(chain, folder, sources, peers=(), last=None):
    last = last or chain.rows[-1 - UNCERTAIN_HEIGHTS]
    config = archive_config(folder, sources, chain.folder / "genesis.json", peers)
    return trio.run(catch_up, config, last.height) == last


def read(chain, url, hints, rows):
    """Read these heights as a node does that has just started."""

    async def compare():
        async with httpx.AsyncClient(trust_env=False, timeout=60) as http:
            copy = open_copy(url, hints, http, chain.network)
            for row in rows:
                assert cid_of(await copy.read(row.height, "block")) == row.block
                assert cid_of(await copy.read(row.height, "batch")) == row.batch

    trio.run(compare)


@pytest.mark.parametrize("is_pruned", sized([True], [False, True]))
def test_an_archive_reaches_a_peer_through_all_upgrades(chain, tmp_path, is_pruned):
    folder = shutil.copytree(chain.folder, tmp_path / "peer")
    config, sources = folder / chain.config.relative_to(chain.folder), []
    if is_pruned:
        sources = [shutil.copytree(chain.segments, tmp_path / "copy")]
        missing = sorted(sources[0].iterdir())[4]
        missing.unlink()
        below = int(missing.stem) - UNCERTAIN_HEIGHTS
        path = load_config(config).index_path
        with Index.open(path, chain.network, tables=feature_tables()) as index:
            list(index.prune(below, restartable_at=below))
            assert index.oldest().height > 1
    with LocalNode(config, Layout(folder).passphrase.read_text(), vault=False) as peer:
        address = events(peer.log, "listening")[-1]["p2p"]
        assert catches_up(chain, tmp_path, sources, [address])


@pytest.mark.parametrize("forged", sized(["envelopes"], ["block", "envelopes", "proofs"]))
def test_an_archive_passes_over_a_missing_source_and_a_lying_one(chain, tmp_path, forged):
    wires = []
    for row in chain.rows:
        block, batch = chain.blocks[row.block], decode_batch(chain.blocks[row.batch], chain.network)
        if row.height > 20 and forged == "block":
            block = block[:-64] + bytes(64)
            batch = replace(batch, block=cid_of(block))
        elif row.height > 20:
            batch = replace(batch, **{forged: [item[::-1] for item in getattr(batch, forged)]})
        wires += block, batch.encode(chain.network)
    (tmp_path / "liar").mkdir()
    with (tmp_path / "liar" / FIRST).open("wb") as file:
        write_archive(file, cid_of(wires[0]), [(cid_of(wire), wire) for wire in wires])
    assert catches_up(chain, tmp_path, ["missing", "liar", chain.segments])


@pytest.mark.extras("kubo")
@pytest.mark.parametrize("kind", ["kubo"])
def test_one_cid_of_a_folder_or_a_batch_is_enough_for_an_archive(chain, tmp_path, kind):
    def ipfs(*words):
        environment = {"IPFS_PATH": str(tmp_path / "repo"), "HOME": str(tmp_path)}
        return subprocess.check_output([KUBO, *words], env=environment, text=True).strip()

    with running_ipfs(kind, tmp_path):
        address = tmp_path / "repo" / "gateway"
        gateway = wait_until(lambda: address.exists() and address.read_text())
        folder = ipfs("add", "-r", "-Q", chain.segments)
        assert catches_up(chain, tmp_path / "one", [f"{gateway}/ipfs/{folder}"])
        ipfs("dag", "import", *chain.segments.iterdir())
        assert catches_up(chain, tmp_path / "other", [f"{gateway}/{chain.root}"])


def test_each_segment_takes_one_request(chain, tmp_path):
    with served(chain.segments) as (url, paths):
        read(chain, url, tmp_path, chain.rows)
    assert paths == sorted(f"/{path.name}" for path in chain.segments.iterdir())


@pytest.mark.parametrize("height", [8, 80])
def test_a_restart_takes_the_same_requests_at_ten_times_the_height(chain, tmp_path, height):
    with served(chain.public) as (url, paths):
        for name, count in ("segments", 1), (chain.root, 3):
            read(chain, f"{url}/{name}", tmp_path, chain.rows[:height])
            paths.clear()
            read(chain, f"{url}/{name}", tmp_path, [chain.rows[height - 1]])
            assert len(paths) == count


def test_links_that_a_power_cut_has_damaged_are_followed_again(chain, tmp_path):
    with served(chain.public) as (url, _):
        read(chain, f"{url}/{chain.root}", tmp_path, chain.rows[-20:])
        saved = (tmp_path / "links").read_bytes()
        (tmp_path / "links").write_bytes(saved[:200] + bytes(300) + saved[500:-100])
        read(chain, f"{url}/{chain.root}", tmp_path, chain.rows[-20:])


def test_other_bytes_than_those_of_a_cid_or_a_segment_are_refused(chain, tmp_path):
    (tmp_path / "ipfs").mkdir()
    for name in chain.root, FIRST:
        (tmp_path / name).write_bytes(chain.blocks[chain.rows[0].batch])
    with served(tmp_path) as (url, _):
        for path, why in (f"/{chain.root}", "not match"), ("", "not have"), ("/none", "404"):
            with pytest.raises(SourceUnusable, match=why):
                read(chain, url + path, tmp_path / "hints", chain.rows)


@pytest.mark.parametrize("source", ["", "s3://bucket", "https://me:secret@example.org"])
def test_a_source_is_a_folder_or_a_plain_url(tmp_path, source):
    text = f'[node]\nname = "a"\n[evm]\nendpoints = ["http://a"]\n[storage]\nsources = ["{source}"]'
    (tmp_path / "node.toml").write_text(text)
    with pytest.raises(ConfigInvalid, match="a folder, or a URL"):
        load_config(tmp_path / "node.toml")
