"""`outcry wallet deposit --from-chain` and `outcry withdraw --to-chain`: a quote, then its swap."""

from collections.abc import Iterator
from contextlib import aclosing
from typing import Any

import typer

from outcry.cli.account_names import check_who, receiver_of
from outcry.cli.connect import as_trader
from outcry.cli.output import confirm, print_json, print_remarks, progress
from outcry.cli.wallet.transfer_options import ChainTransfer, TransferOptions
from outcry.cli.whole_balance import free_amount, is_all, left_behind
from outcry.client import Trader, plain
from outcry.features.crosschain.cli.following import (
    amount_fields,
    following,
    result_line,
    swap_fields,
)
from outcry.features.crosschain.cli.reports import solver_fields
from outcry.features.crosschain.cli.warnings import short_id, time_text
from outcry.features.crosschain.client.chains.base import ChainSettings, find_asset
from outcry.features.crosschain.client.chains.settings import find_chain, load_chains, open_chain
from outcry.features.crosschain.client.faults import NoSolverQuote
from outcry.features.crosschain.client.quoting import COST_PERCENT_MAX, CrosschainQuote, price_text
from outcry.features.crosschain.client.trader import CrosschainTrader
from outcry.features.crosschain.types.terms import SOLVER_TURN_MS, TRADER_TURN_FACTOR
from outcry.primitives.faults import Fault
from outcry.primitives.secp256k1 import checksum_address

_RECORD = (
    "{completed} completed, {cancelled} cancelled, {missed} missed, {unconfirmed} taken "
    "unconfirmed; bond {bond}"
)


def transfer(options: TransferOptions, asked: ChainTransfer) -> None:
    """Show the best quote, and carry it out if the user agrees."""
    chain = find_chain(load_chains(options.chains, options.wallet), asked.chain)
    if options.solver is not None:
        check_who(options.solver)

    async def work(trader: Trader) -> dict[str, Any]:
        solver = await receiver_of(trader, options.solver) if options.solver else None
        swaps = trader.crosschain.using([chain], solver=solver)
        with progress("asking for quotes"):
            amount = await _amount(trader, asked, chain)
            quote = await _quote(swaps, asked._replace(amount=amount), options)
            remarks = await _check_funds(swaps, quote, options)
        for line in _quote_lines(trader, quote):
            typer.echo(line, err=options.as_json)
        result = {"quote": _quote_fields(trader, quote), "state": "quoted", "remarks": remarks}
        if options.dry_run:
            return result
        if not options.yes:
            confirm("Swap?")
        with following(trader) as show:
            swap = await swaps.swap(quote, another=asked.another, on_progress=show)
        typer.echo(result_line(swap), err=options.as_json)
        if asked.direction == "withdrawal":
            result |= await left_behind(trader, asked.symbol, asked.amount)
        return result | swap_fields(swap)

    (print_json if options.as_json else print_remarks)(as_trader(options, work))


async def _amount(trader: Trader, asked: ChainTransfer, settings: ChainSettings) -> str:
    """The typed amount, or what "all" stands for. Errors: BadParameter if that is nothing."""
    if asked.direction == "withdrawal" or not is_all(asked.amount):
        return await free_amount(trader, asked.symbol, asked.amount)
    asset = find_asset(settings, asked.symbol)
    if not asset.address:
        raise typer.BadParameter(f"{asset.symbol} also pays for the gas; give an amount")
    async with aclosing(open_chain(settings, trader.wallet)) as chain:
        if units := await chain.balance(chain.address, asset.address):
            return asset.text(units)
    raise typer.BadParameter(
        f"the wallet has no {asset.symbol} on {settings.name}; send some to {chain.address}"
    )


async def _quote(
    swaps: CrosschainTrader, asked: ChainTransfer, options: TransferOptions
) -> CrosschainQuote:
    what = asked.symbol, asked.amount, asked.chain
    bound = COST_PERCENT_MAX if options.max_cost is None else options.max_cost
    try:
        if asked.direction == "deposit":
            return await swaps.quote_deposit(
                *what, price=options.price, max_cost=bound, another=asked.another
            )
        return await swaps.quote_withdrawal(
            *what,
            to=asked.to,
            asset=asked.asset,
            price=options.price,
            max_cost=bound,
            another=asked.another,
        )
    except NoSolverQuote as fault:
        if options.solver:
            fault.add_note("only the one in --solver counts; for others: outcry crosschain quotes")
        raise


async def _check_funds(
    swaps: CrosschainTrader, quote: CrosschainQuote, options: TransferOptions
) -> list[str]:
    """Raise the fault for missing money, or in a dry run return it as a remark."""
    try:
        await swaps.check_funds(quote)
    except Fault as fault:
        if not options.dry_run:
            raise
        return [f"you cannot swap yet: {fault} ({fault.code})"]
    return []


def _quote_fields(trader: Trader, quote: CrosschainQuote) -> dict[str, Any]:
    return {
        "chain": quote.intent.chain.name,
        "address": quote.intent.address,
        "give": amount_fields(quote.gives),
        "get": amount_fields(quote.gets),
        "price": plain(quote.price),
        "cost": amount_fields(quote.cost),
        "cost_percent": f"{quote.cost_percent:.2f}",
        "gas": amount_fields(quote.gas),
        "expected_s": quote.expected_s,
        "solver": checksum_address(quote.solver),
        "record": quote.record and solver_fields(trader, quote.record),
        "continues": quote.continues and f"0x{quote.continues.hex()}",
    }


def _quote_lines(trader: Trader, quote: CrosschainQuote) -> Iterator[str]:
    is_deposit = quote.intent.direction == "deposit"
    here, there = "in the exchange", f"on {quote.intent.chain.name}, at {quote.intent.address}"
    gas = f", and up to {quote.gas} for gas" if quote.gas.amount else ""
    if quote.continues:
        yield f"this continues swap {short_id(quote.continues)}; for a second one add --another"
    yield f"you give  {quote.gives} {there if is_deposit else here}"
    yield f"you get   {quote.gets} {here if is_deposit else there}"
    yield f"cost      {quote.cost} ({quote.cost_percent:.2f}%) {price_text(quote)}{gas}"
    yield f"time      about {time_text(1_000 * quote.expected_s)}"
    yield f"solver    {checksum_address(quote.solver)}"
    if quote.record:
        yield f"record    {_RECORD.format(**solver_fields(trader, quote.record))}"
    if not is_deposit:
        turn = time_text(TRADER_TURN_FACTOR * SOLVER_TURN_MS)
        yield "risk      if this command stops early, run: outcry crosschain resume"
        yield f"          {turn} after the start, the solver can take {quote.gives} without paying"
