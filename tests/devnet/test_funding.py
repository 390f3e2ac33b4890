"""The accounts of a load get their money and their trading keys."""

import httpx
import pytest

from outcry.devnet.faults import DemoFailed
from outcry.devnet.funding import authorize, load_accounts


@pytest.mark.long
async def test_a_key_of_an_account_without_money_ends_the_load(outcry_node):
    accounts = load_accounts(outcry_node.genesis, 1)
    async with httpx.AsyncClient(trust_env=False) as http:
        with pytest.raises(DemoFailed, match="authorization of a trading key was rejected"):
            await authorize(http, outcry_node.url, outcry_node.genesis, accounts)
