"""Shipped code imports only packages that pyproject.toml declares, and none that they bring."""

import sys
from importlib import metadata

import grimp
import pytest

from tests.project.test_dependencies import FOR_USERS, PYPROJECT, names

pytestmark = pytest.mark.lint

DECLARED = names([*PYPROJECT["project"]["dependencies"], *FOR_USERS])
DEVELOPMENT_TOOLS = {("outcry.settlement.compile", "vyper"), ("outcry.testing._plugin", "pytest")}


@pytest.fixture
def graph() -> grimp.ImportGraph:
    return grimp.build_graph("outcry", include_external_packages=True, cache_dir=None)


def undeclared(graph: grimp.ImportGraph) -> set[tuple[str, str]]:
    """Return each import of an undeclared package, as the importer and the imported module."""
    providers = metadata.packages_distributions()
    imported = {module.partition(".")[0] for module in graph.modules}
    return {
        (importer, module)
        for module in imported - sys.stdlib_module_names - {"outcry"}
        if not names(providers.get(module, ())) & DECLARED
        for importer in graph.find_modules_that_directly_import(module)
    }


def test_shipped_code_imports_only_declared_packages(graph: grimp.ImportGraph) -> None:
    assert undeclared(graph) == DEVELOPMENT_TOOLS


def test_an_indirect_or_a_development_dependency_is_found() -> None:
    graph = grimp.ImportGraph()
    for module in ("json", "nacl", "solders", "eth_keys", "hypothesis"):
        graph.add_import(importer="outcry.node", imported=module)
    assert undeclared(graph) == {("outcry.node", "eth_keys"), ("outcry.node", "hypothesis")}
