"""A gateway follows docs/operations/node.md, and two newcomers follow validating.md."""

import shlex
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from tests.rehearsal import manual
from tests.rehearsal.checks import WAIT_S_MAX, in_parallel, require, wait_for
from tests.rehearsal.excerpts import ROOT
from tests.rehearsal.internet import require_unreachable
from tests.rehearsal.nodes import Validator, service_command
from tests.rehearsal.world import World, read_off

NEWCOMER_TOKENS = 20_000
RESERVE_TOKENS = 1_000_000


def start_gateway(world: World) -> None:
    """A gateway starts as a service, behind nginx with TLS."""
    gateway, host = world.gateway, world.gateway.host
    host.values["node_url"] = world.founders[0].url
    host.run(f"cd {shlex.quote(str(ROOT))}; {manual.INSTALL_UNIT.text()}")
    host.run(manual.CREATE_SERVICE_USER)
    host.remember(manual.ENTER_SERVICE_FOLDER, manual.DEFINE_SERVICE_COMMAND)
    init = host.text(manual.INIT_SERVICE)
    host.run(init.replace(manual.VALIDATOR_WORDS.text(), manual.GATEWAY_WORDS.text()))
    world.publish_api(gateway, "node.example.org")
    gateway.launcher, gateway.command = service_command(host)
    gateway.start()
    host.run(manual.STATUS)


def start_newcomers(world: World) -> None:
    """Two newcomers deposit their stakes, and start nodes behind separate NATs."""
    # Each knows a single node: one a founder, the other the gateway.
    for newcomer, known in zip(world.newcomers, (world.founders[0], world.gateway), strict=True):
        for host in (newcomer.host, newcomer.wallet_host):
            host.values |= {"node_url": known.url, "network_id": world.network_id}
            host.remember(manual.NEWCOMER_VARIABLES)

    def deposit(newcomer: Validator) -> None:
        host, wallet_host = newcomer.host, newcomer.wallet_host
        key = wallet_host.values["private_key"]
        imported = wallet_host.run(f"echo {key} | {manual.IMPORT_WALLET.text()}")
        world.accounts[wallet_host] = host.values["operator"] = read_off(imported)
        world.fund(wallet_host, "XOM", NEWCOMER_TOKENS)
        wallet_host.run(manual.DEPOSIT_STAKE)

    def start(newcomer: Validator) -> None:
        host = newcomer.host
        host.run(manual.INIT_NEWCOMER)
        world.keys.give_to(newcomer)
        newcomer.start()
        require_unreachable(host, world.gateway.host)
        findings = newcomer.examine("validator", "gas")
        world.chain.give_coins(read_off(findings, r"\bgas\b.*?(0x[0-9a-fA-F]{40})"), 1)

    each = [partial(work, newcomer) for work in (deposit, start) for newcomer in world.newcomers]
    in_parallel(lambda work: work(), [*each, partial(_fill_reserve, world)])


def _fill_reserve(world: World) -> None:
    """Nobody trades yet, so validators can earn only the emission."""
    host = world.founders[0].wallet_host
    world.fund(host, "XOM", RESERVE_TOKENS)
    host.run(manual.filled(manual.FILL_RESERVE.text(), reserve=world.reserve), typed="y\n")


def register(world: World) -> None:
    """The newcomers register, and attest while they wait for admission."""

    def submit(newcomer: Validator) -> None:
        newcomer.host.run(manual.REQUEST_JOIN)
        newcomer.host.send("join.json", newcomer.wallet_host)
        newcomer.wallet_host.run(manual.JOIN, typed="y\n", seconds=2 * WAIT_S_MAX)

    def are_waiting() -> bool:
        for registration in world.registrations:
            if registration.done():
                registration.result()
        return _waiting(world) == {newcomer.name for newcomer in world.newcomers}

    terminals = ThreadPoolExecutor(len(world.newcomers))
    world.registrations = [terminals.submit(submit, newcomer) for newcomer in world.newcomers]
    wait_for("the newcomers to wait for admission", are_waiting)


def join(world: World) -> None:
    """One newcomer earns as an attester, and both take seats behind a relay."""
    registrations = [registration.result for registration in world.registrations]
    in_parallel(lambda work: work(), [*registrations, partial(_admit_newcomers, world)])
    world.wait_until_linked()
    one, other = world.newcomers
    link = wait_for("the link between the newcomers", lambda: one.link_to(other))
    require(link["relay"], f"{one.name} reaches {other.name} without a relay: {link}")
    world.report.figure("validators", one.status()["validators"])


def _admit_newcomers(world: World) -> None:
    """The founders vote for each newcomer in turn, until it is admitted."""
    for newcomer in world.newcomers:
        if newcomer is world.newcomers[-1]:  # the limit of change would make it wait anyway
            _earn_without_a_seat(world, newcomer)
        command = manual.filled(manual.ADMIT.text(), operator=world.accounts[newcomer.wallet_host])
        for founder in world.founders:
            if newcomer.name in _waiting(world):
                founder.wallet_host.run(command)
    require(not _waiting(world), "the founders' votes have not admitted all newcomers")


def _waiting(world: World) -> set[str]:
    """Return who waits for admission, according to the node that the founders' wallets use."""
    others = world.founders[0].get("/v1/validators")["others"]
    return {one["name"] for one in others if one["awaits_admission"]}


def _earn_without_a_seat(world: World, attester: Validator) -> None:
    """Wait until a newcomer that is not admitted yet is paid for a check."""

    def balances() -> object:
        return world.founders[0].get(f"/v1/accounts/{world.accounts[attester.wallet_host]}")[
            "balances"
        ]

    with world.report.timed(f"until {attester.name} earns as an attester"):
        before, log = balances(), attester.host.log("node")
        wait_for(f"{attester.name} to pass a check", lambda: "check_passed" in log.read_text())
        wait_for(f"the pay of {attester.name}", lambda: balances() != before)
    require(attester.registration()["place"] is None, f"{attester.name} has a seat too early")
