"""All voters' keys sign a theft, and the attesters follow docs/operations/alarms.md.

In a full rehearsal the vault held 1,070,010 XOM, and the allowance was 10,000. The theft in small
parts got 9,903 XOM, and every other kind 1,833.
"""

import json
from collections import Counter
from fractions import Fraction
from functools import partial

from outcry.cli.options import WALLET_DEFAULT
from outcry.settlement import TokenDeployment
from tests.rehearsal import manual
from tests.rehearsal.checks import in_parallel, require
from tests.rehearsal.hosts import Host
from tests.rehearsal.nodes import Validator
from tests.rehearsal.steps.alarms import DELAY_S_MAX, await_alarm, pass_week, review, rewind
from tests.rehearsal.thief import ACCOMPLICE, Thief, Trick
from tests.rehearsal.world import XOM, XOM_UNITS, World, read_off

EACH_KIND = {"plain theft": Trick(0)} | {one.name.lower().replace("_", " "): one for one in Trick}
# Withheld data would hide the other tricks. The false alarm is one for missing data as well.
COMBINED = {"combined theft": ~Trick.WITHHELD_DATA}


def stop_thefts(world: World) -> None:
    """A thief has all voters' keys. Attesters end the exchange, and everybody leaves."""
    is_brief = world.durations is manual.SHORT and not world.report.only_alarms
    for name, tricks in (COMBINED if is_brief else EACH_KIND).items():
        with world.report.timed(name):
            _stop_theft(world, name, tricks)


