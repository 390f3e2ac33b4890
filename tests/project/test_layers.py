"""Packages import only downwards; the contract is also shown to refuse what it forbids."""

import ast
import re
import subprocess
import sys
from graphlib import TopologicalSorter
from pathlib import Path
from typing import get_args

import grimp
import pytest
from importlinter.cli import lint_imports

from outcry import features
from tests.test_tidy import PACKAGE, PACKAGES, PRODUCT, ROOT

pytestmark = pytest.mark.lint

PYPROJECT = ROOT / "pyproject.toml"


def test_packages_import_only_downwards(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(ROOT)
    status = lint_imports(config_filename=str(PYPROJECT), no_cache=True)
    assert status == 0, capsys.readouterr().out


def lint_skeleton(folder: Path, extra: dict[str, str]) -> subprocess.CompletedProcess[str]:
    """Checks the real contracts on empty packages of the same names, plus the lines of `extra`."""
    (folder / "outcry").mkdir()
    (folder / "outcry" / "__init__.py").touch()
    (folder / "outcry" / "talk.py").write_text(extra.get("talk", ""))
    for package in PACKAGES:
        (folder / "outcry" / package).mkdir()
        (folder / "outcry" / package / "__init__.py").write_text(extra.get(package, ""))
    sample = folder / "outcry" / "features" / "sample"
    for part in ("", *get_args(features.Layer), "settlement", "holder", "operator"):
        (sample / part).mkdir()
        (sample / part / "__init__.py").write_text(extra.get(f"sample.{part}", ""))
    for module in ("cli/devnet", "features/sample/cli/devnet", "devnet/lab", "settlement/embedded"):
        (folder / "outcry" / f"{module}.py").touch()
    (folder / "pyproject.toml").write_text(PYPROJECT.read_text())
    program = "from importlinter.cli import lint_imports; exit(lint_imports(no_cache=True))"
    return subprocess.run(
        [sys.executable, "-c", program],
        cwd=folder,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def test_imports_from_lower_layers_pass(tmp_path: Path) -> None:
    run = lint_skeleton(
        tmp_path,
        {"node": "from outcry import p2p, consensus\n", "client": "import outcry.exchange\n"},
    )
    assert run.returncode == 0, run.stdout + run.stderr


@pytest.mark.parametrize(
    ("package", "line"),
    [
        ("primitives", "import outcry.cli"),
        ("exchange", "from outcry.consensus import x"),
        ("storage", "def f():\n    import outcry.p2p"),
        ("p2p", "import outcry.settlement"),
        ("client", "import outcry.storage"),
        ("client", "from outcry import node"),
        ("node", "import outcry.devnet"),
        ("talk", "import outcry.devnet"),
        ("exchange", "import outcry.answers"),
        ("sample.types", "import outcry.features.sample.rules"),
        ("sample.rules", "import outcry.storage"),
        ("sample.rules", "import outcry.features.sample.service"),
        ("sample.rules", "import outcry.features.sample.lib"),
        ("sample.lib", "import outcry.node"),
        ("sample.service", "import outcry.client"),
        ("sample.client", "import outcry.node"),
        ("sample.client", "import outcry.storage"),
        ("sample.client", "import outcry.talk"),
        ("sample.service", "import outcry.talk"),
        ("sample.client", "import outcry.features.sample.service"),
        ("sample.lib", "import outcry.features.sample.settlement"),
        ("sample.settlement", "import outcry.client"),
        ("sample.holder", "import outcry.node"),
        ("sample.operator", "import outcry.features.sample.holder"),
        ("devnet", "import outcry.devnet.lab"),
        ("sample.cli", "import outcry.devnet.lab"),
        ("node", "import outcry.settlement.embedded"),
    ],
)
def test_an_import_from_a_higher_layer_is_refused(tmp_path: Path, package: str, line: str) -> None:
    run = lint_skeleton(tmp_path, {package: line + "\n"})
    assert run.returncode == 1, run.stdout + run.stderr
    assert "BROKEN" in run.stdout


def test_the_core_imports_no_further_feature() -> None:
    """Protocol versions and the SDK's exports have to list features. Devnets, swaps and the
    connector are no part of the core: they are programs that use features."""
    allowed = "features/", "devnet/", "routing/", "connector/"
    allowed += "exchange/protocol.py", "client/__init__.py"
    found = []
    for path in PRODUCT:
        if not str(path).startswith(allowed):
            source = (PACKAGE / path).read_text()
            names = re.findall(
                r"^ *(?:from|import) outcry\.features\.(?!parts\b)(\w+)", source, re.M
            )
            if names:
                found.append(" ".join([str(path), *sorted(set(names))]))
    known = Path(__file__).with_name("core_imports.txt").read_text().splitlines()
    assert sorted(found) == sorted(line for line in known if line and not line.startswith("#"))


def test_the_sdk_and_the_command_line_have_no_import_cycle() -> None:
    """Their modules in features count, and so do imports in functions and for type checkers."""
    graph = grimp.build_graph("outcry", cache_dir=None)
    modules = [name for name in graph.modules if {"client", "cli"} & set(name.split("."))]
    imports = {name: graph.find_modules_directly_imported_by(name) for name in modules}
    TopologicalSorter(imports).prepare()  # its error names the cycle


def test_no_import_cycle_is_executed() -> None:
    """Neither among any modules, nor among the folders of `client`. Imports in functions count."""
    graph = grimp.build_graph("outcry", exclude_type_checking_imports=True, cache_dir=None)
    imports = {name: graph.find_modules_directly_imported_by(name) for name in graph.modules}
    TopologicalSorter(imports).prepare()
    assert graph.nominate_cycle_breakers("outcry.client") == set()


def test_the_list_of_features_has_every_folder() -> None:
    folders = {path.parent.name for path in PACKAGE.glob("features/*/__init__.py")}
    assert sorted(features.NAMES) == sorted(folders - {"parts"})


@pytest.mark.parametrize("name", features.NAMES)
def test_all_code_of_a_feature_is_in_a_layer(name: str) -> None:
    """No contract would check a module of another name."""
    known = {"__init__", "declaration", *get_args(features.Layer)}
    if name == "states":
        known |= {"api", "holder", "operator", "settlement"}
    paths = [path for path in PRODUCT if path.parts[:2] == ("features", name)]
    assert paths
    assert {path.with_suffix("").parts[2] for path in paths} <= known


@pytest.mark.parametrize("name", features.NAMES)
def test_a_features_package_has_only_a_docstring(name: str) -> None:
    """Every layer loads it."""
    [docstring] = ast.parse((PACKAGE / "features" / name / "__init__.py").read_text()).body
    assert isinstance(docstring.value, ast.Constant)
