"""What an envelope costs a node before it is known whether anybody stands behind it."""

from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from outcry.exchange.envelope import envelope_id, seal_envelope
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.types.actions import CancelAll
from outcry.exchange.types.network import group_of
from outcry.exchange.types.receipt import Receipt
from outcry.features.staking.types import actions as staking_actions
from outcry.features.staking.types.actions import Join
from outcry.node.faults import ReceiptMissing
from outcry.node.keys import create_keys
from outcry.node.orders.admission import intake as module
from outcry.node.orders.admission import rules
from outcry.node.orders.admission.registering import (
    REGISTRATIONS_PER_SECOND,
    REGISTRATIONS_PUSHED_PER_SECOND,
)
from outcry.node.orders.admission.rules import SEAL_LEFT_MS_MIN
from outcry.p2p import GossipMessage
from outcry.primitives import codec
from outcry.primitives.signer import SignerAway
from outcry.primitives.validator_set import ValidatorSet, marked_seed
from tests.node.agreement.test_members import Journal
from tests.node.api.api_world import STAKE_MIN, STAKE_TOKEN, Trader, open_world

EVE = Trader(41)


@pytest.fixture
async def world(tmp_path):
    async with open_world(tmp_path, validators=4) as made:
        yield made


@pytest.fixture
def proofs(monkeypatch):
    """Every look at the proofs of a registration, which takes as long as forty signatures."""
    seen = []
    check = staking_actions.check_keys

    def counted(*arguments):
        seen.append(arguments)
        check(*arguments)

    monkeypatch.setattr(staking_actions, "check_keys", counted)
    return seen


def registration(world, name="eve", by=EVE, holder=None):
    """With `holder` the proofs are for that account, and wrong."""
    keys = create_keys().prove(world.network, holder or by.address, name, "")
    return by.sign(world.network, Join(keys, STAKE_MIN))


def gossip(wires):
    return GossipMessage("a peer", codec.encode(wires))


async def fund(world, units, traders=(EVE,)):
    for trader in traders:
        world.deposit(trader, STAKE_TOKEN, units)
    await world.block()
    for trader in traders:
        await world.submit(world.authorization(trader))
    await world.block()


async def test_registrations_of_nobody_are_refused_before_their_proofs_are_looked_at(world, proofs):
    wires = [registration(world, f"eve-{number}") for number in range(8)]
    await world.node.intake.on_gossip(gossip(wires))
    answers = await world.node.submit(wires)
    assert {answer.code for answer in answers} == {"E108"}
    assert proofs == []


async def test_what_a_validator_pushes_is_not_judged_by_a_state_that_may_be_behind(world):
    """It has executed the authorization that this node is about to execute."""
    wire = registration(world)
    await world.node.intake.take({wire: 1})
    assert envelope_id(wire, world.network) in world.node.mempool


@pytest.mark.long
async def test_a_validator_cannot_hold_up_others_with_registrations(world, proofs, mock_clock):
    pushed = {registration(world, f"eve-{number}"): 3 for number in range(60)}
    pushed |= {registration(world, "adam"): 1}
    await world.node.intake.take(pushed)
    assert len(proofs) < 4 * REGISTRATIONS_PUSHED_PER_SECOND
    assert envelope_id(list(pushed)[-1], world.network) in world.node.mempool
    mock_clock.jump(1)
    later = registration(world, "eve-later")
    await world.node.intake.take({later: 3})
    assert envelope_id(later, world.network) in world.node.mempool


async def test_registrations_of_an_account_that_could_not_stake_are_refused_likewise(world, proofs):
    await fund(world, STAKE_MIN - 1)
    (answer,) = await world.node.submit([registration(world)])
    assert answer.code == "E105"
    assert proofs == []


async def test_accounts_that_register_without_end_do_not_keep_a_newcomer_waiting(world, mock_clock):
    crowd = [Trader(number) for number in range(50, 56)]
    await fund(world, STAKE_MIN, (EVE, *crowd))
    for number in range(5):
        wires = [registration(world, f"v-{number}", by, bytes(20)) for by in crowd]
        answers = await world.node.submit(wires)
    assert {answer.code for answer in answers} == {"E429"}
    (answer,) = await world.node.submit([registration(world)])
    assert isinstance(answer, Receipt)
    mock_clock.jump(1)
    (answer,) = await world.node.submit([registration(world, "v-later", crowd[0])])
    assert isinstance(answer, Receipt)


