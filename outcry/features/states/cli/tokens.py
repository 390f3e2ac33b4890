"""`outcry state token` and `burner`: the registry of tokens, and the auctions of burnt fees."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import YesOption
from outcry.cli.output import confirm, say
from outcry.features.states.cli.options import (
    ContractOptions,
    StateOptions,
    address_in,
    amount_in,
    stake_text,
)
from outcry.primitives.amounts import format_units

if TYPE_CHECKING:
    from outcry.features.states.settlement.chain import StatesChain
    from outcry.features.states.settlement.connection import StateCall

DECIMALS_DEFAULT = 8

ContractArgument = Annotated[
    str, typer.Argument(help="The token's address, or coin for the chain's own.")
]

app = App()
group = App(
    help="List tokens in a state, and lower the share of their fees that is burnt.",
    epilog="Example: outcry state token add coin",
    no_args_is_help=True,
)


@group.command("add", epilog="Example: outcry state token add coin --decimals 8")
def add(
    options: StateOptions,
    token: ContractArgument,
    decimals: Annotated[
        int | None,
        typer.Option(min=0, max=18, help="Decimals in the state; default: its own, at most 8."),
    ] = None,
    yes: YesOption = False,
) -> None:
    """List a token in your state, or in state 0. If it is not registered yet, register it."""
    contract = _contract(token)
    with options.open_state(options.secret()) as state:
        from outcry.features.states.settlement.faults import StateCallForbidden
        from outcry.settlement.deploying.discovery import token_at
        from outcry.settlement.deploying.trial import try_token

        chain = state.chain
        if state.number and state.standing().terms.owner != chain.sender.address:
            raise StateCallForbidden("not the state's owner")  # before a fee is burnt
        if decimals is None:
            decimals = min(DECIMALS_DEFAULT, chain.decimals(contract))
        found = token_at(chain.web3, token, contract, decimals)
        if untried := try_token(chain.web3, found, [chain.sender.address]):
            say(f"no transfer could be tried: {untried}")
        if not chain.token_id(contract, found.scale):
            _burning(options, chain, chain.register_token(contract, found.scale), yes=yes)
        token_id = chain.token_id(contract, found.scale)
        if token_id not in state.token_ids():
            _burning(options, chain, state.list_token(token_id), yes=yes)
        number, tier = state.token_ids().index(token_id), chain.tier(contract)
        options.show({"token": number, "id": token_id, "decimals": decimals, "tier": tier})


@group.command("upgrade", epilog="Example: outcry state token upgrade ADDRESS 3")
def upgrade(
    options: ContractOptions,
    token: ContractArgument,
    tier: Annotated[int, typer.Argument(min=1, max=3, help="The next better tier; 1 is the best.")],
    yes: YesOption = False,
) -> None:
    """Give a token the next better tier for a year, for 0.1% of all stake tokens."""
    contract = _contract(token)
    with options.connect(options.secret()) as chain:
        _burning(options, chain, chain.upgrade_token(contract, tier), yes=yes)
        options.show({"tier": chain.tier(contract)})


@app.command("burner", epilog="Example: outcry state burner coin --start")
def burner(
    options: ContractOptions,
    token: ContractArgument,
    start: Annotated[bool, typer.Option("--start", help="Start an auction.")] = False,
    buy: Annotated[
        str, typer.Option(metavar="PRICE", help="Buy the lot for at most so many stake tokens.")
    ] = "",
    yes: YesOption = False,
) -> None:
    """Show or start the auction of a token's burnt fees, or buy its lot."""
    contract = _contract(token)
    with options.connect(options.secret() if start or buy else None) as chain:
        decimals = chain.decimals(contract)
        if start:
            options.send(chain, chain.start_auction(contract))
        if buy:
            limit = amount_in(buy, chain.decimals(chain.plan.stake_token))
            offer = chain.auction(contract)
            say(f"the lot is {format_units(offer.lot, decimals)}")
            offer = offer._replace(price=min(limit, offer.price))
            _burning(options, chain, chain.buy_lot(contract, offer), yes=yes)
        lot, price = chain.auction(contract)
        facts = {
            "held": format_units(chain.balance(contract, chain.burner.address), decimals),
            "lot": format_units(lot if price else 0, decimals),
            "price": stake_text(chain, price),
        }
        options.show(facts)


def _contract(token: str) -> bytes:
    return bytes(20) if token.lower() == "coin" else address_in(token)


def _burning(
    options: ContractOptions, chain: "StatesChain", call: "StateCall", *, yes: bool
) -> None:
    if call.takes and not yes:
        confirm(f"Burn {stake_text(chain, call.takes[1])} stake tokens?")
    options.send(chain, call)
