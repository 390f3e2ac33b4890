"""SQLite's plans for the queries of a history."""

from unittest.mock import patch


def plan_of(index, query):
    """The steps of the one statement that `query` runs."""
    with patch.object(index, "_fetch", wraps=index._fetch) as fetch:
        query()
    [((sql, values, *_), _)] = fetch.call_args_list
    with index.history.file.readers.reading() as connection:
        return [row[-1] for row in connection.execute(f"EXPLAIN QUERY PLAN {sql}", values)]


def assert_searches(plan, name, conditions):
    """Nothing is scanned or sorted, and so many conditions narrow the index with this name."""
    [search] = [step for step in plan if name in step.split()]
    of_run = search.count("run=?") + search.count("entry>?")
    assert search.count("?") - of_run == conditions, search
    assert not [step for step in plan if "B-TREE" in step or "AUTOMATIC" in step], plan
    assert all("(subquery" in step for step in plan if step.startswith("SCAN")), plan
