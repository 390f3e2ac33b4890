"""The client of docs/programming/signing.md, which shares no code with ours, trades through a
node's API."""

from pathlib import Path
from typing import Any

import httpx
import pytest

from tests.exchange.signing_vectors import client_on_the_page
from tests.node.api.api_served import Living, living
from tests.node.api.api_world import FUNDS, World
from tests.node.api.api_world import Trader as Owner

BUYS = {"market": 0, "price": 20_000, "size": 1_000}


async def fund(world: World, owner: Owner) -> None:
    async with world.turn:
        world.deposit(owner, 0, FUNDS)
    await world.block()


def bought(running: Living, owner: Owner, client: dict[str, Any]) -> list[tuple[int, int]]:
    """The open orders of somebody who buys with the page's client."""
    done = client["buy"](running.url, owner.owner.secret, **BUYS)
    assert (done["state"], done["rejections"]) == ("executed", [])
    found = httpx.get(f"{running.url}/v1/accounts/{owner.hex}/orders", trust_env=False).json()
    return [(one["price"], one["size"]) for one in found["orders"]]


@pytest.mark.long
def test_it_seals_to_the_validators_of_the_genesis_and_to_later_ones(tmp_path: Path) -> None:
    client = client_on_the_page()
    with living(tmp_path) as running:
        for number in (1, 2):
            owner = Owner(number)
            running.call(fund, running.world, owner)
            assert bought(running, owner, client) == [(20_000, 1_000)]
            while not client["ask"](f"{running.url}/v1/sealing")["certificate"]:
                running.call(running.world.block)
