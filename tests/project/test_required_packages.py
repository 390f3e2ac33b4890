"""Every package that the project promises to stand on is really used; `pytest -s` lists where."""

import ast
from pathlib import Path

import pytest

pytestmark = pytest.mark.lint

ROOT = Path(__file__).resolve().parents[2]
IMPORTED_AS = {
    "libp2p": "libp2p",
    "trio": "trio",
    "msgpack": "msgpack",
    "pynacl": "nacl",
    "py_ecc": "py_ecc",
    "web3": "web3",
    "pytest-trio": "pytest_trio",
    "ipfshttpclient": "ipfshttpclient",
}


def imported(source: str) -> set[str]:
    """Top-level names of what a file imports, or uses without an import."""
    names: set[str] = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            names |= {alias.name.split(".")[0] for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            names.add(node.module.split(".")[0])
        elif isinstance(node, ast.AsyncFunctionDef) and node.name.startswith("test_"):
            names.add("pytest_trio")
    return names


@pytest.fixture(scope="module")
def users() -> dict[str, list[str]]:
    """Package to the files that use it."""
    table: dict[str, list[str]] = {package: [] for package in IMPORTED_AS}
    for path in sorted(ROOT.glob("*/**/*.py")):
        place = path.relative_to(ROOT)
        if place.parts[0].startswith(".") or path == Path(__file__):
            continue
        names = imported(path.read_text())
        for package, module in IMPORTED_AS.items():
            if module in names:
                table[package].append(str(place))
    return table


@pytest.mark.parametrize("package", IMPORTED_AS)
def test_a_required_package_is_used(users: dict[str, list[str]], package: str) -> None:
    print(f"\n{package}: {len(users[package])} files")
    for place in users[package]:
        print(f"  {place}")
    assert users[package]


def test_a_use_is_an_import_not_a_mention() -> None:
    assert imported("# import web3\nx = 'import trio'") == set()
    assert imported("def f():\n    from web3.types import X\nfrom . import trio") == {"web3"}
