"""What is installed is one package, `outcry`: its packages, its data, its command, nothing else."""

import json
import runpy
import shutil
import subprocess
import sys
import sysconfig
import tomllib
import zipfile
from importlib import metadata
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from outcry.node.api.page import installed_page
from tests.project.test_lock import locked
from tests.test_tidy import PACKAGE, PACKAGES, ROOT

pytestmark = pytest.mark.process

PYPROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text())
STEP_TIMEOUT_S = 600
SHIPPED = {".py", ".pyi", ".json", ".vy", ".typed", ".toml", ".sql", ".hex", ".c", ".h", ".inc"}
BUILD = sys.executable, "-m", "build", "--no-isolation"
COMPILED = "outcry/__compiled__", "outcry/primitives/bn254/__compiled__"
OFFLINE = {"npm_config_offline": "true"}  # as on a machine that reaches no registry


def run(*command: str | Path, cwd: Path, **variables: str) -> str:
    """Standard output of a command that must succeed, in an environment without our paths."""
    done = subprocess.run(
        [str(word) for word in command],
        cwd=cwd,
        env={"PATH": "/usr/bin:/bin", "HOME": str(cwd), "PYTHONDONTWRITEBYTECODE": "1", **OFFLINE}
        | variables,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The source package, unpacked."""
    out = tmp_path_factory.mktemp("source")
    run(*BUILD, "--sdist", "--outdir", out, ROOT, cwd=out)
    (built,) = out.glob("*.tar.gz")
    run("tar", "-xf", built, cwd=out)
    return out / built.name.removesuffix(".tar.gz")


@pytest.fixture(scope="module")
def wheel(source: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Made from the source package without a compiler, with what the checkout has compiled.

    Those files are named by the digests of their sources, so they fit only if the package has all.
    """
    out = tmp_path_factory.mktemp("wheel")
    for script in ("compile", "kernel"):
        run(sys.executable, ROOT / "scripts" / script, cwd=out)  # at once after make setup
    for folder in COMPILED:
        shutil.copytree(ROOT / folder, source / folder)
    run(*BUILD, "--wheel", "--outdir", out, source, cwd=out, CC="false")
    (built,) = out.glob("*.whl")
    return built


@pytest.fixture(scope="module")
def contents(wheel: Path) -> set[str]:
    with zipfile.ZipFile(wheel) as archive:
        return set(archive.namelist())


@pytest.fixture(scope="module")
def environment(wheel: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """An empty environment with the wheel in it, that sees this one's dependencies only.

    A path file adds this environment's site-packages behind its own. Path files found *there*
    are not read, so the checkout, which an editable installation names in one, stays unseen.
    """
    folder = tmp_path_factory.mktemp("environment")
    run(sys.executable, "-m", "venv", "--without-pip", folder, cwd=folder)
    python = folder / "bin" / "python"
    install = ["install", "--no-deps", "--no-index", "--no-cache-dir", "--no-compile"]
    run(sys.executable, "-m", "pip", "--python", python, *install, wheel, cwd=folder)
    (site,) = folder.glob("lib/python3.*/site-packages")
    paths = {sysconfig.get_path("purelib"), sysconfig.get_path("platlib")}
    (site / "dependencies.pth").write_text("\n".join(sorted(paths)) + "\n")
    return folder


def test_the_source_package_has_the_scripts_that_build_it(source: Path) -> None:
    scripts = run("git", "ls-files", "scripts", cwd=ROOT).split()
    assert [name for name in scripts if not (source / name).exists()] == []


def test_the_wheel_is_for_this_platform(wheel: Path) -> None:
    assert sysconfig.get_platform().replace("-", "_") in wheel.name


def test_the_wheel_holds_the_packages_and_nothing_else(contents: set[str]) -> None:
    top = {name.split("/")[0] for name in contents if ".dist-info/" not in name}
    assert top == {"outcry"}
    inside = {name.split("/")[1] for name in contents if name.startswith("outcry/")}
    assert inside == {"__init__.py", "__compiled__", "talk.py", "py.typed", *PACKAGES}


def test_the_wheel_holds_every_file_that_a_package_needs(contents: set[str]) -> None:
    needed = {
        str(path.relative_to(ROOT))
        for package in PACKAGES
        for path in (PACKAGE / package).rglob("*")
        if path.suffix in SHIPPED and path.is_file()
    }
    assert needed - contents == set()
    assert {
        f"outcry/settlement/artifacts/{name}.json" for name in ("Vault", "TestToken")
    } <= contents
    assert "outcry/routing/contracts/artifacts/Aggregator.json" in contents


def test_the_wheel_carries_its_licence(contents: set[str]) -> None:
    assert any(name.endswith("/licenses/LICENSE") for name in contents)


def test_the_command_runs_from_anywhere(environment: Path) -> None:
    assert "Usage" in run(environment / "bin" / "outcry", "--help", cwd=Path("/"))


def test_an_installation_from_the_source_package_is_complete(environment: Path) -> None:
    doctor = environment / "bin" / "outcry", "doctor", "--installation"
    assert run(*doctor, cwd=Path("/"), CC="false").startswith("ok ")
    program = "from outcry.exchange.matching import engine; print(engine.__file__)"
    engine = Path(run(environment / "bin" / "python", "-I", "-c", program, cwd=Path("/")).strip())
    assert engine.is_relative_to(environment)
    assert engine.suffix == ".so"


@pytest.mark.parametrize(
    ("system", "machine", "is_required"),
    [
        ("linux", "x86_64", True),
        ("linux", "aarch64", True),
        ("linux", "armv7l", False),
        ("win32", "ARM64", False),
    ],
)
def test_anoncreds_is_required_only_where_it_has_wheels(
    system: str, machine: str, is_required: bool
) -> None:
    requirements = map(Requirement, PYPROJECT["project"]["dependencies"])
    (marker,) = [one.marker for one in requirements if one.name == "anoncreds"]
    assert marker.evaluate({"sys_platform": system, "platform_machine": machine}) is is_required


def test_a_build_pins_its_tools_but_not_what_hatchling_has_brought(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    made_files = runpy.run_path(str(ROOT / "scripts" / "wheel.py"))["MadeFiles"]
    hook = made_files(str(ROOT), {}, None, None, "", "wheel")
    monkeypatch.setattr(metadata, "distributions", lambda: [metadata.distribution("packaging")])
    assert hook._pinned({"mypy", "packaging>=24"}) == [f"mypy=={locked()['mypy']}", "packaging>=24"]


def test_the_wheel_has_the_page_of_the_checkout(environment: Path) -> None:
    told = run(environment / "bin" / "outcry", "page", "--hash", cwd=Path("/"))
    assert told.strip() == installed_page().digest()


def test_every_package_comes_from_the_wheel_alone(environment: Path) -> None:
    program = (
        "import importlib, importlib.util, json, sys\n"
        f"names = ['outcry', *(f'outcry.{{package}}' for package in {PACKAGES!r})]\n"
        "packages = {name: importlib.import_module(name).__file__ for name in names}\n"
        f"print(json.dumps({{'packages': packages, 'seen': {str(ROOT)!r} in sys.path}}))\n"
    )
    told = json.loads(run(environment / "bin" / "python", "-I", "-c", program, cwd=Path("/")))
    outside = [
        file for file in told["packages"].values() if not Path(file).is_relative_to(environment)
    ]
    assert outside == []
    assert told["seen"] is False


def test_the_installed_artifacts_can_be_read(environment: Path) -> None:
    program = (
        "import importlib.resources as r, json\n"
        "for f in (r.files('outcry.settlement') / 'artifacts').iterdir():\n"
        "    assert json.loads(f.read_text()), f\n"
        "    print(f)\n"
    )
    told = run(environment / "bin" / "python", "-I", "-c", program, cwd=Path("/"))
    assert str(environment) in told


@pytest.mark.parametrize("switch", ["", "plain"])
def test_the_installed_kernel_needs_no_compiler(environment: Path, switch: str) -> None:
    program = "from outcry.primitives.bn254 import kernel; print(kernel.library()._name)"
    python = environment / "bin" / "python"
    told = run(python, "-I", "-c", program, cwd=Path("/"), CC="false", OUTCRY_KERNEL=switch)
    assert Path(told.strip()).is_relative_to(environment.resolve())


def test_a_program_beside_files_with_the_names_of_packages_imports_outcry(
    environment: Path, tmp_path: Path
) -> None:
    for package in PACKAGES:
        (tmp_path / f"{package}.py").write_text("raise ImportError('this is the bot's own')\n")
    (tmp_path / "storage.py").unlink()
    (tmp_path / "storage").mkdir()
    (tmp_path / "bot.py").write_text(
        "from outcry import Trader, Wallet\nprint(Trader.__module__)\n"
    )
    assert run(environment / "bin" / "python", "bot.py", cwd=tmp_path) == "outcry.client.trader\n"


def test_a_clone_can_be_installed_by_its_address(tmp_path: Path) -> None:
    """As `pip install git+https://...`; what is committed is what is installed."""
    run("git", "clone", "-q", "--no-hardlinks", ROOT, tmp_path / "clone", cwd=tmp_path)
    source = f"git+file://{tmp_path / 'clone'}"
    install = ["install", "--no-deps", "--no-build-isolation", "--no-cache-dir", "--no-compile"]
    pip = [sys.executable, "-m", "pip", *install, "--target", tmp_path / "site", source]
    run(*pip, cwd=tmp_path, CC="false")
    assert not list((tmp_path / "site").rglob("*.so"))  # the kernel needs a compiler
    found = {path.name for path in (tmp_path / "site").iterdir() if path.suffix != ".dist-info"}
    assert found <= {"outcry", "bin"}
    assert (tmp_path / "site" / "outcry" / "client" / "trader.py").is_file()
    assert not (tmp_path / "site" / "outcry" / "node" / "page").exists()  # it needs a registry
    doctor = "sh", "-c", "! site/bin/outcry doctor --installation"
    told = run(*doctor, cwd=tmp_path, CC="false", PYTHONPATH=str(tmp_path / "site"))
    for part in ("kernel is", "compiled modules are", "batching library is", "trading page is"):
        assert f"the {part} missing" in told
    assert "-m pip install . in a clone" in told
    told = run("sh", "-c", '"$0" scripts/page 2>&1', sys.executable, cwd=tmp_path / "clone")
    assert "this goes on without the trading page" in told
    assert "next: repeat this where the npm registry can be reached" in told
