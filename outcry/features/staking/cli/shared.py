"""Shared by the commands for validators: reading a node's files, tables, and waiting."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import UNREACHABLE_S_MAX, ask, finish, open_trader, through_restarts
from outcry.cli.faults import NotAValidator, WaitedInVain
from outcry.cli.options import passphrase
from outcry.cli.output import print_table, progress, waiting_may_end
from outcry.cli.scores import percent
from outcry.primitives.amounts import format_units

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, ValidatorView, Viewer, Wallet
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.features.staking.client.viewer import ValidatorsView
    from outcry.features.staking.types.stake_responses import ValidatorStakeView
    from outcry.node.config import Config
    from outcry.node.keys import NodeKeys

FOLLOW_PAUSE_S = 1.0
EPOCHS_WAITED_MAX = 64  # then waiting ends with a fault that says why
STALLED_S_MAX = 180.0  # without a new block; then likewise

FollowOption = Annotated[
    bool, typer.Option("--wait", help="Wait until the set of validators has changed.")
]


@dataclass(frozen=True)
class NodeFiles:
    """A validator's configuration and the files that it names, read and checked."""

    path: Path
    config: "Config"
    keystore: Path
    genesis: "NetworkGenesis"
    keys: "NodeKeys"
    given: str
    """The passphrase of the keystore."""


def open_files(path: Path, given: str | None = None) -> NodeFiles:
    """Read a validator's files; asks for the passphrase unless it is known.

    Errors: `ConfigInvalid`, `GenesisInvalid`, `NotAValidator`, those of the keystore.
    """
    # Half a second of libp2p, and few commands look at a node's files.
    from outcry.node.config import load_config
    from outcry.node.genesis.document import load_genesis
    from outcry.node.keys import load_keys
    from outcry.node.signing.opening import paid_by, signer_of

    config = load_config(path)
    if config.node.role != "validator":
        raise NotAValidator(
            f"{path} is the configuration of a {config.node.role}; name that of a validator, or "
            "make one with: outcry validator init"
        )
    genesis = load_genesis(config.path(config.node.genesis))
    keystore = config.path(config.node.keystore)
    if given is None:
        given = passphrase(of="the node's keys")
    with progress("opening the node's keys"):
        keys = paid_by(config, load_keys(keystore, given))
        signer = signer_of(config, keys)
        if signer is not None:
            signer.connect()
            keys = replace(keys, signer=signer)
    return NodeFiles(path, config, keystore, genesis, keys, given)


def check_least(path: Path, stake: str, node: str) -> None:
    """Refuse a stake below the network's minimum, before any key is opened.

    Errors: `ConfigInvalid`, `GenesisInvalid`, `AmountOffGrid`, `StakeTooSmall`.
    """
    from outcry.client import text, units
    from outcry.features.staking.types.errors import StakeTooSmall
    from outcry.node.config import load_config
    from outcry.node.genesis.document import load_genesis

    config = load_config(path)
    exchange = load_genesis(config.path(config.node.genesis)).exchange
    if exchange.staking is None:
        return  # the network refuses the request with a better message
    token, least = exchange.tokens[exchange.staking.token], exchange.staking.stake_min
    if units(stake, token) < least:  # a proposal may have lowered it
        found = ask(node, lambda viewer: viewer.governance.parameters())
        least = next((one.value for one in found if one.name == "minimum_stake"), None) or least
    if units(stake, token) < least:
        wanted = f"{text(least, token)} {token.symbol}"
        raise StakeTooSmall(
            f"a stake of {stake} is too small: a validator needs {wanted} at least; "
            "see how much it needs at present with outcry validator status"
        )


async def staker(trader: "Trader") -> "Trader":
    """The same trader with a key that may stake. The wallet's trading key keeps its scope."""
    from outcry.client import Scope

    _ = trader.staking  # raises `NoStaking`
    with progress("authorizing a key for this command"):
        return await trader._with_scope(Scope.STAKE)


async def stake_if_known(viewer: "Viewer", who: str) -> "ValidatorStakeView | None":
    """A validator's stake and ballot; None without ballots, or if its registration has ended."""
    from outcry.client import RefusedByNode
    from outcry.features.staking.types.errors import NoDelegation

    try:
        return await viewer.validators.stake(who)
    except (NoDelegation, RefusedByNode):
        return None


# ---- showing ----------------------------------------------------------------------------------


def show_validators(found: "ValidatorsView", decimals: int, only: str | None = None) -> None:
    """All validators as a table, or one of them in detail."""
    if only is not None:
        one = found.find(only)
        if one is not None:
            _show_one(one, found, decimals)
        return
    left_s = max(0, found.ends_ms - found.time_ms) / 1_000
    print_table(
        f"epoch {found.epoch}, {left_s:.0f} s to go, block {found.height}; smallest stake to join: "
        f"{format_units(found.stake_wanted, decimals)} {found.stake_token}",
        [
            "place>",
            "name",
            "status",
            "power>",
            "next>",
            f"stake {found.stake_token}>",
            "score>",
            "next epoch",
        ],
        [_row(item, found, decimals) for item in found.validators],
    )
    if found.omitted:
        typer.echo(f"and {found.omitted} more; see all with: outcry stake validators")
    if found.following is None:
        typer.echo("the next set is computed when the next epoch begins")
    else:
        agreed = (
            "agreed on" if found.following.agreed else "computed by this node, not agreed on yet"
        )
        typer.echo(f"the set of epoch {found.following.epoch} is {agreed}")


