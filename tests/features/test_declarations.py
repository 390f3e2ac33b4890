"""What follows from a feature's declarations."""

import runpy
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import fields
from pathlib import Path

import pytest

from outcry import features
from outcry.exchange.feature import Feature
from outcry.exchange.protocol import FEATURE_OF, FEATURES
from outcry.exchange.types.events import AccountEvent, Event
from outcry.features.parts import declaration
from outcry.features.parts.rules import RulesPart
from outcry.features.staking.types import queries
from outcry.node.api.application import ROUTES
from outcry.primitives import lazy_imports

ROOT = Path(__file__).resolve().parents[2]


@pytest.mark.parametrize("name", features.NAMES)
def test_all_that_a_feature_declares_can_be_loaded(name):
    """A type checker does not know that only modules can be imported on demand."""
    loaded = []
    for part in declaration(name).parts:
        values = [getattr(part, one.name) for one in fields(part) if one.name != "closes_position"]
        values += [command.app for command in getattr(part, "commands", ())]
        for found in (load() for load in values if callable(load)):
            loaded += found if isinstance(found, Iterable) else [found]
    assert loaded
    assert [one for one in loaded if type(one).__module__ == lazy_imports.__name__] == []


def test_each_class_of_a_feature_in_the_exchange_is_declared_by_that_feature():
    kinds = FEATURES
    for name, part in RulesPart.declared().items():
        own = [kind for kind in kinds if kind.__module__.startswith(f"outcry.features.{name}.")]
        assert list(part.classes()) == own


def test_every_query_has_its_route():
    found = runpy.run_path(str(ROOT / "scripts" / "views.py"))["declared_queries"]()
    declared = {query for *_, query in found}
    served = {(one.path, one.answer, one.parameters) for one in ROUTES if one.method == "GET"}
    assert len(declared) > 20
    assert {(one.path, one.response, one.parameters) for one in declared} <= served


def test_a_parameter_of_the_path_stays_one_segment():
    found = queries.SCORE.request({"who": "../a b?", "epoch": 3})
    assert found == ("/v1/validators/..%2Fa%20b%3F/score", {"epoch": 3})


@pytest.mark.parametrize(("given", "word"), [({}, "who"), ({"who": "v0", "era": 3}, "era")])
def test_a_missing_or_unknown_parameter_is_named(given, word):
    with pytest.raises(TypeError, match=word):
        queries.SCORE.request(given)


def test_each_optional_feature_refuses_with_its_released_code():
    """Blocks of released versions bind these codes."""
    optional = {
        one for one in FEATURE_OF.values() if one.is_in.__func__ is not Feature.is_in.__func__
    }
    assert {one.__name__: type(one.refusal()).__name__ for one in optional} == {
        "Feeds": "NoStaking",
        "Outcomes": "OutcomesOff",
        "AtomicOrders": "NotPerpetual",
        "Crosschain": "NoStaking",
        "Keepers": "NoStaking",
        "Checks": "NoStaking",
        "Commissions": "NoStaking",
        "Delegations": "NoStaking",
        "Elections": "NoStaking",
        "Locks": "NoStaking",
        "FundMotions": "UnknownFund",
        "FundQueues": "UnknownFund",
        "FundTrades": "UnknownFund",
        "TicketCancellations": "UnknownFund",
        "Treasury": "UnknownFund",
        "Leases": "NoStaking",
        "Credentials": "NoStaking",
        "Restrictions": "NoStaking",
        "Marketplace": "NoStaking",
        "Pricing": "NoStaking",
        "PaidLeases": "NoStaking",
        "DownloadCredits": "NoStaking",
        "Placements": "NoStaking",
        "Listings": "NoStaking",
        "PerpetualListings": "NoStaking",
        "Tokens": "NoStaking",
        "ValidatorAdmission": "NoStaking",
        "Loans": "NoLoans",
        "Governance": "NoStaking",
        "Moderation": "NoStaking",
        "Notes": "PoolClosed",
        "Perpetuals": "NotPerpetual",
        "Proven": "NoStaking",
        "Resolutions": "NoStaking",
        "PauseVotes": "NoStaking",
        "Staking": "NoStaking",
    }


@pytest.mark.lint
def test_each_action_declares_a_weight_of_its_own():
    assert [kind.__name__ for kind in FEATURE_OF if vars(kind).get("weight", 0) < 1] == []


def test_no_two_events_share_a_tag():
    kinds = [*Event.__subclasses__(), *AccountEvent.kinds().values()]
    names = defaultdict(list)
    for kind in kinds:
        if kind.__module__.startswith("outcry."):
            names[kind.__struct_config__.tag].append(kind.__name__)
    shared = {tag: found for tag, found in names.items() if len(found) > 1}
    assert shared == {}, f"the tags above {max(filter(None, names))} are free"
