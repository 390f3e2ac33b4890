"""Two traders use the network through the gateway's nginx, as in docs/trading/first-trade.md."""

import json
import shlex
import shutil
import statistics

from outcry.cli.options import WALLET_DEFAULT
from tests.rehearsal import manual
from tests.rehearsal.checks import in_parallel, require, wait_for
from tests.rehearsal.excerpts import ROOT
from tests.rehearsal.hosts import Host
from tests.rehearsal.world import MARKET, STABLECOIN, World, read_off

WITHDRAWN, PAYOUT_FEE = 100, 0.5  # as in the manual's command and network file


def deposit(world: World) -> None:
    """Two traders create wallets, and deposit."""
    commands = {world.buyer: manual.DEPOSIT_DOLLARS, world.seller: manual.DEPOSIT_TOKENS}
    symbols = {world.buyer: STABLECOIN, world.seller: "XOM"}

    def create_wallet(host: Host) -> None:
        host.values |= {"node_url": world.gateway.url, "network_id": world.network_id}
        host.remember(manual.TRADER_VARIABLES, "export OUTCRY_PASSPHRASE=instead-of-a-prompt")
        world.accounts[host] = read_off(host.run(manual.NEW_WALLET))
        world.fund(host, symbols[host], 1_000)

    in_parallel(create_wallet, commands)
    with world.report.timed("until both deposits are credited"):
        in_parallel(lambda host: host.run(commands[host]), commands)


def trade(world: World) -> None:
    """The traders trade on the command line."""
    world.seller.run(manual.SELL)
    output = world.buyer.run(manual.BUY)
    require("5 filled" in output, f"the order was not filled: {output}")


def chat(world: World) -> None:
    """One trader writes in the market's room, and the other reads it."""
    message = shlex.split(manual.SAY.text())[-1]
    world.buyer.run(manual.SAY)
    history = world.seller.run(manual.CHAT_HISTORY)
    require(message in history, f"the message is not in the room:\n{history}")
    for node in world.validators:
        wait_for(
            f"the message to reach {node.name}",
            lambda node=node: message in str(node.get(f"/v1/chat/{MARKET}")),
        )


def withdraw(world: World) -> None:
    """A trader withdraws, and the vault pays."""
    holding = world.tokens[STABLECOIN], world.accounts[world.buyer]
    before = world.chain.balance(*holding)
    world.buyer.run(manual.WITHDRAW)
    paid = world.chain.balance(*holding) - before
    require(WITHDRAWN - PAYOUT_FEE <= paid <= WITHDRAWN, f"the vault paid {paid} of {WITHDRAWN}")
    world.report.figure("received on the chain", paid, STABLECOIN)
    lag = world.chain.number("latest") - world.chain.number("finalized")
    world.report.figure("the chain's finality is behind by", lag, "blocks")


def start_bot(world: World) -> None:
    """A program trades over WebSocket through nginx, and goes on during the next steps."""
    host, access_log = world.buyer, world.gateway.host.path("/var/log/nginx/access.log")
    shutil.copy(ROOT / "tests" / "rehearsal" / "bot.py", host.home)
    world.seller.send(str(WALLET_DEFAULT), host, "other.json")
    nodes = f"{world.gateway.url},{world.founders[0].url}"  # either may be stopped later
    world.bot = host.start(
        "bot", f"env OUTCRY_NODE={nodes} python bot.py {MARKET} {WALLET_DEFAULT} other.json"
    )
    # The SDK falls back on HTTP silently, so nginx has to confirm that orders take the WebSocket.
    logs = [access_log, world.founders[0].host.path("/var/log/nginx/access.log")]

    def posted() -> int:
        return sum(log.read_text().count("POST /v1/envelopes") for log in logs)

    def trades_without_posting() -> bool:
        before = posted()
        wait_for_trades(world, 2)
        return posted() == before

    wait_for("orders that need no HTTP request", trades_without_posting)


def stop_bot(world: World) -> None:
    """The program stops trading."""
    wait_for_trades(world, 1)
    seconds = trade_times(world)
    world.bot.terminate()
    world.report.figure("trades", len(seconds))
    world.report.figure(
        "from order to trade, median", round(1_000 * statistics.median(seconds)), "ms"
    )
    world.report.figure("from order to trade, longest", max(seconds), "s")


def wait_for_trades(world: World, count: int) -> None:
    wanted = len(trade_times(world)) + count
    wait_for("the program's next trades", lambda: len(trade_times(world)) >= wanted)


def trade_times(world: World) -> list[float]:
    """Return how long each trade of the program took, and require that it still runs."""
    require(world.bot.poll() is None, f"the trading program has ended with {world.bot.returncode}")
    lines = world.buyer.log("bot").read_text().split("\n")[:-1]
    return [json.loads(line)["seconds"] for line in lines if line.startswith('{"trade"')]
