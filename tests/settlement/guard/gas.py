"""Measures the gas of the third vault beside that of the second.

python -m tests.settlement.guard.gas      prints the figures of docs/internals/guard-gas.md
"""

from copy import deepcopy

from outcry.primitives.evm.guard import VOTES_ITEMS_MAX
from tests.features.states.contracts.machines import MemoryEvm
from tests.settlement.guard.bench import WINDOW_S
from tests.settlement.guard.rig import ALICE, BOB, HOLDINGS, USD, Rig, funded_rig, terms

RECEIVERS = [bytes([n]) * 20 for n in range(1, 65)]
PAYOUTS = [(account, USD, 10, 1) for account in RECEIVERS]


def vaults(signers):
    """The third vault, the second with a window, and the second without one."""
    third, *second = (Rig(MemoryEvm(), signers=signers) for _ in range(3))
    rigs = third.found(), second[0].found_second(WINDOW_S), second[1].found_second(0)
    return [rig.fund() for rig in rigs]


def commit_gas(rig, **changes):
    rig.deposit(1)
    rig.commit(PAYOUTS[0], holdings=HOLDINGS | {ALICE: len(rig.blocks)}, **changes)
    return rig.evm.gas


def use(rig):
    """Give all receivers the token, and pay from two rollup blocks that then become final."""
    for account in RECEIVERS:
        rig.token.mint(account, 1)
    for _ in range(2):
        number = rig.commit(PAYOUTS[0])
        if rig.has_terms:
            rig.claim(number)
    rig.wait(WINDOW_S)


def payout_gas(used, wait_s):
    def committed(payouts):
        rig = deepcopy(used)
        number = rig.commit(*payouts)
        rig.wait(wait_s)
        return rig, number

    rig, number = committed([(account, USD, 10) for account in RECEIVERS])
    return {
        "first `claim`": rig.claim(number, 0),
        "later `claim`": rig.claim(number, 1),
        "`claim_all` of 1": Rig.claim_all(*committed(PAYOUTS[:1])),
        "`claim_all` of 64": Rig.claim_all(*committed(PAYOUTS)),
    }


def compared():
    """By call, the gas in each of the three `vaults`."""
    rows = {}
    for signers in (4, 16, 32):
        rows[f"rollup block, {signers} signers"] = [commit_gas(rig) for rig in vaults(signers)]
    third, *second = vaults(1)
    for rig in (third, *second):
        use(rig)
    earlier = [payout_gas(rig, WINDOW_S) for rig in second]
    for when, wait_s in (("final", WINDOW_S), ("early", 0)):
        for name, gas in payout_gas(third, wait_s).items():
            rows[f"{name}, {when}"] = [gas, *(one[name] for one in earlier)]
    return rows


def in_parts(vote, number, count):
    starts = range(0, count, VOTES_ITEMS_MAX)
    return sum(vote(number, range(count)[at : at + VOTES_ITEMS_MAX]) for at in starts)


def further():
    """The gas of calls that the second vault does not take."""
    rows = {}
    for signers in (64, 52):
        rig = Rig(MemoryEvm(), signers=signers, stakes=(1,) * 1_000).found().fund()
        rows[f"rollup block, {signers} signers"] = commit_gas(rig)
    gas = commit_gas(rig, terms=terms(10_000, b"\x01" * 32))
    rows["rollup block, 52 signers, with a tree and an allowance"] = gas
    rig.claim(2)
    rows["one validator's alarm, the first"] = deepcopy(rig).alarm(2, [0])
    rows["alarm by 100 of 1,000, in 2 transactions"] = in_parts(rig.alarm, 2, 100)
    rows["confirmation by 334 of 1,000, in 6 transactions"] = in_parts(rig.confirm, 2, 334)
    assert rig.guard.is_extended(2)
    rows["`charge` of one withdrawal"] = rig.charge(2)
    rig.wait(WINDOW_S)
    rows["first `exit` after a loss"] = rig.exit(ALICE)
    rows["later `exit` after a loss"] = rig.exit(BOB)
    return rows | rare()


def rare():
    rig = deepcopy(funded_rig())
    rig.commit(terms=terms(100_000))
    use(rig)
    number = rig.commit((RECEIVERS[0], USD, 10_000), *PAYOUTS[1:])
    rows = {"first `claim`, early, that needs a raised allowance": rig.claim(number)}
    rig.skip_to(number + 2_000)
    rig.claim(rig.commit(PAYOUTS[0]))
    rig.confirm(number)
    rig.wait(WINDOW_S)
    return rows | {"first `exit` after a loss in 1,024 or more rollup blocks": rig.exit(ALICE)}


if __name__ == "__main__":
    for call, (new, *old) in compared().items():
        print(f"| {call} | {new:,} |", *(f"{one:,} | {new / one:.2f} |" for one in old))
    for call, new in further().items():
        print(f"| {call} | {new:,} |")
