"""Print the figures of elections for docs/benchmarks.md.

python -m tests.consensus.participation.figures
"""

from copy import copy

from outcry.consensus.participation import POWER_TOTAL
from tests.consensus.participation.electorate import OWNER, Electorate, informed, owned

SEATS, VALIDATORS, KNOWN = 52, 250, 100
SPLITS = ((1, 16), (2, 2), (3, 16), (8, 3), (16, 1), (16, 16), (52, 8))  # before and after a move


def largest_voter():
    """The largest share of 52 voters that 1,000 equal validators elect."""
    world = Electorate(5, SEATS, informed(1_000, range(KNOWN)))
    world.settle()
    return max(world.powers.values()) / POWER_TOTAL


def owner_shares(share, splits, *, seats=SEATS, validators=VALIDATORS, known=KNOWN):
    """An owner's power if a tenth of the others back nobody: settled, and at its peaks."""
    honest = informed(validators, range(known), idle=validators // 10)
    changed = informed(validators, range(known, 2 * known), idle=validators // 10)
    own, moved = owned(honest, share, splits[0]), owned(honest, share, splits[1], first=2 * OWNER)
    world = Electorate(5, seats, honest | own)
    found = {"growing": world.settle(), "settled": world.owner_share}
    for name, ballots in (
        ("owner moves", honest | moved),
        ("others move", changed | own),
        ("all move", changed | moved),
    ):
        later = copy(world)
        later.ballots = ballots
        found[name] = later.settle()
    return found


def main():
    print(f"largest of {SEATS} voters: {largest_voter():.3%}")
    for share in (0.1, 0.2, 0.3):
        runs = [owner_shares(share, splits) for splits in SPLITS]
        worst = (f"{name} {max(run[name] for run in runs):.1%}" for name in runs[0])
        print(f"owner of {share:.0%}:", ", ".join(worst))


if __name__ == "__main__":
    main()
