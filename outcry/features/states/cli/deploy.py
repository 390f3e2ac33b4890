"""`outcry state deploy` and `check`: the contracts of proven states."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import YesOption
from outcry.cli.output import confirm, counted, progress, say, waiting_may_end
from outcry.features.states.cli.options import (
    ChainOptions,
    ContractOptions,
    address_in,
    amount_in,
    stake_text,
)
from outcry.primitives.amounts import COIN_DECIMALS

if TYPE_CHECKING:
    from outcry.features.states.settlement.chain import StatesChain
    from outcry.features.states.types.keys import StateKeys

KEYS_BYTES_MAX = 16_384  # a longer file of verifying keys: wrong use

app = App()


@app.command("deploy", epilog="Example: outcry state deploy")
def deploy(
    options: ChainOptions,
    keys: Annotated[
        Path | None,
        typer.Option(metavar="DIR", help="The keys of a ceremony; default: development keys."),
    ] = None,
    stake_token: Annotated[
        str, typer.Option(metavar="ADDRESS", help="The token for bonds, stakes and burning.")
    ] = "",
    state_fee: Annotated[str, typer.Option(help="Stake tokens burnt for a new state.")] = "1000",
    token_fee: Annotated[str, typer.Option(help="Stake tokens burnt for a new token.")] = "100",
    seat_stake: Annotated[str, typer.Option(help="Stake tokens for an operator's seat.")] = "1000",
    bond: Annotated[str, typer.Option(help="Stake tokens for a bond in state 0.")] = "1000",
    inbox_fee: Annotated[str, typer.Option(help="Coins for an entry in state 0.")] = "0.0001",
    grace_seconds: Annotated[
        int | None,
        typer.Option(
            min=0,
            help="Seconds that an operator has left once a missed deadline is announced, for a "
            "proof at most an hour; default: a day, or 0 on a development chain.",
        ),
    ] = None,
    grace_blocks: Annotated[
        int | None,
        typer.Option(
            min=0,
            help="Blocks that the chain must also have made by then; default: 150, or 0 on a "
            "development chain.",
        ),
    ] = None,
    yes: YesOption = False,
) -> None:
    """Deploy the contracts of proven states. On a devnet, also register state 1 with its tokens.

    Nobody can change these terms later. If the command is interrupted, repeat it: it pays for
    nothing twice.
    """
    endpoints, local, chosen = options.endpoints(), options.local(), _keys(keys)
    stake_token = stake_token or (local.stake_token if local else "")
    if not stake_token:
        raise typer.BadParameter("no stake token is named; add --stake-token with its address")
    stake, secret = address_in(stake_token), options.secret()
    from outcry.features.states.settlement.chain import StatesChain
    from outcry.features.states.settlement.connection import EvmConnection
    from outcry.features.states.settlement.deployment import CREATED, StatesPlan, deploy_states

    with EvmConnection(endpoints, secret) as plain:
        decimals, folder = plain.decimals(stake), options.records(plain) / "deployment"
        amounts = [amount_in(one, decimals) for one in (state_fee, token_fee, seat_stake, bond)]
        amounts.append(amount_in(inbox_fee, COIN_DECIMALS))
        grace = _grace(plain.chain_id, grace_seconds, grace_blocks)
        plan = StatesPlan(chosen, stake, *amounts, *grace)
        plan.check_keys(plain.chain_id)
        if local:
            local.fund(plain.sender.address)
        elif not yes:
            confirm(f"Pay the gas for {1 + len(CREATED)} contracts on chain {plain.chain_id}?")
        with counted("deploying", len(CREATED)) as count, waiting_may_end("the same command"):
            deployment = deploy_states(plain, plan, folder, lambda done, _: count(done))
    with StatesChain(endpoints, deployment, secret) as chain:
        facts = _facts(chain)
        if local:
            with progress("registering a state"):
                facts["state"] = local.register(chain, folder)
    options.show(facts)
    say(f"next: outcry state {'run' if local else 'register'}")


@app.command("check", epilog="Example: outcry state check")
def check(options: ContractOptions) -> None:
    """Verify that code and wiring of the contracts are a release's, and show their terms.

    It does not verify the ceremony: outcry ceremony verify does.
    """
    with options.connect() as chain:
        options.show(_facts(chain) | {"states": chain.state_count()})


def _grace(chain_id: int, seconds: int | None, blocks: int | None) -> list[int]:
    from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
    from outcry.features.states.types.blocks import GRACE_BLOCKS, GRACE_BLOCKS_MAX, GRACE_S_MAX

    if seconds is None:
        seconds = 0 if chain_id in DEVELOPMENT_CHAINS else GRACE_S_MAX
    if blocks is None:
        blocks = 0 if chain_id in DEVELOPMENT_CHAINS else GRACE_BLOCKS
    if seconds > GRACE_S_MAX or blocks > GRACE_BLOCKS_MAX:
        raise typer.BadParameter(
            f"the grace period is too long; give at most --grace-seconds {GRACE_S_MAX} and "
            f"--grace-blocks {GRACE_BLOCKS_MAX}"
        )
    return [seconds, blocks]


def _keys(folder: Path | None) -> "StateKeys":
    from outcry.features.states.lib.ceremony import VERIFYING_FILE
    from outcry.features.states.types.keys import StateKeys, development_state_keys
    from outcry.primitives import codec

    if folder is None:
        return development_state_keys()
    try:
        with (folder / VERIFYING_FILE).open("rb") as file:
            return codec.decode(StateKeys, file.read(KEYS_BYTES_MAX), bytes_max=KEYS_BYTES_MAX)
    except (OSError, codec.Malformed):
        raise typer.BadParameter(
            f"--keys: {folder} has no keys of proven states; name the folder of a ceremony's keys"
        ) from None


def _facts(chain: "StatesChain") -> dict[str, Any]:
    plan = chain.plan
    return {
        "contract": chain.states.address,
        "chain_id": chain.chain_id,
        "version": chain.deployment.version,
        "development_keys": plan.has_development_keys,
        "ceremony": "0x" + plan.keys.ceremony.hex(),
        "piece_sizes": sorted(plan.keys.pieces),
        "stake_token": plan.stake_token,
        "state_fee": stake_text(chain, plan.state_fee),
        "token_fee": stake_text(chain, plan.token_fee),
        "seat_stake": stake_text(chain, plan.seat_stake),
        "grace_seconds": plan.grace_s,
        "grace_blocks": plan.grace_blocks,
    }
