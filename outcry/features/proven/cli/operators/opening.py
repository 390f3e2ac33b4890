"""`outcry proven size`, `deploy`, `add-token` and `vote`: the steps that open proven markets."""

from math import ceil
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Final

import typer

from outcry.cli.connect import as_viewer, check_pin
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import EvmOption, JsonOption, TokenArgument, YesOption, chain_endpoints
from outcry.cli.output import check_target, confirm, counted, progress, say, waiting_may_end, warn
from outcry.features.states.cli.options import amount_in, show_facts, stake_text
from outcry.primitives.amounts import COIN_DECIMALS, format_units

if TYPE_CHECKING:
    from outcry.client import Trader, Viewer, Wallet
    from outcry.client.markets.known_tokens import KnownTokens
    from outcry.exchange.types.actions import Action
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.features.states.settlement.quorum import QuorumContract

PANEL: Final = "For operators of validators"
BLOCK_S_DEFAULT: Final = 60
TERMS_DEFAULT: Final = Path("proven.toml")

TermsArgument = Annotated[Path, typer.Argument(metavar="FILE", help="The file with the terms.")]

app = App()


@app.command("size", rich_help_panel=PANEL, epilog="Example: outcry proven size 10 --value 100")
def size(
    trades: Annotated[float, typer.Argument(min=0.0001, max=10_000, help="Trades a second.")],
    value: Annotated[
        float, typer.Option(min=0, max=10**15, help="A trade's mean value, in stake tokens.")
    ] = 100,
    move: Annotated[
        float, typer.Option(min=0, max=1_000, help="The worst price move in two hours, in percent.")
    ] = 10,
    block_seconds: Annotated[
        int, typer.Option(min=1, max=600, help="The time after which a block is cut.")
    ] = BLOCK_S_DEFAULT,
    validators: Annotated[int, typer.Option(min=1, max=64, help="Their number.")] = 5,
    as_json: JsonOption = False,
) -> None:
    """Estimate the cores, memory, gas and bond that a volume of proven trades needs.

    The figures are extrapolated from docs/benchmarks.md. They are for the whole network, without
    deposits, payouts or any reserve. Each validator posts the whole bond.
    """
    from outcry.features.proven.cli.operators.sizing import finality_s, needs_of

    needs = needs_of(trades, block_seconds, validators)
    bond = ceil(needs.trades_at_risk * value * move / 100)
    show_facts(needs._asdict() | {"bond": bond}, as_json=as_json)
    say(
        f"markets wait unless a block is proved within {needs.backlog_s:,} seconds, "
        f"and confirmed within {finality_s(trades):,} seconds"
    )


@app.command(
    "deploy",
    rich_help_panel=PANEL,
    epilog="Example: outcry proven deploy 0x... --bond 100000 --evm https://example.org",
)
def deploy(
    options: OwnerOptions,
    contract: Annotated[str, typer.Argument(help="The address that outcry state deploy printed.")],
    evm: EvmOption,
    bond: Annotated[str, typer.Option(help="Stake tokens that each validator posts.")],
    inbox_fee: Annotated[
        str, typer.Option(help="Coins for a deposit, new key or forced withdrawal.")
    ] = "0.0001",
    out: Annotated[
        Path,
        typer.Option("--output", metavar="FILE", help="Where to write a draft of the terms."),
    ] = TERMS_DEFAULT,
    successor: Annotated[
        bool,
        typer.Option("--successor", help="Register a further state, with the present one's terms."),
    ] = False,
    yes: YesOption = False,
) -> None:
    """Register a proven state for this network's validators, with the tokens of its genesis.

    You get no power over it, and nobody can change its bond or inbox fee. If the command is
    interrupted, repeat it: it pays for nothing twice.
    """
    check_target(out)
    if out.exists():
        raise typer.BadParameter(f"{out} exists; move it away, or name another file with --output")
    from outcry.client.store import store_path
    from outcry.features.proven.cli.operators.contracts import open_states
    from outcry.features.proven.cli.operators.terms_file import TermsFile
    from outcry.features.proven.types.terms import provers_address
    from outcry.features.states.settlement.quorum import QuorumPlan, deploy_quorum
    from outcry.primitives.evm.anchors import keccak
    from outcry.primitives.runtime.durable import replace_file

    wei, wallet = amount_in(inbox_fee, COIN_DECIMALS), open_wallet(options.wallet)
    genesis, known = _network(options, wallet, evm)
    old = as_viewer(options.node, lambda viewer: viewer.proven.status()) if successor else None
    tokens = [one.token for one in old.tokens] if old else [*range(len(genesis.contracts))]
    with open_states(genesis, chain_endpoints(evm), contract, wallet.evm.secret) as chain:
        posted = amount_in(bond, chain.decimals(chain.plan.stake_token))
        plan = QuorumPlan(genesis.vault, provers_address(genesis.network_id()), posted, wei)
        if not yes:
            burnt = stake_text(chain, chain.plan.state_fee + len(tokens) * chain.plan.token_fee)
            confirm(f"Burn up to {burnt} stake tokens, and pay the gas for a contract?")
        intent = plan.creation(chain) + (old.domain.encode() if old else b"")
        folder = store_path(options.wallet, "sent") / keccak(intent).hex()
        with counted("deploying", len(tokens)) as count, waiting_may_end("the same command"):
            quorum = deploy_quorum(chain, plan, tokens, folder, lambda done, _: count(done))
        if old:
            draft = TermsFile.successor(quorum, known, old)
        else:
            draft = TermsFile.draft(quorum, known, genesis.exchange.markets, BLOCK_S_DEFAULT)
    replace_file(out.absolute(), draft.text().encode())
    facts = {"state": draft.state, "operators": quorum.address, "provers": plan.provers}
    show_facts(facts | {"terms": out}, as_json=options.as_json)
    say(f"next: fill in any empty amounts, and give {out} to all operators for outcry proven vote")