def _row(item: "ValidatorView", found: "ValidatorsView", decimals: int) -> tuple[object, ...]:
    return (
        "-" if item.place is None else item.place,
        item.name,
        state(item),
        _power(item.power, found),
        "?" if item.power_next is None else _power(item.power_next, found),
        format_units(item.staked, decimals),
        percent(item.score),
        item.reason,
    )


def _show_one(item: "ValidatorView", found: "ValidatorsView", decimals: int) -> None:
    lines = {
        "name": item.name,
        "operator": item.operator,
        "status": f"{state(item)} in epoch {found.epoch}",
        "next epoch": item.reason or "-",
        "place": "none" if item.place is None else f"{item.place}, since epoch {item.since}",
        "power": _power(item.power, found)
        + ("" if item.power_next is None else f", next {_power(item.power_next, found)}"),
        "stake": f"{format_units(item.staked, decimals)} {found.stake_token}",
        "score": percent(item.score),
        "address": item.keys.address or "not given",
        "consensus": item.keys.consensus,
        "peer": item.keys.peer_id,
        "sealing": item.keys.sealing,
        "anchor": item.keys.anchor,
        "evm": item.keys.evm,
    }
    if item.keys_next is not None:
        lines["next keys"] = f"{item.keys_next.consensus} (consensus), with the next set"
    for name, value in lines.items():
        typer.echo(f"{name:<10} {value}")


def _power(power: int, found: "ValidatorsView") -> str:
    return f"{100 * power / found.power_total:.2f}%" if power else "-"


def state(item: "ValidatorView") -> str:
    """The status, with the epoch at which it ends."""
    if item.status == "jailed":
        return f"jailed until {item.jailed_until}"
    if item.unbonding:
        return f"unbonding until {item.unbonding[0].epoch}"
    return item.status


# ---- acting and waiting -----------------------------------------------------------------------


def act(
    work: "Callable[[Trader], Awaitable[Submission | None]]",
    node: str,
    owner: "Wallet",
    network: bytes | None = None,
    *,
    check: "Callable[[Trader], Awaitable[None]] | None" = None,
    wait_for: str = "",
) -> dict[str, Any]:
    """Have the operator's action executed, and wait for its effect if `wait_for` names one:
    "voting", "out of the set", or the consensus key that is to take effect. `check` refuses before
    anything is signed."""
    from outcry.cli.running import run
    from outcry.client import NetworkMismatch

    async def submit() -> dict[str, Any]:
        async with open_trader(node, owner) as trader:
            if network and network != trader.network:  # it pins nothing: a node may have named it
                raise NetworkMismatch(trader.endpoints[0], trader.network, network)
            if check is not None:
                await check(trader)
            sent = await work(await staker(trader))
            result: dict[str, Any] = {"operator": owner.address, "state": "registered before"}
            if sent is not None:
                result |= await finish(trader, sent, wait=True)
            if wait_for:
                wish = "voting with the new keys" if wait_for.startswith("0x") else wait_for
                result |= await follow(trader, "0x" + owner.account.hex(), _reached(wait_for), wish)
            return result

    if not wait_for:
        return run(submit)
    with waiting_may_end("outcry validator status"):
        return run(submit)


def _reached(wish: str) -> "Callable[[Any], bool]":
    if wish == "voting":
        return lambda one: one is not None and one.status == "voting"
    if wish.startswith("0x"):
        return lambda one: one is not None and one.place is not None and one.keys.consensus == wish
    return lambda one: one is None or one.is_outside


def effect_text(result: dict[str, Any]) -> str:
    """The effect of an action, for people."""
    if "epoch" in result:
        return f"its status in epoch {result['epoch']}: {result['status']}"
    return "watch it with: outcry validator status"


async def follow(
    viewer: "Viewer", who: str, is_there: "Callable[[ValidatorView | None], bool]", wish: str
) -> dict[str, Any]:
    """Wait until a validator is in the wanted state, and print its state in each epoch.

    Errors: `WaitedInVain` after `EPOCHS_WAITED_MAX` epochs, if no new blocks come, or if no node
    answers any more.
    """
    import trio

    from outcry.client import NodeUnreachable

    first: int | None = None
    reported, height, highest, moved_at = "", -1, -1, trio.current_time()
    while True:
        asked_at = trio.current_time()
        try:
            found = await through_restarts(lambda: viewer.validators(including=who))
        except NodeUnreachable:
            raise WaitedInVain(
                f"no node has answered for {UNREACHABLE_S_MAX // 60} minutes, so it is unknown "
                f"whether the validator is {wish}"
            ) from None
        moved_at += trio.current_time() - asked_at  # an outage is not a stall of the network
        one, highest = found.find(who), max(highest, found.height)
        if found.height == highest and is_there(one):  # a restarted node may show an old state
            return {"epoch": found.epoch, "status": "gone" if one is None else one.status}
        now = "not registered" if one is None else f"{state(one)} ({one.reason or 'no reason'})"
        if f"{found.epoch} {now}" != reported:
            reported = f"{found.epoch} {now}"
            left_s = max(0, found.ends_ms - found.time_ms) / 1_000
            typer.echo(f"epoch {found.epoch}, {left_s:.0f} s to go: {now}", err=True)
        first = found.epoch if first is None else first
        if found.height != height:
            height, moved_at = found.height, trio.current_time()
        stalled = trio.current_time() - moved_at > STALLED_S_MAX
        if stalled or found.epoch - first >= EPOCHS_WAITED_MAX:
            why = "no new blocks come" if stalled else f"{EPOCHS_WAITED_MAX} epochs have passed"
            raise WaitedInVain(f"{why}, and the validator is not {wish} yet: {now}")
        await trio.sleep(FOLLOW_PAUSE_S)
