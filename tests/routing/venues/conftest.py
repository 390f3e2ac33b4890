import pytest

from tests.routing.real import RealVenues


@pytest.fixture
def real(world):
    """The makers' contracts, and a second dollar with 18 decimals."""
    world.add_token("DAI")
    return RealVenues(world)
