"""The subcommands of `outcry fees` that show and buy services."""

from enum import Enum
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.account_names import shown_account
from outcry.cli.connect import as_viewer, ask, send
from outcry.cli.option_groups import App, OwnerOptions, OwnerSendOptions, QueryOptions
from outcry.cli.options import MAIN_ACCOUNT, OwnerArgument
from outcry.cli.output import instant, print_json, print_table, size_text
from outcry.cli.payments import payment
from outcry.features.pricing.cli.paying import PayOption, agreed_fee

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Viewer
    from outcry.features.pricing.types.terms import Plan

_AMOUNTS = {
    "premium_listing": "a year",
    "featured_min": "a week",
    "featured_max": "a week",
    "premium_chat": "30 days",
    "group_video": "30 days",
    "storage": "a GB and 30 days",
    "downloads": "a TB",
    "showing": "a credential",
}

app = App()


class PlanName(Enum):
    PREMIUM_CHAT = "premium-chat"
    GROUP_VIDEO = "group-video"


@app.command("services", epilog="Example: outcry fees services --json")
def services(options: QueryOptions) -> None:
    """Show what services cost, in dollars and in the token in which you pay."""

    async def work(viewer: "Viewer") -> dict[str, Any]:
        from outcry.client import text
        from outcry.features.pricing.types.terms import dollars, units_for

        found, rows = await viewer.pricing.prices(), []
        token = viewer.known_tokens[found.token]
        for name, per in _AMOUNTS.items():
            cost = getattr(found.table, name)
            amount = text(units_for(cost, found.token_price, token.decimals), token)
            rows.append({"service": name, "per": per, "dollars": dollars(cost), "amount": amount})
        return {"token": token.symbol, "token_price": dollars(found.token_price), "services": rows}

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    rows = [[cell.replace("_", " ") for cell in row.values()] for row in result["services"]]
    title = f"prices at ${result['token_price']} for one {result['token']}"
    print_table(title, ["service", "for", "dollars>", f"{result['token']}>"], rows)


@app.command("subscribe", epilog="Example: outcry fees subscribe premium-chat --months 3")
@payment
def subscribe(
    options: OwnerSendOptions,
    plan: Annotated[PlanName, typer.Argument(help="The plan to begin or extend.")],
    months: Annotated[int, typer.Option("--months", min=1, max=24, help="Of 30 days each.")] = 1,
    yes: PayOption = False,
) -> None:
    """Pay for premium chat or group video. A plan never renews by itself, and has no refund."""
    name: Plan = "premium_chat" if plan is PlanName.PREMIUM_CHAT else "group_video"
    what = f"{30 * months} days of {name.replace('_', ' ')}"
    most = None if yes else agreed_fee(options.node, what, lambda it: months * getattr(it, name))

    async def work(trader: "Trader") -> "Submission":
        return await trader.pricing.subscribe(name, months, fee_max=most)

    send(work, f"you have bought {what}", options)


@app.command("buy-downloads", epilog="Example: outcry fees buy-downloads 100")
@payment
def buy_downloads(
    options: OwnerSendOptions,
    gigabytes: Annotated[int, typer.Argument(min=1, max=100_000, help="Credit to buy, in GB.")],
    yes: PayOption = False,
) -> None:
    """Buy credit at a node, for outcry file get --pay. It counts only there, without refund."""
    what, size = f"{gigabytes} GB of downloads", gigabytes * 10**9
    most = None if yes else agreed_fee(options.node, what, lambda it: it.download_cost(size))

    async def work(trader: "Trader") -> "Submission":
        return await trader.pricing.buy_downloads(gigabytes, fee_max=most)

    send(work, f"you have bought {what}", options)


@app.command("subscriptions", epilog="Example: outcry fees subscriptions --json")
def subscriptions(options: OwnerOptions, address: OwnerArgument = None) -> None:
    """Show until when an owner has each plan, and the owner's download credit at a node."""
    find = shown_account(address, MAIN_ACCOUNT, options.wallet)

    async def work(viewer: "Viewer") -> dict[str, Any]:
        from msgspec.structs import asdict

        owner, _ = await find(viewer)
        credit = await viewer.pricing.download_credit(owner)
        return asdict(await viewer.pricing.subscriptions(owner)) | {"download_bytes": credit.bytes}

    result = as_viewer(options.node, work)
    if options.as_json:
        print_json(result)
        return
    for plan in PlanName:
        until_ms = result[f"{plan.name.lower()}_until_ms"]
        typer.echo(f"{plan.value}: {f'until {instant(until_ms)}' if until_ms else 'none'}")
    typer.echo(f"download credit at this node: {size_text(result['download_bytes'])}")
