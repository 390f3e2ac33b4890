"""Proven states have one folder, and their two groups of commands share their options."""

import re
from collections.abc import Iterable
from pathlib import Path

import pytest

from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint


def folders_for_states(files: Iterable[Path]) -> set[str]:
    return {str(one) for file in files for one in file.parents if one.name in ("state", "states")}


def help_texts(source: str) -> set[str]:
    return set(re.findall(r'\bhelp="(.+?)"', source))


def commands_of(feature: str) -> str:
    return "".join(path.read_text() for path in PACKAGE.glob(f"features/{feature}/cli/**/*.py"))


def test_proven_states_have_one_folder() -> None:
    assert folders_for_states(PRODUCT) == {"features/states"}


def test_no_option_is_declared_for_both_groups_of_commands() -> None:
    copies = help_texts(commands_of("states")) & help_texts(commands_of("proven"))
    assert copies == set(), "declare it in features/states/cli/shared_options.py"


def test_a_copy_is_found() -> None:
    assert folders_for_states([Path("exchange/states/netting.py")]) == {"exchange/states"}
    copy = 'typer.Option("--force", help="Demand the whole balance through the contract.")'
    assert help_texts(copy) & help_texts(commands_of("states"))
