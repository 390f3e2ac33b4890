"""A validator with nothing to do asks its EVM endpoint no more than free plans give."""

import re
import time
from contextlib import ExitStack

import pytest

from tests.client.single_node import running_network
from tests.providers import Manners, provider

ASKED_S = 16.0
DAY_S = 86_400
REQUESTS_PER_DAY_MAX = 30_000


@pytest.mark.process
def test_an_idle_validator_asks_few_questions(tmp_path):
    manners = Manners()
    with ExitStack() as stack:

        def settle_in(config):
            """As `outcry init` writes it, behind an endpoint that counts."""
            url = re.search(r'endpoints = \["(.*)"\]', config)[1]
            config = config.replace(url, stack.enter_context(provider(url, manners)))
            return config.replace("confirmations = 0\npoll_ms = 100\n", "confirmations = 12\n")

        stack.enter_context(running_network(tmp_path, 3_600_000, adjust=settle_in))
        deadline = time.monotonic() + 60
        while manners.asked["eth_getBlockByNumber"] < 2:  # then it has looked at the chain
            assert time.monotonic() < deadline
            time.sleep(0.1)
        time.sleep(2)
        before = manners.asked.total()
        time.sleep(ASKED_S)
        asked = manners.asked.total() - before
    assert 0 < asked <= REQUESTS_PER_DAY_MAX * ASKED_S / DAY_S
