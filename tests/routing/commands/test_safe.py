"""Swaps from a Safe, on Safe's own contracts."""

import json
from pathlib import Path
from types import SimpleNamespace

import pytest
import trio
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.client.evm.chain import APPROVE
from outcry.primitives.evm.calldata import calldata
from outcry.routing import Intent, safe
from outcry.routing.approving import approve, review
from outcry.routing.chain import ChainReader, ContractCall, from_hex, to_hex
from outcry.routing.contracts.aggregator import SwapCall
from outcry.routing.execution.outbox import Outbox
from outcry.routing.faults import LimitExceeded, SwapsPaused, TradePending
from outcry.routing.safe import InvalidProposal, NotSafeOwner, SafeProposal, SafeUnusable
from outcry.routing.settings import SafeSettings, SwapLimits
from tests.conftest import EXTRAS
from tests.providers import provider
from tests.routing.endpoints import Scripted

pytestmark = pytest.mark.extras("anvil", "venues")

BUILD = EXTRAS["venues"] / "@safe-global/safe-contracts/build/artifacts"
BOB, CAROL = Wallet.from_hex("b0" * 32), Wallet.from_hex("ca" * 32)
LARGE = Intent(5_000, "USD", "ETH")
NO_DELAY = SimpleNamespace(uniform=min)
SETUP = "setup(address[],uint256,address,bytes,address,address,uint256,address)"


class Treasury:
    """A Safe that needs two of alice and the `others`. Each method is a new program of alice."""

    def __init__(self, world, *others):
        def deploy(name, *arguments):
            artifact = json.loads(next(BUILD.rglob(f"{name}.json")).read_text())
            return world.deploy(from_hex(artifact["bytecode"]), *arguments)

        self.world, self.account = world, deploy("SafeProxy", "address", deploy("Safe"))
        owners, none = [one.account for one in (world.alice, *others)], bytes(20)
        world.send(self.account, SETUP, owners, 2, none, b"", none, none, 0, none)
        world.fund(self, USD=10_000, GAS=5)
        multi_send = to_hex(deploy("MultiSendCallOnly"))
        self.changes = {"safe": SafeSettings(to_hex(self.account), "1000", "USD", multi_send)}

    def routing(self):
        return self.world.routing(retry_s=0.02, rng=NO_DELAY, **self.changes)

    async def run(self, until=None, intent=LARGE):
        """Begin or resume the swap, and leave it once it waits for this reason."""
        async with self.routing() as routing:
            with trio.fail_after(60), trio.CancelScope() as scope:

                def watch(swap):
                    if until and until in swap.reason:
                        scope.cancel()

                await routing.swap(await routing.quote(intent), swap_id="a", progress=watch)
            return routing.status("a")

    async def propose(self, intent=LARGE):
        await self.run("1 of 2 approvals", intent)
        return SafeProposal.read(self.file)

    @property
    def file(self):
        return max(self.world.folder.glob("records/*/proposals/*-safe.json"))

    def sign(self, wallet, copy=""):
        proposal = SafeProposal.read(self.file)
        signed = proposal.with_signatures(to_hex(wallet.evm.sign(proposal.digest())))
        signed.write(self.file.with_stem(self.file.stem + copy))

    def execute_without_alice(self, proposal):
        signatures = {one.account: one.evm.sign(proposal.digest()) for one in (BOB, CAROL)}
        self.world.transact(proposal.execution(signatures))

    def check_traded_once(self, swap):
        assert (swap.state, [fill.place for fill in swap.fills]) == ("filled", ["safe"])
        assert self.world.balance(self, "ETH") == swap.bought > 0


@pytest.fixture
def treasury(world):
    return Treasury(world, BOB, CAROL)


def with_calls(proposal, *calls):
    return replace(proposal, data=to_hex(safe.batched(calls)))


def test_a_large_swap_trades_after_another_owner_has_approved(treasury, run):
    proposal = trio.run(treasury.propose)
    BOB.save("bob.json", "secret", light=True)
    typed = f"swap approve {treasury.file} --wallet bob.json"
    shown = run(f"{typed} --dry-run")
    assert "at most 5000 USD" in shown
    assert "warning" not in shown
    assert SafeProposal.read(treasury.file) == proposal
    assert run(f"{typed} --yes --json")["signed"]
    treasury.check_traded_once(swap := trio.run(treasury.run))
    assert swap.gas_wei > 0
    assert "E951" in run(f"{typed} --yes", 1)


def test_an_owner_is_warned_of_another_receiver_and_a_bad_price(treasury, run):
    proposal = trio.run(treasury.propose)
    allowance, call = proposal.calls()
    swap = SwapCall.decode(call.data)._replace(receiver=CAROL.account, bought_min=1)
    with_calls(proposal, allowance, swap.at(call.to)).write(Path("changed.json"))
    shown = run("swap approve changed.json --dry-run")
    assert (shown.count("warning"), CAROL.address in shown) == (2, True)


