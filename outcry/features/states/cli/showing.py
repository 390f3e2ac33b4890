"""`outcry state balance`, `status` and `rebuild`: a proven state by the chain's logs."""

from collections import Counter
from typing import TYPE_CHECKING, Any

from outcry.cli.option_groups import App
from outcry.cli.output import print_rows, say
from outcry.features.states.cli.holder_options import (
    HolderOptions,
    KeptOptions,
    OperatorOptions,
    following,
    reading,
    time_text,
)
from outcry.primitives.amounts import COIN_DECIMALS, format_units

if TYPE_CHECKING:
    from outcry.features.states.holder.link import OperatorLink
    from outcry.features.states.holder.tokens import StateTokens

app = App()


@app.command("balance", epilog="Example: outcry state balance")
def balance(options: HolderOptions) -> None:
    """Show what is yours by the chain alone, and what the operator says on top."""
    with options.holder(options.account) as holder:
        tokens, view, rows = holder.tokens, holder.view(), []
        said = {one.token: one for one in view.balances} if view else {}
        for token, held in enumerate(holder.balances()):
            row: dict[str, str | None] = {"token": tokens.name(token)}
            row |= {name: tokens.amount(token, units) for name, units in held._asdict().items()}
            one = said.get(token)
            row["operator_free"] = tokens.amount(token, one.free) if one else None
            row["operator_reserved"] = tokens.amount(token, one.reserved) if one else None
            rows.append(row)
    _show(options, {"account": holder.account}, balances=rows)
    if view is None and options.operator:
        say("no operator answers for this account; check --operator")


@app.command("status", epilog="Example: outcry state status")
def status(options: OperatorOptions) -> None:
    """Show a state's blocks, deadlines and tokens, and its operator's markets."""
    url = options.operator_url()
    with options.open_state() as state:
        from outcry.features.states.holder.follower import WalletFollower
        from outcry.features.states.holder.link import OperatorLink
        from outcry.features.states.holder.tokens import StateTokens

        folder = options.files(state)
        follower = WalletFollower(state, folder if folder.path.exists() else None)
        follower.add_servers([url])
        with following(follower) as on_progress:
            history = follower.sync(on_progress)
        tokens, standing = StateTokens(state.tokens()), state.standing()
        deadlines = [slot.number for slot, _ in history.inbox[history.finally_consumed :]]
        proof_s = state.block(history.final + 1).deadline_s if history.pending else 0
        says, markets = _offer(OperatorLink(state, url), tokens)
    facts = {
        "contract": state.chain.states.address,
        "state": state.number,
        "development_keys": state.chain.plan.has_development_keys,
        "closed": history.is_closed,
        "final_blocks": history.final,
        "pending_blocks": len(history.pending),
        "proof_due": time_text(proof_s) if proof_s else None,
        "reverts": None if history.is_copied else history.reverts,
        "waiting_entries": len(deadlines),
        "entry_due": time_text(min(deadlines)) if deadlines and not history.is_closed else None,
        "inbox_fee": format_units(standing.fee, COIN_DECIMALS),
        "inbox_fee_max": format_units(standing.terms.fee_max, COIN_DECIMALS),
        "operator": says,
    }
    listed = [
        {"number": at, "symbol": one.symbol, "address": one.address, "decimals": one.decimals}
        for at, one in enumerate(tokens.listed)
    ]
    _show(options, facts, tokens=listed, markets=markets)


@app.command("rebuild", epilog="Example: outcry state rebuild")
def rebuild(options: KeptOptions) -> None:
    """Build all trees anew from the chain's logs, and check them against the final root."""
    with options.open_state() as state, reading() as on_progress:
        from outcry.features.states.holder.tokens import StateTokens
        from outcry.features.states.settlement.follower import StateFollower

        history, tokens = StateFollower(state).sync(on_progress), StateTokens(state.tokens())
        sums = Counter[int]()
        for account in history.ledger.accounts.values():
            sums.update(account.balances.leaves)
        rows = [
            {
                "token": tokens.name(token),
                "in_final_root": tokens.amount(token, sums[token]),
                "in_contract": tokens.amount(token, state.held(token)),
            }
            for token in range(len(tokens.listed))
        ]
    facts = {"final_blocks": history.final, "accounts": len(history.owners)}
    _show(options, {"root": hex(history.ledger.root), **facts}, totals=rows)


def _offer(link: "OperatorLink", tokens: "StateTokens") -> tuple[str, list[dict[str, Any]]]:
    """Whether the operator takes orders, and its markets."""
    from outcry.features.states.holder.link import NO_ANSWER
    from outcry.primitives.text.wording import shortened

    try:
        paused, terms = link.status().paused, link.terms()
    except NO_ANSWER as fault:
        return shortened(fault.sentence), []
    return shortened(f"paused: {paused}") if paused else "takes orders", [
        {
            "market": f"{tokens.name(one.base)}-{tokens.name(one.quote)}",
            "lot": tokens.text(one.base, one.lot_units),
            "minimum": tokens.text(one.quote, one.minimum_units),
            "maker_ppm": one.maker_ppm,
            "taker_ppm": one.taker_ppm,
        }
        for one in terms.markets
    ]


def _show(options: KeptOptions, facts: dict[str, Any], **tables: list[dict[str, Any]]) -> None:
    if options.as_json:
        options.show(facts | tables)
        return
    options.show({name: fact for name, fact in facts.items() if fact is not None})
    for title, rows in tables.items():
        if rows:
            print_rows(title.title(), {name: name.replace("_", " ") for name in rows[0]}, rows)
