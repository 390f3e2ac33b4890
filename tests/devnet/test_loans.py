"""Loans on real validators: a crash, a dishonest validator, and a set that changes."""

import json
from dataclasses import replace as with_

import httpx
import pytest
import trio
from msgspec.structs import replace

from outcry.client import Viewer
from outcry.devnet import membership
from outcry.devnet.lab.crash.audit import agreed, roots_at
from outcry.devnet.plan import Plan
from outcry.devnet.traders import open_traders, running_nodes
from outcry.features.loans.client.viewer import quote_in
from outcry.features.loans.types.actions import Expose, Liquidate
from outcry.features.loans.types.errors import PricesMoved
from outcry.features.notes.lib.changes import Basis
from outcry.features.notes.lib.drafts import RelayBinding, draft
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.lib.planning import plan
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.types.errors import NoteSpent, ProofWrong
from outcry.primitives.bn254.field import to_word
from outcry.primitives.notes import cover
from outcry.privacy.statements import TRANSACTION
from tests.devnet.conftest import new_cluster
from tests.devnet.scenarios import ETH, USD, move, says, together, until
from tests.devnet.test_joining import quiet
from tests.exchange.loans import attacks
from tests.privacy.proving import prove
from tests.sizes import sized

USD_TOKEN, ETH_TOKEN = 1, 2
LOANS = sized(5, 20)

pytestmark = pytest.mark.cluster


async def lend(trader):
    await trader.confirm(await trader.shield("USD", 20_001))
    await trader.notes.wallet(trader.wallet).lend(20_000)


async def borrow(trader, dollars):
    """On one ETH, in a new position."""
    purse = trader.notes.wallet(trader.wallet)
    await trader.confirm(await trader.shield("ETH", 2))
    number = (await purse.open_position()).number
    await purse.pledge("ETH", 1, position=number)
    await purse.borrow(dollars, position=number)


async def wallet_of(trader):
    wallet = Wallet(SpendingKey.of(trader.wallet.evm.secret).viewing)
    wallet.read(await trader.notes.log())
    return wallet


async def refusal(trader, action):
    done = await trader.wait_executed((await trader.batch([action])).id)
    return dict(done.rejections).get(0)


async def watched(cluster, name):
    async with httpx.AsyncClient(trust_env=False) as http:
        lines = (await http.get(f"{cluster.node(name).api}/metrics")).text.splitlines()
    return sum(float(one.split()[1]) for one in lines if one.startswith("outcry_watch_positions"))


async def test_a_crash_is_liquidated_in_rounds_although_their_first_finder_is_killed(
    outcry_clusters, tmp_path
):
    cluster, file = outcry_clusters(validators=5, traders=0), tmp_path / "crash.json"
    said = await says(cluster, "crash", "--loans", LOANS, "--fall", 60, "--json", file)
    assert said.endswith("All money is there.\n")
    loans = json.loads(file.read_text())["loans"]
    assert sum(one["positions"] for one in loans["rounds"]) == LOANS
    assert loans["killed"] not in {one["finder"] for one in loans["rounds"]} | {None}
    cluster.refresh()
    assert cluster.stopped() == []


async def dishonest_loans(borrower, carrier):
    """What a borrower might try with a healthy position, its last; each with its fault."""
    key, wallet = SpendingKey.of(borrower.wallet.evm.secret), await wallet_of(borrower)
    loans, fee = await borrower.loans(), (await borrower.notes.pool()).tokens[USD_TOKEN].fee
    basis, position = Basis.of(quote_in(loans), is_good=True), wallet.positions()[-1].now

    def proved(intent, **lie):
        deed = replace(intent.deed, **lie)
        step = plan(wallet.notes(), replace(intent, deed=deed, units=-deed.lent), fee).step
        made = draft(
            wallet, key, step, RelayBinding(borrower.network, carrier, loans.height + 9_000)
        )
        return made.spend(prove(TRANSACTION, made.claim, made.secrets))

    small, large = (basis.borrow(position, USD_TOKEN, dollars * USD) for dollars in (10, 5_000))
    without_limit, honest = proved(large, limit=0), proved(small)
    return [
        (without_limit, PricesMoved.code),
        (replace(without_limit, deed=large.deed), ProofWrong.code),
        (proved(small, lent=cover.debt_units(10 * USD, basis.later) + 1), PricesMoved.code),
        (honest, None),
        (honest, NoteSpent.code),
    ]


