"""An order of tests that follows from a seed, and builds no shared fixture twice."""

from hashlib import sha256

import pytest


def shuffled(items: list[pytest.Item], seed: str) -> list[pytest.Item]:
    """Shuffle the batches of tests. Clusters come first, so that they get their workers at once."""

    def place(item: pytest.Item) -> tuple[bool, bytes]:
        digest = sha256(f"{seed} {batch_of(item)}".encode()).digest()
        return item.get_closest_marker("cluster") is None, digest

    return sorted(items, key=place)


def batch_of(item: pytest.Item) -> str:
    """The name of the tests that stay together and in order, because they share fixtures."""
    if item.get_closest_marker("cluster"):
        for shared in ("outcry_cluster", "small_cluster"):
            if shared in item.fixturenames:
                return shared
        if item.path.parent.name == "page":
            return "page"
    elif group := item.get_closest_marker("xdist_group"):
        return str(group.args[0])
    return item.nodeid.partition("::")[0]