def _stop_theft(world: World, name: str, tricks: Trick) -> None:
    rewind(world)
    with world.chain.exits(world.vault) as exits:
        tokens, xom = exits.deployment.tokens, exits.deployment.tokens[XOM]
    thief, honest = Thief(world, tricks), _units(world, xom, world.vault)
    thief.prepare()
    pass_week(world)
    thief.get_ready()
    number, held = world.chain.last_rollup(world.vault).number + 1, _units(world, xom, world.vault)
    owed = {host: _owed(world, host) for host in world.people}
    question = "allowance(uint256,uint256)(uint256,uint256,uint256)", number, XOM
    allowance, *_ = world.chain.view(world.vault, *question)
    require(allowance <= honest // 50, f"the allowance is {allowance} of {honest} units")

    thief.forge(held - allowance, allowance)
    _require_danger(world, thief)
    _defend(world, thief, number, tricks)
    stolen = held - _units(world, xom, world.vault)
    require(0 < stolen <= allowance, f"the thief has {stolen} units; the allowance is {allowance}")
    world.report.figure(f"{name}: stolen", stolen / XOM_UNITS, f"of {honest // XOM_UNITS} XOM")
    world.report.figure(f"{name}: allowance", allowance / XOM_UNITS, "XOM")

    deducted = 0
    if Trick.HUGE_DEPOSIT in tricks:
        thief.take_back_deposit()
        deducted = stolen - _units(world, xom, f"0x{ACCOMPLICE.hex()}")
    share = Fraction(held - stolen, held - deducted)
    for units in owed.values():
        units[XOM] = int(units[XOM] * share)
    in_parallel(lambda host: _leave(world, host, tokens, owed[host]), world.people)
    world.report.figure(f"{name}: loss of each holder", float(1e6 * (1 - share)), "ppm")
    gone = {world.accounts[host].lower() for host in world.people}
    owners = world.chain.pay_accounts(world.vault, but=gone)
    left = _units(world, xom, world.vault)
    require(left <= len(owners), f"the vault has kept {left} units, which is more than rounding")


def _require_danger(world: World, thief: Thief) -> None:
    """Show that the theft would succeed without an alarm, and take that time back."""
    with world.chain.outage():
        snapshot = world.chain.snapshot()
        world.pass_period(world.ask_vault("window_s"))
        refusals = [world.chain.refusal(*prize) for prize in thief.prizes]
        require(not any(refusals), f"the theft would fail by itself: {refusals}")
        world.chain.revert(snapshot)


def _defend(world: World, thief: Thief, number: int, tricks: Trick) -> None:
    """No voter runs. The thief tries again whenever time has passed."""

    def steal() -> None:
        thief.take_what_is_paid()
        refusals = [world.chain.refusal(*prize) for prize in thief.prizes]
        require(all(refusals), f"the thief can empty the vault: {refusals}")

    steal()
    window_s, is_withheld = world.ask_vault("window_s"), Trick.WITHHELD_DATA in tricks
    if is_withheld:
        world.pass_period(window_s // 2)
    await_alarm(world, number, *world.newcomers)
    world.pass_period(DELAY_S_MAX - 2 * window_s)  # the operators take their time
    steal()
    _confirm(world, number, "missing" if is_withheld else "differs")
    if Trick.HUGE_DEPOSIT in tricks:
        world.seller.run(f"{manual.CHARGE.text()} --all")
    for node in world.newcomers:
        node.kill()
    world.pass_period(DELAY_S_MAX)
    steal()


def _confirm(world: World, number: int, verdict: str) -> None:
    """Each attester has a fifth of the stake, so it takes both of their operators."""
    hot, cold = world.newcomers

    def confirm_beside_node() -> None:
        shown = review(hot, number)
        require(shown["verdict"] == verdict, f"{hot.name} is shown {shown}")
        is_named = ACCOMPLICE.hex() in str(shown["differences"]).lower()
        require(is_named or verdict == "missing", f"no forged withdrawal is shown: {shown}")
        hot.wallet_host.send(str(WALLET_DEFAULT), hot.host)
        passphrase = f"OUTCRY_WALLET_PASSPHRASE={hot.wallet_host.values['passphrase']}"
        hot.host.run(f"{passphrase} {hot.host.text(manual.CONFIRM)}", typed="y\n")

    sign_offline = partial(_sign_offline, world, cold, number)
    in_parallel(lambda work: work(), [confirm_beside_node, sign_offline])
    require(not world.ask_vault("disputed"), "a fifth of the stake has ended the exchange")
    cold.wallet_host.send("alice.json", world.seller)
    world.seller.values["vault"] = world.vault
    world.seller.run(world.seller.text(manual.SUBMIT_CONFIRMATIONS).replace(" bob.json", ""))
    require(world.ask_vault("disputed") == number, f"rollup block {number} was not dropped")


def _sign_offline(world: World, node: Validator, number: int) -> None:
    host = node.wallet_host
    host.values["rollup"] = number
    node.host.values |= {"config": f"{node.directory}/node.toml", "rollup": number}
    fingerprint = read_off(node.host.run(manual.REQUEST_CONFIRMATION), r"fingerprint (.+)")
    node.host.send("request.json", host)
    world.internet.set_cable(host, "down")
    signed = host.run(f"{host.text(manual.SIGN_CONFIRMATION)} 2>&1", typed="y\n")
    world.internet.set_cable(host, "up")
    require(fingerprint in signed, f"the cold wallet does not show {fingerprint}:\n{signed}")


def _owed(world: World, host: Host) -> Counter[int]:
    """Return the units by token that the vault's rollup blocks give to a host's wallet."""
    owed = Counter[int]()
    with world.chain.exits(world.vault, world.accounts[host]) as exits:
        for payment in exits.payments():
            owed[payment.token] += payment.units
    require(owed, f"{host.name} has nothing to lose")
    return owed


def _leave(world: World, host: Host, tokens: list[TokenDeployment], due: Counter[int]) -> None:
    """Require that one command pays exactly these units. Nobody has deposited the chain's coin."""

    def holdings() -> Counter[int]:
        contracts = {at: token for at, token in enumerate(tokens) if not token.is_coin}
        return Counter({at: _units(world, contracts[at], world.accounts[host]) for at in contracts})

    before = holdings()
    result = json.loads(host.run(f"{manual.EXIT.text()} --dust --json"))
    require(not result["left"], f"{host.name} has left behind: {result['left']}")
    paid = holdings() - before
    require(paid == due, f"{host.name} was paid {paid} instead of {due}")


def _units(world: World, token: TokenDeployment, owner: str) -> int:
    return world.chain.view(token.address, "balanceOf(address)(uint256)", owner) // token.scale
