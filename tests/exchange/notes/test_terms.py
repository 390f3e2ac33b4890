"""Which networks have a pool, and on which keys it may rest."""

import pytest
from msgspec.structs import replace

from outcry.exchange import Exchange
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types import faults
from outcry.features.notes.types.errors import PoolClosed, TermsRefused
from outcry.primitives.notes.development import development_keys
from tests.exchange.pool_world import GAMMA, KEYS, TERMS, PoolWorld, known_key
from tests.exchange.world import NETWORK, codes, make_genesis, restored

CEREMONY = b"c" * 32
MAIN_CHAIN = 1
EARNEST = replace(TERMS, keys=replace(KEYS, ceremony=CEREMONY))


def found(terms, **changes):
    return Exchange(make_genesis(**{"pool": terms} | changes), NETWORK)


def test_a_network_with_the_first_vault_has_no_pool():
    world = PoolWorld(vault_version=1, pool=None)
    assert world.notes is None
    assert codes(world.fill()) == [PoolClosed.code]
    with pytest.raises(faults.InvalidGenesis, match="needs the second vault"):
        found(TERMS, vault_version=1)


def test_a_pool_that_is_not_in_the_genesis_is_closed_until_it_is_opened():
    world = PoolWorld(pool=None)
    world.run(time_ms=3 * DAY_MS)
    world.refuses(world.alice, world.shield(5), PoolClosed)
    world.refuses(world.bob, world.spend(), PoolClosed)
    assert world.notes.claims([world.bob.envelope(world.spend())], 3 * DAY_MS) == []
    assert world.notes.counters() == ()
    world.notes.open(TERMS)
    assert codes(world.fill()) == []
    assert world.notes.view().may_leave == (100_000, 0)
    assert restored(world.exchange).notes.terms == TERMS


def test_terms_never_change():
    world = PoolWorld()
    with pytest.raises(TermsRefused, match="never change"):
        world.notes.open(replace(TERMS, fee_units=[0, 0]))
    assert world.notes.terms == TERMS


@pytest.mark.parametrize(
    ("terms", "why"),
    [
        (replace(TERMS, fee_units=[1]), "each of the 2 tokens"),
        (replace(TERMS, day_units=[1, 1, 1]), "each of the 2 tokens"),
        (replace(TERMS, keys=replace(KEYS, transaction=b"")), "the transaction key"),
        (replace(TERMS, keys=replace(KEYS, liquidation=KEYS.opening)), "the liquidation key"),
        (replace(TERMS, keys=replace(KEYS, opening=known_key(9, GAMMA))), "the opening key"),
        (replace(TERMS, keys=replace(KEYS, association=KEYS.opening)), "the association key"),
    ],
)
def test_unusable_terms_are_refused_on_any_chain(terms, why):
    with pytest.raises(faults.InvalidGenesis, match=why):
        found(terms)
    world = PoolWorld(pool=None)
    with pytest.raises(TermsRefused, match=why):
        world.notes.open(terms)
    assert world.notes.terms is None


def test_keys_of_one_machine_are_for_development_chains_whatever_their_label():
    public = development_keys()
    one_of_them = replace(EARNEST.keys, opening=public.opening)
    found(EARNEST, chain_id=MAIN_CHAIN)
    for keys in (KEYS, public, replace(public, ceremony=CEREMONY), one_of_them):
        found(replace(TERMS, keys=keys))
        with pytest.raises(faults.InvalidGenesis, match="keys of a ceremony"):
            found(replace(TERMS, keys=keys), chain_id=MAIN_CHAIN)


@pytest.mark.parametrize("name", ["fee_units", "day_units"])
def test_only_a_development_chain_has_free_leaves_or_units_that_never_get_out(name):
    terms = replace(EARNEST, **{name: [1, 0]})
    found(terms)
    with pytest.raises(faults.InvalidGenesis, match="above 0"):
        found(terms, chain_id=MAIN_CHAIN)
