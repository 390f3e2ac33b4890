"""Every fault has a stable code, a row in docs/reference/errors.md, and a test."""

import ast
import importlib.util
import inspect
import pkgutil
import re
import shlex
import sys
from collections import Counter
from pathlib import Path
from types import ModuleType

import pytest

from outcry.primitives.faults import Fault, LocalFault, RemoteFault

ROOT = Path(__file__).resolve().parent.parent


def script() -> ModuleType:
    spec = importlib.util.spec_from_file_location("_errors", ROOT / "scripts" / "errors.py")
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


ERRORS = script()
MEANING_WORDS_MAX = 18


@pytest.fixture(scope="module")
def faults() -> list[ERRORS.Declared]:
    """Every fault of every package."""
    found: list[ERRORS.Declared] = ERRORS.faults()
    assert found
    return found


def test_codes_are_unique(faults: list[ERRORS.Declared]) -> None:
    counted = Counter(kind.code for kind in faults)
    shared = [f"{kind.code} {kind.name}" for kind in faults if counted[kind.code] > 1]
    assert shared == []


def test_codes_are_well_formed_and_not_reserved(faults: list[ERRORS.Declared]) -> None:
    assert [kind.name for kind in faults if not re.fullmatch(r"E\d{3}", kind.code)] == []
    assert [kind.name for kind in faults if kind.code in ERRORS.RESERVED] == []


def test_no_fault_has_a_free_code(faults: list[ERRORS.Declared]) -> None:
    assert ERRORS.free_codes()
    assert {Fault.code, *(kind.code for kind in faults)}.isdisjoint(ERRORS.free_codes())


def documented_advice(kind: type) -> str:
    """The advice of a class, without the path of this machine's Python."""
    return vars(kind).get("advice", "").replace(f"{shlex.quote(sys.executable)} -m pip", "pip")


def test_the_list_has_every_class_that_is_raised(faults: list[ERRORS.Declared]) -> None:
    """The script reads sources; this imports them. A class without subclasses needs a code."""
    for package in ERRORS.packages():
        for module in pkgutil.walk_packages([str(ROOT / "outcry" / package)], f"outcry.{package}."):
            if not module.name.endswith("__main__"):
                importlib.import_module(module.name)
    kinds = Fault.__subclasses__()
    for kind in kinds:
        kinds += kind.__subclasses__()
    assert {
        (kind.code, kind.__name__, issubclass(kind, LocalFault), documented_advice(kind))
        for kind in kinds
        if kind.__module__.startswith("outcry.")
        and ("code" in vars(kind) or not kind.__subclasses__())
    } == {(kind.code, kind.name, kind.is_local, kind.advice) for kind in faults}


def test_every_fault_says_what_it_means(faults: list[ERRORS.Declared]) -> None:
    assert [kind.name for kind in faults if not kind.meaning] == []


def test_a_meaning_is_one_short_sentence(faults: list[ERRORS.Declared]) -> None:
    """Details stand in the second paragraph of the docstring."""
    told = {kind.name: kind.meaning for kind in faults}
    assert {
        name: text
        for name, text in told.items()
        if ". " in text or not text.endswith(".") or len(text.split()) > MEANING_WORDS_MAX
    } == {}


def test_every_fault_says_what_to_do_next(faults: list[ERRORS.Declared]) -> None:
    silent = [f"{k.package} {k.code} {k.name}" for k in faults if not k.next_step]
    assert silent == []


def test_the_table_that_nodes_serve_is_up_to_date() -> None:
    table = ERRORS.TABLE.read_text(encoding="utf-8")
    assert table == ERRORS.table(), "run: .venv/bin/python scripts/errors.py"


def test_every_fault_appears_in_a_test(faults: list[ERRORS.Declared]) -> None:
    here = Path(__file__)
    tests = "\n".join(p.read_text() for p in (ROOT / "tests").rglob("*.py") if p != here)
    words = set(re.findall(r"\w+", tests))
    assert [f"{k.code} {k.name}" for k in faults if not {k.code, k.name} & words] == []


class _Torn(RemoteFault, code="E999"):
    """The page is torn
    in two.

    More.
    """

    def __init__(self, count: int) -> None:
        super().__init__(f"{count} pages; ask for page {count} again")


def test_a_row_is_read_from_the_class() -> None:
    module = ast.parse(inspect.getsource(_Torn))
    [kind] = module.body
    assert ERRORS.texts(module, kind) == ("The page is torn in two.", "", "ask for page … again")
