"""/v1/openapi.json holds together."""

import re

import msgspec
import pytest

from outcry.node.api.application import DOCUMENT, ROUTES
from tests.node.api.api_promise import breaches


def test_every_reference_in_the_document_leads_somewhere():
    text = msgspec.json.encode(DOCUMENT).decode()
    wanted = set(re.findall(r'"#/components/schemas/([^"]+)"', text))
    assert wanted
    assert wanted <= set(DOCUMENT["components"]["schemas"])


def test_path_parameters_are_declared_as_such():
    for route in ROUTES:
        operation = DOCUMENT["paths"][route.path][route.method.lower()]
        in_path = {item["name"] for item in operation["parameters"] if item["in"] == "path"}
        assert in_path == set(route.path_names)
        assert all(item["required"] for item in operation["parameters"] if item["in"] == "path")


def test_an_operation_explains_its_parameters():
    assert "`wait_ms`" in DOCUMENT["paths"]["/v1/envelopes/{id}"]["get"]["description"]
    assert "description" not in DOCUMENT["paths"]["/v1/status"]["get"]


TRADE = {"number": 1, "time_ms": 0, "height": 1, "price": 5, "size": 1}
TRADE |= {"side": "buy", "maker_order": 1, "taker_order": 2}


@pytest.mark.parametrize(
    "change", [{"side": "none"}, {"price": -1}, {"price": "5"}, {"more": 1}, {"number": None}]
)
def test_an_answer_that_breaks_a_promise_is_noticed(change):
    shapes = DOCUMENT["components"]["schemas"]
    assert not [*breaches(shapes["TradeView"], TRADE, shapes)]
    assert [*breaches(shapes["TradeView"], TRADE | change, shapes)]
