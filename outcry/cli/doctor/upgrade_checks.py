"""Findings about versions of the protocol: what a node will do at its network's next upgrade."""

from collections.abc import Iterator, Sequence
from typing import Final

from outcry.cli.doctor.findings import Finding, blamed, fail, ok, warn
from outcry.consensus.announcement import Start
from outcry.consensus.upgrades import FIRST_VERSION, first_unknown
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.config import Config
from outcry.node.faults import OTHER_RULES_ADVICE
from outcry.node.upgrade import predecessor
from outcry.node.upgrade.versions import KNOWN, stored_starts
from outcry.primitives.faults import LocalFault
from outcry.primitives.protocol_versions import PREDECESSOR, PROTOCOL_VERSION
from outcry.storage import IndexView
from outcry.storage.faults import QueriesBusy, QueryTooSlow, SchemaOutdated

FIRST_SAFE_VERSION: Final = 8  # in some earlier ones, a trader can take another's money


def check_protocol(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]:
    """Say what the stored blocks mean for this release; nothing if there are none."""
    if genesis is None or not config.index_path.exists():
        return
    try:
        is_earlier = predecessor.needs_predecessor(config, genesis)
        starts = _starts(config, genesis)
    except (LocalFault, QueriesBusy, QueryTooSlow) as fault:
        yield blamed("protocol", fault)
        return
    yield _check_starts(starts)
    if is_earlier:
        yield from _check_handover(max(genesis.version, FIRST_VERSION + len(starts)), starts)


def _starts(config: Config, genesis: NetworkGenesis) -> list[Start]:
    try:
        with IndexView.open_untouched(config.index_path, genesis.network_id()) as view:
            return stored_starts(view)
    except SchemaOutdated:
        return []  # only the predecessor reads such a file


def _check_starts(starts: Sequence[Start]) -> Finding:
    """Whether this release knows all versions that are certain to start."""
    unknown = first_unknown(starts, KNOWN)
    if unknown is None:
        what = f"this release supports all versions that are set to start, up to {PROTOCOL_VERSION}"
        return ok("protocol", what)
    version, epoch = unknown
    if version <= PROTOCOL_VERSION:
        what = f"this release's rules for version {version} differ from the network's"
        return fail("protocol", what, OTHER_RULES_ADVICE)
    what = f"version {version} starts with epoch {epoch}"
    what += f", this release supports only {PROTOCOL_VERSION}"
    return fail("protocol", what, "install a newer release, and start the node with it")


def _check_handover(certain: int, starts: Sequence[Start]) -> Iterator[Finding]:
    """Say how a node gets to this release's version, if versions up to `certain` are certain."""
    if certain < PROTOCOL_VERSION:
        when = "begins, after validators with four fifths of the power have installed this release"
    else:
        when = f"begins with epoch {starts[len(KNOWN) - 1].epoch}"
    yield ok(
        "upgrade",
        f"release {PREDECESSOR} runs this node until version {PROTOCOL_VERSION} {when}. Then the "
        "node saves its state, and goes on with this release by itself",
    )
    folder = predecessor.predecessor_folder()
    command = f"scripts/predecessor {folder}"
    if predecessor.is_installed():
        yield ok("upgrade", f"release {PREDECESSOR} is installed in {folder}")
    elif predecessor.can_be_built():
        what = f"the node first builds release {PREDECESSOR}, and does not vote for a few minutes"
        yield warn("upgrade", what, f"build it before you stop the old node: {command}")
    else:
        what = f"the node cannot start, because release {PREDECESSOR} is not installed"
        yield fail("upgrade", what, f"in a clone with the whole git history, run: {command}")
    if certain < FIRST_SAFE_VERSION:
        what = (
            f"before version {FIRST_SAFE_VERSION}, this network may run versions in which one "
            "trader can take another's money"
        )
        yield warn("security", what, "tell traders to withdraw until then; see SECURITY.md")
