"""The commands with which an operator sets its ballot and commission, and unbonds in part."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import after_execution, send
from outcry.cli.option_groups import App, OwnerSendOptions
from outcry.cli.options import OnlyTokenArgument
from outcry.cli.payments import payment
from outcry.features.staking.cli.shared import staker
from outcry.features.staking.cli.stake import send_unbonding
from outcry.features.staking.cli.stake_texts import commission_text, pay_warnings

if TYPE_CHECKING:
    from outcry.client import Submission, Trader
    from outcry.features.staking.types.stake_responses import ValidatorStakeView

app = App()


@app.command("ballot", epilog="Example: outcry validator ballot eve ann bob")
def ballot(
    options: OwnerSendOptions,
    validators: Annotated[
        list[str], typer.Argument(help="Up to 16 validators, by name or operator's address.")
    ],
) -> None:
    """Approve these validators as voters, and no others.

    Name only operators that you trust with the vault. Your validator stands for a seat only if you
    name it, too. It earns only while its ballot names a voter.
    """

    async def work(trader: "Trader") -> "Submission":
        await _own(trader)
        trader = await staker(trader)
        return await trader.validators.set_ballot(choices_in(" ".join(validators)))

    async def then(trader: "Trader") -> dict[str, Any]:
        with after_execution():
            own = await _own(trader)
            return {"validator": own, "remarks": ballot_remarks(own)}
        return {}

    send(work, "ballot cast", options, then=then if options.wait else None)


@app.command("commission", epilog="Example: outcry validator commission 5")
def commission(
    options: OwnerSendOptions,
    percent: Annotated[str, typer.Argument(help="The commission in percent, from 0 to 100.")],
) -> None:
    """Set the part of its delegators' pay that the wallet's validator keeps.

    A lower commission applies from the next epoch on, and a higher one after a notice.
    """

    async def work(trader: "Trader") -> "Submission":
        await _own(trader)
        trader = await staker(trader)
        return await trader.validators.set_commission(percent)

    async def then(trader: "Trader") -> dict[str, Any]:
        with after_execution():
            own = await _own(trader)
            return {"validator": own, "remarks": [f"the commission is {commission_text(own)}"]}
        return {}

    send(work, "commission announced", options, then=then if options.wait else None)


@app.command("unbond", epilog="Example: outcry validator unbond 500 XOM")
@payment
def unbond(
    options: OwnerSendOptions,
    amount: Annotated[
        str, typer.Argument(help="The amount in tokens, or all for what exceeds the minimum.")
    ],
    token: OnlyTokenArgument = None,
) -> None:
    """Begin to unbond a part of the own stake of the wallet's validator.

    Until the tokens are free, they earn nothing and can still be slashed.
    """
    send_unbonding(options, amount, token, None)


def choices_in(text: str) -> list[str]:
    """The names and addresses in a text, between commas or spaces."""
    return text.lower().replace(",", " ").split()


def ballot_remarks(own: "ValidatorStakeView") -> list[str]:
    """What a validator's ballot says, and what follows from it."""
    lines = [f"approves {one.name} ({one.operator})" for one in own.ballot]
    seat = "stands for a seat" if own.stands else "does not stand for a seat"
    return [*lines, f"{own.name} {seat}", *(f"warning: {line}" for line in pay_warnings(own))]


async def _own(trader: "Trader") -> "ValidatorStakeView":
    """The stake of the wallet's validator. Errors: `NotRegistered`, `NoDelegation`."""
    from outcry.client import RefusedByNode
    from outcry.features.staking.client.viewer import NO_SUCH_VALIDATOR
    from outcry.features.staking.types.errors import NotRegistered

    try:
        return await trader.validators.stake("0x" + trader.address.hex())
    except RefusedByNode as fault:
        if fault.code != NO_SUCH_VALIDATOR:
            raise
        raise NotRegistered(
            "this wallet has no validator, and only a validator's operator sets its ballot and "
            f"commission; {NotRegistered.advice}"
        ) from None
