"""People pay each other privately, with real proofs and through the SDK, while a validator cheats.

    report = await run_scenario(cluster, Scenario(payments=200, wrong=20), progress)

Each shields money, then pays the next one again and again; the honest nodes carry. Afterwards the
wallets, the cheat's account and all nodes are asked.
"""

import time
from collections import Counter
from collections.abc import Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field
from statistics import median
from typing import Final

import msgspec
import trio

from outcry.answers.account_events import ForfeitedView
from outcry.client import Trader, Viewer, text
from outcry.devnet.check import Finding
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.creation import DOLLAR_TOKEN, TOKENS
from outcry.devnet.faults import NotRunning, UnknownNode
from outcry.devnet.lab.crash.audit import agreed, roots_at
from outcry.devnet.lab.payments.cheat import Cheat, cheating
from outcry.devnet.layout import NodeState
from outcry.devnet.traders import open_traders, running_nodes
from outcry.features.notes.client.faults import NoPool
from outcry.features.notes.client.shielded_wallet import ShieldedWallet
from outcry.features.notes.lib.records import Kind
from outcry.features.notes.types.errors import ProofWrong
from outcry.primitives.notes.entries import Spending, decode_entry
from outcry.primitives.secp256k1 import checksum_address

PEOPLE_ITEMS_MAX: Final = 20  # who pay at the same time
PROGRESS_REPORTS: Final = 10  # that the progress is reported
_DOLLAR: Final = TOKENS[DOLLAR_TOKEN]
_DOLLAR_UNITS: Final[int] = 10**_DOLLAR.decimals  # shielded for each payment, with its fee
_CENT_UNITS: Final = _DOLLAR_UNITS // 100
_CENTS_MAX: Final = 50  # of one payment


@dataclass(frozen=True)
class Scenario:
    """The parameters of a run of private payments.

    Between the `payments` the validator `cheat`, or else the last one that runs, submits `wrong`
    invalid proofs.
    """

    payments: int
    wrong: int
    cheat: str = ""


class ScenarioReport(msgspec.Struct, frozen=True):
    """The results of a run of private payments.

    The payments took `seconds` together, and each `median_s` or at most `longest_s`, from its proof
    until validators had signed it. `carried` counts them by the node that relayed them.
    """

    payments: int
    seconds: float
    median_s: float
    longest_s: float
    carried: dict[str, int]
    cheat: str
    checks: list[Finding]


@dataclass
class _Person:
    """The notes `should_hold` this many units; `awaited` are the units received, by entry."""

    shielded: ShieldedWallet
    should_hold: int = 0
    awaited: dict[int, int] = field(default_factory=dict)


