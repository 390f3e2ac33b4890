"""A node in a thread of this process, and what a test can do with it from any other thread."""

import math
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterator, Mapping
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import contextmanager
from pathlib import Path
from types import TracebackType
from typing import Self

import trio
from msgspec.structs import replace

from outcry.client import Amount, UnknownSymbol, Wallet, parse_address, units
from outcry.client.pinning.records import pin_development
from outcry.client.prices.signed import SignedPrices
from outcry.client.synchronous import Viewer
from outcry.devnet.faults import DevnetFault, NotReadyInTime
from outcry.devnet.layout import Layout
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.processes import tail
from outcry.devnet.steering import steer_file
from outcry.features.perpetuals.rules.feature import UPDATE_MS
from outcry.features.perpetuals.service.oracle.steering import FILE_NAME
from outcry.node.config import load_config
from outcry.node.exits import faults_in
from outcry.node.genesis.document import deployment_of, load_genesis
from outcry.node.keys import load_keys
from outcry.settlement import Deployer, dev_key
from outcry.testing._logs import logging_to
from outcry.testing._validator import open_validator

STALLED_S_MAX = 60  # a call is given up if no block comes for so long
PROVING_S_MAX = 300  # of one `wait_for_proofs`; longer: E904
STEPS_MAX = 100_000  # of one `advance`, which is minutes of work; more are refused
POLL_MS = 100  # the node reads the vault this often
GAS_WEI = 10**18  # what `mint` gives an account
# If py_ecc is imported before Outcry, it raises Python's limit to 100,000. No stack holds that many
# frames, so an endless recursion in a test would end pytest. The embedded chain needs this many.
RECURSION_FRAMES_MAX = 10_240


class LocalNodeMisused(DevnetFault, code="E940"):
    """A test asked the in-process node to do something that it does not support."""

    advice = "correct what the message names: see docs/programming/testing.md"


