"""Dependencies are explained, used, and permissive, or named as exceptions on the page."""

import json
import re
import tomllib
from collections.abc import Iterable
from importlib import metadata
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from tests.project.test_required_packages import imported

pytestmark = pytest.mark.lint

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "docs" / "dependencies.md").read_text()
PYPROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text())
SHIPPED = PYPROJECT["tool"]["hatch"]["build"]["targets"]["wheel"]["only-include"]
EXTRAS = PYPROJECT["project"]["optional-dependencies"]
FOR_USERS = [line for extra in ("credentials", "dask", "plot", "solana") for line in EXTRAS[extra]]
NPM_LOCK = json.loads((ROOT / "web" / "package-lock.json").read_text())["packages"]
TESTING_LOCK = json.loads((ROOT / "web/testing/package-lock.json").read_text())["packages"]
COPYLEFT = re.compile(r"\b[AL]?GPL|\bMPL|Mozilla|GNU|\bEUPL|\bSSPL|\bEPL", re.IGNORECASE)


def names(lines: Iterable[str]) -> set[str]:
    return {canonicalize_name(Requirement(line).name) for line in lines}


def rows(section: str) -> set[str]:
    """The first cells of the tables below a heading of the page."""
    body = PAGE.split(f"## {section}\n", 1)[1].split("\n## ", 1)[0]
    cells = re.findall(r"^\| ([\w.-]+) \|", body, re.MULTILINE)
    return {canonicalize_name(cell) for cell in cells if cell != "package"}


def in_turn(lines: Iterable[str]) -> set[str]:
    """These requirements and all that they require on this machine, extras included where asked."""
    seen: set[tuple[str, str]] = set()
    waiting = [Requirement(line) for line in lines]
    while waiting:
        wanted = waiting.pop()
        name = canonicalize_name(wanted.name)
        extras = [extra for extra in ["", *wanted.extras] if (name, extra) not in seen]
        seen.update((name, extra) for extra in extras)
        for needed in map(Requirement, metadata.requires(name) or []):
            marker = needed.marker
            if any(marker is None or marker.evaluate({"extra": extra}) for extra in extras):
                waiting.append(needed)
    return {name for name, _ in seen}


def licence(name: str) -> str:
    told = metadata.metadata(name)
    stated = [
        value.partition("\n")[0]
        for field in ("License-Expression", "License", "Classifier")
        for value in told.get_all(field) or []
        if field != "Classifier" or value.startswith("License ::")
    ]
    return " ".join(stated)


def test_every_shipped_dependency_has_a_row() -> None:
    assert rows("What ships") == names(PYPROJECT["project"]["dependencies"])


def test_every_package_of_an_extra_for_users_has_a_row() -> None:
    assert rows("Optional extras") == names(FOR_USERS) - rows("What ships")


def test_every_development_dependency_has_a_row() -> None:
    wanted = names(PYPROJECT["dependency-groups"]["build"])
    for extra in EXTRAS.values():
        wanted |= names(extra) - rows("What ships") - rows("Optional extras")
    assert rows("What only tests, checks and benchmarks need") == wanted


def test_copyleft_in_what_ships_is_named_on_the_page() -> None:
    shipped = in_turn(PYPROJECT["project"]["dependencies"])
    assert len(shipped) > len(PYPROJECT["project"]["dependencies"])
    assert {name for name in shipped if COPYLEFT.search(licence(name))} == rows("Licences")


def test_every_package_of_the_trading_page_has_a_row() -> None:
    wanted = {
        name
        for folder in ("", "protocol")
        for kind in ("dependencies", "devDependencies")
        for name in NPM_LOCK[folder].get(kind, ())
    }
    wanted |= set(TESTING_LOCK[""]["devDependencies"])
    section = PAGE.split("## Trading page\n", 1)[1].split("\n## ", 1)[0]
    assert set(re.findall(r"^\| ([@\w./-]+) \|", section, re.MULTILINE)) - {"package"} == wanted


def test_what_the_trading_page_ships_is_permissive() -> None:
    stated = {one.get("license") for one in NPM_LOCK.values() if not {"dev", "link"} & set(one)}
    assert stated <= {"MIT", "ISC", "Apache-2.0", "BSD-3-Clause", "Apache-2.0 OR MIT"}


def test_the_lock_of_the_trading_page_has_hashes_and_no_addresses() -> None:
    locked = [*NPM_LOCK.items(), *TESTING_LOCK.items()]
    fetched = [one for name, one in locked if "node_modules" in name]
    assert [one for one in fetched if "://" in one.get("resolved", "")] == []
    assert [one for one in fetched if not {"integrity", "link"} & set(one)] == []


def test_every_shipped_dependency_is_imported_by_the_product() -> None:
    modules: set[str] = set()
    for package in SHIPPED:
        for path in (ROOT / package).rglob("*.py"):
            modules |= imported(path.read_text())
    if "zoneinfo" in modules:  # which imports it if the system has no time zones
        modules.add("tzdata")
    provided = metadata.packages_distributions()
    used = {canonicalize_name(name) for module in modules for name in provided.get(module, [])}
    assert names(PYPROJECT["project"]["dependencies"]) - used == set()


def test_the_typescript_package_has_the_version_of_the_product() -> None:
    manifest = json.loads((ROOT / "web/protocol/package.json").read_text())
    assert manifest["version"] == NPM_LOCK["protocol"]["version"] == PYPROJECT["project"]["version"]
