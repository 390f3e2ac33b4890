"""The gas of the most expensive calls on EthereumJS. It fails if one does not fit a transaction.

python -m tests.features.states.contracts.gas      prints the figures of docs/internals/states.md
"""

from outcry.features.states.types.blocks import (
    CLAIM_PAYOUTS_MAX,
    EXTRAS_MAX,
    LARGE_PIECE,
    PIECES_MAX,
    RUN_WORDS_MAX,
    RUNS_MAX,
    SHARED_PIECES_MAX,
)
from outcry.features.states.types.slots import Slot, Source, Target
from outcry.primitives.evm.anchors import word
from outcry.primitives.evm.gas import EXECUTION_GAS_MAX
from outcry.primitives.secp256k1 import EvmKey
from outcry.settlement.deploying.preparation import GUARDED_SIGNERS_MAX
from tests.features.states.contracts.machines import ALICE, OPERATOR, RemoteEvm
from tests.features.states.contracts.quorum_rig import gas_of
from tests.features.states.contracts.rig import WALLET, Rig, RigState, full_sized_keys, relay
from tests.features.states.world import USD
from tests.settlement.forks.ethereumjs import CALL_GAS, ethereumjs

TOKENS, SCALES = 256, 32
# Tokens share contracts here, and so tiers. This is for reading their own, and for a quorum.
SPARE_GAS = 2_500_000


def holder(state, account):
    return EvmKey(word(1_000 * state.number + account))


def crowded_state(rig, puppet):
    """A state with all tokens, new holders from account 1 on, and then the puppet's account."""
    state = RigState(rig, rig.states.count())
    rig.states.register_state((puppet.address, puppet.address, 0, 0), OPERATOR)
    relay(puppet, rig.states, "list_token", *((state.number, 1 + n) for n in range(TOKENS)))
    for account in range(CLAIM_PAYOUTS_MAX):
        key = holder(state, 1 + account)
        state.open_for(key.address, key)
    relay(puppet, rig.states, "open", (state.number, 0, 0, 0))
    rig.states.deposit(state.number, 0, OPERATOR, USD, 2**62)
    entries = state.inbox()
    slots = [one.slot for one in entries] + [Slot()] * (-len(entries) % LARGE_PIECE)
    state.made_up(slots, LARGE_PIECE, [one.extra for one in entries]).commit().prove()
    return state


def dearest_block(rig, puppet, state, pieces, first_author):
    """All slots pay out. Orders bring fees in all tokens, and the rest are forced withdrawals."""
    count, own = pieces * LARGE_PIECE, CLAIM_PAYOUTS_MAX + 1
    plain = state.order(own, most=2**50 - 1, least=2**40 - 1, target=Target.WALLET)
    orders = [plain._replace(sells=token) for token in range(min(count, TOKENS))]
    relay(puppet, rig.states, "register_order", *map(state.registration, orders[:EXTRAS_MAX]))
    registered = [*map(state.registered, orders[:EXTRAS_MAX])]
    slots = [one.slot for one in registered]
    for account, order in enumerate(orders[EXTRAS_MAX:], 1):
        slots.append(order._replace(account=account).slot(Source.KEY, order.most, order.least))
    relay(
        puppet, rig.states, "force_withdrawal", *[(state.number, own, 255)] * (count - len(slots))
    )
    slots += [one.slot._replace(sold=2**63 - 1, got=2**63 - 1) for one in state.inbox()]
    run = registered[: RUN_WORDS_MAX // RUNS_MAX]
    authors = range(first_author, first_author + RUNS_MAX)
    runs = [state.run(run, 1, author, holder(state, author)) for author in authors]
    return state.made_up(slots, LARGE_PIECE, [one.extra for one in registered], runs)


def exit_gas(rig):
    state = rig.register(tokens=[USD])
    state.open(ALICE)
    state.settle(*state.inbox(), size=rig.keys.small.size)
    rig.states.close(state.number)
    return rig.states.exit(*state.exit_call())


def measured(rules):
    """The gas by call. Under Amsterdam the gas beyond 2^24 pays only for new state."""
    gas_max = EXECUTION_GAS_MAX - SPARE_GAS if rules == "osaka" else CALL_GAS
    with ethereumjs(rules, timeout_s=300) as url, RemoteEvm(url, gas_max) as evm:
        rig = Rig(evm, full_sized_keys())
        puppet = rig.deploy("Puppet")
        rig.xom.mint(puppet.address, WALLET)
        relay(puppet, rig.xom, "approve", (rig.registry.address, WALLET))
        tokens = [(one.address, n) for one in (*rig.all, puppet) for n in range(SCALES)]
        relay(puppet, rig.registry, "register", *tokens)
        states = crowded_state(rig, puppet), crowded_state(rig, puppet)

        block = dearest_block(rig, puppet, states[0], PIECES_MAX, 1).commit().prove()
        assert len(block.payouts) == PIECES_MAX * LARGE_PIECE + 2 * TOKENS
        gas = {"commit": block.commit_gas, "prove": block.prove_gas, "one payout": block.claim(0)}
        gas["claim"] = block.claim(*range(EXTRAS_MAX, EXTRAS_MAX + CLAIM_PAYOUTS_MAX))

        relay(puppet, rig.states, "set_sharing", (1, 2, True), (2, 1, True))
        both = [
            dearest_block(rig, puppet, state, SHARED_PIECES_MAX, 1 + RUNS_MAX) for state in states
        ]
        gas["share"] = rig.share(*both, [(0, (USD, USD), 1)] * 16)
        gas["exit"], gas["quorum"] = exit_gas(rig), gas_of(rig, GUARDED_SIGNERS_MAX)
        return gas | {"deploy": rig.creation_gas}


if __name__ == "__main__":
    for rules in "osaka", "amsterdam":
        print(rules, measured(rules))
