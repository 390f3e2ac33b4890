"""The types and rules of features import only the features that they declare, without a cycle."""

import re
from graphlib import CycleError, TopologicalSorter

import pytest

from outcry import features
from outcry.features.parts import declaration
from tests.test_tidy import PACKAGE, PRODUCT, mentioned

pytestmark = pytest.mark.lint

REQUIRES = {name: set(declaration(name).requires) for name in features.NAMES}


def features_imported_by(feature):
    parts = [("features", feature, "types"), ("features", feature, "rules")]
    paths = [path for path in PRODUCT if path.with_suffix("").parts[:3] in parts]
    modules = {
        name for path in paths for name in mentioned("outcry" / path, (PACKAGE / path).read_text())
    }
    return {name.split(".")[2] for name in modules if name.startswith("outcry.features.")}


@pytest.mark.parametrize("feature", features.NAMES)
def test_a_feature_declares_exactly_the_features_that_it_imports(feature):
    assert features_imported_by(feature) - {feature} == REQUIRES[feature]


def test_the_dependencies_have_no_cycle():
    assert set(TopologicalSorter(REQUIRES).static_order()) >= set(features.NAMES)
    with pytest.raises(CycleError):
        TopologicalSorter(REQUIRES | {"staking": {"notes"}}).prepare()


def test_the_source_of_events_without_a_transaction_is_defined_once():
    definition = re.compile(r"^_?NO_SOURCE\b", re.MULTILINE)
    found = [str(path) for path in PRODUCT if definition.search((PACKAGE / path).read_text())]
    assert found == ["exchange/types/events/base.py"]