class LocalNode:
    """A single-validator network that runs in this process, as a context manager.

    Blocks are produced when there are transactions to order, and when you call `advance`. The clock
    starts at the genesis time, and also follows the system clock if `realtime` is true. No EVM
    chain is contacted unless `vault` is true. Use `local_node` to create the configuration and
    files for such a network.
    """

    def __init__(
        self,
        config: Path,
        passphrase: str,
        *,
        vault: bool = True,
        realtime: bool = False,
    ) -> None:
        found = load_config(config)
        endpoints = found.evm.endpoints if vault else []
        self._config = replace(found, evm=replace(found.evm, endpoints=endpoints, poll_ms=POLL_MS))
        self._keys = load_keys(found.path(found.node.keystore), passphrase)
        self._steering = found.path(found.node.genesis).with_name(FILE_NAME)
        self._is_realtime = realtime
        self._is_proven = Layout(self._steering.parent).proven.exists()
        self._chain_ahead_s = 0
        self._thread = threading.Thread(target=self._run, name="outcry node", daemon=True)
        self._started: Future[None] = Future()
        self._ended: Future[None] = Future()
        self.genesis = load_genesis(found.path(found.node.genesis))
        self.evm = endpoints[0] if endpoints else ""
        """The endpoint of the chain, for `Trader.connect`; empty without a vault."""
        self.log = config.with_name("node.log")
        """The file with the node's log."""

    def __enter__(self) -> Self:
        self._thread.start()
        wait([self._started, self._ended], return_when=FIRST_COMPLETED)
        if self._ended.done():
            self._ended.result()
        sys.setrecursionlimit(min(sys.getrecursionlimit(), RECURSION_FRAMES_MAX))
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if not self._ended.done():
            self._token.run_sync_soon(self._nursery.cancel_scope.cancel)
        self._thread.join(STALLED_S_MAX)
        self._ended.result(0)

    @property
    def url(self) -> str:
        """The URL of the API and the trading page."""
        return self._validator.url

    @property
    def height(self) -> int:
        """The height of the newest executed block."""
        return self._validator.height

    @property
    def time_ms(self) -> int:
        """The time of the newest executed block, in milliseconds since 1970."""
        return self._validator.time_ms

    def wallet(self, **balances: Amount) -> Wallet:
        """Create a wallet with a funded account, as in `wallet(USD=1_000, XOM="2.5")`.

        Errors: any error from `deposit`.
        """
        wallet = Wallet.create()
        pin_development(wallet, self.genesis.network_id())
        self.deposit(wallet.address, **balances)
        return wallet

    def deposit(self, address: str | bytes, /, **amounts: Amount) -> None:
        """Credit an exchange account with newly minted tokens.

        Errors: `UnknownSymbol`, `AmountOffGrid`, `InvalidKey`.
        """
        account, wanted = _account(address), self._units(amounts)
        if not self.evm:
            deposits = [(account, token, amount) for token, amount in wanted.items()]
            self._call(lambda: self._validator.report_deposits(deposits))
            return
        with self._deployer() as deployer:
            for token, amount in wanted.items():
                deployer.fund(deployment_of(self.genesis), token, [(account, amount)])
        self.wait_for_vault()

    def mint(self, address: str | bytes, /, **amounts: Amount) -> None:
        """Give an address gas and newly minted tokens on the chain, so that it can deposit them.

        Errors: `LocalNodeMisused` without a vault, and any error from `deposit`.
        """
        account, wanted = _account(address), self._units(amounts)
        with self._deployer() as deployer:
            deployer.send_gas([account], GAS_WEI)
            for token, amount in wanted.items():
                deployer.mint(deployment_of(self.genesis), token, account, amount)

    def wait_for_vault(self) -> None:
        """Wait until the exchange has processed the vault's deposits and requests, if any."""
        if self.evm:
            self._call(self._validator.wait_for_vault)

    def advance(self, seconds: float, *, step: float = 1) -> None:
        """Advance the clock, producing a block and fresh prices every `step` seconds.

        Errors: `LocalNodeMisused`.
        """
        are_numbers = isinstance(seconds, int | float) and isinstance(step, int | float)
        if not (are_numbers and 0 <= seconds < math.inf and 0.001 <= step < math.inf):
            raise LocalNodeMisused(
                f"time cannot pass by {seconds!r} seconds in steps of {step!r}; give numbers: 0 "
                "or more seconds, and a step of 0.001 or more"
            )
        if seconds > step * STEPS_MAX:
            raise LocalNodeMisused(
                f"{seconds} seconds are more than {STEPS_MAX} steps; pass a larger step, such as "
                f"step={math.ceil(seconds / 1_000)}"
            )
        if self.evm and self._is_proven:
            self._move_chain_to(self.time_ms / 1_000 + seconds)
        self._call(lambda: self._validator.advance(round(seconds * 1_000), round(step * 1_000)))
        SignedPrices.note_jump()

    def wait_for_proofs(self) -> None:
        """Wait until everything that the proven ledger has accepted so far is final.

        Errors: `LocalNodeMisused` without a proven market, `NotReadyInTime`.
        """
        if not self._is_proven:
            raise LocalNodeMisused("this node has no proven market; start it with proven=True")
        deadline_s = time.monotonic() + PROVING_S_MAX
        with Viewer.connect(self.url) as viewer:
            while viewer.proven.status().pending_slots:
                if time.monotonic() > deadline_s:
                    raise self._stalled(f"proofs are missing after {PROVING_S_MAX} s")
                time.sleep(POLL_MS / 1_000)
                if not self._is_realtime:
                    self.advance(POLL_MS / 1_000)
        self.advance(0)

    def set_price(self, asset: str, price: Amount) -> None:
        """Set an asset's oracle price in dollars, and advance the clock to the next price update.

        Errors: `SteeringRefused`.
        """
        steer_file(self._steering, {asset: str(price)})
        self.advance(UPDATE_MS / 1_000)

    def _move_chain_to(self, time_s: float) -> None:
        """The contract refuses a proven block whose time is ahead of the chain's."""
        if (ahead_s := math.ceil(time_s - time.time())) <= self._chain_ahead_s:
            return
        with DevChain(self.evm) as chain:
            self._chain_ahead_s = chain.keep_ahead(ahead_s)

    def _stalled(self, what: str) -> NotReadyInTime:
        return NotReadyInTime(f"{what}. The log {self.log} ends with:\n{tail(self.log)}")

    def _units(self, amounts: Mapping[str, Amount]) -> dict[int, int]:
        """Units by token. Errors: `UnknownSymbol`, `AmountOffGrid`."""
        tokens = self.genesis.exchange.tokens
        numbers = {token.symbol: number for number, token in enumerate(tokens)}
        if unknown := [symbol for symbol in amounts if symbol.upper() not in numbers]:
            raise UnknownSymbol("token", unknown[0], list(numbers))
        wanted = {numbers[symbol.upper()]: amount for symbol, amount in amounts.items()}
        return {token: units(amount, tokens[token]) for token, amount in wanted.items()}

    @contextmanager
    def _deployer(self) -> Iterator[Deployer]:
        if not self.evm:
            raise LocalNodeMisused("this node has no chain; start it with vault=True")
        with Deployer(self.evm, dev_key(0)) as deployer:
            yield deployer

    def _call(self, work: Callable[[], Awaitable[None]]) -> None:
        """Do something in the node's loop. Errors: `NotReadyInTime`, and what ended the node."""
        done: Future[None] = Future()

        async def run() -> None:
            await work()
            done.set_result(None)

        if not self._ended.done():
            self._token.run_sync_soon(self._nursery.start_soon, run)
        height = -1
        while not wait([done, self._ended], STALLED_S_MAX, FIRST_COMPLETED).done:
            if height == self.height:
                raise self._stalled(f"no block has come for {STALLED_S_MAX} s")
            height = self.height
        if not done.done():
            self._ended.result()
            raise LocalNodeMisused("this node has stopped; use it within its test or `with` block")

    def _run(self) -> None:
        try:
            with logging_to(self.log):
                trio.run(self._serve)
        except* Exception as errors:  # noqa: BLE001  # guard: the test's thread raises it
            first, *others = faults_in(errors)
            self._ended.set_exception(errors if others else first)
        else:
            self._ended.set_result(None)

    async def _serve(self) -> None:
        async with (
            open_validator(self._config, self._keys, self.genesis.time_ms) as self._validator,
            trio.open_nursery() as self._nursery,
        ):
            self._token = trio.lowlevel.current_trio_token()
            if self._is_realtime:
                self._nursery.start_soon(self._validator.follow_machine)
            self._started.set_result(None)
            await trio.sleep_forever()


def _account(address: str | bytes) -> bytes:
    """The 20 bytes of an address in either form. Errors: `InvalidKey`."""
    return parse_address(f"0x{address.hex()}" if isinstance(address, bytes) else str(address))
