"""Only the handover, and the readers of stored data, ask which version of the protocol applies.

A rule changes in place: see docs/internals/upgrades.md. Vaults, contracts, files and packages
have versions of their own, which are not meant.
"""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.test_tidy import FILES, PACKAGE, PRODUCT, PYTHON, ROOT, nodes

pytestmark = pytest.mark.lint

MAY_COMPARE = {
    "cli/doctor/upgrade_checks.py": "says what a node will do at the next upgrade",
    "cli/status.py": "says that a network is too old to trade on",
    "client/envelopes/versions.py": "refuses to sign for an earlier version",
    "client/trader.py": "passes that refusal to on_unsafe",
    "consensus/upgrades.py": "decides when a version starts",
    "devnet/upgrading.py": "waits until a stored network has upgraded",
    "exchange/types/network.py": "reads an old genesis: its markets",
    "node/execution/executor.py": "ends all pauses when a version starts",
    "node/faults.py": "words the advice for a node that is not upgraded",
    "node/genesis/document.py": "refuses a genesis of a later version",
    "node/orders/admission/worker.py": "notices a release that was installed while the node runs",
    "node/upgrade/": "hands a network over",
    "primitives/validator_set.py": "reads an old genesis: the seed of its first set",
    "web/protocol/src/markets.ts": "reads an old genesis: its markets",
    "web/protocol/src/versions.ts": "refuses to sign for an earlier version",
}
MAY_CHOOSE = {
    "tests/cli/test_withdrawing.py": "a node lies about the version",
    "tests/client/test_outdated_network.py": "the SDK's refusal",
    "tests/genesis.py": "a genesis of the first release",
    "tests/node/test_configuration.py": "the version in the file of a genesis",
    "tests/node/test_joining.py": "a new node refuses a snapshot of the version before",
    "tests/node/test_state.py": "a state of the version before needs its handover",
    "tests/page/loading/test_outdated_network.py": "the page's refusal",
    "tests/page/vectors.py": "the page reads the genesis of each release",
    "tests/released/": "what releases have stored",
    "web/protocol/test/versions.test.ts": "the library's refusal",
}

NAMED = re.compile(
    r"(?i:genesis|protocol|upgrades)(\(\))?[?!]?\.version\b|\bversion_in\(|protocol_?[vV]ersion\b"
    r"|\['protocol'\]\['version'\]|\b[A-Z_]+_VERSION\b"
)
BARE = re.compile(r"(?<![\w.])((self|this|context|block)\.)?_?version\b")
OF_OTHER_THINGS = re.compile(r"(?i)vault|guarded|schema|compiler")
ABOUT_THE_PROTOCOL = re.compile(
    r"(?i)(genesis|protocol|upgrades).version|version( of the protocol| }: Genesis)"
)
RULES = re.compile(r"^(consensus|exchange|features/\w+/rules)\b")
BRANCH_IN_TYPESCRIPT = re.compile(r" ([<>]=?|[!=]==) |\.(includes|has)\(|\bswitch \(")
TAKES_A_VERSION = re.compile(r"(?i)genesis|protocol|replace|block|plan|cluster|local_node|outcry$")
EARLIER = re.compile(r"\bPROTOCOL_VERSION -")


def conditions(path: Path, source: str) -> Iterator[str]:
    """Yield whatever a file compares, matches or looks up."""
    if path.suffix != ".py":
        yield from filter(BRANCH_IN_TYPESCRIPT.search, source.splitlines())
        return
    for node in nodes(source):
        match node:
            case ast.Compare() | ast.Subscript(slice=ast.Name() | ast.Attribute()):
                yield ast.unparse(node)
            case ast.Match():
                yield ast.unparse(node.subject)


def compares_versions(path: Path, source: str) -> bool:
    """A bare `version` counts in the rules, and in a file that speaks of the protocol's version."""
    if "version" not in source.lower():
        return False
    is_implied = RULES.search(str(path)) or ABOUT_THE_PROTOCOL.search(source)
    return any(
        NAMED.search(condition) or (is_implied and BARE.search(condition))
        for condition in conditions(path, source)
        if not OF_OTHER_THINGS.search(condition)
    )


