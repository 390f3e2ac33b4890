"""What the manual names is there: codes, routes, variables, settings, modules and files."""

import re
from pathlib import Path

import msgspec
import pytest

import outcry.client
from outcry.node.api.application import ROUTES
from outcry.node.config import Config
from tests.manual.pages import GENERATED, PAGES, prose
from tests.test_tidy import FILES, PACKAGE, PACKAGES, ROOT, SHIPPED_PYTHON

FOLDERS = {"outcry": PACKAGE} | {name: PACKAGE / name for name in PACKAGES}
ERRORS = PAGES["docs/reference/errors.md"]
CODES = set(re.findall(r"^\| `(E\d{3})` `", ERRORS, re.MULTILINE))
VARIABLES = {
    name
    for path in (*SHIPPED_PYTHON, "scripts/page")
    for name in re.findall(r"OUTCRY_[A-Z_]+", (ROOT / path).read_text())
} | {
    "OUTCRY_CI_MINUTES",
    "OUTCRY_LONG_MINUTES",
    "OUTCRY_LONG_FIRST_SEED",
    "OUTCRY_PAGE_SCREENSHOTS",
    "OUTCRY_TEST_COMPILED",
    "OUTCRY_TEST_FULL",
    "OUTCRY_TEST_SEED",
}
PATHS = {(route.method, re.sub(r"{\w+}", "{}", route.path)) for route in ROUTES}
SECTIONS = {
    section.name: {field.name for field in msgspec.structs.fields(section.type)}
    for section in msgspec.structs.fields(Config)
    if isinstance(section.type, type) and issubclass(section.type, msgspec.Struct)
}


def gone(page: str) -> list[str]:
    """The names on a page behind which nothing stands."""
    text = prose(page)
    found = [code for code in re.findall(r"\bE\d{3}\b", text) if code not in CODES]
    found += [name for name in re.findall(r"OUTCRY_[A-Z_]+", text) if name not in VARIABLES]
    for method, path in re.findall(r"\b(GET|POST|PUT|DELETE) (/v1/[\w/{}.-]+)", text):
        if (method, re.sub(r"{\w+}", "{}", path)) not in PATHS:
            found.append(f"{method} {path}")
    for section, setting in re.findall(r"`\[(\w+)\] (\w+)`", text):
        if setting not in SECTIONS.get(section, ()):
            found.append(f"[{section}] {setting}")
    for file in re.findall(r"`((?:\w+/)+\w+\.(?:py|vy|json|toml|yml))`", text):
        if file.split("/")[0] in FOLDERS and Path(file) not in FILES:
            found.append(file)
    found += [name for name in re.findall(r"`(\w+(?:\.\w+)+)`", text) if not is_module(name)]
    return found


def is_module(name: str) -> bool:
    """Whether a dotted name that begins with a package is a module, or something that one has."""
    package, *inside = name.split(".")
    if package not in FOLDERS or inside[-1] in ("py", "db", "json", "toml", "md", "yml", "yaml"):
        return True  # not a name of ours
    if package == "outcry" and inside[0] in outcry.client.__all__:
        return True
    place = FOLDERS[package]
    for part in inside:
        if (place / part).is_dir() or (place / f"{part}.py").exists():
            place = place / part
            continue
        source = place / "__init__.py" if place.is_dir() else place.with_suffix(".py")
        return bool(re.search(rf"\b{part}\b", source.read_text()))
    return True


@pytest.mark.parametrize("page", sorted(set(PAGES) - GENERATED))
def test_everything_that_the_page_names_is_there(page):
    assert gone(PAGES[page]) == []


@pytest.mark.parametrize(
    "name",
    [
        "E999",
        "OUTCRY_GONE",
        "GET /v1/gone",
        "`[api] gone`",
        "`node/gone.py`",
        "`consensus.gone`",
    ],
)
def test_a_name_without_anything_behind_it_is_found(name):
    assert gone(f"See {name} there.") == [name.strip("`")]
