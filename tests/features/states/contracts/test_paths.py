"""Exits by Merkle path. `-s` shows the gas."""

from copy import copy, deepcopy
from random import Random
from unittest.mock import patch

import pytest

from outcry.features.states.lib.statements import ExitClaim
from outcry.features.states.types.blocks import PATH_GAS
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.bn254.poseidon import poseidon
from outcry.settlement.embedded import native_paths
from outcry.settlement.embedded.chain import _fast_prague
from tests.features.states.contracts.machines import ALICE
from tests.features.states.contracts.rig import WALLET, A, funded_rig, points
from tests.features.states.world import USD, proof_of

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-contracts")]

AIM_GAS = 2_000_000


def interpreting(evm):
    """A copy that runs the code of `Paths`, without the shortcut."""
    twin = copy(evm)
    twin._vm = _fast_prague()
    return deepcopy(twin)


def test_the_contract_hashes_as_the_kernel_does_in_each_position(rig):
    draw = Random(0).randrange
    path = [[0] * 3, [ORDER - 1] * 3, *([draw(ORDER) for _ in range(3)] for _ in range(15))]
    node, position = 0, 0
    for level, siblings in enumerate(path):
        child = level % 4
        node = poseidon(*siblings[:child], node, *siblings[child:])
        position |= child << 2 * level
    found = interpreting(rig.evm).read(*rig.paths.encoded("root", 0, position, path))
    assert int.from_bytes(found) == node


def test_the_embedded_chains_shortcut_has_the_result_and_the_gas_of_the_code(rig):
    def run(evm):
        done = evm._run(ALICE, *call)[1]
        return done.output, done.get_gas_used()

    draw = Random(1).getrandbits
    path = [[draw(256) for _ in range(3)] for _ in range(17)]
    call = rig.paths.encoded("root", draw(256), draw(256), path)
    interpreted = run(interpreting(rig.evm))
    with patch.object(native_paths, "poseidon", wraps=poseidon) as hashes:
        assert run(deepcopy(rig.evm)) == interpreted
    assert hashes.call_count == len(path)


def test_an_exit_takes_less_gas_than_the_aim_and_what_commands_expect(rig, one):
    first = deepcopy(funded_rig(version=1))
    for each in first, rig:
        each.states.close(1)
    claim = ExitClaim.of(first.one.ledger, A, USD)
    proof = points(proof_of(first.keys.exit, claim, first.one.ledger))
    by_proof, by_path = first.states.exit(1, *claim[1:], proof), rig.states.exit(*one.exit_call())
    print(by_proof, by_path)
    assert rig.usd.balanceOf(ALICE) == WALLET - claim.units  # the rest is in the second state
    assert by_path < AIM_GAS
    assert by_path - by_proof == pytest.approx(PATH_GAS, rel=0.05)
