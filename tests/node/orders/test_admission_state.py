"""Admission decides the same whether the exchange is in its process or not."""

from outcry.exchange.envelope import seal_envelope
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.types.actions import CancelAll
from outcry.node.ipc.encoding import decode, encode
from outcry.node.orders.admission_state import CopiedState, LocalState, Prechecked, StateUpdates
from tests.node.api.api_world import STAKE_MIN, STAKE_TOKEN, Trader, open_world
from tests.node.orders.test_intake import EVE, fund, registration


async def test_checks_that_travel_with_envelopes_refuse_what_the_exchange_would(tmp_path):
    async with open_world(tmp_path, validators=4) as world:
        node, actions = world.node, [CancelAll(None)]
        await fund(world, STAKE_MIN - 1)
        node.exchange.context.the(VoidBonds)._units = {STAKE_TOKEN: STAKE_MIN // 2}
        sealed = [
            seal_envelope(EVE.key, world.network, EVE.address, n, 99, actions, node.groups.of(1))
            for n in (5, 6)
        ]
        stranger = Trader(42).sign(world.network, *actions)
        wires = [*sealed, stranger, registration(world), b"nonsense"]
        checks = decode(encode(await Prechecked.of(node.exchange, node.genesis.domain(), wires)))
        for given in (checks, node.exchange):
            codes = [getattr(item, "code", "") for item in await node.intake.submit(wires, given)]
            assert codes == ["", "E237", "E108", "E105", "E101"]


async def test_a_copy_follows_new_accounts_and_their_authorizations(tmp_path):
    async with open_world(tmp_path) as world:
        exchange, copy = world.node.exchange, CopiedState(None)
        updates, local = StateUpdates(exchange), LocalState(exchange)

        def follow(batch):
            for accounts in updates.after(batch):
                copy.update(exchange.height, accounts)

        world.node.ledger.after = follow
        await world.block()
        await fund(world, 1)
        addresses = [bytes(20), *(account.address for account in exchange.accounts.by_index)]
        assert [*map(copy.account, addresses)] == [*map(local.account, addresses)]
        assert (copy.height, copy.account(EVE.address)) == (local.height, (EVE.address, 1))
