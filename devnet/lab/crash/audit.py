"""Checks that all money is there, against the exchange, the vault, and all nodes.

findings = await audit(cluster, viewer)
"""

from collections.abc import Callable
from contextlib import closing

import httpx
import trio

from outcry.client import Viewer, text
from outcry.devnet.check import Finding
from outcry.devnet.cluster import Cluster
from outcry.features.perpetuals.types.responses import InsuranceView
from outcry.node.genesis.document import deployment_of
from outcry.settlement import Chain

UNDER_WAY_S_MAX = 10.0  # for deposits to be credited and withdrawals to be paid
CATCH_UP_S_MAX = 20.0  # a node that lacks the block for longer is named, and not compared
COUNT_S_MAX = 15.0  # then an older count has to do
POLL_S = 0.25


async def count_now(viewer: Viewer) -> InsuranceView:
    """A count of the money that is no older than this call: nodes keep the last one for a while.

    Errors: those of `client`.
    """
    height, until = (await viewer.status()).height, trio.current_time() + COUNT_S_MAX
    while (
        funds := await viewer.perpetuals.insurance()
    ).height < height and trio.current_time() < until:
        await trio.sleep(POLL_S)
    return funds


async def audit(cluster: Cluster, viewer: Viewer) -> list[Finding]:
    """Count the margin's token, and compare the roots. Errors: those of `client` and the chain."""
    genesis, until = viewer.genesis, trio.current_time() + UNDER_WAY_S_MAX
    with closing(Chain([cluster.state.evm], deployment_of(genesis))) as chain:
        while True:
            funds = await count_now(viewer)
            vault = await chain.token_balance(funds.token, genesis.vault)
            vault //= genesis.contracts[funds.token].scale
            if vault == funds.supply or trio.current_time() > until:
                break
            await trio.sleep(POLL_S)
    token = genesis.exchange.tokens[funds.token]

    def money(units: int) -> str:
        return f"{text(units, token)} {token.symbol}"

    counted = Finding(
        "all margins and funding under way are what wallets lack",
        funds.margins + funds.pots == funds.held,
        f"{text(funds.margins, token)} + {text(funds.pots, token)} of {money(funds.held)}",
    )
    roots = await roots_at(cluster, funds.height)
    return [counted, covered(vault, funds.supply, money), agreed(roots, funds.height)]


def covered(vault: int, supply: int, money: Callable[[int], str]) -> Finding:
    """Whether a `vault` with so many units can pay the `supply` of the exchange."""
    seen = f"{money(vault)} for {money(supply)}"
    if vault > supply:
        seen += ", the rest for deposits and withdrawals under way"
    return Finding("the vault on the chain holds all that the exchange owes", vault >= supply, seen)


def agreed(roots: dict[str, str], height: int) -> Finding:
    """Whether the nodes have one root; that of a node which did not answer is empty."""
    by_root: dict[str, list[str]] = {}
    for name, root in sorted(roots.items()):
        by_root.setdefault(root[:18], []).append(name)
    seen = [f"{' '.join(names)}: {root or 'no answer'}" for root, names in by_root.items()]
    is_one = len(set(roots.values()) - {""}) == 1
    return Finding(f"running nodes have the same root at height {height}", is_one, ", ".join(seen))


async def roots_at(cluster: Cluster, height: int) -> dict[str, str]:
    """That of each node that runs; empty if it does not answer in time."""
    cluster.refresh()
    stopped = cluster.stopped()
    roots = {node.name: "" for node in cluster.state.nodes if node.name not in stopped}

    async def ask(http: httpx.AsyncClient, name: str) -> None:
        while name not in cluster.stopped():
            try:
                answer = await http.get(f"{cluster.node(name).api}/v1/blocks/{height}")
                roots[name] = answer.raise_for_status().json()["root"]
            except httpx.HTTPError:
                await trio.sleep(POLL_S)
            else:
                return

    async with httpx.AsyncClient(trust_env=False) as http:
        with trio.move_on_after(CATCH_UP_S_MAX):
            async with trio.open_nursery() as nursery:
                for name in roots:
                    nursery.start_soon(ask, http, name)
    return roots
