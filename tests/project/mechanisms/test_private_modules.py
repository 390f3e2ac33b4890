"""A module whose name begins with an underscore is imported only within its own package."""

import re

import grimp
import pytest

pytestmark = pytest.mark.lint

PRIVATE = re.compile(r"(?P<package>.*\.)_(?!_)")


def imports_from_outside(graph: grimp.ImportGraph) -> list[str]:
    return sorted(
        f"{importer} imports {module}"
        for module in graph.modules
        if (private := PRIVATE.match(module))
        for importer in graph.find_modules_that_directly_import(module)
        if not f"{importer}.".startswith(private["package"])
    )


def test_no_package_imports_a_private_module_of_another() -> None:
    found = imports_from_outside(grimp.build_graph("outcry", cache_dir=None))
    assert found == [], "drop the underscore, or export the name from its package"


@pytest.mark.parametrize(
    ("importer", "imported", "is_refused"),
    [
        ("outcry.cli", "outcry.cli._kubo", False),
        ("outcry.cli.chat.commands", "outcry.cli._kubo", False),
        ("outcry.cli", "outcry.node.__main__", False),
        ("outcry.client", "outcry.cli._kubo", True),
        ("outcry.chat", "outcry.chat.private._cipher", True),
        ("outcry.node", "outcry.chat._internal.keys", True),
    ],
)
def test_only_an_import_from_outside_is_refused(
    importer: str, imported: str, is_refused: bool
) -> None:
    graph = grimp.ImportGraph()
    graph.add_import(importer=importer, imported=imported)
    assert bool(imports_from_outside(graph)) == is_refused
