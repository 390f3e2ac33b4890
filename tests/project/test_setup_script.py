"""scripts/setup, run for real on a small project of the same shape, without a network.

The small project's packages are wheels made here and found through the machine's own pip
configuration (PIP_FIND_LINKS), which the script must respect. CI itself begins with the
set-up from the real lock.
"""

import base64
import hashlib
import os
import shutil
import signal
import subprocess
import sys
import time
import zipfile
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.sizes import sized

pytestmark = pytest.mark.process

ROOT = Path(__file__).resolve().parents[2]
STEP_TIMEOUT_S = 120

BACKEND = '''
"""A build back end in twenty lines: an editable wheel that is one path file."""
import base64, hashlib, pathlib, zipfile

def build_editable(wheel_directory, config_settings=None, metadata_directory=None):
    name = "small-1.0-py3-none-any.whl"
    info = "small-1.0.dist-info"
    files = {
        "small.pth": str(pathlib.Path.cwd()),
        f"{info}/METADATA": "Metadata-Version: 2.1\\nName: small\\nVersion: 1.0\\n",
        f"{info}/WHEEL": "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n",
    }
    with zipfile.ZipFile(pathlib.Path(wheel_directory) / name, "w") as wheel:
        for path, text in files.items():
            wheel.writestr(path, text)
        wheel.writestr(f"{info}/RECORD", "".join(f"{path},,\\n" for path in files))
    return name

build_wheel = build_editable
'''
PYPROJECT = """
[build-system]
requires = []
build-backend = "backend"
backend-path = ["."]
[project]
name = "small"
version = "1.0"
"""


def write_wheel(folder: Path, name: str, version: str, module: str) -> str:
    """A wheel of one module; returns its line for a lock."""
    path = folder / f"{name}-{version}-py3-none-any.whl"
    info = f"{name}-{version}.dist-info"
    files = {
        f"{name}.py": module,
        f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n",
        f"{info}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    record = ""
    with zipfile.ZipFile(path, "w") as wheel:
        for file, text in files.items():
            wheel.writestr(file, text)
            digest = base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest())
            record += f"{file},sha256={digest.decode().rstrip('=')},{len(text)}\n"
        wheel.writestr(f"{info}/RECORD", record + f"{info}/RECORD,,\n")
    whole = hashlib.sha256(path.read_bytes()).hexdigest()
    return f"{name}=={version} \\\n    --hash=sha256:{whole}\n"


@dataclass(frozen=True)
class Checkout:
    """A small checkout in a folder whose path has spaces."""

    root: Path
    wheels: Path
    home: Path

    def environment(self, **more: str) -> dict[str, str]:
        return {
            "PATH": os.environ["PATH"],
            "HOME": str(self.home),
            "PYTHON": sys.executable,
            "PIP_NO_INDEX": "1",
            "PIP_FIND_LINKS": self.wheels.as_uri(),
            **more,
        }

    def setup(self, *arguments: str, **more: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [str(self.root / "scripts" / "setup"), *arguments],
            cwd="/",
            env=self.environment(**more),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=STEP_TIMEOUT_S,
            check=False,
        )

    def python(self, program: str) -> str:
        python = self.root / ".venv" / "bin" / "python"
        return subprocess.check_output([str(python), "-I", "-c", program], text=True, cwd="/")

    def has(self, module: str) -> bool:
        program = f"from importlib.util import find_spec; print(bool(find_spec({module!r})))"
        return self.python(program) == "True\n"

    def made(self) -> dict[Path, int]:
        """Every file of the environment with its time: unchanged when nothing was done."""
        return {path: path.lstat().st_mtime_ns for path in (self.root / ".venv").rglob("*")}


def write_checkout(folder: Path) -> Checkout:
    """A checkout that was never set up."""
    made = Checkout(folder / "a check out", folder / "whe els", folder / "ho me")
    for path in (made.root / "scripts", made.wheels, made.home):
        path.mkdir(parents=True)
    shutil.copy(ROOT / "scripts" / "setup", made.root / "scripts" / "setup")
    (made.root / "backend.py").write_text(BACKEND)
    (made.root / "pyproject.toml").write_text(PYPROJECT)
    (made.root / "ours.py").write_text("WHERE = __file__\n")
    lock = write_wheel(made.wheels, "oneself", "1.0", "NUMBER = 1\n")
    lock += write_wheel(made.wheels, "checker", "1.0", "")
    (made.root / "requirements.lock").write_text("# made for a test\n" + lock)
    (made.root / "requirements.run").write_text("# names\noneself\n")
    return made


@pytest.fixture
def checkout(tmp_path: Path) -> Checkout:
    return write_checkout(tmp_path)


@pytest.fixture(scope="module")
def ready(tmp_path_factory: pytest.TempPathFactory) -> Checkout:
    """A checkout that is set up to run, and with each test changes a little more."""
    made = write_checkout(tmp_path_factory.mktemp("ready"))
    temporary = made.home.with_name("temporary")
    temporary.mkdir()
    # pip asks a `rustc` that it finds for its version, and rustup's then writes into HOME
    done = made.setup("--run", TMPDIR=str(temporary), PATH="/usr/bin:/bin")
    assert done.returncode == 0, done.stdout + done.stderr
    return made


def test_a_path_with_spaces_works_and_a_second_run_does_nothing(ready: Checkout) -> None:
    assert ready.python("import oneself, ours; print(oneself.NUMBER, ours.WHERE)").split(
        maxsplit=1
    ) == ["1", f"{ready.root / 'ours.py'}\n"]
    before = ready.made()
    second = ready.setup("--run", PATH="/usr/bin:/bin", PIP_FIND_LINKS="", PYTHON="/nowhere")
    assert (second.returncode, second.stdout, second.stderr) == (0, "", "")
    assert ready.made() == before