@pytest.mark.long
async def test_real_validators_refuse_attacks_and_anybody_takes_what_is_exposed(
    tmp_path_factory,
):
    with new_cluster(tmp_path_factory) as cluster:
        cluster.prepare(Plan(validators=4, traders=0))
        for node in cluster.state.nodes:  # so that weak positions are there to be attacked
            with (cluster.layout.node(node.name) / "config.toml").open("a") as file:
                file.write("[pool]\nliquidate = false\n")
        cluster.start_nodes()
        cluster.wait_all()
        names = {"lender": [USD_TOKEN], "borrower": [ETH_TOKEN]}
        async with (
            open_traders(cluster, names, quiet) as (lender, borrower),
            membership.operator(cluster, "v3", cluster.node("v3").api) as cheat,
        ):
            await together(lend(lender), move(cluster, lender, ETH, "3000"))
            for dollars in 2_000, 2_000, 500:
                await borrow(borrower, dollars)
            await cheat.confirm(await cheat.authorize(Liquidate.scope))
            await move(cluster, lender, ETH, "2400")
            wallet = await wallet_of(borrower)
            *weak, healthy = (
                with_(one.now, path=wallet.path(one.now)) for one in wallet.positions()
            )
            for attack in sized(attacks.ALL[::3], attacks.ALL):
                told = quote_in(await cheat.loans()), cheat.network, cheat.address, prove
                action, fault = await trio.to_thread.run_sync(
                    attack, attacks.Scene(weak, healthy, *told)
                )
                assert await refusal(cheat, action) == fault.code, attack.__name__
            for action, code in await dishonest_loans(borrower, cheat.address):
                assert await refusal(cheat, action) == code
            assert (await cheat.loans.rounds(), await lender.loans.liquidate_exposed()) == ([], 0)

            assert await refusal(cheat, Expose([to_word(weak[0].secret)])) is None
            assert await until(lender.loans.liquidate_exposed) == 1
            (held,) = await lender.loans.rounds()
            assert (held.is_single, held.finder) == (True, "0x" + lender.address.hex())
            height = (await lender.status()).height
        assert agreed(await roots_at(cluster, height), height).holds


@pytest.mark.long
async def test_a_validator_that_joins_reads_older_positions_and_one_that_left_no_new_ones(
    outcry_clusters,
):
    cluster = outcry_clusters(validators=4, traders=0, epoch_ms=10_000)
    names = {"lender": [USD_TOKEN], "borrower": [ETH_TOKEN]}
    async with open_traders(cluster, names, quiet) as (lender, borrower):
        await together(lend(lender), move(cluster, lender, ETH, "3000"))
        await borrow(borrower, 2_000)
        first = (await lender.loans()).watch_key
        newcomer = await trio.to_thread.run_sync(membership.add_node, cluster)
        await membership.become_validator(cluster, newcomer, quiet)
        await membership.wait_membership(cluster, newcomer.name, member=True)
        await membership.stop_validating(cluster, "v0")
        await membership.wait_membership(cluster, "v0", member=False)
        await until(lender.loans, lambda loans: loans.watch_key not in (None, first))
        await borrow(borrower, 2_000)
        await until(lambda: watched(cluster, newcomer.name), lambda count: count == 2)
        assert await watched(cluster, "v0") == 1
        await move(cluster, lender, ETH, "2400")
    async with Viewer.connect(running_nodes(cluster)) as viewer:
        assert [one.positions for one in await until(viewer.loans.rounds)] == [2]
