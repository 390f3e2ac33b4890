"""Each argument and option of each command refuses wrong values in plain words.

Every address that a command gets is that of this file's node or its chain, and every path is in a
temporary folder. `confined` stops a command that would go further.
"""

import io
import os
import shutil
import socket
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path
from urllib.parse import urlsplit
from zlib import crc32

import pytest
import typer

from outcry.cli import main
from outcry.client.synchronous import Trader, Viewer
from outcry.exchange.types.scopes import Scope
from outcry.testing import local_node
from tests.cli.conftest import load_once
from tests.cli.test_commands import ALL
from tests.refusals.wrong import TEXTS, flaw
from tests.seeding.entropy import seeded
from tests.sizes import sample, sized

# These serve, start programs, ask price sources or compute for minutes: their values are only read.
NOT_RUN = ("devnet", "ceremony", "doctor", "page", "node run", "signer run", "loan liquidate")
NOT_RUN += ("state run", "connector run")
SPOILING = [("close",), ("new-key",), ("authorize",), ("revoke",)]  # get wallets of their own
NODE_WORKERS = ("outcry.node.history.worker", "outcry.settlement.tables.worker")
IS_FULL = sized(False, True)
SAMPLE = ("order", "cancel-after")
CID = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy"
NEEDED = [("exit", "vault"), ("withdraw", "token")]  # optional, but other options depend on them
SHARED = ("--node", "--wallet", "--account")
WRONG_TEXTS = [*TEXTS, "\udcff"]
WRONG_PATHS = ["x" * 5_000, "binary", ".", "missing/file", "text/file", "text", "object"]
FILES = {"binary": b"\xff\x00\x93" * 9, "text": b"words\n", "object": b'{"format": []}'}


@pytest.fixture(scope="module")
def node_with_vault(tmp_path_factory):
    with local_node(tmp_path_factory.mktemp("node"), vault=True, realtime=True) as node:
        yield node


@pytest.fixture
def own_node(request, words):
    """A node with a chain, except for the sample: that takes seconds to start."""
    return request.getfixturevalue("node" if words == SAMPLE else "node_with_vault")


@pytest.fixture
def confined(own_node, outcry, tmp_path, monkeypatch):
    """The command, which can neither start programs nor connect to anything but `own_node`."""
    own = {("127.0.0.1", urlsplit(url).port) for url in (own_node.url, own_node.evm) if url}
    connect, resolve = socket.socket.connect, socket.getaddrinfo
    execute = subprocess.Popen._execute_child

    def stop(*what, **_):
        pytest.fail(f"the command would leave its test: {what}")

    def connect_own(sock, address):
        return connect(sock, address) if address in own else stop(address)

    def resolve_own(host, *rest, **named):
        return resolve(host, *rest, **named) if host in ("127.0.0.1", b"127.0.0.1") else stop(host)

    def execute_workers(process, command, *rest):
        """The node runs in this process too, and starts its workers when it needs them."""
        is_worker = len(command) > 3 and command[3] in NODE_WORKERS
        return execute(process, command, *rest) if is_worker else stop(command)

    monkeypatch.setattr(socket.socket, "connect", connect_own)
    monkeypatch.setattr(socket, "getaddrinfo", resolve_own)
    for name in ("connect_ex", "sendto", "listen"):
        monkeypatch.setattr(socket.socket, name, stop)
    monkeypatch.setattr(subprocess.Popen, "_execute_child", execute_workers)
    monkeypatch.setattr(os, "posix_spawn", stop)
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO()))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setenv("no_proxy", "*")
    return outcry


@cache
@seeded("funded_wallet")
def funded_wallet(node, _words):
    """The file of a wallet with money and an authorized key; another one for other words."""
    path = node.log.with_name("trader.json")
    wallet = node.wallet(USD=10**6, XOM=10**6)
    with Trader.connect(node.url, wallet) as trader:
        trader.confirm(trader.authorize(~Scope(0)))
    wallet.save(path, "secret", replace=True, light=True)
    return path.read_bytes()


