"""`outcry restart` refuses wrong input before it opens the node; a whole restart is in devnet."""

import os
from codecs import BOM_UTF8
from pathlib import Path

import pytest

from outcry.consensus import Restart
from outcry.node.agreement.restarting import FILE_BYTES_MAX, read_signatures, write_signatures
from outcry.primitives.ipfs.cid import cid_of, to_text

BLOCK = cid_of(b"block")
RESTART = Restart(3, BLOCK, None, 80, 9, [])
SIGN = ("restart", "sign", "--config", "node.toml", "--height", "80", "--epoch", "9")


def test_a_file_reads_back_also_as_an_editor_of_another_system_saves_it(tmp_path):
    path = tmp_path / "alice.restart"
    write_signatures(path, RESTART)
    path.write_bytes(BOM_UTF8 + path.read_bytes().replace(b"\n", b"\r\n"))
    assert read_signatures(path) == RESTART
    path.write_text(path.read_text("utf-8-sig"), "utf-16")
    assert read_signatures(path) == RESTART


@pytest.mark.parametrize(
    "make",
    [
        lambda _path: None,
        Path.mkdir,
        Path.touch,
        os.mkfifo,
        lambda path: path.write_text("96"),
        lambda path: path.write_text("no hex"),
        lambda path: path.write_bytes(b"\xff\xfe"),
        lambda path: path.write_text("96" + "91" * (FILE_BYTES_MAX // 4)),
        lambda path: path.write_text("96" * FILE_BYTES_MAX),
    ],
)
def test_anything_but_a_signed_file_is_refused_by_its_name(outcry, make):
    make(Path("bob.restart"))
    done = outcry("restart", "begin", "--config", "node.toml", "bob.restart")
    assert done.code == 1
    assert done.err.startswith("error E354: bob.restart")


def test_signing_overwrites_no_other_file(outcry):
    Path("keys.json").write_text("{}")
    assert outcry(*SIGN, "--block", to_text(BLOCK), "--output", "keys.json", "--yes").code == 2
    assert Path("keys.json").read_text() == "{}"


@pytest.mark.parametrize(
    ("words", "named"),
    [
        ((*SIGN, "--block", "0x12", "--output", "a.restart"), "--block"),
        (("restart", "plan", "--config", "node.toml", "--valid", "2d"), "--valid"),
        (("restart", "begin", "--config", "node.toml", *map(str, range(65))), "64 files"),
    ],
)
def test_wrong_options_are_named(outcry, words, named):
    done = outcry(*words)
    assert done.code == 2
    assert named in done.err
