"""The gas of a proven state's blocks, at the prices of Prague: `python -m benchmarks.states.gas`.

Signed orders trade in one market, with fees in both tokens, under an operator by list. Proofs come
from the trapdoor, and get the bytes that real ones would cost.
"""

from random import Random

from benchmarks.rows import Row, report
from benchmarks.support.netting import SLOTS_PER_TRADE
from outcry.features.states.settlement.deployment import words_of
from outcry.features.states.types.blocks import LARGE_PIECE, PIECES_MAX, SMALL_PIECE
from outcry.features.states.types.slots import Slot, Source
from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER
from tests.features.states.contracts.machines import MemoryEvm
from tests.features.states.contracts.rig import Rig, full_sized_keys

SHAPES = (1, SMALL_PIECE), (4, LARGE_PIECE), (PIECES_MAX, LARGE_PIECE)
AIM_GAS = 3_500  # for a trade in a full block


def fills(count: int) -> list[Slot]:
    """Slots of a million accounts, with amounts of five bytes and order numbers of four."""
    draw, slots = Random(count).randrange, []
    for at in range(count):
        slot = Slot(Source.KEY, account=draw(10**6), sells=at % 2, buys=1 - at % 2)
        slots.append(slot._replace(number=draw(2**32), sold=draw(2**39, 2**40), got=draw(2**38)))
    return slots


def measure() -> list[Row]:
    """`commit` and `prove` for each shape, and a trade in the last one."""
    state, rows = Rig(MemoryEvm(), full_sized_keys()).register(), []
    state.made_up(fills(SMALL_PIECE), SMALL_PIECE).commit().prove()  # the first pays for counters
    # A forged proof begins with both generators, whose zeros would be cheap.
    dense = words_of(G1.multiply(G1.generator, 7) + G2.multiply(G2.generator, pow(7, -1, ORDER)))
    for pieces, size in SHAPES:
        block = state.made_up(fills(pieces * size), size).commit()
        block.prove([dense + proof[len(dense) :] for proof in block.proofs()])
        each = (block.commit_gas + block.prove_gas) / (pieces * size)
        for name, gas in ("commit", block.commit_gas), ("prove", block.prove_gas), ("a slot", each):
            rows.append(
                Row(f"block of {pieces} x {size}: {name}", gas, "", None, None, "gas", [gas])
            )
    trade = each * SLOTS_PER_TRADE
    name = f"a trade of {SLOTS_PER_TRADE} slots in a full block"
    return [*rows, Row(name, trade, "aim", AIM_GAS, trade / AIM_GAS, "gas", [trade])]


if __name__ == "__main__":
    report(measure(), title="Gas of proven states")
