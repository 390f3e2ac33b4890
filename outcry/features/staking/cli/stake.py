"""`outcry stake`: delegating to validators, and unbonding again."""

from typing import TYPE_CHECKING, Annotated, Literal

import typer

from outcry.cli.connect import ask, send, whose
from outcry.cli.option_groups import App, OwnerSendOptions, QueryOptions, TraderOptions
from outcry.cli.options import OnlyTokenArgument
from outcry.cli.output import instant, print_json, print_table, say, warn
from outcry.cli.payments import payment
from outcry.cli.whole_balance import check_token, free_amount, is_all
from outcry.features.staking.cli import stake_texts as texts
from outcry.features.staking.cli.shared import staker

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Viewer
    from outcry.features.staking.types.stake_responses import (
        DelegationView,
        StakingView,
        ValidatorStakes,
    )

app = App(
    help="Delegate stake to validators, and share their pay and their slashes.",
    no_args_is_help=True,
    epilog="Example: outcry stake delegate 100 XOM --to eve",
)

_WHO = "Name of the validator, or its operator's address."


@app.command("validators", epilog="Example: outcry stake validators --sort yield")
def list_validators(
    options: QueryOptions,
    search: Annotated[
        str | None, typer.Argument(help="A part of a name, or the beginning of an address.")
    ] = None,
    sort: Annotated[
        Literal["stake", "score", "yield", "commission", "backing", "name"],
        typer.Option("--sort", help="The order of the list."),
    ] = "stake",
    role: Annotated[
        Literal["voter", "attester"] | None, typer.Option("--role", help="Show only these.")
    ] = None,
    offset: Annotated[int, typer.Option("--offset", min=0, help="Skip so many rows.")] = 0,
    limit: Annotated[int, typer.Option("--limit", min=1, help="Show at most so many.")] = 50,
) -> None:
    """List voters and attesters with their score, stake, commission and yield."""

    async def read(viewer: "Viewer") -> "tuple[Viewer, StakingView, ValidatorStakes]":
        terms = await viewer.validators.overview()
        page = await viewer.validators.stakes(
            sort=sort, role=role, search=search, offset=offset, limit=limit
        )
        return viewer, terms, page

    viewer, terms, page = ask(options.node, read)
    if options.as_json:
        rows = {"validators": page.validators, "total": page.total, "next": page.next}
        print_json({"staking": terms, **rows})
        return
    title = f"{len(page.validators)} of {page.total} validators; stakes in {terms.stake_token}"
    texts.show_stakes(title, page.validators, viewer.stake_token.decimals)
    typer.echo(
        f"{terms.voters} of {terms.seats} seats are taken, and {texts.rate(terms.idle_ppm)} of "
        f"the stake backs no voter\na delegation is {viewer.stake_text(terms.delegation_min)} or "
        f"more; unbonding takes {texts.unbonding_text(terms)}"
    )
    if page.next is not None:
        say(f"for the next page, add --offset {page.next}")


@app.command("delegate", epilog="Example: outcry stake delegate 100 XOM --to eve")
@payment
def delegate(
    options: OwnerSendOptions,
    amount: Annotated[str, typer.Argument(help="The amount in tokens, or all.")],
    validator: Annotated[str, typer.Option("--to", metavar="VALIDATOR", help=_WHO)],
    token: OnlyTokenArgument = None,
) -> None:
    """Delegate free stake tokens to a validator. They earn from the next epoch on.

    They add to the weight of its ballot. If it is slashed, you lose the same share.
    """

    async def work(trader: "Trader") -> "Submission":
        terms = await trader.validators.overview()
        check_token(token, terms.stake_token)
        chosen = await trader.validators.stake(validator)
        given = await free_amount(trader, terms.stake_token, amount)
        await trader.validators.check_stake(given, joins=False)
        warn(texts.pay_warnings(chosen))
        say(f"the commission of {chosen.operator} is {texts.commission_text(chosen)}")
        say(f"unbonding takes {texts.unbonding_text(terms)}")
        trader = await staker(trader)
        return await trader.validators.delegate(chosen.operator, given)

    send(work, f"delegated to {validator}", options)


@app.command("unbond", epilog="Example: outcry stake unbond all XOM --validator eve")
@payment
def unbond(
    options: OwnerSendOptions,
    amount: Annotated[str, typer.Argument(help="The amount in tokens, or all.")],
    validator: Annotated[str, typer.Option("--validator", metavar="VALIDATOR", help=_WHO)],
    token: OnlyTokenArgument = None,
) -> None:
    """Begin to unbond a delegation, or a part of it.

    Until the tokens are free, they earn nothing and can still be slashed.
    """
    send_unbonding(options, amount, token, validator)


def send_unbonding(
    options: OwnerSendOptions, amount: str, token: str | None, validator: str | None
) -> None:
    """Unbond from a validator, or from the wallet's own one, and print the result."""

    async def work(trader: "Trader") -> "Submission":
        check_token(token, (await trader.validators.overview()).stake_token)
        trader = await staker(trader)
        who = trader.address if validator is None else validator
        return await trader.validators.unbond(who, None if is_all(amount) else amount)

    send(work, "unbonding until the time that outcry stake list shows", options)


@app.command("list", epilog="Example: outcry stake list")
def list_delegations(
    options: TraderOptions,
    address: Annotated[
        str | None, typer.Argument(help="Address of the account. Default: the wallet's.")
    ] = None,
) -> None:
    """Show an account's delegations, their unpaid rewards, and what is unbonding."""
    from outcry.exchange.types.subaccounts import subaccount_address

    owner, number = whose(address, options.account, options.wallet)

    async def read(viewer: "Viewer") -> "tuple[Viewer, list[DelegationView]]":
        await viewer.validators.overview()  # says so if the network has no delegations
        account = subaccount_address(viewer.network, owner, number) if number else owner
        return viewer, await viewer.validators.delegations(account)

    viewer, found = ask(options.node, read)
    if options.as_json:
        print_json({"delegations": found})
    elif found:
        _show_delegations(viewer, found)
    else:
        typer.echo("no delegations; choose a validator with: outcry stake validators")


def _show_delegations(viewer: "Viewer", found: "list[DelegationView]") -> None:
    delegated, unbonding, warnings = [], [], []
    for one in found:
        name = one.operator if one.validator is None else one.validator.name
        for part in one.unbonding:
            when = "-" if part.time_ms is None else instant(part.time_ms)
            unbonding.append((name, viewer.stake_text(part.units), part.epoch, when))
        if one.units and one.validator is not None:
            pay = texts.commission_text(one.validator), texts.rate(one.validator.yield_ppm)
            unpaid = texts.rewards_text(viewer, one.rewards)
            delegated.append((name, viewer.stake_text(one.units), *pay, unpaid))
            warnings += texts.pay_warnings(one.validator)
    if delegated:
        columns = ["validator", "delegated>", "commission>", "yield>", "unpaid rewards>"]
        print_table("delegations", columns, delegated)
    if unbonding:
        print_table("unbonding", ["validator", "amount>", "free in epoch>", "at about"], unbonding)
    warn(warnings)
