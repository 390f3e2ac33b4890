"""Every package that the project promises to stand on is really used."""

import ast
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent.parent


def imported(source: str) -> set[str]:
    """Top-level names of what a file imports."""
    names: set[str] = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            names |= {alias.name.split(".")[0] for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            names.add(node.module.split(".")[0])
    return names


@pytest.mark.parametrize("module", ["libp2p", "trio", "msgpack", "nacl", "py_ecc", "web3"])
def test_a_required_package_is_used(module: str) -> None:
    sources = (path.read_text() for path in ROOT.glob("[!.]*/**/*.py"))
    assert any(module in imported(source) for source in sources if module in source)


def test_a_use_is_an_import_not_a_mention() -> None:
    assert imported("# import web3\nx = 'import trio'") == set()
    assert imported("def f():\n    from web3.types import X\nfrom . import trio") == {"web3"}
