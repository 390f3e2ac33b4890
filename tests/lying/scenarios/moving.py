"""A network with a vault that has named an honest successor, and still admits tokens."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from fractions import Fraction
from pathlib import Path
from tempfile import TemporaryDirectory
from time import sleep
from unittest.mock import patch

import httpx
import trio

from outcry.client import Trader, moving
from outcry.client.pinning import records
from outcry.client.store import store_path
from outcry.client.transport.polling import poll
from outcry.exchange.types.actions import CloseAccount
from outcry.exchange.types.resolutions import Move
from outcry.features.tokens.types.actions import AdmitToken
from outcry.node.genesis.document import deployment_of
from outcry.testing import local_node
from tests.client.single_node import PLANS, SingleNode, running_validator
from tests.features.tokens.journey import deploy_link
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, confirmed
from tests.lying.scenarios.operators import exactly
from tests.lying.scenarios.staking import OPERATOR, STAKE
from tests.lying.world import FUNDS, User, World, world_around

REAL_WAIT_S = 0.2  # the successor and the trials of tokens go by the machine's clock
PATIENCE_S = 3_600


class MovingWorld(World):
    """A world whose final rollup block names the `successor`."""

    successor: SingleNode

    def meanwhile(self) -> None:
        sleep(REAL_WAIT_S)

    @property
    def move(self) -> Move:
        genesis = self.successor.bank.genesis
        return Move(genesis.network_id(), genesis.vault, self.successor.url, 90)

    async def name_successor(self) -> None:
        async with self.honestly(self.operator().wallet) as operator:
            await confirmed(operator, operator.authorize(STAKE["scope"]))
            await confirmed(operator, operator.batch([self.move]))
        async with self.honestly(self.maker) as maker:
            await confirmed(maker, maker.withdraw("USD", 100))  # it brings a rollup block
            assert await poll(lambda: moving.successor(maker), PATIENCE_S)

    def dollars_there(self, owner: bytes) -> dict[str, Fraction]:
        """What the successor has credited."""
        url = f"{self.successor.url}/v1/accounts/0x{owner.hex()}"
        rows = httpx.get(url, trust_env=False, verify=False).json().get("balances", ())
        return {"USD": Fraction(sum(one["free"] for one in rows), 10**6)}


@contextmanager
def with_successor() -> Iterator[World]:
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="outcry-")))
        node = stack.enter_context(local_node(folder / "network", vault=True))
        (folder / "successor").mkdir()
        deployed = {one.symbol: one for one in deployment_of(node.genesis).tokens}
        tokens = [deployed[one.symbol] for one in PLANS]
        new = stack.enter_context(running_validator(folder / "successor", node.evm, tokens=tokens))
        stack.enter_context(patch.object(records, "DEVELOPMENT_CHAINS", ()))
        world = stack.enter_context(world_around(node, folder, MovingWorld))
        world.successor, world.judge.truth.elsewhere = new, world.dollars_there
        world.endpoints.append(new.url)
        trio.run(world.name_successor)
        yield world


async def mint(_trader: Trader, user: User) -> None:
    user.world.node.mint(user.wallet.address, USD=1_000)


async def finish_move(old: Trader, user: User) -> None:
    """If a false list of withdrawals stops the move, the money has to be in the wallet."""
    world, path = user.world, store_path(user.folder / "wallet.json", "move")
    await moving.successor(old)
    named = {"evm": world.node.evm, "network": world.move.network}
    async with Trader.connect(world.successor.url, user.wallet, **named) as new:
        with suppress(moving.MoveUnpaid):
            await moving.move(old, new, path)
    await old.claim()


async def name_files(_trader: Trader, user: User) -> str:
    successor = user.world.successor
    return f"{successor.url} --genesis {successor.config.with_name('genesis.json')}"


async def pass_trial(_trader: Trader, user: User) -> str:
    world, symbol = user.world, f"L{user.number}"

    async def passed() -> int | None:
        found = await friend.tokens.proposals()
        return next((one.number for one in found if one.state == "passed"), None)

    contract = deploy_link(world.node.evm, world.friend, symbol)
    world.node.deposit(world.friend.address, XOM=10_000)
    async with world.honestly(world.friend) as friend:
        await confirmed(friend, friend.tokens.propose(symbol, contract))
        return f"{await poll(passed, PATIENCE_S)} 0x{contract.hex()}"


def admission(user: User) -> list[AdmitToken]:
    number, contract = user.made.split()
    return [AdmitToken(int(number), f"L{user.number}", bytes.fromhex(contract[2:]), 10**4, 50_000)]


MOVING = {"opens": with_successor, "weight": 0.1}
# An account can be closed again at no cost. The wallet's own dollars have to stay.
EVERYTHING = Intent({CloseAccount: 4}, {"USD": FUNDS["USD"]}, loses=1)

SCENARIOS = [
    Scenario(
        "move",
        "move --yes",
        before=mint,
        after=finish_move,
        intent=EVERYTHING,
        is_resumed=True,
        **MOVING,
    ),
    Scenario(
        "vote move",
        "vote move {made}",
        before=name_files,
        intent=exactly(lambda user: [user.world.move]),
        **MOVING,
        **OPERATOR,
    ),
    Scenario(
        "vote token",
        "vote token {made} --size 0.01 --payout-fee 0.05",
        before=pass_trial,
        intent=exactly(admission),
        **MOVING,
        **OPERATOR,
    ),
]
