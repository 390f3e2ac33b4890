"""Withdraws your money from an Outcry exchange that has no nodes any more. Needs only Python.

    python exit.py                            show the steps saved in kit.json, beside this file
    python exit.py URL                        compute them again from the chain
    python exit.py URL VAULT ADDRESS          the same for any vault and any owner's address
    python exit.py URL --replay               read all logs, and use nobody else's table

URL is a JSON-RPC endpoint of the vault's chain, or several, separated by commas. They must have
the logs since the newest table of balances: the file balances.table beside this one, which can be
anybody's, or one on the chain. Without a table they need all logs.

Some endpoints return logs for only 10 blocks at a time, so a long
history may take hours. You can stop the program at any time: it continues when you start it again.
This program knows no keys and sends nothing. It prints the transactions to send to the vault
contract. Any account can send them, with any wallet that has a field for data: the vault pays only
the owner.

How it works: the vault's logs contain what each rollup block published: its withdrawals, and the
balances that changed. All changes together give all balances. Their Merkle root must be the root in
the vault, and a path to that root proves a balance to the vault.

Private notes and proven balances need Outcry's prover: see the texts `NOTES` and `PROVEN` below.
"""

import json
import re
import sys
import time
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any

from outcry.cli.exits.exit_books import TOKENS_MAX, Books, read_books
from outcry.cli.exits.exit_chain import Refused, Vault, call, listed, numbers, say

KIT = Path(__file__).with_name("kit.json")

STOP = "stop(uint256)"
ANNOUNCING = "announce the missed deadline, and wait for the end of the grace period"
LOSS = (
    "dropped rollup blocks have paid {overpaid}, so payments in that token are smaller than shown: "
    "{debt} will be deducted from yours, and all holders share what cannot be deducted. You have "
    "been paid {paid} so far. Run this program again later, to collect your part of deductions"
)
NEVER = 2**256 - 1  # the end of a grace period that has not begun
OMISSIONS = (
    "a table could omit unclaimed withdrawals up to rollup block {number}; "
    "if you miss one, add --replay"
)
NOTES = """
This exchange also has private notes, and maybe loans, which this program cannot see. To take yours
out you need your wallet, the network's file of proving keys, and Outcry:

   outcry exit --evm URL --vault {vault} --keys FILE

If the chain has dropped its old logs, add --kit with the folder of a kit from after the end."""
PROVEN = """
Money in proven states is not in the vault. To take it out you need your wallet, and Outcry:

   outcry exit --evm URL --kit FOLDER_OF_THIS_KIT"""

Steps = list[tuple[str, str]]  # description, data to send


# The steps


def amount(vault: Vault, token: int, units: int) -> str:
    """Exchange units as an amount, such as 12.5 USD."""
    addresses = numbers(listed(vault.view("tokens()"), 0, 32))
    if token < len(addresses):
        scale = numbers(listed(vault.view("scales()"), 0, 32))[token]
        return contract_amount(vault, addresses[token], units * scale)
    try:
        address, scale = numbers(vault.view("token(uint256)", token))
        return ascii(contract_amount(vault, address, units * scale))[1:-1]
    except (Refused, LookupError, ValueError, ArithmeticError):  # it must not keep others in
        return f"{units} units of token {token}"


def contract_amount(vault: Vault, address: int, smallest_units: int) -> str:
    """An amount with the decimals and the symbol that a token's contract gives."""
    decimals, symbol = 18, "ETH"
    if address:  # zero is the chain's own coin
        [decimals] = numbers(vault.view("decimals()", contract=f"0x{address:040x}"))
        raw_symbol = vault.view("symbol()", contract=f"0x{address:040x}")
        symbol = listed(raw_symbol, 0, 1).decode(errors="replace")
    return f"{Decimal(smallest_units).scaleb(-decimals).normalize():f} {symbol}"


def steps_from_chain(vault: Vault, books: Books) -> Steps:
    """The steps in their order, computed from the chain."""
    steps = [
        (f"{amount(vault, token, units)}, {source}", data)
        for source, token, units, data in books.payments()
    ]
    if steps and not any(vault.view("stopped()")):
        return stopping(vault, books) + steps
    return steps


def stopping(vault: Vault, books: Books) -> Steps:
    """The steps that end the exchange. An announcement prefers the owner's overdue request."""
    requests = [index for index, entry in books.entries.items() if entry[0] != 0]
    entry, steps = min(requests, default=0), []
    if vault.guard and any(vault.view("grace_s()") + vault.view("blocks_min()")):
        own = [index for index in requests if numbers(books.entries[index][1]) == [books.owner]]
        if own:
            times = vault.view("request_time(uint256)", own[0]) + vault.view("deadline_s()")
            is_overdue = sum(numbers(times)) < int(vault.block("latest")["timestamp"], 16)
            entry = own[0] if is_overdue else entry
        if numbers(vault.view("stoppable_from(uint256)", entry)) == [NEVER]:
            steps.append((ANNOUNCING, call("announce(uint256)", entry)))
    return [*steps, ("stop the exchange permanently, for all users", call(STOP, entry))]