async def test_an_account_may_register_so_often_in_a_second(world, proofs, mock_clock):
    await fund(world, 2 * STAKE_MIN)
    wires = [registration(world, f"eve-{number}") for number in range(50)]
    answers = await world.node.submit(wires)
    assert isinstance(answers[0], Receipt)
    assert answers[-1].code == "E429"
    assert len(proofs) < 4 * REGISTRATIONS_PER_SECOND
    mock_clock.jump(1)
    (answer,) = await world.node.submit([registration(world, "eve-later")])
    assert isinstance(answer, Receipt)
    looked = len(proofs)
    assert all(isinstance(item, Receipt) for item in await world.node.submit(wires[:1] * 20))
    assert len(proofs) == looked, "what is at hand was looked at once"


async def test_a_registration_with_wrong_proofs_is_refused_from_everybody(world):
    await fund(world, 2 * STAKE_MIN)
    wire = registration(world, holder=bytes(20))
    await world.node.intake.take({wire: 1})
    assert envelope_id(wire, world.network) not in world.node.mempool
    (answer,) = await world.node.submit([wire])
    assert answer.code == "E221"


async def test_what_can_never_be_executed_any_more_gets_no_second_place(world):
    """After 20,000 blocks nobody remembers that an envelope had one."""
    await fund(world, STAKE_MIN)
    over = EVE.sign(world.network, CancelAll(None), last_valid=0)
    overtaken, good = world.authorization(EVE, sequence=1), world.authorization(EVE, sequence=2)
    await world.node.intake.take(dict.fromkeys([over, overtaken, good], 1))
    kept = [envelope_id(item, world.network) in world.node.mempool for item in (over, overtaken)]
    assert kept == [False, False]
    assert envelope_id(good, world.network) in world.node.mempool


async def test_an_order_that_was_not_sealed_to_this_node_is_reported_so_whoever_brings_it(world):
    """Its keys are new since: nobody may count on its share."""
    await fund(world, STAKE_MIN)
    intake, unsealing = world.node.intake, world.node.unsealing
    intake.driver = journal = Journal()
    journal.flushed.set()
    group = unsealing.groups.of(1)
    seals = [
        seal_envelope(EVE.key, world.network, EVE.address, 5 + number, 99, [CancelAll(None)], group)
        for number in range(3)
    ]
    unsealing._boxes._keys = {b"new key".ljust(32): bytes(32)}
    (answer,) = await world.node.submit(seals[:1])
    assert isinstance(answer, Receipt)
    await intake.on_gossip(gossip(seals[1:2]))
    await intake.take({seals[2]: 1})
    assert journal.shut == {envelope_id(wire, world.network) for wire in seals}


async def test_an_order_whose_seal_is_nearly_too_old_is_refused_not_lost(world):
    """The validators of the next epoch could not open it any more."""
    await fund(world, STAKE_MIN)
    intake, groups = world.node.intake, world.node.unsealing.groups
    intake.driver = journal = Journal()
    journal.flushed.set()
    first = world.node.genesis.first_set()
    old, new = group_of(first), group_of(ValidatorSet(2, first.members))
    groups.install(ValidatorSet(2, first.members))

    async def answer(nonce, group, left_ms):
        world.node.epoch_ends_ms = journal.now_ms() + left_ms
        actions = [CancelAll(None)]
        wire = seal_envelope(EVE.key, world.network, EVE.address, nonce, 99, actions, group)
        (found,) = await world.node.submit([wire])
        return getattr(found, "code", "taken")

    assert await answer(5, old, SEAL_LEFT_MS_MIN) == "taken"
    assert await answer(6, old, SEAL_LEFT_MS_MIN - 1) == "E020"
    assert await answer(7, new, 0) == "taken"


