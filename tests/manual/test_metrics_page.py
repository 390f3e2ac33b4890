"""The reference of metrics is made without a node, so a real one is compared with it."""

import re

import httpx
import pytest

from tests.client.single_node import local_network
from tests.manual.pages import PAGES

pytestmark = pytest.mark.long


def test_the_reference_has_every_metric_of_a_running_validator(tmp_path):
    with local_network(tmp_path) as network:
        text = httpx.get(f"{network.url}/metrics", trust_env=False).text
    served = re.findall(r"^# TYPE (outcry_\w+)", text, re.MULTILINE)
    assert "outcry_consensus_height" in served
    assert [name for name in served if f"`{name}`" not in PAGES["docs/reference/metrics.md"]] == []
