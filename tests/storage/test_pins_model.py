"""Whatever happens in whatever order, what must be kept is kept, and after a collection no more."""

import pytest

from tests.sizes import sized
from tests.storage.keeping import ONE_AFTER_THE_OTHER, keep


@pytest.mark.parametrize("seed", range(sized(2, 6)))
@pytest.mark.exhaustive
def test_exactly_what_somebody_wants_is_kept(tmp_path, seed):
    keep(tmp_path / "index.db", seed)


def test_one_thing_after_the_other_is_the_simple_case(tmp_path):
    keep(tmp_path / "index.db", 0, ONE_AFTER_THE_OTHER)