async def test_an_order_that_is_judged_while_an_epoch_begins_is_judged_by_the_new_one(world):
    await fund(world, STAKE_MIN)
    intake, unsealing = world.node.intake, world.node.unsealing
    intake.driver = journal = Journal()
    following = ValidatorSet(2, world.node.genesis.first_set().members)
    group, helps = group_of(following), unsealing.helps

    def slowly(admitted, epoch):
        found = helps(admitted, epoch)
        unsealing.groups.install(following)
        return found

    unsealing.helps = slowly
    wire = seal_envelope(EVE.key, world.network, EVE.address, 5, 99, [CancelAll(None)], group)
    await intake.take({wire: 1})
    assert envelope_id(wire, world.network) in world.node.mempool
    assert not journal.shut


async def test_an_account_has_as_many_sealed_orders_under_way_as_it_has_bonds(world):
    """Each may turn out void, and all have to open it then."""
    await fund(world, STAKE_MIN)
    group = world.node.unsealing.groups.of(1)
    world.node.exchange.context.the(VoidBonds)._units = {STAKE_TOKEN: STAKE_MIN // 3}

    def order(nonce):
        actions = [CancelAll(None)]
        return seal_envelope(EVE.key, world.network, EVE.address, nonce, 99, actions, group)

    answers = await world.node.submit([order(nonce) for nonce in range(5, 9)])
    assert [getattr(answer, "code", "taken") for answer in answers] == [*["taken"] * 3, "E237"]
    (answer,) = await world.node.submit([order(9)])
    assert answer.code == "E237"


async def test_one_validator_cannot_fill_the_room_for_everybody(world, monkeypatch):
    monkeypatch.setattr(rules, "PUSHED_ITEMS_MAX", 2)
    wires = [EVE.sign(world.network, CancelAll(None)) for _ in range(5)]
    for wire in wires[:4]:
        await world.node.intake.take({wire: 3})
    await world.node.intake.take({wires[4]: 1})
    held = [envelope_id(wire, world.network) in world.node.mempool for wire in wires]
    assert held == [True, True, False, False, True]


@pytest.mark.parametrize("limit", ["ENVELOPES_ITEMS_MAX", "ENVELOPES_BYTES_MAX"])
async def test_tiny_voters_cannot_fill_the_room_together(world, monkeypatch, limit):
    node, (large, *others) = world.node, world.node.members.set.members
    members = [replace(large, power=997), *(replace(one, power=1) for one in others)]
    node.members.install(ValidatorSet(1, members, marked_seed()))
    *flood, first, second = (EVE.sign(world.network, CancelAll(None)) for _ in range(22))
    room = len(flood) if "ITEMS" in limit else sum(map(len, flood))
    monkeypatch.setattr(f"outcry.node.orders.mempool.mempool.{limit}", room)
    for number, wire in enumerate(flood):
        await node.intake.take({wire: 1 + number % 3})
    for wire in (first, second):
        await node.intake.take({wire: large.place})
    assert node.mempool.pushed_by(large.place) == 2


async def test_a_node_takes_no_more_from_clients_than_others_take_from_it(world, monkeypatch):
    """What they dropped would get no place, although it has a receipt."""
    await fund(world, 1)
    monkeypatch.setattr(module, "TAKEN_ITEMS_MAX", 2)
    wires = [EVE.sign(world.network, CancelAll(None)) for _ in range(3)]
    answers = [(await world.node.submit([wire]))[0] for wire in wires]
    assert [getattr(answer, "code", "taken") for answer in answers] == ["taken", "taken", "E494"]


async def test_a_packet_that_holds_an_envelope_twice_is_taken_once(world):
    await fund(world, STAKE_MIN)
    wire = EVE.sign(world.network, CancelAll(None))
    await world.node.intake.on_gossip(gossip([wire, wire]))
    await world.node.intake.on_fetched([wire, wire])
    assert envelope_id(wire, world.network) in world.node.mempool


async def test_an_order_whose_receipt_was_not_signed_may_be_executed(world, monkeypatch):
    """The code is not E494, by which clients know that nothing was done."""
    await fund(world, 1)
    wire = EVE.sign(world.network, CancelAll(None))

    def away(*_):
        raise SignerAway("here", "away")

    monkeypatch.setattr(world.node.intake, "_key", SimpleNamespace(public=b"", sign_as=away))
    (answer,) = await world.node.submit([wire])
    assert isinstance(answer, ReceiptMissing)
    assert envelope_id(wire, world.network) in world.node.mempool
