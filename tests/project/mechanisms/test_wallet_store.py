"""Only the wallet's store names, writes and locks the records beside a wallet's file."""

import re

import pytest

from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint

BESIDE_WALLET = re.compile(
    r"wallet\._file\b|\{[\w.]*wallet(\.path)?(\.name)?\}\.\w|wallet(\.path)?\.with_(name|suffix)\("
    r"""|[}"]\.(under-way|swaps|crosschain|states|sent|move)["/]"""
)
OWN_FILES = re.compile(r"runtime(\.| import .*)(durable|locking)\b|\.write_(bytes|text)\(")
SYSTEM_SQLITE = re.compile(r"\b(import|from) sqlite3\b")
PAYING = re.compile(r"client/|routing/|features/\w+/(client|holder)/|.*/settlement/connection")
STORE = "client/store.py"


def matching(pattern, paths=PRODUCT):
    return {str(path) for path in paths if pattern.search((PACKAGE / path).read_text())} - {STORE}


def test_only_the_store_names_records_beside_a_wallet():
    assert matching(BESIDE_WALLET) == {"cli/chat/terminal/rooms.py"}  # a chat device's keys


def test_code_that_pays_writes_no_records_of_its_own():
    assert matching(OWN_FILES, [path for path in PRODUCT if PAYING.match(str(path))]) == {
        "client/files.py",  # downloads
        "client/private_chat/_keeper.py",  # a chat device's keys
        "features/credentials/client/trader.py",  # a temporary file to upload
        "features/crosschain/client/chains/settings.py",  # settings that the user edits
        "features/marketplace/client/sheets/pictures.py",  # exported pictures
        "features/notes/client/cache.py",  # a cache that may be lost
        "routing/safe.py",  # a proposal that is passed on to other signers
    }


def test_databases_use_apsw():
    assert not matching(SYSTEM_SQLITE)


@pytest.mark.parametrize(
    ("pattern", "copy"),
    [
        (BESIDE_WALLET, "trader.wallet._file"),
        (BESIDE_WALLET, 'Path(f"{options.wallet}.loans")'),
        (BESIDE_WALLET, "wallet.path.with_name(name)"),
        (BESIDE_WALLET, 'file.name + ".swaps"'),
        (OWN_FILES, "from outcry.primitives.runtime.durable import replace_file"),
        (OWN_FILES, "path.write_bytes(record)"),
        (SYSTEM_SQLITE, "import sqlite3"),
    ],
)
def test_a_copy_is_found(pattern, copy):
    assert pattern.search(copy)
