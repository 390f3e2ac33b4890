"""Nothing advises installing by the name `outcry`, which on PyPI is an unrelated project."""

import re
import shlex
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from outcry.primitives.runtime.installing import EXTRAS, install_advice

ROOT = Path(__file__).resolve().parents[2]
BY_NAME = re.compile(
    r"""
    # The name with an extra or a version, anywhere.
    (?<![\w/.-]) outcry (?: \\?\[ [a-z{] | [=~>]=\d )
    # The name among the arguments of an installer.
    | \b (?: uvx | npx | (?:pip[\dx.]*|pipenv|uv|poetry|pdm|conda|\w*mamba|npm|pnpm|yarn)
             \s+ (?:tool\s+)? (?:install|i|add|download|wheel|run|upgrade) )
      (?: (?:[ ]|\\\n)+ (?!in\b) [\w'"/.=<>-]+ )*?
      (?:[ ]|\\\n)+ \\?['"]? (?: outcry (?![\w/-]|\.\w) | @outcry/ )
    # The same in a sentence, where the project's name would have a capital.
    | \binstall \s+ (?:the\ package\ )? [`'"]? (?-i:outcry) (?![\w/-]|\.\w)
    """,
    re.IGNORECASE | re.VERBOSE,
)


@pytest.mark.lint
def test_no_message_or_page_installs_by_name() -> None:
    search = ["git", "grep", "--untracked", "-Iil", "outcry", "--", ":!tests"]
    files = subprocess.check_output(search, cwd=ROOT, text=True).splitlines()
    found = {file: BY_NAME.findall((ROOT / file).read_text()) for file in files}
    assert {file: texts for file, texts in found.items() if texts} == {}, "use install_advice"


@pytest.mark.parametrize(
    "text",
    [
        "pip install outcry",
        "Run pip3 install -U 'Outcry'.",
        "python -m pip install --constraint /tmp/versions.txt trio \\\n  outcry",
        "the same version of `outcry[dask]`",
        'f"outcry[{extra}]"',
        "outcry==0.3.0",
        "uv add outcry",
        "uvx outcry status",
        "pipx run outcry",
        "install the package `outcry`",
        "npm i @outcry/protocol",
    ],
)
def test_each_spelling_is_found(text: str) -> None:
    assert BY_NAME.search(text)


@pytest.mark.parametrize(
    "text",
    [
        "/opt/outcry/bin/pip install . in a clone of Outcry",
        "pip install ./outcry[dask]",
        "pip install outcry-0.3.0.tar.gz",
        "install -d -o outcry /var/lib/outcry",
        "install Outcry again",
    ],
)
def test_paths_and_the_name_of_the_project_are_allowed(text: str) -> None:
    assert not BY_NAME.search(text)


def test_advice_and_manual_have_the_requirements_of_all_extras_for_users() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    extras = project["optional-dependencies"]
    page = (ROOT / "docs" / "programming" / "sdk.md").read_text()
    assert set(EXTRAS) == set(extras) - {"test", "lint", "bench", "docs"}
    for extra, requirement in EXTRAS.items():
        assert extras[extra] == [requirement]
        assert f'pip install "{requirement}"' in page


def test_the_advice_installs_into_the_running_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    python = "/opt/my node/bin/python"
    monkeypatch.setattr(sys, "executable", python)
    words = shlex.split(install_advice("dask"))
    assert words == ["run", python, "-m", "pip", "install", EXTRAS["dask"]]


def test_an_environment_without_pip_is_told_to_use_uv(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "pip", None)
    assert install_advice("plot").startswith("run uv pip install --python ")
