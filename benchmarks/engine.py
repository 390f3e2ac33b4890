"""Outcry's matching engine and four from PyPI: `python -m benchmarks.engine`.

Two paths of Outcry are measured with the same messages:

engine    the order is placed or cancelled with balances, reservations, fees, self-trade prevention
          and events. It is the code that consensus runs for an action; signatures were checked, and
          payloads decoded, before. An envelope has one nonce and carries up to 64 actions: here one
          is consumed for every 32 messages.
exchange  whole blocks through `Exchange.apply`, an envelope for each message: also looks up account
          and key, checks nonce, expiry and scope, and after each block asserts conservation, hashes
          every touched account into the state tree and all events into the history.

The peers match orders and nothing else: no accounts, no money, no fees. All engines get the same
messages in blocks of the same size, take turns, and must make the same trades. Freeing the results
of a block is not timed. The garbage collector runs for all engines; before each run, existing
objects are frozen, so it does not visit them.

The time for one order is measured for each message separately, with its own nonce.

On a 2 GHz Xeon, the accounts' leaves and their tree take over 40% of the time of whole blocks.
"""

import gc
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from statistics import median
from time import perf_counter, process_time
from typing import Any

from benchmarks.rows import Row, report
from benchmarks.support.peers import PEERS
from benchmarks.support.workload import (
    ACCOUNTS,
    FLOWS,
    FUNDS_UNITS,
    MARKET,
    Message,
    Workload,
    funded_accounts,
    generate,
)
from outcry.exchange import Admitted, BlockInput, Exchange, Observation
from outcry.exchange.envelope import Envelope, Scope
from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account, TradingKey
from outcry.exchange.money.inbox import deposited
from outcry.exchange.types.actions import Action, Cancel, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.events import Event, Filled
from outcry.exchange.types.genesis import ExchangeGenesis, Token
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.hashing import digest

MESSAGES = 60_000
TIMED_ALONE = 20_000  # messages
REPETITIONS = 5
BLOCK_MESSAGES = 500
ENVELOPE_MESSAGES = 32
SEED = 7
NOTES = (
    "engine: matching, balances, fees, self-trade prevention, events; one nonce for 32 messages.",
    "exchange: whole blocks, with checks of accounts and keys, conservation and the state root.",
    "references: matching only. All engines took turns, and made the same trades.",
    "p99: 99 of 100 single messages take at most this long, each with its own nonce.",
)
_NETWORK = bytes(32)
_DEPOSITS_PER_BLOCK = 64


_Envelope = tuple[TradingKey, int, list[tuple[Account, Action]]]  # key, nonce, who does what


class OurEngine:
    """Nonces, the engine, and its events; one trading key for each account."""

    def __init__(self) -> None:
        self._accounts = accounts = funded_accounts()
        self._engine = Engine([MARKET], accounts[-1])
        self._keys = [TradingKey() for _ in accounts]
        self._nonces = [0] * len(accounts)
        self._events: tuple[Event, ...] = ()

    def prepare(self, block: Sequence[Message]) -> list[_Envelope]:
        """The block as a node holds it once admitted.

        A trader's envelope has actions of one account. The flow knows none, so an envelope's key is
        that of whoever comes first in it.
        """
        found = []
        for start in range(0, len(block), ENVELOPE_MESSAGES):
            part = block[start : start + ENVELOPE_MESSAGES]
            sender = part[0][1]
            acting = [(self._accounts[message[1]], action_of(message)) for message in part]
            found.append((self._keys[sender], self._nonces[sender], acting))
            self._nonces[sender] += 1
        return found

    def apply(self, block: Sequence[_Envelope]) -> None:
        engine = self._engine
        place, cancel, touch = engine.place, engine.cancel, engine.touched.add
        for key, nonce, acting in block:
            key.nonces.use(nonce)
            for account, action in acting:
                touch(account)
                if type(action) is Place:
                    place(account, action, _NETWORK)
                else:
                    cancel(account, action)
        self._events = engine.drain()

    def collect(self) -> tuple[int, int]:
        events, self._events = self._events, ()
        return _fills(events)


