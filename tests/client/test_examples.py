"""The examples run as they are printed, and import nothing of ours but `outcry`."""

import ast
import os
import runpy
import signal
import subprocess
import sys
from collections.abc import Callable
from itertools import count
from pathlib import Path

import pytest
import trio

import outcry
from outcry import client
from outcry.chat import Share
from outcry.client import Trader, Wallet
from outcry.node.api.hub import Hub
from tests.client.single_node import ROOT, SingleNode
from tests.released.examples import TODAY, each_edition

EXAMPLES = sorted((ROOT / "docs" / "examples").glob("*.py"))
OURS = {path.parent.name for path in ROOT.glob("*/__init__.py")}
STEP_TIMEOUT_S = 60
LINES_MAX = 20
# Released examples let trio raise KeyboardInterrupt inside libraries, which fails now and then.
WITH_SAFE_CTRL_C = """
import functools, runpy, sys, trio
trio.run = functools.partial(trio.run, restrict_keyboard_interrupt_to_checkpoints=True)
runpy.run_path(sys.argv.pop(1), run_name="__main__")
"""


@pytest.mark.parametrize("path", EXAMPLES, ids=lambda path: path.stem)
def test_an_example_imports_nothing_of_ours_but_outcry(path: Path) -> None:
    imported = set()
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Import):
            imported |= {alias.name.split(".")[0] for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            imported.add(str(node.module).split(".")[0])
    assert imported & OURS == {"outcry"}


def test_the_package_for_traders_shows_all_of_the_sdk() -> None:
    shown = {name for name in vars(client) if name[0].isupper()}
    assert shown <= set(dir(outcry))
    assert outcry.Trader is client.Trader


def run(example: Path, *words: str, **environment: str) -> str:
    done = subprocess.run(
        [sys.executable, str(example), *words],
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": str(ROOT), **environment},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def begin(example: Path, *words: str, **environment: str) -> subprocess.Popen[str]:
    """An example that goes on until it is stopped."""
    launcher = [] if example.parent == TODAY else ["-c", WITH_SAFE_CTRL_C]
    return subprocess.Popen(
        [sys.executable, "-u", *launcher, str(example), *words],
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": str(ROOT), **environment},
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    )


def end(example: subprocess.Popen[str]) -> None:
    """Ctrl-C ends it like everything else, without a traceback."""
    example.send_signal(signal.SIGINT)
    example.communicate(timeout=STEP_TIMEOUT_S)
    assert example.returncode == 0


@each_edition("first_trade.py")
@pytest.mark.process
def test_the_first_trade_is_made(network: SingleNode, examples: Path) -> None:
    wallet = Wallet.from_hex(Wallet.create().evm.secret.hex())
    network.bank.fund(wallet, 10**9)
    secret = wallet.evm.secret.hex()
    order = ("BTC-USD", "0.01", "30000")
    told = run(examples / "first_trade.py", network.url, network.bank.url, secret, *order)
    trio.run(clear, network, wallet)
    assert "open, 0 lots filled" in told
    assert "USD: 700 free" in told


async def clear(network: SingleNode, wallet: Wallet) -> None:
    """Leave no order behind for other tests to meet."""
    async with Trader.connect(network.url, wallet) as trader:
        await trader.wait_executed((await trader.cancel_all()).id)
        assert await trader.orders() == []


async def prepare(network: SingleNode, wallet: Wallet) -> None:
    """Money, an authorised key, and something to listen to."""
    async with Trader.connect(network.url, wallet, evm=network.bank.url) as trader:
        for token, amount in (("USD", "100000"), ("BTC", "10")):
            await trader.wait_credited(await trader.deposit(token, amount))
        await trader.wait_executed((await trader.authorize()).id)
        await trader.say("BTC-USD", "quoting now")


def first_line(process: subprocess.Popen[str], wanted: str) -> str:
    """The first of the next lines that holds `wanted`; books without quotes come before."""
    assert process.stdout is not None
    for _ in range(LINES_MAX):
        line = process.stdout.readline()
        if wanted in line:
            return line
    raise AssertionError(f"no line with {wanted!r}")


@each_edition("watch.py", "market_maker.py")
@pytest.mark.process
def test_the_market_is_made_and_watched(
    network: SingleNode, tmp_path: Path, examples: Path
) -> None:
    wallet, path = Wallet.create(), tmp_path / "maker.json"
    wallet.save(path, "secret", light=True)
    network.bank.fund(wallet, 10**10)
    trio.run(prepare, network, wallet)
    watching = begin(examples / "watch.py", network.url, "BTC-USD")
    assert "quoting now" in first_line(watching, "quoting now")
    words = [network.url, str(path), "BTC-USD", "70000", "0.05"]
    assert run(examples / "market_maker.py", *words, OUTCRY_PASSPHRASE="secret") == ""
    seen = first_line(watching, "69990")
    end(watching)
    assert seen.startswith("BTC-USD: 69990 / 70010")


@pytest.mark.process
def test_the_market_maker_names_an_unknown_market_in_one_line(
    network: SingleNode, tmp_path: Path
) -> None:
    wallet, path = Wallet.create(), tmp_path / "maker.json"
    wallet.save(path, "secret", light=True)
    network.bank.fund(wallet, 10**10)
    trio.run(prepare, network, wallet)
    words = [network.url, str(path), "BTC-USD,NO-USD", "70000,1", "0.05"]
    with pytest.raises(AssertionError, match=r"^ *no market 'NO-USD' here"):
        run(TODAY / "market_maker.py", *words, OUTCRY_PASSPHRASE="secret")


@pytest.mark.parametrize(
    ("numbers", "sentence"),
    [
        (["cheap"], "'cheap' is not a price"),
        (["nan"], "'nan' is not a price"),
        (["0"], "'0' is not a price"),
        (["1", "soon"], "'soon' is not a number of minutes"),
        (["1", "1", "1"], "Quote both sides"),
        (["1"], "set OUTCRY_PASSPHRASE"),
    ],
)
def test_the_market_maker_explains_a_wrong_start(
    monkeypatch: pytest.MonkeyPatch, numbers: list[str], sentence: str
) -> None:
    monkeypatch.delenv("OUTCRY_PASSPHRASE", raising=False)
    monkeypatch.setattr(sys, "argv", ["", "no node", "no wallet", "BTC-USD", *numbers])
    with pytest.raises(SystemExit, match=sentence):
        runpy.run_path(str(TODAY / "market_maker.py"), run_name="__main__")


@each_edition("signals.py")
@pytest.mark.process
def test_a_bot_shows_its_orders_as_signals(
    network: SingleNode, tmp_path: Path, examples: Path
) -> None:
    wallets = {name: Wallet.create() for name in ("bot", "seller", "buyer")}
    for name, wallet in wallets.items():
        wallet.save(tmp_path / name, "secret", light=True)
        network.bank.fund(wallet, 10**10)
        trio.run(prepare, network, wallet)
    words = [network.url, str(tmp_path / "bot"), "BTC-USD", "0.01"]
    bot = begin(examples / "signals.py", *words, OUTCRY_PASSPHRASE="secret")
    try:
        trio.run(give_a_signal, network, wallets)
    finally:
        end(bot)


async def give_a_signal(network: SingleNode, wallets: dict[str, Wallet]) -> None:
    """Trade at ever higher prices until the bot has seen that, bought, and said so."""
    with trio.fail_after(STEP_TIMEOUT_S):
        async with (
            Trader.connect(network.url, wallets["seller"]) as seller,
            Trader.connect(network.url, wallets["buyer"]) as buyer,
            Trader.connect(network.url, wallets["bot"]) as bot,
            buyer.listen("BTC-USD") as messages,
            trio.open_nursery() as nursery,
        ):
            nursery.start_soon(raise_prices, seller, buyer)
            own = (item async for item in messages if item.account == "0x" + bot.address.hex())
            signal = await anext(item async for item in own if isinstance(item.body, Share))
            nursery.cancel_scope.cancel()
            (order,) = await bot.placed_by(signal.body.transaction)
            assert (order.side, order.size) == ("buy", order.filled)
            with trio.CancelScope(shield=True):
                await seller.wait_executed((await seller.cancel_all()).id)


async def raise_prices(seller: Trader, buyer: Trader) -> None:
    """Sell a part, and leave the rest to the bot."""
    for thousands in count(80):
        price = thousands * 1_000
        await seller.wait_executed((await seller.sell("BTC-USD", "0.02", price)).id)
        await buyer.wait_executed((await buyer.buy("BTC-USD", "0.01", price)).id)


@pytest.fixture
def subscribed(monkeypatch: pytest.MonkeyPatch) -> set[str]:
    """The channels that have got a subscriber, on a node that is slow to subscribe to accounts."""
    channels, subscribe = set(), Hub.subscribe

    async def slowly(hub, topic, *others):
        await trio.sleep(2 if topic.channel == "account" else 0)
        subscription = await subscribe(hub, topic, *others)
        channels.add(topic.channel)
        return subscription

    monkeypatch.setattr(Hub, "subscribe", slowly)
    return channels


@each_edition("answer.py", "notify.py")
@pytest.mark.process
def test_bots_answer_in_a_room_and_tell_an_owner_of_his_trades(
    network: SingleNode, tmp_path: Path, examples: Path, subscribed: set[str]
) -> None:
    def is_ready() -> bool:
        """Released bots greet before they subscribe, and miss a trade in between."""
        assert "account" in subscribed or examples != TODAY
        return "account" in subscribed

    wallets = {name: Wallet.create() for name in ("bot", "owner", "other")}
    for name, wallet in wallets.items():
        wallet.save(tmp_path / name, "secret", light=True)
        network.bank.fund(wallet, 10**10)
        trio.run(prepare, network, wallet)
    subscribed.clear()
    words = [network.url, str(tmp_path / "bot")]
    bots = [
        begin(examples / "answer.py", *words, "BTC-USD", OUTCRY_PASSPHRASE="secret"),
        begin(examples / "notify.py", *words, wallets["owner"].address, OUTCRY_PASSPHRASE="secret"),
    ]
    try:
        trio.run(be_served, network, wallets, tmp_path, is_ready)
    finally:
        for bot in bots:
            end(bot)


async def be_served(
    network: SingleNode, wallets: dict[str, Wallet], folder: Path, is_ready: Callable[[], bool]
) -> None:
    """Trade, hear of it, and ask for the price."""
    bot = wallets["bot"].address
    with trio.fail_after(STEP_TIMEOUT_S):
        async with (
            Trader.connect(network.url, wallets["owner"], evm=network.bank.url) as owner,
            Trader.connect(network.url, wallets["other"]) as other,
            owner.private(folder / "owner.private") as private,
        ):
            while not private.invitations:
                await trio.sleep(0.05)
            async with private.listen(bot) as messages:
                await private.join(bot)
                assert (
                    await anext(messages)
                ).text == "you will get a message for each of your trades"
                while not is_ready():
                    await trio.sleep(0.05)
                await owner.wait_executed((await owner.sell("BTC-USD", "0.01", "50000")).id)
                await other.wait_executed((await other.buy("BTC-USD", "0.01", "50000")).id)
                assert (await anext(messages)).text == "sell 0.01 BTC-USD at 50000"
                await owner.deposit("USD", "2")
                assert (await anext(messages)).text == "deposited 2 USD"
            async with owner.listen("BTC-USD") as messages:
                await owner.say("BTC-USD", "price?")
                async for message in messages:
                    if message.text == "BTC-USD: 50000":
                        break
            await owner.cancel_all()