def right_value(words, parameter, node):
    """A value that passes, so that the wrong one is reached; None to leave the parameter out."""
    name, form = parameter.opts[0].lstrip("-"), parameter.metavar or ""
    if name in ("evm", "rpc"):
        return node.evm
    if "URL" in form or name == "ipfs":
        return None if name in ("through-vault", "table", "snapshot") else node.url
    if form == "HOST:PORT":
        return urlsplit(node.url).netloc
    if name in ("light", "yes"):
        return None if words in (("withdraw",), ("wallet", "deposit")) else True  # needs a chain
    is_needed = name in ("price", "config") or (*words, name) in NEEDED
    if not (parameter.required or is_needed):
        return None
    if choices := parameter.type_descriptor.choices:
        return str(choices[0])
    is_perpetual = words[0] == "position" or words[-1] in ("place", "funding", "liquidations")
    return {
        **dict.fromkeys(["to", "address", "account"], "0x" + "12" * 20),
        **dict.fromkeys(["path", "file", "source"], "text"),
        **dict.fromkeys(["cid", "root", "block"], CID),
        "market": "BTC-PERP" if is_perpetual else "XOM-USD",
        "room": "nowhere" if words[-1] in ("listen", "join") else "XOM-USD",  # or they never end
        "vault": "0x" + node.genesis.vault.hex(),
        "token": "USD",
        "give": "USD",
        "get": "XOM",
        "high": "2",
        "amount": "XOM=100" if words == ("liquidity", "add") else "1",
        "name": "lounge",
    }.get(name, "1")


def wrong_values(words, parameter):
    """All at full size, otherwise one; fewer for the options that most commands share."""
    values = WRONG_PATHS if parameter.type_descriptor.is_path else WRONG_TEXTS
    if words == SAMPLE:
        return values if IS_FULL else values[:3]
    one = values[crc32(f"{words}{parameter.name}".encode()) % 3]
    if parameter.opts[0] in SHARED or getattr(parameter, "is_flag", False):
        return [one] if IS_FULL else []
    return values if IS_FULL else [one]


def typed(values):
    """The words that give these parameters these values."""
    for parameter, value in values.items():
        if value is None:
            continue
        if parameter.param_type_name == "argument":
            yield value
        elif value is True:
            yield parameter.opts[0]
        else:
            yield from [f"{parameter.opts[0]}={value}", *[value] * (parameter.nargs - 1)]


def command_of(words):
    found = load_once(words[0]) if words else typer.main.get_command(main.app)
    for word in words[1:]:
        found = found.get_command(typer.Context(found), word)
    return found


def furnish(folder: Path, wallet: bytes):
    """Make a folder anew, with a funded wallet and files of wrong kinds, and go there."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    for name, content in (FILES | {"outcry-wallet.json": wallet}).items():
        (folder / name).write_bytes(content)
        (folder / name).chmod(0o600)
    os.chdir(folder)


@pytest.mark.exhaustive
@pytest.mark.parametrize("words", dict.fromkeys([SAMPLE, (), *sample(ALL, 24)]), ids=" ".join)
def test_wrong_values_are_refused_plainly(words, own_node, confined, tmp_path, monkeypatch):
    command, flaws = command_of(words), {}
    if " ".join(words).startswith(NOT_RUN):
        monkeypatch.setattr(command, "callback", None)
    right = {parameter: right_value(words, parameter, own_node) for parameter in command.params}
    after = [] if words else ["order", "fence", "--node", own_node.url]
    for parameter in command.params:
        for value in wrong_values(words, parameter):
            furnish(
                tmp_path / "work", funded_wallet(own_node, words if words[-1:] in SPOILING else ())
            )
            # To Kubo's option any word is a host, so the wrong one becomes a path on the own node.
            given = f"{own_node.url}/{value}" if parameter.name == "ipfs" else value
            done = confined(*words, *typed(right | {parameter: given}), *after)
            if found := flaw(done.err):
                flaws[parameter.opts[0], value[:20]] = found
    assert flaws == {}
    with Viewer.connect(own_node.url) as viewer:
        assert viewer.status().height, "without a node, most commands refuse everything alike"
