"""`outcry wallet sign-in`: a token with which a node counts rate limits by owner."""

from typing import Any

import typer

from outcry.cli.connect import open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import TraderOptions
from outcry.cli.output import print_json, say


def sign_in(options: TraderOptions) -> None:
    """Print a token with which a node counts your rate limits by owner, not by IP address.

    Send it in the header "Authorization: Bearer TOKEN". It moves no money, and is valid for some
    minutes at this node only. With an API key, give the owner's address in --account.
    """
    from msgspec.structs import asdict

    from outcry.cli.running import run
    from outcry.primitives.evm.endpoints import shown

    wallet = open_wallet(options.wallet)

    async def work() -> dict[str, Any]:
        async with open_trader(options.node, wallet, account=options.account) as trader:
            return asdict(await trader.access_token()) | {"node": shown(trader.endpoints[0])}

    result = run(work)
    if options.as_json:
        print_json(result)
        return
    say(f"valid for {result['valid_s']} s at {result['node']}")
    typer.echo(result["token"])
