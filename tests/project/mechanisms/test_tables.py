"""Features declare their own tables: `storage` has none of them, and is always given all."""

import ast
import re

import pytest

from outcry.node.tables import feature_tables
from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint

# A feature's table does not belong here: declare it in features/NAME/service/tables.py.
CORE_TABLES = """
    blocks candles changes chat entries flows given groups heights holds keys marks network
    once opened_by opening_balances order_details orders own_withdrawals owner pin_totals pins
    private_fees private_trades rejections repeated rollups rooms totals trades transactions
    unsettled withdrawals
    copying definitions dropped_runs earlier_ids horizons locations progress runs segments times
"""


def foreign_tables(source):
    """The tables and rows that a module of `storage` creates or uses, and that are not its own."""
    created = re.findall(r"CREATE (?:\w+ )?TABLE (?:IF NOT EXISTS )?(\w+)", source)
    declared = re.findall(r'^\w.* = \[?Table\(\s*"(\w+)"', source, re.M)
    used = re.findall(r'(?:FROM |INTO |JOIN |UPDATE |ON |"|class )(\w+)', source)
    of_features = {name for one in feature_tables() for name in (one.name, one.row.__name__)}
    return {*created, *declared}.difference(CORE_TABLES.split()) | of_features.intersection(used)


def opens_without_tables(source):
    """Whether a module calls `Index.open`, also through `partial`, without giving it `tables`."""
    return "Index.open" in source and any(
        isinstance(call, ast.Call)
        and any(ast.unparse(part).endswith("Index.open") for part in (call.func, *call.args))
        and "tables" not in [keyword.arg for keyword in call.keywords]
        for call in ast.walk(ast.parse(source))
    )


def test_storage_has_no_table_of_a_feature():
    found = {path: foreign_tables(path.read_text()) for path in PACKAGE.glob("storage/**/*.py")}
    assert {path: names for path, names in found.items() if names} == {}


def test_every_program_opens_an_index_with_the_tables_of_features():
    assert [path for path in PRODUCT if opens_without_tables((PACKAGE / path).read_text())] == []


@pytest.mark.parametrize(
    ("source", "name"),
    [
        ('SQL = "CREATE TABLE tips(units INTEGER)"', "tips"),
        ('TIPS = Table("tips", TipRow, retention="long")', "tips"),
        ('SQL = "SELECT * FROM locks"', "locks"),
        ('PRUNED = ["orders", "liquidations"]', "liquidations"),
        ("class LockRow(NamedTuple): ...", "LockRow"),
    ],
)
def test_a_table_of_a_feature_is_found(source, name):
    assert foreign_tables(source) == {name}


@pytest.mark.parametrize("source", ["Index.open(path, id)", "partial(storage.Index.open, path)"])
def test_an_index_without_them_is_found(source):
    assert opens_without_tables(source)
