"""Limits and defaults in docs/internals/dissemination.md."""

from outcry.node.sync.push import children, parents, receiver, tree

FIGURES = [
    f"| children | {children.CHILD_SLOTS_MAX} | a bundle every {children.BUNDLE_MS} ms |",
    f"| {children.WATCHERS_MAX}; more are refused",
    f"its height every {children.HEIGHT_MS} ms",
    f"answered after {children.HOLD_MS // 1_000} seconds",
    f"more than {children.DISTANCE_HEIGHTS_MAX} blocks behind",
    f"assigned {tree.ASSIGNED_CHILDREN} children",
    f"up to {tree.CANDIDATES_MAX} *candidates*",
    f"and {tree.SPARES} spares",
    f"more than {tree.SMALL_ATTESTERS_MAX} attesters",
    f"not arrived after {parents.LAG_MS // 1_000} second",
    f"silent for {parents.ANSWER_MS_MAX // 1_000} seconds",
    f"{parents.ROTATION_MS // 1_000} seconds have passed",
    f"not asked for {parents.RETRY_MS // 1_000} seconds",
    f"polls for {receiver.FORMER_VOTER_MS // 1_000} seconds",
    f"after {receiver.ISOLATED_MS // 1_000} seconds without a block",
]
