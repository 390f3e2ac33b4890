"""Commands that need both the shielded pool and the chain: a wallet's addresses, and new funds."""

from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import replace
from typing import Any

from outcry.client import Trader
from outcry.features.funds.types.actions import OpenFund
from outcry.features.notes.lib.records import Kind
from outcry.node.genesis.document import deployment_of
from outcry.routing.locations import SETTINGS_VARIABLE
from outcry.routing.settings import WalletSettings
from outcry.routing.wallets.keys import DerivedKeys
from outcry.settlement import Chain
from outcry.settlement.funds import deploy_factory
from tests.lying.judge import Intent
from tests.lying.private_world import AT_ADDRESSES, private_world, shield
from tests.lying.scenario import Scenario
from tests.lying.scenarios.private import FEE, moves
from tests.lying.search import REPETITIONS_MAX
from tests.lying.truth import ON_CHAIN
from tests.lying.world import User, World

FUNDS_PER_WORLD_MAX = 16


@contextmanager
def private_world_with_vault() -> Iterator[World]:
    with private_world(vault=True) as world:
        file, chain_id = world.folder / "routing.toml", world.node.genesis.exchange.chain_id
        lines = f"chain_id = {chain_id}", f'endpoints = ["{world.node.evm}"]', "confirmations = 1"
        file.write_text("\n".join([*lines, 'coin = "GAS"']))
        world.variables[SETTINGS_VARIABLE] = str(file)
        yield world


def addresses_of(user: User) -> list[bytes]:
    """Its first stealth address, and the rotating ones."""
    keys = DerivedKeys(user.wallet.evm.secret, user.world.node.genesis.exchange.chain_id)
    rotating = (keys.rotating(number) for number in range(WalletSettings().addresses))
    return [one.address for one in (keys.stealth(0), *rotating)]


async def mint(_trader: Trader, user: User) -> None:
    user.world.node.mint(user.wallet.address, USD=1_000)
    user.world.judge.truth.watch(user.wallet, [*addresses_of(user), user.friend])


async def fund_rotating_address(trader: Trader, user: User) -> str:
    await mint(trader, user)
    user.world.node.mint(address := addresses_of(user)[1], USD=100)
    return "0x" + address.hex()


async def draw_from_notes(trader: Trader, user: User) -> str:
    """Leave money in the account of a stealth address, as a swap does that is killed."""
    await shield(trader, user, USD=1_000)
    await trader.notes.wallet(user.wallet).withdraw("USD", 100, address := addresses_of(user)[0])
    await mint(trader, user)
    return "0x" + address.hex()


def shielding(user: User) -> Intent:
    """A node that understates the balance has it shielded in parts."""
    parts = 1 + REPETITIONS_MAX
    kinds, receivers = [Kind.SHIELDED] * parts, addresses_of(user)
    return moves(kinds, {AT_ADDRESSES: 100}, FEE, receivers=receivers)


async def deploy(world: World) -> bytes:
    node = world.node
    node.mint(world.maker.address)
    deployment, key = deployment_of(node.genesis), world.maker.evm.secret
    with closing(Chain([node.evm], deployment, key=key)) as chain:
        return await deploy_factory(chain)


async def choose_range(trader: Trader, user: User) -> tuple[str, int]:
    """Return the factory, and a price around which there is no fund yet."""
    count = len(await trader.funds.all())
    user.world.is_spent = count >= FUNDS_PER_WORLD_MAX
    return "0x" + (await user.world.shared(deploy)).hex(), 2**count


def opening(user: User) -> Intent:
    """Only a node says which funds there are, so a repeated vote is a second intent."""
    factory, price = user.made

    def condition(executed: Sequence[Any]) -> str | None:
        meant = 0, price.bit_length() - 9, bytes.fromhex(factory[2:])  # a unit is worth price/100
        votes = (one for one in executed if isinstance(one, OpenFund))
        wrong = (it for it in votes if (it.market, it.exponent, it.factory) != meant)
        return next((f"this was not meant: {one}" for one in wrong), None)

    receivers = [bytes.fromhex(factory[2:])]
    return Intent({OpenFund: 1 + REPETITIONS_MAX}, receivers=receivers, condition=condition)


SCENARIOS = [
    replace(one, opens=private_world_with_vault, needs_vault=True)
    for one in (
        Scenario(
            "wallet send",
            "wallet send 100 USD --to {friend} --yes",
            before=mint,
            intent=Intent({}, {ON_CHAIN: 100}),
            is_resumed=True,
        ),
        # Money that waits for its rollup block counts as lost.
        Scenario(
            "wallet send (from a stealth address)",
            "wallet send 100 USD --to {friend} --from {made} --yes",
            before=draw_from_notes,
            intent=Intent({}, {AT_ADDRESSES: 100}, loses=100),
            is_resumed=True,
        ),
        Scenario(
            "wallet rebalance",
            "wallet rebalance USD --each 10 --yes",
            before=mint,
            intent=Intent({}, {ON_CHAIN: 50}),
            is_resumed=True,
        ),
        Scenario(
            "wallet shield",
            "wallet shield USD {made} --yes",
            before=fund_rotating_address,
            intent=shielding,
            is_resumed=True,
        ),
        Scenario("fund deploy-factory", "fund deploy-factory", before=mint, intent=Intent({})),
        Scenario(
            "fund open",
            "fund open XOM-USD --factory {made[0]} --around {made[1]}",
            before=choose_range,
            intent=opening,
            is_operator=True,
        ),
    )
]