@app.command(
    "add-token",
    rich_help_panel=PANEL,
    epilog="Example: outcry proven add-token proven.toml DAI --evm https://example.org",
)
def list_token(
    options: OwnerOptions,
    file: TermsArgument,
    token: TokenArgument,
    evm: EvmOption,
    yes: YesOption = False,
) -> None:
    """List a token of the vault in the proven state for good, so that terms can name it."""
    from outcry.features.proven.cli.operators.contracts import open_quorum
    from outcry.features.proven.cli.operators.terms_file import TermsFile
    from outcry.features.states.settlement.quorum import add_token

    terms, wallet = TermsFile.read(file), open_wallet(options.wallet)
    genesis, known = _network(options, wallet, evm, token)
    wanted, secret = known.find(token)[0], wallet.evm.secret
    with open_quorum(genesis, chain_endpoints(evm), terms.contract, terms.state, secret) as quorum:
        if not yes:
            burnt = stake_text(quorum.chain, quorum.chain.plan.token_fee)
            confirm(f"Burn up to {burnt} stake tokens?")
        with progress("waiting for the chain"), waiting_may_end("the same command"):
            add_token(quorum, wanted)
        symbols = [known[one].symbol for one in quorum.tokens()]
    shown = symbols if options.as_json else ", ".join(symbols)
    show_facts({"tokens": shown}, as_json=options.as_json)
    say(f"next: list them in this order in {file}, then run outcry proven vote")


@app.command(
    "vote",
    rich_help_panel=PANEL,
    epilog="Example: outcry proven vote proven.toml --evm https://example.org",
)
def vote(
    options: OwnerOptions, file: TermsArgument, evm: EvmOption, yes: YesOption = False
) -> None:
    """Check terms of proven markets against the chain, and vote for them.

    Operators with four fifths of the power have to give the same terms. New terms cancel all open
    proven orders. This does not verify the ceremony: outcry ceremony verify does.
    """
    from outcry.client.faults import NodeMisbehaved
    from outcry.features.proven.cli.operators.contracts import open_quorum
    from outcry.features.proven.cli.operators.terms_file import TermsFile
    from outcry.features.proven.types.actions import OperateState
    from outcry.features.staking.cli.casting import cast_vote
    from outcry.features.states.settlement.faults import QuorumTermsUnfit

    async def motion(trader: "Trader") -> "Action":
        # The terms were read without the wallet, which knows the network and its later tokens.
        if written.in_units(trader.known_tokens, terms.location.blocks) != terms:
            raise NodeMisbehaved(trader.endpoints[0], "other tokens than before")
        for one in terms.tokens:
            await trader._terms.check_token(one.token)
        return OperateState(terms)

    written, (genesis, known) = TermsFile.read(file), _network(options)
    with (
        progress("checking the contracts"),
        open_quorum(genesis, chain_endpoints(evm), written.contract, written.state) as quorum,
    ):
        terms = written.in_units(known, quorum.chain.blocks.address)
        quorum.check(terms.location.blocks, [one.token for one in terms.tokens], terms.block_slots)
        if quorum.state.standing().is_closed:
            raise QuorumTermsUnfit(f"state {written.state} is closed; do not vote for it")
        _tell_fixed_terms(genesis, quorum)
    say(OperateState(terms).text())
    if not yes:
        confirm("Vote for this?")
    cast_vote(motion, options)
    say("once the motion is no longer open, see the terms in force: outcry proven status")


def _network(
    options: OwnerOptions, payer: "Wallet | None" = None, evm: str = "", token: str = ""
) -> "tuple[NetworkGenesis, KnownTokens]":
    """The genesis and the tokens. A wallet that pays for them has to have pinned the network, and
    to confirm the number of a later `token`."""
    from outcry.client.terms.guard import TermsGuard

    async def read(viewer: "Viewer") -> "tuple[NetworkGenesis, KnownTokens]":
        if payer is not None:
            pin = await check_pin(viewer, payer, evm)
            await pin.require()
            if token:
                number = viewer.known_tokens.find(token)[0]
                await TermsGuard(viewer, payer, pin).check_deposit(number, chain_endpoints(evm))
        return viewer.genesis, viewer.known_tokens

    return as_viewer(options.node, read)


def _tell_fixed_terms(genesis: "NetworkGenesis", quorum: "QuorumContract") -> None:
    """Show what the deployers have chosen, and no file says."""
    plan, terms = quorum.chain.plan, quorum.state.standing().terms
    say(f"bond: {stake_text(quorum.chain, terms.bond)} stake tokens")
    say(f"inbox fee: {format_units(terms.fee_max, COIN_DECIMALS)} of the coin")
    if plan.has_development_keys:
        warn(["anybody can forge proofs with these development keys"])
    else:
        say(f"ceremony: 0x{plan.keys.ceremony.hex()}")
    staking = genesis.exchange.staking
    if staking and plan.stake_token != genesis.contracts[staking.token].address:
        warn([f"bonds are in 0x{plan.stake_token.hex()}, which is not this network's stake token"])