async def run_scenario(cluster: Cluster, scenario: Scenario, progress: Progress) -> ScenarioReport:
    """Each person asks another honest node first, and the others if that one fails.

    Errors: `NoPool`, `UnknownNode`, `NotRunning`, `NotReadyInTime`, and those of `client`.
    """
    cheater = _cheater(cluster, scenario.cheat)
    running = running_nodes(cluster)
    relayers = [api for api in running if api != cheater.api] or running
    size = max(2, min(PEOPLE_ITEMS_MAX, scenario.payments))
    names = [f"private payer {number}" for number in range(size)]
    async with AsyncExitStack() as stack:
        viewer = await stack.enter_async_context(Viewer.connect(relayers))
        has_begun = (await viewer.status()).height  # a new network opens its pool in block 1
        if not (await viewer.notes.pool()).is_open and has_begun:
            raise NoPool
        funded = open_traders(cluster, dict.fromkeys(names, (DOLLAR_TOKEN,)), progress)
        traders = await stack.enter_async_context(funded)
        progress(f"{len(traders)} people shield {_DOLLAR.symbol}")
        await _shield(traders, -(-scenario.payments // len(traders)))
        people = []
        for number, trader in enumerate(traders):
            first = number % len(relayers)
            nodes = Viewer.connect([*relayers[first:], *relayers[:first]])
            people.append(
                _Person((await stack.enter_async_context(nodes)).notes.wallet(trader.wallet))
            )
        cheat = await stack.enter_async_context(cheating(cluster, cheater.name, DOLLAR_TOKEN))
        paying = _PaymentRun(scenario, people, cheat, progress)
        seconds = await paying.run()
        checks = [*await paying.check(), await _check_nodes(cluster, viewer, len(running))]
        carried = _carried(cluster, await viewer.notes.log(), people)
    return ScenarioReport(
        payments=len(paying.took_s),
        seconds=round(seconds, 1),
        median_s=round(median(paying.took_s), 1),
        longest_s=round(max(paying.took_s), 1),
        carried=carried,
        cheat=cheater.name,
        checks=checks,
    )


def _cheater(cluster: Cluster, name: str) -> NodeState:
    """Select the validator that will cheat, by default the last running one.

    Errors: `UnknownNode`, `NotRunning`.
    """
    validators = [node for node in cluster.state.nodes if node.role == "validator"]
    stopped = cluster.stopped()
    running = [node for node in validators if node.name not in stopped]
    node = cluster.node(name) if name else (running or validators)[-1]
    if node not in validators:
        raise UnknownNode(f"{name} is not a validator; choose one such as {validators[-1].name}")
    if node not in running:
        raise NotRunning(
            f"{node.name} is not running; start it with: outcry devnet start {node.name}"
        )
    return node


async def _shield(traders: Sequence[Trader], payments_each: int) -> None:
    async def shield(trader: Trader) -> None:
        await trader.confirm(await trader.shield(_DOLLAR.symbol, payments_each))

    async with trio.open_nursery() as nursery:
        for trader in traders:
            nursery.start_soon(shield, trader)


class _PaymentRun:
    """The payments of one scenario; `took_s` has the seconds of each that is done."""

    def __init__(
        self, scenario: Scenario, people: list[_Person], cheat: Cheat, progress: Progress
    ) -> None:
        self._scenario = scenario
        self._people = people
        self._cheat = cheat
        self._progress = progress
        self.took_s: list[float] = []

    async def run(self) -> float:
        """Make them all; the seconds that this took."""
        async with trio.open_nursery() as nursery:
            for person in self._people:
                nursery.start_soon(self._look, person)
        began = time.monotonic()
        async with trio.open_nursery() as nursery:
            for place in range(len(self._people)):
                nursery.start_soon(self._pay_all, place, nursery)
        return time.monotonic() - began

    async def _look(self, person: _Person) -> None:
        """People of an earlier scenario have notes left."""
        person.should_hold = await _held(person.shielded)

    async def _pay_all(self, place: int, nursery: trio.Nursery) -> None:
        people = self._people
        payer, payee = people[place], people[(place + 1) % len(people)]
        for number in range(place, self._scenario.payments, len(people)):
            units, began = (1 + number % _CENTS_MAX) * _CENT_UNITS, time.monotonic()
            sent = await payer.shielded.pay(
                _DOLLAR.symbol, text(units, _DOLLAR), payee.shielded.address
            )
            self.took_s.append(time.monotonic() - began)
            payer.should_hold -= units + sent.fees
            payee.should_hold += units
            payee.awaited[sent.movement.entry] = units
            for _ in range(self._due(self._scenario.wrong)):
                nursery.start_soon(self._cheat.bring)
            if self._due(PROGRESS_REPORTS):
                self._progress(f"{len(self.took_s)} of {self._scenario.payments} payments are done")

    def _due(self, total: int) -> int:
        """How many of `total`, spread evenly over all payments, go with the newest one."""
        done, payments = len(self.took_s), self._scenario.payments
        return total * done // payments - total * (done - 1) // payments

    async def check(self) -> list[Finding]:
        """Ask the wallets, and the cheat's account."""
        found = right = 0
        for person in self._people:
            history = await person.shielded.history()
            received = {(one.entry, one.units) for one in history if one.kind is Kind.RECEIVED}
            found += len(person.awaited.items() & received)
            right += await _held(person.shielded) == person.should_hold
        payments, people = self._scenario.payments, len(self._people)
        return [
            Finding("payees find their payments", found == payments, f"{found} of {payments}"),
            Finding("wallets hold what they should", right == people, f"{right} of {people}"),
            *punished(self._scenario.wrong, self._cheat.outcomes, await self._cheat.losses()),
        ]


def punished(wrong: int, outcomes: Counter[str], losses: Sequence[ForfeitedView]) -> list[Finding]:
    """Whether so many `wrong` proofs had these `outcomes` and `losses` as they should."""
    summary = ", ".join(f"{count} times {outcome}" for outcome, count in sorted(outcomes.items()))
    lost: Counter[int] = Counter()
    for loss in losses:
        lost[loss.token] += loss.units
    money = [
        f"{text(units, TOKENS[token])} {TOKENS[token].symbol}" for token, units in lost.items()
    ]
    bonds = sum(loss.units == TOKENS[loss.token].void_bond_units for loss in losses)
    return [
        Finding(
            "every wrong proof is refused", outcomes[ProofWrong.code] == wrong, summary or "none"
        ),
        Finding(
            "each costs the cheat a bond", bonds == wrong, ", ".join([f"{bonds} bonds", *money])
        ),
    ]


async def _held(shielded: ShieldedWallet) -> int:
    return sum(one.units for one in await shielded.balances() if one.token == DOLLAR_TOKEN)


async def _check_nodes(cluster: Cluster, viewer: Viewer, running: int) -> Finding:
    """Whether as many nodes run as before, and have one state."""
    height = (await viewer.status()).height
    roots = await roots_at(cluster, height)
    found = agreed(roots, height)
    are_all_there = sum(map(bool, roots.values())) >= running
    return msgspec.structs.replace(found, holds=found.holds and are_all_there)


def _carried(cluster: Cluster, log: Sequence[bytes], people: Sequence[_Person]) -> dict[str, int]:
    """How many of these people's payments each node has brought."""
    names = {node.evm_address: node.name for node in cluster.state.nodes}
    entries = (decode_entry(log[number]) for person in people for number in person.awaited)
    relayers = (checksum_address(one.carrier) for one in entries if isinstance(one, Spending))
    return dict(sorted(Counter(names[relayer] for relayer in relayers).items()))