def test_nothing_is_written_outside_the_checkout(ready: Checkout) -> None:
    assert list(ready.home.iterdir()) == []
    assert list(ready.home.with_name("temporary").iterdir()) == []
    assert sorted(path.name for path in ready.root.iterdir() if path.name[0] == ".") == [
        ".setup",
        ".venv",
    ]


def test_to_run_it_takes_less_and_the_rest_comes_when_it_is_needed(ready: Checkout) -> None:
    assert not ready.has("checker")
    assert "making .venv" not in ready.setup().stdout
    assert ready.has("checker")
    assert ready.setup("--run").stdout == ready.setup().stdout == ""
    assert ready.setup("--fast").returncode == 2


def test_another_pyproject_only_installs_the_project_again(ready: Checkout) -> None:
    kept = (ready.root / ".venv" / "pyvenv.cfg").stat()
    (ready.root / "pyproject.toml").write_text(PYPROJECT + "description = 'more'\n")
    again = ready.setup("--run")
    assert again.returncode == 0
    assert "installing outcry itself" in again.stdout
    assert "locked packages" not in again.stdout
    assert (ready.root / ".venv" / "pyvenv.cfg").stat().st_ino == kept.st_ino
    assert ready.setup("--run").stdout == ""


def interrupt_rebuilding(checkout: Checkout, how: signal.Signals) -> None:
    with subprocess.Popen(
        [str(checkout.root / "scripts" / "setup")],
        env=checkout.environment(),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        assert process.stdout
        assert "making .venv" in process.stdout.readline()
        time.sleep(0.7)  # somewhere in the middle; whichever step it hits must be recoverable
        process.send_signal(how)
        assert process.wait(timeout=STEP_TIMEOUT_S) != 0


@pytest.mark.parametrize("how", sized([signal.SIGTERM], [signal.SIGTERM, signal.SIGKILL]))
def test_another_lock_rebuilds_even_after_a_kill_and_its_hashes_are_checked(
    ready: Checkout, how: signal.Signals
) -> None:
    lock = write_wheel(ready.wheels, "another", "2.0", "NUMBER = 2\n")
    lock += write_wheel(ready.wheels, "altered", "1.0", "")
    (ready.root / "requirements.lock").write_text(lock)
    (ready.root / "requirements.run").write_text("another\n")
    interrupt_rebuilding(ready, how)
    again = ready.setup("--run")
    assert again.returncode == 0, again.stdout + again.stderr
    assert ready.python("import another; print(another.NUMBER)") == "2\n"
    assert not ready.has("oneself")

    write_wheel(ready.wheels, "altered", "1.0", "NUMBER = 'not what was locked'\n")
    refused = ready.setup()
    assert refused.returncode == 1
    assert "HASH" in refused.stderr
    assert "  next: read" in refused.stderr
    assert not (ready.root / ".venv" / "outcry-setup.stamp").exists()


def commands(folder: Path, *, without: set[str]) -> str:
    """A PATH that holds what the script needs, less what a bare machine would lack."""
    folder.mkdir()
    needed = "bash env dirname sha256sum cut head tail awk grep sed rm mkdir mv flock uname cc gcc"
    for name in set(needed.split()) - without:
        found = shutil.which(name)
        if found:
            (folder / name).symlink_to(found)
    for name, text in {"id": "echo 1000", "apt-get": "exit 97"}.items():
        (folder / name).write_text(f"#!{shutil.which('bash')}\n{text}\n")
        (folder / name).chmod(0o755)
    return str(folder)


def test_without_a_compiler_and_without_sudo_it_prints_the_one_command(
    checkout: Checkout, tmp_path: Path
) -> None:
    path = commands(tmp_path / "bin", without={"cc", "gcc"})
    refused = checkout.setup(PATH=path, CC="no-such-compiler")
    assert refused.returncode == 2, refused.stdout + refused.stderr
    assert "build-essential" in refused.stderr
    assert "next: sudo apt-get install -y" in refused.stderr


def test_the_systems_python_is_preferred_if_it_is_complete(
    checkout: Checkout, tmp_path: Path
) -> None:
    system, other = checkout.home / "system" / "python3", checkout.home / "other" / "python3.11"
    for path in (system, other):
        path.parent.mkdir()
        path.write_text(f'#!/bin/sh\necho "{path}"\n')  # passes every check, and names itself
        path.chmod(0o755)
    script = checkout.root / "scripts" / "setup"
    script.write_text(script.read_text().replace("=/usr/bin/python3\n", f"='{system}'\n"))
    tools = commands(tmp_path / "bin", without=set())  # with no real apt-get
    found = {"PYTHON": "", "PATH": f"{other.parent}:{tools}"}
    assert f"({system})" in checkout.setup(**found).stdout
    system.write_text("#!/bin/sh\nexit 1\n")
    assert f"({other})" in checkout.setup(**found).stdout


def test_without_a_python_it_says_what_to_do(checkout: Checkout, tmp_path: Path) -> None:
    path = commands(tmp_path / "bin", without=set())
    refused = checkout.setup(PATH=path, PYTHON=str(tmp_path / "python3.11"))
    assert refused.returncode == 2, refused.stdout + refused.stderr
    assert "no Python 3.11, 3.12 or 3.13" in refused.stderr
    assert "next: " in refused.stderr