class OurExchange:
    """Whole blocks of envelopes, each with one action, up to the state root."""

    def __init__(self) -> None:
        tokens = [Token("BASE", 6), Token("QUOTE", 6)]
        genesis = ExchangeGenesis(
            1, tokens, [MARKET], b"\xfe" * 20, [1], 1_000, vault_version=GUARDED_VERSION
        )
        self.exchange = Exchange(genesis, _NETWORK)
        self._nonces = [0] * ACCOUNTS
        self._events: tuple[Event, ...] = ()
        self._deposit_all()
        known = self.exchange.accounts.known
        self.traders = [known(number.to_bytes(20, "big")) for number in range(ACCOUNTS)]
        for account in self.traders:
            key = account.keys[_public(account.address)] = TradingKey()
            key.scope, key.expires_ms = int(Scope.TRADE), 2**60

    def prepare(self, block: Sequence[Message]) -> BlockInput:
        """The block with envelopes as admission leaves them; nobody looks at signatures again."""
        last_valid = self.exchange.height + 1_000
        transactions = []
        for message in block:
            account, nonce = message[1], self._nonces[message[1]]
            self._nonces[account] += 1
            address = account.to_bytes(20, "big")
            envelope = Envelope(
                _NETWORK, address, _public(address), nonce, last_valid, b"", bytes(64)
            )
            name = digest("outcry/benchmark/1", _NETWORK, address, nonce.to_bytes(8, "big"))
            transactions.append(Admitted(name, envelope, (action_of(message),)))
        return self._next(tuple(transactions))

    def apply(self, block: BlockInput) -> None:
        self._events = self.exchange.apply(block).events

    def collect(self) -> tuple[int, int]:
        events, self._events = self._events, ()
        return _fills(events)

    def _next(
        self,
        transactions: tuple[Admitted, ...] = (),
        observations: tuple[tuple[int, Observation], ...] = (),
    ) -> BlockInput:
        height = self.exchange.height + 1
        return BlockInput(height, height * 25, transactions, observations)

    def _deposit_all(self) -> None:
        deposits = deposited(
            (number.to_bytes(20, "big"), token, FUNDS_UNITS)
            for number in range(ACCOUNTS)
            for token in range(2)
        )
        for start in range(0, len(deposits), _DEPOSITS_PER_BLOCK):
            part = deposits[start : start + _DEPOSITS_PER_BLOCK]
            seen = Observation(1, bytes(32), len(deposits), deposits[-1].accumulator, part)
            self.exchange.apply(self._next(observations=((0, seen),)))


OURS: dict[str, Callable[[], OurEngine | OurExchange]] = {
    "engine": OurEngine,
    "exchange": OurExchange,
}


def measure(messages: int = MESSAGES, repetitions: int = REPETITIONS) -> list[Row]:
    """For each flow, both paths of Outcry and a single order, with the fastest peer."""
    rows = []
    for flow in FLOWS:
        workload = generate(flow, messages=messages, seed=SEED)
        makers = {**OURS, **PEERS}
        rates: dict[str, list[float]] = {name: [] for name in makers}
        for _ in range(repetitions):
            for name, make in makers.items():
                rates[name].append(messages / _run(name, make(), workload))
        peer = max(PEERS, key=lambda name: median(rates[name]))
        rows += [
            _row(f"{path}, {flow}", "messages/s", rates[path], peer, rates[peer]) for path in OURS
        ]
        alone: list[list[float]] = [[], []]
        for _ in range(repetitions):
            for times, make in zip(alone, (OurEngine, PEERS[peer]), strict=True):
                times.append(_slow(make(), workload))
        rows.append(_row(f"engine, {flow}: p99", "µs", alone[0], peer, alone[1]))
    return rows


def _row(name: str, unit: str, ours: list[float], peer: str, theirs: list[float]) -> Row:
    value, peer_value = median(ours), median(theirs)
    return Row(name, value, peer, peer_value, value / peer_value, unit, ours)


def _run(name: str, driver: Any, workload: Workload) -> float:
    """Seconds of processor time that a fresh engine needs for the workload after its opening.

    Its trades are checked.
    """
    seconds, fills, volume = 0.0, 0, 0
    prepare = getattr(driver, "prepare", list)
    with _quiet_collector():
        for start in range(0, len(workload.messages), BLOCK_MESSAGES):
            block = prepare(workload.messages[start : start + BLOCK_MESSAGES])
            started = process_time()
            driver.apply(block)
            if start >= workload.opening:
                seconds += process_time() - started
            new_fills, new_volume = driver.collect()
            fills, volume = fills + new_fills, volume + new_volume
    if (fills, volume) != (workload.fills, workload.volume):
        raise AssertionError(
            f"{name} made {fills} trades of {volume} lots on the {workload.name} workload, "
            f"not {workload.fills} of {workload.volume}: it cannot be compared"
        )
    return seconds


def _slow(driver: Any, workload: Workload) -> float:
    """Microseconds that one message of a hundred exceeds, each carried out by itself."""
    prepare, times = getattr(driver, "prepare", list), []
    with _quiet_collector():
        driver.apply(prepare(workload.messages[: workload.opening]))
        for message in workload.messages[workload.opening :][:TIMED_ALONE]:
            block = prepare([message])
            started = perf_counter()
            driver.apply(block)
            times.append(perf_counter() - started)
            driver.collect()
    return 1e6 * sorted(times)[len(times) * 99 // 100]


@contextmanager
def _quiet_collector() -> Iterator[None]:
    """The garbage collector runs, and looks only at what was made since."""
    gc.collect()
    gc.freeze()
    try:
        yield
    finally:
        gc.unfreeze()


def action_of(message: Message) -> Action:
    number, _, side, price, size = message
    if not side:
        return Cancel(0, number)
    return Place(0, Side(side), price, size, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")


def _fills(events: Sequence[Event]) -> tuple[int, int]:
    sizes = [event.size for event in events if isinstance(event, Filled)]
    return len(sizes), sum(sizes)


def _public(address: bytes) -> bytes:
    """A key's name; whose signature it would check is of no interest here."""
    return address.ljust(32, b"\x01")


if __name__ == "__main__":
    report(measure(), title="Matching engines", notes=NOTES)
