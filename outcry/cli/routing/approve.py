"""`outcry swap approve`: an owner of a Safe reads a proposed swap, and signs it."""

import sys
from collections.abc import Iterator
from contextlib import redirect_stdout
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.option_groups import App
from outcry.cli.output import check_target, confirm, instant, print_json, say
from outcry.cli.routing.connecting import SigningOptions, with_routing

if TYPE_CHECKING:
    from outcry.routing import Routing
    from outcry.routing.approving import ReviewedProposal

app = App()


@app.command("approve", epilog="Example: outcry swap approve 3f2a91c0-1-safe.json")
def approve(
    options: SigningOptions, file: Annotated[Path, typer.Argument(help="The proposal's file.")]
) -> None:
    """As an owner of a Safe, check a proposed swap, and add your signature to its file.

    All that you see is decoded from the bytes that you sign. It costs no gas.
    """
    from outcry.cli.routing.reports import print_lines
    from outcry.routing import approving
    from outcry.routing.safe import SafeProposal

    async def work(routing: "Routing") -> dict[str, Any]:
        reviewed = await approving.review(routing, SafeProposal.read(file))
        fields = _fields(reviewed)
        with redirect_stdout(sys.stderr if options.as_json else sys.stdout):
            print_lines(_lines(fields, routing.settings.limits.slippage_percent_max))
        if not options.dry_run:
            check_target(file)
            if not options.yes:
                confirm("Sign it?")
            signature = await approving.approve(routing, reviewed)
            SafeProposal.read(file).with_signatures(signature).write(file)  # others sign meanwhile
            say(f"signed; if {file} is a copy, send it back to the proposer")
        return fields | {"signed": not options.dry_run}

    result = with_routing(options, work)
    if options.as_json:
        print_json(result)


def _fields(reviewed: "ReviewedProposal") -> dict[str, Any]:
    from outcry.cli.routing.reports import money
    from outcry.primitives.secp256k1 import checksum_address
    from outcry.routing.chain import from_hex, to_hex

    proposal, order, worth = reviewed.proposal, reviewed.order, reviewed.worth
    return {
        "safe": checksum_address(from_hex(proposal.safe)),
        "nonce": proposal.nonce,
        "hash": to_hex(proposal.digest()),
        "give_at_most": money(order.sell, order.sold_max),
        "get_at_least": money(order.buy, order.bought_min),
        "below_market_percent": round(100 * (1 - order.bought_min / worth), 2) if worth else None,
        "receiver": checksum_address(reviewed.receiver),
        "deadline": instant(reviewed.expires_s * 1_000),
        "threshold": reviewed.safe.threshold,
        "signed_before": list(map(checksum_address, proposal.signed_by(reviewed.safe.owners))),
    }


def _lines(fields: dict[str, Any], loss_percent_max: float) -> Iterator[tuple[str, str]]:
    loss = fields["below_market_percent"]
    yield "Safe", "{safe}, nonce {nonce}, needs {threshold} owners".format(**fields)
    yield "gives", "at most {amount} {token}".format(**fields["give_at_most"])
    yield "for", "at least {amount} {token}".format(**fields["get_at_least"])
    yield (
        "market",
        "no price" if loss is None else f"that is {-loss:+g}% against your venues' price",
    )
    yield from ((name, fields[name]) for name in ("receiver", "deadline", "hash"))
    yield from (("signed by", owner) for owner in fields["signed_before"])
    if fields["receiver"] != fields["safe"]:
        yield "warning", "the receiver is not the Safe"
    if loss is None or loss > loss_percent_max:
        yield "warning", "the Safe may get much less than it gives"
