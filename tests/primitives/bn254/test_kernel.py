"""How the kernel is built, found and chosen; here it has one line of C."""

import ctypes
import platform
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest

from outcry.primitives.bn254 import building, kernel
from outcry.primitives.bn254.building import FAST, PLAIN, BuildFailed

C_FILES = sorted(building.SOURCES.rglob("*.*"))
ANSWER = '__attribute__((visibility("default"))) int answer(void) {{ return {}; }}\n'


@pytest.fixture
def source(tmp_path, monkeypatch):
    (tmp_path / "c").mkdir()
    monkeypatch.setattr(building, "SOURCES", tmp_path / "c")
    monkeypatch.setattr(building, "build", partial(building.build, folder=tmp_path / "built"))
    file = tmp_path / "c" / "answer.c"
    file.write_text(ANSWER.format(1))
    return file


def load():
    return kernel.library.__wrapped__()


def test_a_missing_kernel_is_built_and_then_needs_no_compiler(source, monkeypatch):
    assert load().answer() == 1
    monkeypatch.setenv("CC", "false")
    assert load().answer() == 1
    source.write_text(ANSWER.format(2))
    with pytest.raises(kernel.KernelMissing):
        load()


def test_an_edit_gives_a_new_library_and_only_the_last_ones_are_kept(source):
    for number in range(building.KEPT_LIBRARIES_MAX + 1):
        source.write_text(ANSWER.format(number))
        path = building.build(PLAIN)
        assert ctypes.CDLL(str(path)).answer() == number
    assert len(list(path.parent.glob("*.so"))) == building.KEPT_LIBRARIES_MAX


@pytest.mark.usefixtures("source")
def test_of_many_who_ask_at_once_one_compiles(tmp_path, monkeypatch):
    monkeypatch.setenv("CC", f"""sh -c 'echo >> {tmp_path}/runs; exec cc "$@"' cc""")
    with ThreadPoolExecutor(4) as pool:
        assert len(set(pool.map(building.build, [PLAIN] * 4))) == 1
    assert (tmp_path / "runs").read_text() == "\n"


def test_a_failed_build_tells_what_the_compiler_said_and_leaves_no_library(source, tmp_path):
    source.write_text(ANSWER.format("nonsense"))
    with pytest.raises(BuildFailed, match="nonsense"):
        building.build(PLAIN)
    assert not list(tmp_path.rglob("*.so"))


@pytest.mark.usefixtures("source")
def test_without_a_compiler_the_next_step_is_to_install_one(monkeypatch):
    monkeypatch.setenv("CC", "no-such-compiler")
    with pytest.raises(kernel.KernelMissing) as caught:
        load()
    what, step = caught.value.told()
    assert caught.value.code == "E030"
    assert "no-such-compiler" in what
    assert step.startswith("install a C compiler")


@pytest.mark.parametrize(
    ("machine", "described", "switch", "chosen"),
    [
        ("x86_64", "flags\t: fpu fma avx2 bmi2 adx\n", "", FAST),
        ("x86_64", "flags\t: fpu fma avx2 bmi2 adx\n", "Plain", PLAIN),
        ("x86_64", "flags\t: fpu fma avx2 bmi2\n", "", PLAIN),
        ("x86_64", "flags\t: fpu fma avx2 bmi2\n", "fast", PLAIN),
        ("x86_64", None, "", PLAIN),
        ("aarch64", "Features\t: fp asimd\n", "", PLAIN),
    ],
)
def test_the_fast_flavour_runs_only_where_it_can(
    machine, described, switch, chosen, tmp_path, monkeypatch
):
    if described is not None:
        (tmp_path / "cpuinfo").write_text(f"processor\t: 0\n{described}")
    monkeypatch.setattr(kernel, "_PROCESSORS", tmp_path / "cpuinfo")
    monkeypatch.setattr(platform, "machine", lambda: machine)
    monkeypatch.setenv(kernel.SWITCH, switch)
    assert kernel.flavour() == chosen


def test_the_c_keeps_the_bounds_of_the_python():
    for file in C_FILES:
        lines = file.read_text().splitlines()
        assert len(lines) <= 500, file.name
        assert max(map(len, lines)) <= 100, file.name