def chooses_a_version(path: Path, source: str) -> bool:
    if EARLIER.search(source):
        return True
    if path.suffix != ".py" or "version=" not in source:
        return False
    return any(
        keyword.arg == "version" and ast.unparse(keyword.value) != "PROTOCOL_VERSION"
        for call in nodes(source)
        if isinstance(call, ast.Call) and TAKES_A_VERSION.search(ast.unparse(call.func))
        for keyword in call.keywords
    )


def entries(paths: list[Path], allowed: dict[str, str]) -> set[str]:
    """Return the entry of `allowed` for each path, or the path if it has none."""
    return {next(filter(name.startswith, allowed), name) for name in map(str, paths)}


def typescript(*folders: str) -> list[Path]:
    sources = [path for path in FILES if path.suffix in (".ts", ".tsx")]
    return [path for path in sources if str(path).startswith(folders)]


def test_the_product_compares_versions_only_in_the_named_places():
    files = {path: PACKAGE / path for path in PRODUCT}
    files |= {path: ROOT / path for path in typescript("web/src/", "web/protocol/src/")}
    found = [path for path, file in files.items() if compares_versions(path, file.read_text())]
    assert entries(found, MAY_COMPARE) == set(MAY_COMPARE), "change the rule in place"


def test_only_the_named_tests_choose_an_earlier_version():
    paths = [path for path in PYTHON if path.parts[0] in ("benchmarks", "devnet", "tests")]
    paths += typescript("web/test/", "web/protocol/test/")
    paths.remove(Path(__file__).relative_to(ROOT))
    found = [path for path in paths if chooses_a_version(path, (ROOT / path).read_text())]
    assert entries(found, MAY_CHOOSE) == set(MAY_CHOOSE), "test the rules of this release"


@pytest.mark.parametrize(
    ("name", "source"),
    [
        ("node/a.py", "if genesis.version >= 8: pass"),
        ("node/a.py", "fee = 1 if self.upgrades.version_in(epoch) < 11 else 2"),
        ("node/a.py", "version = state.upgrades.version\nif version in (8, 9): pass"),
        ("node/a.py", "limit = LIMITS[status.protocol.version]"),
        ("cli/a.py", "match status['protocol']['version']:\n case 9: pass"),
        ("client/a.py", "is_old = nodes.protocol_version != PROTOCOL_VERSION"),
        ("client/a.py", "has_ballots = found >= BALLOTS_VERSION"),
        ("features/loans/rules/a.py", "if context.version > 10: pass"),
        ("web/src/a.tsx", "if (network.genesis.version >= 9) show();"),
        ("web/src/a.ts", "const isNew = ({ version }: Genesis) => version > 2;"),
        ("web/src/a.ts", "return [8, 9].includes(api.protocolVersion);"),
    ],
)
def test_a_comparison_is_found(name, source):
    assert compares_versions(Path(name), source)


@pytest.mark.parametrize(
    ("name", "source"),
    [
        ("node/a.py", "if found.version < GUARDED_VERSION: pass"),
        ("storage/a.py", "if version != 1: pass"),
        ("cli/a.py", "print(genesis.version)"),
        ("web/src/a.ts", "return genesis.exchange.vault_version >= NOTES_VAULT_VERSION;"),
    ],
)
def test_other_uses_of_versions_are_allowed(name, source):
    assert not compares_versions(Path(name), source)


@pytest.mark.parametrize(
    "source",
    ["replace(genesis, version=7)", "NetworkGenesis(version=old)", "found = PROTOCOL_VERSION - 1"],
)
def test_a_choice_is_found(source):
    assert chooses_a_version(Path("tests/a.py"), source)


@pytest.mark.parametrize("source", ["deploy(version=2)", "Genesis(version=PROTOCOL_VERSION)"])
def test_a_vault_and_the_present_version_can_be_chosen(source):
    assert not chooses_a_version(Path("tests/a.py"), source)