async def test_an_owner_refuses_all_but_one_swap(treasury, world):
    proposal = await treasury.propose()
    allowance, swap = proposal.calls()
    unlimited = allowance._replace(data=calldata(APPROVE, swap.to, 2**255))
    async with world.routing(BOB) as routing:
        for fault, changed in [
            (InvalidProposal, with_calls(proposal, ContractCall(CAROL.account, value=1), swap)),
            (InvalidProposal, with_calls(proposal, unlimited, swap)),
            (InvalidProposal, with_calls(proposal, allowance, swap._replace(to=CAROL.account))),
            (InvalidProposal, replace(proposal, data=proposal.data[:-100])),
            (InvalidProposal, replace(proposal, chain_id=1)),
            (SafeUnusable, replace(proposal, multi_send=to_hex(swap.to))),
            (SafeUnusable, replace(proposal, safe=to_hex(CAROL.account))),
        ]:
            with pytest.raises(fault):
                await review(routing, changed)
    async with world.routing(Wallet.create()) as routing:
        with pytest.raises(NotSafeOwner):
            await review(routing, proposal)


async def test_only_signatures_of_owners_are_taken_from_the_file_and_its_copies(treasury):
    await treasury.propose(Intent(1, "GAS", "ETH", exact_output=True))
    treasury.sign(Wallet.create(), " (1)")
    treasury.sign(BOB, " (2)")
    treasury.file.write_text("damaged")
    treasury.check_traded_once(await treasury.run())


@pytest.mark.usefixtures("_limited")
async def test_an_execution_by_others_counts_even_if_events_lag(treasury, monkeypatch):
    async def no_logs(*_):
        return []

    treasury.execute_without_alice(await treasury.propose())
    with monkeypatch.context() as patch:
        patch.setattr(ChainReader, "logs", no_logs)
        assert (await treasury.run("no endpoint shows")).attempts == 1
    treasury.check_traded_once(await treasury.run())


async def test_an_execution_that_is_reorganised_away_does_not_count(treasury, world):
    treasury.changes["confirmations"] = 2
    proposal, snapshot = await treasury.propose(), world.rpc("evm_snapshot")
    treasury.execute_without_alice(proposal)
    await treasury.run("confirmed block")
    world.rpc("evm_revert", snapshot)
    world.mine(3)
    assert await treasury.propose() == proposal


async def test_another_use_of_the_nonce_brings_a_new_proposal(treasury):
    treasury.execute_without_alice(with_calls(await treasury.propose(), ContractCall(BOB.account)))
    await treasury.run("a-2-safe.json")
    treasury.sign(CAROL)
    treasury.check_traded_once(await treasury.run())


async def test_a_restart_between_signing_and_sending_trades_once(treasury, monkeypatch):
    async def lose(*_):
        return "it was lost"

    await treasury.propose()
    treasury.sign(BOB)
    with monkeypatch.context() as patch:
        patch.setattr(Outbox, "offer", lose)
        await treasury.run("it was lost")
    treasury.check_traded_once(await treasury.run())


async def test_approvals_outlast_a_revert_until_the_price_returns(treasury, world):
    def move_first(_, forward):
        if len(builder.sent) == 1:
            world.move_price("ETH", 5)
        forward()

    with provider(world.url, builder := Scripted(move_first)) as url:
        treasury.changes["private_endpoints"] = (url,)
        await treasury.propose(Intent(5_000, "USD", "ETH", protection="enhanced"))
        treasury.sign(BOB)
        await treasury.run("would revert now")
        world.move_price("ETH", -5)
        treasury.check_traded_once(await treasury.run())
    assert len(builder.sent) == 2


async def test_a_pause_holds_an_approved_swap_back_until_it_expires(treasury, world):
    await treasury.propose()
    treasury.sign(BOB)
    async with treasury.routing() as routing:
        routing.controls.pause()
    with pytest.raises(SwapsPaused):
        await treasury.run()
    world.advance(700)
    assert ((await treasury.run()).state, world.balance(treasury, "ETH")) == ("expired", 0)


async def test_a_stopped_swap_stays_open_while_others_can_execute_it(treasury):
    proposal = await treasury.propose()
    async with treasury.routing() as routing:
        with pytest.raises(TradePending, match="can still execute"):
            await routing.stop("a")
        treasury.execute_without_alice(proposal)
        treasury.check_traded_once(await routing.stop("a"))


async def test_a_stop_is_final_if_the_safe_needs_the_proposer(world):
    await (treasury := Treasury(world, BOB)).propose()
    treasury.sign(BOB)
    async with treasury.routing() as routing:
        assert (await routing.stop("a")).state == "stopped"


async def test_an_owner_approves_no_receiver_beyond_the_allowlist(treasury, world):
    proposal = await treasury.propose(Intent(5_000, "USD", "ETH", receiver=CAROL.account))
    async with world.routing(BOB, limits=SwapLimits(receivers=(BOB.address,))) as routing:
        with pytest.raises(LimitExceeded, match="receivers"):
            await approve(routing, await review(routing, proposal))
