"""Contracts fit the limit of code."""

import pytest

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-contracts")]

CODE_BYTES_MAX = 24_576  # EIP-170


def test_every_contract_fits_the_limit_of_code(rig):
    sizes = [len(rig.evm.state.get_code(contract.address)) for contract in rig.all]
    print(sizes)
    assert 0 < min(sizes) <= max(sizes) <= CODE_BYTES_MAX
