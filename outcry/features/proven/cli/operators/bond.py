"""`outcry proven bond`: the bond of a validator's EVM account."""

from pathlib import Path
from typing import Annotated

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import ConfigOption
from outcry.cli.output import progress, waiting_may_end
from outcry.features.proven.cli.operators.opening import PANEL
from outcry.features.states.cli.options import address_in, show_facts, stake_text

app = App()


@app.command(
    "bond", rich_help_panel=PANEL, epilog="Example: outcry proven bond --config node.toml --post"
)
def bond(
    options: QueryOptions,
    config: ConfigOption,
    post: Annotated[
        bool, typer.Option("--post", help="Post it, from the stake tokens of that account.")
    ] = False,
    withdraw_to: Annotated[
        str,
        typer.Option(
            metavar="ADDRESS", help="Take it back, and send all stake tokens of that account here."
        ),
    ] = "",
    terms: Annotated[
        Path | None,
        typer.Option(metavar="FILE", help="Terms that name the state; default: ask the node."),
    ] = None,
) -> None:
    """Show, post or withdraw the bond that a validator's EVM account needs to commit blocks.

    You lose it if a block that you have committed is not proved within an hour. You can withdraw
    it when all of them are final. If the command is interrupted, repeat it.
    """
    if post and withdraw_to:
        raise typer.BadParameter("give either --post or --withdraw-to")
    receiver = address_in(withdraw_to) if withdraw_to else None
    from outcry.cli.running import quiet_logs
    from outcry.client.genesis import check_receiver
    from outcry.features.proven.cli.operators.contracts import open_quorum
    from outcry.features.staking.cli.shared import open_files
    from outcry.settlement import Web3Signer

    quiet_logs()
    files = open_files(config)
    if receiver:
        check_receiver(files.genesis, receiver)
    evm, own = files.config.evm, files.keys.evm_address()
    key = Web3Signer(evm.signer, evm.account) if evm.signer else files.keys.evm
    with (
        progress("waiting for the chain"),
        waiting_may_end("the same command"),
        open_quorum(files.genesis, evm.endpoints, *_place(options.node, terms), key) as quorum,
    ):
        chain, state, stake = quorum.chain, quorum.state, quorum.chain.plan.stake_token
        needed = state.standing().terms.bond
        if post and state.bond(own) < needed:
            chain.send(state.post_bond())
        if receiver and state.bond(own):
            chain.send(state.withdraw_bond())
        if receiver and receiver != own and (free := chain.balance(stake, own)):
            chain.send(chain.erc20(stake).call("transfer", receiver, free))
        held = {"bond": state.bond(own), "bond_needed": needed, "free": chain.balance(stake, own)}
        facts = {name: stake_text(chain, amount) for name, amount in held.items()}
    show_facts({"account": own, "stake_token": stake} | facts, as_json=options.as_json)


def _place(node: str, terms: Path | None) -> tuple[str, int]:
    """The state's contract and number. Errors: `NoProvenState`, `TermsFileInvalid`."""
    from outcry.features.proven.cli.operators.terms_file import TermsFile
    from outcry.features.proven.types.errors import NoProvenState
    from outcry.features.proven.types.queries import STATUS

    found = TermsFile.read(terms) if terms else ask(node, lambda one: one.query(STATUS)).operated
    if found is None:
        raise NoProvenState("no resolution names a proven state yet; name one with --terms")
    return found.contract, found.state
