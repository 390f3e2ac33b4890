"""Proposals change every parameter to both of its bounds in the middle of histories."""

from itertools import count, islice

import pytest

from outcry.features.governance.rules import Governance
from tests.all_features.scenario import scenario_of
from tests.all_features.search import run_seed

HISTORIES_MAX = 60


@pytest.mark.long
def test_no_check_fails_while_each_parameter_is_set_to_both_bounds(monkeypatch):
    wanted, reached, apply = set(), set(), Governance._apply

    def noting(governance, proposal):
        apply(governance, proposal)
        declared = governance.declared()
        wanted.update((name, end) for name, _ in declared for end in (0, 1))
        for change in proposal.changes:
            now = declared[change.name, change.subject]
            reached.update((now.name, end) for end in (0, 1) if now.value == now.bounds[end])

    monkeypatch.setattr(Governance, "_apply", noting)
    governed = (one.seed for one in map(scenario_of, count()) if one.is_governed)
    for seed in islice(governed, HISTORIES_MAX):
        outcome = run_seed(seed)
        assert outcome.finding is None, outcome.finding.line
        if wanted and wanted == reached:
            return
    pytest.fail(f"never set: {sorted(wanted - reached) or 'any'}")
