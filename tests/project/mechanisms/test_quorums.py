"""Above consensus, only `exchange.governance.quorum` computes two thirds of the voting power."""

import re

import pytest

from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint

TWO_THIRDS = re.compile(r"\b3 \* .* [<>]=? 2 \* |\* 3 [<>]=? .* \* 2\b|(\b2 \* .*|\* 2) //? 3\b")


def test_a_quorum_is_computed_in_one_place():
    paths = [path for path in PRODUCT if path.parts[0] in ("exchange", "features", "node")]
    found = [str(path) for path in paths if TWO_THIRDS.search((PACKAGE / path).read_text())]
    assert found == ["exchange/governance/quorum.py"]


@pytest.mark.parametrize("copy", ["3 * yes <= 2 * all", "yes * 3 > all * 2", "2 * sum(all) // 3"])
def test_a_copy_is_found(copy):
    assert TWO_THIRDS.search(copy)
