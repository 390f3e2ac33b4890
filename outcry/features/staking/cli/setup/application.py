"""The steps of the setup that concern the operator: funds, ballot, and registration."""

import sys
from contextlib import redirect_stdout
from dataclasses import dataclass
from typing import Any

import typer

from outcry.cli.connect import ask, open_viewer
from outcry.cli.output import confirm, say, warn
from outcry.cli.running import run
from outcry.client import Submission, Trader, ValidatorView, Viewer, Wallet, amounts
from outcry.exchange.types.registration import ValidatorKeys
from outcry.features.staking.cli.setup.questions import answer, has_terminal
from outcry.features.staking.cli.shared import act
from outcry.features.staking.cli.stake_texts import show_stakes, unbonding_text
from outcry.features.staking.cli.terms import ballot_remarks, choices_in
from outcry.features.staking.client.trader import check_ballot_size
from outcry.features.staking.types.errors import AlreadyRegistered, NoDelegation
from outcry.features.staking.types.stake_responses import StakingView, ValidatorStakeView
from outcry.primitives.text.human_text import harmless


@dataclass(frozen=True)
class Application:
    """An `operator`'s wish to run the validator `name`, and how far the network knows of it.

    `terms` is None on a network without ballots. `registered` is None before the registration.
    """

    node: str
    network: bytes
    operator: bytes
    name: str
    terms: StakingView | None
    registered: ValidatorView | None

    @classmethod
    def look_up(
        cls, node: str, network: bytes, operator: bytes, name: str, consensus: bytes
    ) -> "Application":
        """Ask the network. Errors: `AlreadyRegistered` if the operator has another validator."""

        async def read() -> tuple[StakingView | None, ValidatorView | None]:
            async with open_viewer(node, network) as viewer:
                registered = await viewer.validators.find("0x" + operator.hex())
                try:
                    return await viewer.validators.overview(), registered
                except NoDelegation:
                    return None, registered

        terms, known = run(read)
        key = "0x" + consensus.hex()
        if known is not None and key not in (known.keys.consensus, known.newest_keys.consensus):
            raise AlreadyRegistered(
                f"the account already has the validator {known.name}, with other keys; use "
                "another wallet, or that validator's folder"
            )
        return cls(node, network, operator, name, terms, known)

    def choose_stake(self, given: str) -> str:
        """The stake, which the operator can afford; empty if it has staked already.

        Errors: BadParameter, `StakeTooSmall`, `InsufficientFunds`.
        """
        if self.registered is not None:
            return ""

        async def least(viewer: Viewer) -> str:
            return viewer.stake_text((await viewer.validators()).stake_wanted)

        async def check(viewer: Viewer) -> str:
            units = amounts.units(stake, viewer.stake_token)
            await viewer.validators.check_joining(units)
            await viewer.validators.check_funds(self.operator, units)
            return viewer.stake_text(units)

        stake = given or answer(given, "--stake", "Stake", ask(self.node, least))
        return ask(self.node, check)

    def choose_ballot(self, given: str) -> dict[bytes, str]:
        """The choices as they were given, by operator; empty if no ballot is to be cast.

        Errors: BadParameter, `NoDelegation`, `BallotSize`, `RefusedByNode` for an unknown name.
        """
        if self.terms is None:
            if given:
                raise NoDelegation
            return {}
        own = None if self.registered is None else self._stake_of("0x" + self.operator.hex())
        cast = {one.operator for one in own.ballot} if own and own.has_ballot else set()
        if cast and not given:
            return {}
        choices = set(choices_in(given or self._ask_ballot()))
        check_ballot_size(len(choices))
        itself = choices & {self.name, "0x" + self.operator.hex()}
        others = {choice: self._stake_of(choice) for choice in sorted(choices - itself)}
        ballot = {bytes.fromhex(one.operator[2:]): choice for choice, one in others.items()}
        ballot |= {self.operator: self.name} if itself else {}
        if {"0x" + operator.hex() for operator in ballot} == cast:
            return {}
        if not any(one.role == "voter" for one in others.values()):
            warn(["this ballot earns nothing unless one of its choices is elected"])
        return ballot

    def _ask_ballot(self) -> str:
        """There is no default, and the list is not by seats: having one proves nothing."""

        async def show(viewer: Viewer) -> None:
            page = await viewer.validators.stakes(sort="name")
            title = f"{len(page.validators)} of {page.total}; see all with outcry stake validators"
            with redirect_stdout(sys.stderr):
                show_stakes(title, page.validators, viewer.stake_token.decimals)

        if has_terminal():
            ask(self.node, show)
            say("Your stake elects the voters. Approve only those that you trust with the vault.")
        text = answer("", "--ballot", "Validators that you approve, by name or address")
        question = f"Should {self.name} stand for a seat? A voter needs a fast machine and link."
        if self.name not in choices_in(text) and typer.confirm(question, err=True):
            return f"{text} {self.name}"
        return text

    def _stake_of(self, who: str) -> ValidatorStakeView:
        return ask(self.node, lambda viewer: viewer.validators.stake(who))

    def submit(
        self,
        owner: Wallet,
        keys: ValidatorKeys | None,
        stake: str,
        ballot: dict[bytes, str],
        *,
        yes: bool,
    ) -> None:
        """Register the `keys` if there are any, and cast the `ballot` if there is one."""
        if keys is None and not ballot:
            return

        async def work(trader: Trader) -> Submission:
            # Only a node has told the operators, so the SDK gets the names, and confirms them.
            choices = [who if who == self.operator else given for who, given in ballot.items()]
            if keys is None:
                return await trader.validators.set_ballot(choices)
            return await trader.validators.join(keys, stake, ballot=choices or None)

        if not yes:
            for operator, name in ballot.items():
                say(harmless(f"the ballot approves {name} (0x{operator.hex()})"))
            if keys is not None and self.terms is not None:
                say(f"unbonding the stake takes {unbonding_text(self.terms)}")
            confirm("Cast this ballot?" if keys is None else f"Register {self.name} with {stake}?")
        act(work, self.node, owner, self.network)

    def outcome(self) -> dict[str, Any]:
        """The result of the command once the validator is registered."""
        who = "0x" + self.operator.hex()
        found = ask(self.node, lambda viewer: viewer.validators.get(who))
        reason = f" ({found.reason})" if found.reason else ""
        remarks = [f"{found.name} is registered; its status: {found.status}{reason}"]
        remarks += [] if self.terms is None else ballot_remarks(self._stake_of(who))
        remarks.append(f"keep its node running, and watch: outcry validator status {found.name}")
        return {"state": "registered", "validator": found, "remarks": remarks}
