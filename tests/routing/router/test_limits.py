"""A routed swap's part on Outcry keeps to the trusted price, whatever a node quotes."""

from fractions import Fraction
from types import SimpleNamespace

import pytest

from outcry.client.prices.limits import Trusted
from outcry.routing.intent import SwapTerms
from outcry.routing.limits import limited_swap
from outcry.routing.quoting import SwapQuote
from outcry.routing.tokens import ChainToken

SELL, BUY = ChainToken("USD", b"u" * 20, 0), ChainToken("XOM", b"x" * 20, 0)
TOKENS = SimpleNamespace(wrapped=b"w" * 20)
PAR = Trusted(Fraction(1), 7)


async def limited(bought, trusted, *, is_exact_output=False):
    """A swap of 1,000 units on Outcry alone, with a slippage of 3%."""

    async def trusted_rate(*_):
        return trusted

    amount, quoted = (bought, 1_000) if is_exact_output else (1_000, bought)
    rest = 600, "immediate", 1, "none", "normal", (), None, ""
    terms = SwapTerms(SELL, BUY, amount, is_exact_output, 30_000, None, *rest)
    route = SimpleNamespace(
        on_outcry=SimpleNamespace(hops=[None], sold=1_000, bought=bought),
        on_chain=SimpleNamespace(sold=0, bought=0),
    )
    order = terms.order(amount, *terms.bounds(amount, quoted))
    quote = SwapQuote(terms, order, route, None, 0, 0, None, None, {}, False, True)
    return await limited_swap(SimpleNamespace(trusted_rate=trusted_rate), TOKENS, quote)


async def test_a_slippage_does_not_add_to_the_room():
    assert (await limited(960, PAR)).order.bought_min == 950
    assert (await limited(960, PAR, is_exact_output=True)).order.sold_max == 1_010


@pytest.mark.parametrize(("bought", "trusted"), [(500, PAR), (1_000, None)])
async def test_a_part_that_only_a_node_vouches_for_needs_a_limit(bought, trusted):
    assert "--price" in (await limited(bought, trusted)).needs_limit.advice
