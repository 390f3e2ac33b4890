"""The commands of a state's owner, and its operators' stakes and bonds."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import YesOption
from outcry.cli.output import confirm
from outcry.features.states.cli.options import (
    STATES_MAX,
    ContractOptions,
    StateOptions,
    address_in,
    amount_in,
    stake_text,
)
from outcry.primitives.amounts import COIN_DECIMALS, format_units

if TYPE_CHECKING:
    from outcry.features.states.settlement.state import StateContract

SEATS_MAX = 10_000  # more: wrong use
SEATS_STEP = 32  # the contract changes no more in one call

app = App()


@app.command("register", epilog="Example: outcry state register --bond 5000")
def register(
    options: ContractOptions,
    bond: Annotated[str, typer.Option(help="Stake tokens that each operator posts.")] = "1000",
    fee_max: Annotated[
        str, typer.Option("--max-fee", help="Most coins for an inbox entry.")
    ] = "0.001",
    operators: Annotated[
        str, typer.Option(help="Their kind: list, stake, or the address of a contract.")
    ] = "list",
    fee_account: Annotated[
        str, typer.Option(metavar="ADDRESS", help="The receiver of fees; default: you.")
    ] = "",
    yes: YesOption = False,
) -> None:
    """Register a state that you own, for a fee that is burnt. Its terms never change."""
    with options.connect(options.secret()) as chain:
        from outcry.features.states.settlement.chain import StateTerms

        own, known = chain.sender.address, {"list": chain.by_list, "stake": chain.by_stake}
        terms = StateTerms(
            own,
            known[operators].address if operators in known else address_in(operators),
            amount_in(bond, chain.decimals(chain.plan.stake_token)),
            amount_in(fee_max, COIN_DECIMALS),
        )
        call = chain.register_state(terms, address_in(fee_account) if fee_account else own)
        if not yes:
            confirm(f"Burn {stake_text(chain, chain.plan.state_fee)} stake tokens?")
        options.show({"state": chain.opened_by(options.send(chain, call))[0], "owner": own})


@app.command("operators", epilog="Example: outcry state operators --add")
def operators(
    options: StateOptions,
    address: Annotated[str, typer.Argument(help="The operator's address; default: yours.")] = "",
    is_listed: Annotated[
        bool | None, typer.Option("--add/--remove", help="Change the list, as the state's owner.")
    ] = None,
) -> None:
    """Show whether an operator can commit, or change the state's list of operators."""
    with options.open_state(None if address and is_listed is None else options.secret()) as state:
        operator = address_in(address) if address else state.chain.sender.address
        if is_listed is not None:
            if state.standing().terms.operators != state.chain.by_list.address:
                raise typer.BadParameter("this state has no list of operators; check --state")
            options.send(state.chain, state.set_operator(operator, is_listed=is_listed))
        _show_operator(options, state, operator)


@app.command("stake", epilog="Example: outcry state stake 3 --state 0")
def stake(
    options: StateOptions,
    seats: Annotated[int, typer.Argument(min=0, max=SEATS_MAX, help="Seats to hold; 0 to leave.")],
) -> None:
    """Stake or unstake for seats, among which turns are drawn. A new seat locks all for a day."""
    with options.open_state(options.secret()) as state:
        own = state.chain.sender.address
        if seats and state.standing().terms.operators != state.chain.by_stake.address:
            raise typer.BadParameter("this state draws no turns by stake; check --state")
        held = state.seats(own)
        while held != seats:
            held = max(held - SEATS_STEP, min(seats, held + SEATS_STEP))
            options.send(state.chain, state.set_seats(held))
        _show_operator(options, state, own)


@app.command("bond", epilog="Example: outcry state bond")
def bond(
    options: StateOptions,
    withdraw: Annotated[
        bool, typer.Option("--withdraw", help="Take it back, if all your blocks are final.")
    ] = False,
) -> None:
    """Post an operator's bond. You lose it if a block of yours is not proved within an hour."""
    with options.open_state(options.secret()) as state:
        options.send(state.chain, state.withdraw_bond() if withdraw else state.post_bond())
        _show_operator(options, state, state.chain.sender.address)


@app.command("fee", epilog="Example: outcry state fee 0.0002")
def fee(
    options: StateOptions,
    coins: Annotated[str, typer.Argument(help="The new fee, in the chain's coin.")] = "",
    collect: Annotated[
        bool, typer.Option("--collect", help="Pay the fees so far to the fee account.")
    ] = False,
) -> None:
    """Show, set or collect the fee for an inbox entry, such as a deposit."""
    with options.open_state(options.secret() if coins or collect else None) as state:
        chain, account = state.chain, state.owner(0)
        if coins:
            options.send(chain, state.set_fee(amount_in(coins, COIN_DECIMALS)))
        if collect:
            options.send(chain, chain.pay_inbox_fees(account))
        standing, due = state.standing(), chain.inbox_fees(account)
    wei = {"fee": standing.fee, "fee_max": standing.terms.fee_max, "uncollected": due}
    options.show({name: format_units(one, COIN_DECIMALS) for name, one in wei.items()})


@app.command("share", epilog="Example: outcry state share 2 --state 1")
def share(
    options: StateOptions,
    other: Annotated[int, typer.Argument(min=0, max=STATES_MAX, help="The other state's number.")],
    end: Annotated[bool, typer.Option("--end", help="End the consent.")] = False,
) -> None:
    """Consent to sharing orders with another state, whose owner has to consent too."""
    with options.open_state(options.secret()) as state:
        from outcry.features.states.settlement.state import StateContract

        partner = StateContract(state.chain, other)
        partner.standing()  # or the consent would go to a stranger who registers this number
        options.send(state.chain, state.set_sharing(other, is_allowed=not end))
        options.show({"consents": not end, "other_consents": partner.shares_with(state.number)})


@app.command("close", epilog="Example: outcry state close --state 1")
def close(options: StateOptions, yes: YesOption = False) -> None:
    """Close your state for good. Traders can exit once its last blocks are proved or reverted."""
    with options.open_state(options.secret()) as state:
        if not yes:
            confirm(f"Close state {state.number} for good?")
        options.send(state.chain, state.close())
        options.show({"closed": True, "pending_blocks": state.last() - state.final()})


def _show_operator(options: StateOptions, state: "StateContract", operator: bytes) -> None:
    facts = {
        "operator": operator,
        "admitted_now": state.may_commit(operator),
        "seats": state.seats(operator),
        "bond": stake_text(state.chain, state.bond(operator)),
        "bond_needed": stake_text(state.chain, state.standing().terms.bond),
    }
    options.show(facts)