def recoveries(vault: Vault, owner: int) -> Iterator[tuple[str, str]]:
    """Explain each token's loss, and yield the steps that collect what was recovered of it."""
    if not (vault.guard and any(vault.view("disputed()"))):
        return
    shares = len(listed(vault.view("tokens()"), 0, 32)) // 32  # the id before the later tokens
    for token in (one for one in range(TOKENS_MAX) if one != shares):
        try:
            vault.view("token(uint256)", token)
        except Refused:
            return
        if lost := numbers(vault.view("overpaid(uint256)", token))[0]:
            holder = vault.view("holders(address,uint256)", owner, token, contract=vault.guard)
            due = vault.view("due(address,uint256,uint256)", owner, token, 0, contract=vault.guard)
            figures = lost, *numbers(holder + due)
            overpaid, debt, _, paid, part = (amount(vault, token, units) for units in figures)
            say(LOSS.format(overpaid=overpaid, debt=debt, paid=paid))
            if any(due):
                yield f"{part}, recovered losses", call("collect(address,uint256)", owner, token)


def explained(vault: Vault, reason: str, data: str) -> str:
    """The reason for which the vault refuses a call, with the time at which to try again."""
    if reason.startswith("not due"):
        [silence] = numbers(vault.view("silence_s()"))
        at = numbers(vault.view("last_rollup()"))[6] + silence
        return f"not due; possible from {instant(at)} on if no rollup block comes"
    if reason.startswith("in grace period"):
        [at] = numbers(vault.view("stoppable_from(uint256)", int(data[-64:], 16)))
        return "not announced yet" if at == NEVER else f"in grace period until {instant(at)}"
    if reason.startswith("not final yet") and vault.guard:
        ends = vault.view("payable_from(uint256)", vault.counters()[1])
        ends += vault.view("charges_until()", contract=vault.guard)
        return f"not final yet; try again after {instant(max(numbers(ends)))}"
    return reason


def instant(at: int) -> str:
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(at))


def show(steps: Steps, vault: Vault | None, address: str, owner: str) -> None:
    """Print each step and, with an endpoint, whether the vault would accept it now."""
    if not steps:
        print("nothing is owed to you")
        return
    for number, (what, data) in enumerate(steps, 1):
        print(f"{number}. {what}")
        if vault:
            try:
                vault.ask("eth_call", {"from": owner, "to": address, "data": data}, "latest")
                print("   now   the vault accepts it")
            except Refused as refusal:
                reason = str(refusal).replace("execution reverted: ", "")
                print(f"   now   the vault refuses it: {explained(vault, reason, data)}")
            except LookupError as silence:
                say(str(silence))
                vault = None
        print(f"   to    {address}\n   data  {data}\n")
    print(
        "Send these transactions in this order, each with its data and without coins, from any\n"
        "account that can pay for gas. Most wallets have a field for data. With Foundry's cast:\n\n"
        f"   cast send {address} DATA --interactive --rpc-url URL"
    )


def saved() -> dict[str, Any]:
    """The saved kit beside this file; empty if it is missing or damaged."""
    try:
        kit: dict[str, Any] = json.loads(KIT.read_bytes())
        is_whole = all(key in kit for key in ("vault", "owner", "rollup")) and all(
            step["what"] and step["data"] for step in kit["steps"]
        )
    except OSError:
        return {}
    except (ValueError, LookupError, TypeError):
        is_whole = False
    if not is_whole:
        say(f"{KIT} is damaged; to read everything from the chain, give URL VAULT ADDRESS")
        return {}
    return kit


def check_arguments(urls: str, address: str, owner: str) -> None:
    """End the program if an argument is malformed."""
    if urls and not all(url.startswith("http") for url in urls.split(",")):
        raise SystemExit("URL must be the address of an endpoint, such as http://127.0.0.1:8545")
    if address and not all(re.fullmatch("(0x)?[0-9a-fA-F]{40}", one) for one in (address, owner)):
        raise SystemExit("give both VAULT and ADDRESS, each as 0x and 40 hexadecimal digits")


def main(urls: str = "", address: str = "", owner: str = "", *, replay: bool = False) -> None:
    """Print the steps; the top of this file explains the arguments."""
    if urls in ("-h", "--help"):
        print(__doc__)
        return
    check_arguments(urls, address, owner)
    kit = {} if owner else saved()
    address, owner = kit.get("vault", address), kit.get("owner", owner)
    if not owner or not (urls or kit):
        raise SystemExit(__doc__)
    steps = [(step["what"], step["data"]) for step in kit.get("steps", [])]
    vault, has_pool, unchecked = None, kit.get("pool", False), kit.get("unchecked", 0)
    if urls:
        vault = Vault(urls, address, kit.get("chain", 0))
        try:
            now = [*vault.counters(), vault.view("last_rollup()")[96:128].hex()]
            if kit.get("told") == now and not replay:
                say("the vault has not changed since this kit was saved")
            else:
                books = read_books(vault, int(owner, 16), KIT.parent, replay=replay)
                steps, has_pool = steps_from_chain(vault, books), books.has_notes
                unchecked = books.unchecked
            steps += recoveries(vault, int(owner, 16))
        except KeyboardInterrupt:
            raise SystemExit("stopped; start the program again to continue") from None
        except (Refused, LookupError, ValueError) as error:
            if not kit:
                raise SystemExit(f"{error}; try another URL, or try again later") from None
            say(f"the endpoint does not have the whole history ({error})")
            vault = None
    if not vault:
        say(
            f"saved after rollup block {kit['rollup']}; valid as long as the vault has no later one"
        )
    if unchecked:
        say(OMISSIONS.format(number=unchecked))
    show(steps, vault, address, owner)
    if has_pool:
        print(NOTES.format(vault=address))
    if KIT.with_name("proven.states").is_dir():
        print(PROVEN)


if __name__ == "__main__":
    main(*[one for one in sys.argv[1:] if one != "--replay"][:3], replay="--replay" in sys.argv)
